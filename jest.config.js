'use strict';
const { GLOBALS, names } = require('./test/support/packages/names');

// swc unpacks itself into ~/.cache or TMPDIR, and refuses both below a folder that the user's group may write to. With the
// umask of Debian 13 and Ubuntu, that is any new folder.
process.env.SWC_NATIVE_BINDING_CACHE ??= '/tmp';

const support = (file) => `<rootDir>/test/support/jest/${file}`;

/** Packages that only come as ES modules, which Jest can't require. */
const ES_MODULES = 'commander|fast-check';

/** What all projects share: TypeScript by swc (types are checked by tsc), no mocks left over between tests. */
const base = {
  testEnvironment: support('steps.js'),
  testRunner: support('runner.js'),
  transform: {
    '\\.ts$': ['@swc/jest', { jsc: { target: 'es2024', parser: { syntax: 'typescript' } } }],
    [`/node_modules/(${ES_MODULES})/.*\\.js$`]: ['@swc/jest', { jsc: { target: 'es2024' } }],
    '\\.(sh|pl|py)$': support('text-transform.js'),
  },
  transformIgnorePatterns: [`/node_modules/(?!(${ES_MODULES})/)`],
  restoreMocks: true,
};

/** A project for each folder in test/. */
const project = (folder, more = {}) => ({
  ...base,
  displayName: folder,
  testMatch: [`<rootDir>/test/${folder}/**/*.test.ts`],
  ...more,
});

/** Packages from one bundle: loading them took a third of the time of the unit tests. */
const BUNDLED = {
  globalSetup: '<rootDir>/test/support/packages/bundle.js',
  testEnvironment: '<rootDir>/test/support/packages/environment.js',
  sandboxInjectedGlobals: GLOBALS,
  moduleNameMapper: { [`^(${names.join('|')})$`]: '<rootDir>/dist/packages/$1.js' },
};

const first = (...files) => ({ setupFilesAfterEnv: files.map(support) });

module.exports = {
  // Ends tests that hang. Others have time enough, on a busy computer as well.
  testTimeout: 120_000,
  testSequencer: support('longest-first.js'),
  projects: [
    project('unit', { ...BUNDLED, ...first('without-computer.ts'), testEnvironment: support('node-only.js') }),
    project('system', { ...BUNDLED, ...first('with-linux.ts') }),
    project('provider', first('with-pulumi.ts')),
    project('browser'),
    project('e2e', first('with-lab.ts', 'with-pulumi.ts')),
    project('containers', first('with-pulumi.ts')),
    project('matrix', first('with-pulumi.ts')),
  ],
};
