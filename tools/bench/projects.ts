/** The projects that the benchmark runs Pulumi in, each in a temporary folder with its own npm packages. */
import { readFileSync } from 'node:fs';
import * as path from 'node:path';
import type { Installation } from '../../test/support/installation';
import { TEMPLATE_OPTIONS } from '../../test/support/pulumi/typescript-template';

/** Installs the packed working tree, and runs `init`. The benchmark writes its own environment files. */
export async function createPackageProject(installation: Installation): Promise<void> {
  await installation.install((await installation.pack()).file);
  const { status, text } = await installation.command(['init', 'example']);
  if (status !== 0) throw new Error(`pulumi-swarm init failed: ${text}`);
}

/** Folder of a project whose resources do nothing, inside that of the empty one. */
export const IDLE_FOLDER = 'idle';

/** About as many resources as five nodes with a stack have. */
const IDLE_PROGRAM = `const { ComponentResource } = require('@pulumi/pulumi');
for (let index = 0; index < 33; index++) new ComponentResource('idle:index:Idle', 'idle' + index).registerOutputs({});
`;

/**
 * Creates the project of `pulumi new typescript`, which would download its template, and the idle one.
 * @param other folder of the project whose version of the Pulumi SDK is used
 */
export async function createEmptyProject(installation: Installation, other: string): Promise<void> {
  const sdk = path.join(other, 'node_modules/@pulumi/pulumi/package.json');
  const { version } = JSON.parse(readFileSync(sdk, 'utf8')) as { version: string };
  const packages = { dependencies: { typescript: '^5.0.0' }, devDependencies: { '@types/node': '^18' } };
  installation.write('package.json', JSON.stringify({ name: 'empty', main: 'index.ts', ...packages }));
  installation.write('tsconfig.json', JSON.stringify({ compilerOptions: TEMPLATE_OPTIONS, files: ['index.ts'] }));
  installation.write('index.ts', 'import * as pulumi from "@pulumi/pulumi";\n');
  installation.write('Pulumi.yaml', 'name: empty\nruntime: nodejs\n');
  installation.write(
    `${IDLE_FOLDER}/Pulumi.yaml`,
    'name: idle\nruntime: { name: nodejs, options: { typescript: false } }\n',
  );
  installation.write(`${IDLE_FOLDER}/package.json`, '{}');
  installation.write(`${IDLE_FOLDER}/index.js`, IDLE_PROGRAM);
  await installation.install(`@pulumi/pulumi@${version}`);
}
