/**
 * Builds the command lines for the scripts that create containers and VirtualBox machines on this computer. The scripts
 * are in the clone or in the installed npm package, and the plugin `command` runs them.
 */
import { existsSync } from 'node:fs';
import * as path from 'node:path';
import { isPackaged, PACKAGE } from '../../core/command-line';
import { quote } from '../../core/ssh/shell';

/**
 * Returns the inputs of a `local.Command`: `<script> machine up` creates and updates, `<script> machine down` deletes.
 */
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
  // In the package, this code is bundled in dist/, so the parent of `__dirname` is the package's folder.
  return isPackaged() ? quote(installedScript(script, process.cwd(), path.dirname(__dirname))) : `./${script}`;
}

/**
 * Returns the relative path of the script through the nearest node_modules. It doesn't resolve links, as the name of
 * their target may change with every version. The path is absolute if there is no such script or no Pulumi.yaml, as for
 * inline programs, which don't run in the folder of their project.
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
