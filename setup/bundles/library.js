/** Exports of the npm package in one bundle (see bundle.js), by import path. */
'use strict';

module.exports = {
  '.': require('../../environment/index.ts'),
  './components/images': require('../../components/images/exports.ts'),
  './components/machines': require('../../components/machines/exports.ts'),
  './components/resources': require('../../components/resources/exports.ts'),
  './environment/testing': require('../../environment/testing/exports.ts'),
};
