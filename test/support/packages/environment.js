/**
 * Jest's environment for Node.js with the packages of the bundle. Each test file has its own instances of the modules,
 * as usual in Jest, but they share the code that V8 has compiled.
 */
'use strict';
const fs = require('node:fs');
const { createRequire } = require('node:module');
const path = require('node:path');
const vm = require('node:vm');
const { TestEnvironment } = require('jest-environment-node');
const leftOut = require('./left-out');
const { BUNDLE, GLOBALS } = require('./names');

const requireOutside = createRequire(BUNDLE);
const requireFromBundle = (id) => leftOut[id.replace(/^.*\/node_modules\//, '')] ?? requireOutside(id);

/** Compiled only once per process, which runs many test files. */
let script;

function load(context) {
  script ??= new vm.Script(
    `((${GLOBALS.join()}) => function (exports, require, __filename, __dirname) {${fs.readFileSync(BUNDLE, 'utf8')}\n})(${GLOBALS.join()})`,
    {
      filename: BUNDLE,
    },
  );
  const packages = {};
  script.runInContext(context)(packages, requireFromBundle, BUNDLE, path.dirname(BUNDLE));
  return packages;
}

module.exports = class extends TestEnvironment {
  constructor(...args) {
    super(...args);
    let packages;
    this.global.bundledPackage = (name) => (packages ??= load(this.context))[name]();
  }
};
