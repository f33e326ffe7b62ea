/**
 * Exports of the npm package in one bundle (see bundle.js), by import path. The folders are for programs that were
 * written in a clone and import its parts.
 */
'use strict';

module.exports = {
  '.': require('../../environment/index.ts'),
  './components/hosts': require('../../components/hosts/index.ts'),
  './components/images': require('../../components/images/index.ts'),
  './components/machines': require('../../components/machines/index.ts'),
  './components/resources': require('../../components/resources/index.ts'),
  './components/stacks': require('../../components/stacks/index.ts'),
  './components/swarm': require('../../components/swarm/index.ts'),
  './components/testing': require('../../components/testing/index.ts'),
};
