/**
 * Recognises the standard program, which `init` writes and a clone has. It declares what the environment file says and
 * nothing else. So `up` can tell from the file and the state that a run removes nothing, and save the time of a
 * preview.
 */
import * as path from 'node:path';
import { CONFIG_KEY } from '../../../config/file/environment-file';
import { home, isPackaged, PACKAGE } from '../../../core/command-line';
import { readText } from '../../../core/read-text';
import { isRecord } from '../../../core/records';
import type { NamedEnvironment } from '../../target';
import { readProjectFile } from './settings';

/** The texts of index.js that `init` writes. */
export const PROGRAMS = {
  module: `import outputs from '${PACKAGE}/program.js';\nexport default outputs;\n`,
  commonJs: `module.exports = require('${PACKAGE}/program.js');\n`,
};

/** The statements in index.ts of a clone. */
const CLONE_PROGRAM = `import { Environment } from './environment/environment';

export = new Environment().outputs;
`;

/**
 * The harmless keys of Pulumi.yaml and of an environment file. Other keys may give Pulumi options or further settings,
 * as `options`, `config` and `environment` do.
 */
const PROJECT_KEYS = ['name', 'description', 'runtime', 'main', 'plugins', 'backend'];
const ENVIRONMENT_KEYS = ['config', 'encryptionsalt', 'secretsprovider', 'encryptedkey'];

/** Environment variables that give Pulumi settings or options, except for the option that the command sets itself. */
const OPTION_VARIABLE = /^PULUMI_(CONFIG$|OPTION_(?!SKIP_PLUGIN_PRE_INSTALL$))/;

/**
 * True if `swarm:environment` alone decides what a run does: the program is the standard one, and neither the files nor
 * environment variables give Pulumi other settings or options.
 */
export function runsOnlyItsFile({ project, environment }: NamedEnvironment): boolean {
  const projectFile: Record<string, unknown> = readProjectFile(project.folder);
  const file = project.fileOf(environment).document;
  const hasOnly = (keys: readonly string[], value: unknown): boolean =>
    isRecord(value) && Object.keys(value).every((key) => keys.includes(key));
  return (
    isUnchangedProgram(project.folder, projectFile.main) &&
    hasOnly(PROJECT_KEYS, projectFile) &&
    hasOnly(ENVIRONMENT_KEYS, file) &&
    hasOnly([CONFIG_KEY], file.config) &&
    !Object.keys(process.env).some((name) => OPTION_VARIABLE.test(name))
  );
}

/**
 * True if the project's program is the standard one.
 * @param main the value of `main` in Pulumi.yaml
 */
export function isUnchangedProgram(folder: string, main: unknown): boolean {
  const isClone = !isPackaged() && folder === home && main === 'program.js';
  const program = readText(path.join(folder, isClone ? 'index.ts' : 'index.js'));
  if ('failure' in program) return false;
  // The comment at the top of index.ts isn't compared.
  if (isClone) return program.text.replace(/^\/\*\*[^*]*\*\/\n/, '') === CLONE_PROGRAM;
  return main === 'index.js' && Object.values(PROGRAMS).includes(program.text);
}
