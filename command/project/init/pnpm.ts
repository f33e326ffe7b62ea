/**
 * Tells users of pnpm, in the next steps of `init`, to add Pulumi's SDK to their project. Pulumi looks for the SDK in
 * the project's node_modules, where pnpm only puts the project's direct dependencies.
 */
import { existsSync, realpathSync } from 'node:fs';
import * as path from 'node:path';
import { PACKAGE } from '../../../core/command-line';

const SDK = '@pulumi/pulumi';

/** Returns the line that adds the SDK to the project; empty if the project needs none. */
export function sdkStep(folder: string): string {
  const installed = path.join(folder, 'node_modules', PACKAGE);
  const isFromPnpm = existsSync(installed) && realpathSync(installed).includes('/.pnpm/');
  if (!isFromPnpm || existsSync(path.join(folder, 'node_modules', SDK))) return '';
  return `  pnpm add ${SDK}  # for Pulumi to find its SDK\n`;
}
