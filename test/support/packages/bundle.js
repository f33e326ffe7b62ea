/**
 * Bundles the npm packages of the unit tests into one file before they run. Jest loads packages again for each test
 * file, and the Pulumi SDK alone has about 770 modules, which take 1.3 s of processor time. The bundle takes a
 * twentieth of that. The parts that load the TypeScript compiler and npm are left out.
 */
'use strict';
const fs = require('node:fs');
const path = require('node:path');
const leftOut = require('./left-out');
const { BUNDLE, names } = require('./names');

const ROOT = path.resolve(__dirname, '../../..');

/** Property tests use the same examples in each run. To use others: SEED=2 npx jest --selectProjects unit */
const SEEDED = `exports['fast-check'] = () => {
  const fastCheck = require('fast-check');
  fastCheck.configureGlobal({ seed: Number(process.env.SEED ?? 1) });
  return fastCheck;
};`;

module.exports = () => {
  const contents = [...names.map((name) => `exports['${name}'] = () => require('${name}');`), SEEDED].join('\n');
  const { outputFiles } = require('esbuild').buildSync({
    absWorkingDir: ROOT,
    stdin: { contents, resolveDir: ROOT },
    outfile: BUNDLE,
    bundle: true,
    platform: 'node',
    target: 'node26',
    // Left-out files are identified by their paths, which must stay the same if node_modules is a link.
    preserveSymlinks: true,
    external: ['*.node', 'cpu-features', ...Object.keys(leftOut).map((file) => `./node_modules/${file}`)],
    write: false,
    logLevel: 'error',
  });
  write(BUNDLE, outputFiles[0].text);
  // Jest loads these files instead of the packages (moduleNameMapper in jest.config.js).
  for (const name of names)
    write(path.join(path.dirname(BUNDLE), `${name}.js`), `module.exports = bundledPackage('${name}');\n`);
};

/** Writes a file atomically, as another run of the tests may be reading it. */
function write(file, content) {
  const temporary = `${file}.${process.pid}`;
  fs.mkdirSync(path.dirname(file), { recursive: true });
  fs.writeFileSync(temporary, content);
  fs.renameSync(temporary, file);
}
