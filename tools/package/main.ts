/**
 * Builds the files that package.json lists under `files`. npm runs this as `prepare` when it packs the project or
 * installs it from a git URL.
 */
import { existsSync, mkdirSync, readdirSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import * as path from 'node:path';
import { writeDeclarations } from './declarations';
import { licencesOf } from './licences';

const root = path.resolve(__dirname, '../..');
const dist = path.join(root, 'dist');

/** See setup/bundles/bundle.js. */
const ENTRIES = ['library', 'command', 'provider-swarm', 'provider-command'];

/** All sources of the build. */
const SOURCES = [
  'command',
  'components',
  'config',
  'core',
  'environment',
  'operations',
  'provider',
  'setup',
  'tools',
  'package.json',
  'package-lock.json',
];

/** Returns true if the build is up to date, as npm runs `prepare` twice for git URLs. */
function isBuilt(): boolean {
  const index = path.join(dist, 'index.js');
  if (!existsSync(index)) return false;
  const built = statSync(index).mtimeMs;
  const files = SOURCES.map((source) => path.join(root, source)).flatMap((source) =>
    statSync(source).isFile()
      ? [source]
      : readdirSync(source, { recursive: true, encoding: 'utf8' }).map((file) => path.join(source, file)),
  );
  return files.every((file) => statSync(file).mtimeMs <= built);
}

function main(): void {
  if (isBuilt()) return;
  // SWARM_DEBUG would build the variants for debuggers.
  delete process.env.SWARM_DEBUG;
  const load = createRequire(__filename);
  const { bundle } = load('../../setup/bundles/bundle') as { bundle: (name: string) => string };
  writeFileSync(
    path.join(dist, 'third-party-licences.txt'),
    licencesOf(
      root,
      ENTRIES.map((entry) => bundle(entry)),
    ),
  );
  const { '.': main, ...folders } = load(bundle('library')) as Record<string, object>;
  rmSync(path.join(dist, 'types'), { recursive: true, force: true });
  writeDeclarations(root, path.join(dist, 'types'), Object.keys(folders));
  for (const parent of new Set(Object.keys(folders).map((folder) => path.join(dist, folder, '..')))) {
    rmSync(parent, { recursive: true, force: true });
    mkdirSync(parent);
  }
  for (const [folder, exported] of Object.entries(folders))
    writeStub(path.join(dist, `${folder}.js`), folder, exported);
  writeStub(path.join(dist, 'index.js'), '.', main);
}

/** Writes each export separately: Node.js finds the names of CommonJS exports by parsing the text. */
function writeStub(file: string, part: string, exported: object = {}): void {
  const start = path.relative(path.dirname(file), path.join(root, 'setup/bundles/run'));
  const names = Object.keys(exported).map((name) => `exports.${name} = part.${name};\n`);
  writeFileSync(file, `'use strict';\nconst part = require('${start}').load('library')['${part}'];\n${names.join('')}`);
}

main();
