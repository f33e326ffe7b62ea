/** The programs of `init` and of a clone, which make what the environment file says and nothing else. */
import * as path from 'node:path';
import { CONFIG_KEY } from '../../../config/file/environment-file';
import { home, isPackaged, PACKAGE } from '../../../core/command-line';
import { readText } from '../../../core/read-text';
import { isRecord } from '../../../core/records';
import type { NamedEnvironment } from '../../target';
import { readProjectFile } from './settings';

/** Texts of index.js. */
export const PROGRAMS = {
  module: `import outputs from '${PACKAGE}/program.js';\nexport default outputs;\n`,
  commonJs: `module.exports = require('${PACKAGE}/program.js');\n`,
};

/** The statements in index.ts of a clone. */
const CLONE_PROGRAM = `import { Environment } from './environment/environment';

export = new Environment().outputs;
`;

/** Other keys may give Pulumi options or further settings, as `options`, `config` and `environment` do. */
const PROJECT_KEYS = ['name', 'description', 'runtime', 'main', 'plugins', 'backend'];
const ENVIRONMENT_KEYS = ['config', 'encryptionsalt', 'secretsprovider', 'encryptedkey'];

/** Variables that stand for options or settings. */
const OPTION_VARIABLE = /^PULUMI_(CONFIG$|OPTION_(?!SKIP_PLUGIN_PRE_INSTALL$))/;

/** True if Pulumi runs such a program, with no other settings than those under `swarm:environment`, and no options. */
export function runsOnlyItsFile({ project, environment }: NamedEnvironment): boolean {
  const described: Record<string, unknown> = readProjectFile(project.folder);
  const file = project.fileOf(environment).document;
  const hasOnly = (keys: readonly string[], value: unknown): boolean =>
    isRecord(value) && Object.keys(value).every((key) => keys.includes(key));
  return (
    isUnchangedProgram(project.folder, described.main) &&
    hasOnly(PROJECT_KEYS, described) &&
    hasOnly(ENVIRONMENT_KEYS, file) &&
    hasOnly([CONFIG_KEY], file.config) &&
    !Object.keys(process.env).some((name) => OPTION_VARIABLE.test(name))
  );
}

/** @param main of Pulumi.yaml */
export function isUnchangedProgram(folder: string, main: unknown): boolean {
  const isClone = !isPackaged() && folder === home && main === 'program.js';
  const program = readText(path.join(folder, isClone ? 'index.ts' : 'index.js'));
  if ('failure' in program) return false;
  if (isClone) return program.text.replace(/^\/\*\*[^*]*\*\/\n/, '') === CLONE_PROGRAM;
  return main === 'index.js' && Object.values(PROGRAMS).includes(program.text);
}
