/** Where the scripts are that manage machines on this computer. */
import { existsSync } from 'node:fs';
import * as path from 'node:path';
import { isPackaged, PACKAGE } from '../../core/command-line';
import { quote } from '../../core/ssh/shell';

/** Returns the commands of a resource that a script brings `up` and `down`. */
export function commandsFor(
  script: string,
  subject: 'group' | 'machine',
): Record<'create' | 'update' | 'delete', string> {
  const command = `${scriptCommand(script)} ${subject}`;
  return { create: `${command} up`, update: `${command} up`, delete: `${command} down` };
}

/**
 * Returns the script as a word for the shell. The state keeps it for deleting the machines, so it is relative to the
 * program's folder, where Pulumi starts its plugins: it then still works after the project has moved.
 * @param script its path in the clone, and in the npm package
 */
export function scriptCommand(script: string): string {
  // In a bundle, this file is in dist/.
  return isPackaged() ? quote(installedScript(script, process.cwd(), path.dirname(__dirname))) : `./${script}`;
}

/**
 * Returns the path of the script in the npm package, through node_modules: where that has a link, the name of its target
 * may change with every version. For inline programs, which don't run in the folder of their project, it is absolute.
 * @param folder the program's folder
 * @param packageFolder the package's real folder
 */
export function installedScript(script: string, folder: string, packageFolder: string): string {
  const nearest = (file: string): string | undefined =>
    foldersUpFrom(folder)
      .map((above) => path.join(above, file))
      .find((candidate) => existsSync(candidate));
  const installed = nearest(path.join('node_modules', PACKAGE, script));
  const isInProject = (nearest('Pulumi.yaml') ?? nearest('Pulumi.yml')) !== undefined;
  return installed && isInProject ? path.relative(folder, installed) : path.join(packageFolder, script);
}

function foldersUpFrom(folder: string): string[] {
  const parent = path.dirname(folder);
  return parent === folder ? [folder] : [folder, ...foldersUpFrom(parent)];
}
