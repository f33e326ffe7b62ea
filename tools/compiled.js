/**
 * Loads a bundle with V8's bytecode from an earlier process, which halves the loading time. Node.js only supports this
 * by itself since version 22 (NODE_COMPILE_CACHE).
 */
'use strict';
const crypto = require('node:crypto');
const fs = require('node:fs');
const { createRequire, Module } = require('node:module');
const path = require('node:path');
const vm = require('node:vm');

/**
 * Delay before saving the bytecode: by then, a run has compiled what every run needs. Plugins live longer than this.
 */
const SAVE_AFTER_MS = 300;

const DIGEST_LENGTH = 64;

/** The bundler escapes these characters in strings, but not in regular expressions. */
const NOT_ASCII = /[^\0-\x7f]/g;
const escaped = (character) => `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`;

/**
 * Converts the source of a CommonJS module to the text that {@link load} reads. It ends with a digest that ties
 * bytecode to its source, as V8 only compares the length of the source.
 */
function wrap(source) {
  const wrapped = Module.wrap(source.replace(NOT_ASCII, escaped));
  return `${wrapped}//${crypto.createHash('sha256').update(wrapped).digest('hex')}`;
}

/** Runs a file created by {@link wrap}, and returns its exports. */
function load(file) {
  // The file only contains ASCII, so latin1 is correct and halves the memory.
  const source = fs.readFileSync(file, 'latin1');
  const codeFile = `${file}.${source.slice(-DIGEST_LENGTH)}.code`;
  const cachedData = read(codeFile);
  const script = new vm.Script(source, { filename: file, cachedData });
  // V8 rejects bytecode from another version or with other options.
  if (!cachedData || script.cachedDataRejected) saveLater(codeFile, script);
  const module = new Module(file);
  module.filename = file;
  const run = script.runInThisContext();
  run.call(module.exports, module.exports, createRequire(file), module, file, path.dirname(file));
  return module.exports;
}

/** Removes the bytecode of all versions of a file. */
function forget(file) {
  const folder = path.dirname(file);
  const isCode = (name) => name.startsWith(`${path.basename(file)}.`) && name.endsWith('.code');
  for (const name of fs.readdirSync(folder).filter(isCode)) fs.rmSync(path.join(folder, name), { force: true });
}

function read(file) {
  try {
    return fs.readFileSync(file);
  } catch {
    return undefined;
  }
}

/** Saves the bytecode at the latest before V8's flags change (core/v8-flags.ts): the next start would reject later code. */
function saveLater(file, script) {
  const saveNow = () => {
    clearTimeout(timer);
    process.off('swarm:v8-flags', saveNow);
    save(file, script);
  };
  const timer = setTimeout(saveNow, SAVE_AFTER_MS).unref();
  process.on('swarm:v8-flags', saveNow);
}

/** Saves the bytecode. Several processes can do this at once; failures only make later starts slower. */
function save(file, script) {
  const temporary = `${file}.${process.pid}`;
  try {
    fs.writeFileSync(temporary, script.createCachedData());
    fs.renameSync(temporary, file);
  } catch {
    fs.rmSync(temporary, { force: true });
  }
}

module.exports = { forget, load, wrap };
