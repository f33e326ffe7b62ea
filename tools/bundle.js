/**
 * Bundles an entry point of the project into one JavaScript file under dist/, if its sources have changed, and runs it.
 * One file loads several times faster than many modules, and there is no separate build step: plain `pulumi up` always
 * runs the current sources.
 */
'use strict';
const fs = require('node:fs');
const path = require('node:path');
const compiled = require('./compiled');

const root = path.dirname(__dirname);

/** True to keep names and line numbers for debuggers and stack traces, which slows down the start. */
const isDebugging = Boolean(process.env.SWARM_DEBUG);

/**
 * Entry points and their bundling. The program and the language host must share one instance of @pulumi/pulumi, so it
 * is a bundle of its own, without the parts that are never used. Packages for one kind of machines are loaded on
 * demand.
 */
const entries = {
  program: { source: 'index.ts', external: ['@pulumi/pulumi', '@pulumi/pulumi/*', '@pulumi/aws/*'] },
  sdk: { source: 'tools/sdk.js', external: unusedSdkFiles },
  // The exports of the npm package, and the processes that it starts.
  library: {
    source: 'tools/package/library.js',
    external: ['@pulumi/pulumi', '@pulumi/pulumi/*', '@pulumi/aws/*'],
    minify: true,
  },
  processes: { source: 'tools/package/processes.js', minify: true },
  'provider-swarm': { source: 'provider/main.ts', minify: true },
  'provider-command': { source: 'tools/command-plugin/main.ts', minify: true },
  environments: { source: 'tools/environments/main.ts', external: ['@pulumi/pulumi'], minify: true },
  review: { source: 'tools/review/main.ts', external: ['@pulumi/pulumi'] },
  command: { source: 'command/start.ts', external: ['@pulumi/pulumi'], minify: true },
};

function unusedSdkFiles() {
  const files = [...Object.keys(require('./left-out')), '@pulumi/pulumi/typescript-shim.js'];
  return files.map((file) => `./node_modules/${file}`);
}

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
    // Unused files are identified by their paths, which must stay the same if node_modules is a link.
    preserveSymlinks: true,
    target: 'node20',
    external: ['*.node', 'cpu-features', ...(typeof external === 'function' ? external() : external)],
    loader: { '.sh': 'text', '.pl': 'text', '.py': 'text' },
    metafile: true,
    write: false,
    // Errors in the SDK bundle are harmless, as the run then loads the whole SDK.
    logLevel: name === 'sdk' ? 'silent' : 'error',
  });
  const own = ['bundle.js', 'compiled.js', 'left-out.js'].map((file) => `tools/${file}`);
  const sources = Object.keys(result.metafile.inputs).filter((input) => !input.startsWith('node_modules/'));
  // A different version of the SDK can be installed without a change of package-lock.json.
  const inputs = [...sources, ...own, 'package-lock.json', 'node_modules/@pulumi/pulumi/package.json'];
  fs.mkdirSync(path.dirname(outfile), { recursive: true });
  compiled.forget(outfile);
  const [{ text }] = result.outputFiles;
  write(outfile, isDebugging ? text : compiled.wrap(text), started);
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

/** Runs an entry point, after bundling it if necessary, and returns its exports. */
function run(name) {
  if (!isDebugging) return compiled.load(bundle(name));
  process.setSourceMapsEnabled(true);
  return require(bundle(name));
}

module.exports = { bundle, run };

if (require.main === module) {
  const [, , name] = process.argv;
  process.argv.splice(1, 2, path.join(root, 'dist', `${name}.js`));
  run(name);
}
