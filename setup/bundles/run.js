/**
 * Loads an entry point from its bundle in dist/. A clone builds the bundle first if a source has changed; the npm package
 * contains it. Usage: `node setup/bundles/run.js <name> [argument]...`
 */
'use strict';
const fs = require('node:fs');
const path = require('node:path');

/** Same rule in core/command-line.ts. */
const isPackaged = !fs.existsSync(path.join(__dirname, 'bundle.js'));

/** Returns the exports of an entry point (see bundle.js). */
function load(name) {
  return require(isPackaged ? `../../dist/${name}.js` : require('./bundle').bundle(name));
}

/** npm only warns of an old Node.js, which would then fail somewhere in a run. */
function requireNode() {
  const lowest = require('../../package.json').engines.node.replace('>=', '');
  if (Number.parseInt(process.versions.node) >= Number(lowest)) return;
  console.error(`error: this project needs Node.js ${lowest} or later, but found ${process.versions.node}`);
  console.error('  fix: install it from https://nodejs.org/en/download');
  process.exit(1);
}

/** Runs an entry point that has the process to itself, and returns its exports. */
function run(name) {
  requireNode();
  if (process.env.SWARM_DEBUG === '1') process.setSourceMapsEnabled(true);
  return load(name);
}

module.exports = { isPackaged, load, run };

if (require.main === module) {
  const [name] = process.argv.splice(2, 1);
  run(name);
}
