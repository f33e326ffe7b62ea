/**
 * Bundles an entry point of the project into one JavaScript file under dist/, if its sources have changed.
 * One file loads several times faster than many modules, and there is no separate build step: plain `pulumi up` always
 * runs the current sources.
 */
'use strict';
const fs = require('node:fs');
const path = require('node:path');

const root = path.resolve(__dirname, '../..');

/** True to keep names and line numbers for debuggers and stack traces, which slows down the start. */
const isDebugging = process.env.SWARM_DEBUG === '1';

/** A program must share its instance of the SDK with the language host. AWS's package is loaded on demand. */
const FROM_PROJECT = ['@pulumi/pulumi', '@pulumi/aws/*'];

/** ssh2 does without its native parts. gRPC needs its loader only for channelz's service and for load reports. */
const NEVER_LOADED = ['*.node', 'cpu-features', '@grpc/proto-loader'];

const entries = {
  program: { source: 'index.ts', external: FROM_PROJECT },
  library: { source: 'setup/bundles/library.js', external: FROM_PROJECT, minify: true },
  'provider-swarm': { source: 'provider/main.ts', minify: true },
  'provider-command': { source: 'provider/command-plugin/main.ts', minify: true },
  command: { source: 'command/start.ts', external: ['@pulumi/pulumi'], minify: true },
};

/** Returns true if dist/<name>.js is newer than all its sources. */
function isFresh(outfile, inputsFile) {
  try {
    const made = fs.statSync(outfile).mtimeMs;
    const inputs = JSON.parse(fs.readFileSync(inputsFile, 'utf8'));
    return inputs.every((input) => fs.statSync(path.join(root, input)).mtimeMs <= made);
  } catch {
    return false;
  }
}

/**
 * Builds dist/<name>.js if it is outdated (with SWARM_DEBUG: dist/<name>.debug.js), and returns its path. Several
 * processes can do this at the same time.
 */
function bundle(name) {
  const { source, external = [], minify = false } = entries[name];
  const file = path.join(root, 'dist', isDebugging ? `${name}.debug` : name);
  const [outfile, inputsFile] = [`${file}.js`, `${file}.inputs.json`];
  if (isFresh(outfile, inputsFile)) return outfile;
  const started = new Date();
  const result = require('esbuild').buildSync({
    absWorkingDir: root,
    entryPoints: [source],
    outfile,
    bundle: true,
    minify: minify && !isDebugging,
    sourcemap: isDebugging && 'inline',
    platform: 'node',
    // Packages are recognized by their paths below, which must stay the same if node_modules is a link.
    preserveSymlinks: true,
    target: 'node26',
    external: [...NEVER_LOADED, ...external],
    loader: { '.sh': 'text', '.pl': 'text', '.py': 'text' },
    metafile: true,
    write: false,
    logLevel: 'error',
  });
  // A package counts by its package.json: another version can be installed without a change of package-lock.json.
  const sources = Object.keys(result.metafile.inputs).map((input) =>
    input.replace(/^(.*node_modules\/(@[^/]+\/)?[^/]+)\/.*/, '$1/package.json'),
  );
  const inputs = [...new Set(sources), 'setup/bundles/bundle.js', 'package-lock.json'];
  fs.mkdirSync(path.dirname(outfile), { recursive: true });
  write(outfile, result.outputFiles[0].text, started);
  write(inputsFile, JSON.stringify(inputs), started);
  return outfile;
}

/** Writes a file with the time at which the build started, so that sources saved during the build count as newer. */
function write(file, content, date) {
  const temporary = `${file}.${process.pid}`;
  fs.writeFileSync(temporary, content);
  fs.utimesSync(temporary, date, date);
  fs.renameSync(temporary, file);
}

module.exports = { bundle };
