/** Pulumi looks for its SDK from the project's folder, where pnpm only puts the project's own dependencies. */
import { existsSync, realpathSync } from 'node:fs';
import * as path from 'node:path';
import { PACKAGE } from '../../../core/command-line';

const SDK = '@pulumi/pulumi';

/** Returns the line that adds the SDK to the project; empty if the project needs none. */
export function sdkStep(folder: string): string {
  const installed = path.join(folder, 'node_modules', PACKAGE);
  const isFromPnpm = existsSync(installed) && realpathSync(installed).includes('/.pnpm/');
  if (!isFromPnpm || existsSync(path.join(folder, 'node_modules', SDK))) return '';
  // Later versions need Node.js 22, which pnpm ignores when it chooses a version.
  const version = Number.parseInt(process.versions.node) < 22 ? '@3.248.0' : '';
  return `  pnpm add ${SDK}${version}  # for Pulumi to find its SDK\n`;
}
