/** The order of the folders, in which imports only go down. ARCHITECTURE.md says what each folder has. */
import * as path from 'node:path';

/** By the folder that contains them. The files beside these folders come last. */
const ORDERS: Readonly<Record<string, readonly string[]>> = {
  '.': ['test', 'tools', 'lab', 'command', 'environment', 'config', 'components', 'provider', 'operations', 'core'],
  operations: [
    'health',
    'guests',
    'examination',
    'volumes',
    'backup',
    'update',
    'power',
    'release',
    'data',
    'images',
    'schedules',
    'services',
    'tunnel',
    'access',
    'lock',
  ],
  'core/swarm': [
    'examination',
    'preflight',
    'takeover',
    'membership',
    'exec',
    'releases',
    'data',
    'causes',
    'services',
    'schedules',
  ],
};

/** The program and the provider are two processes, and the command starts them. Only a review loads the provider. */
const OTHER_PROCESSES: Readonly<Record<string, readonly string[]>> = {
  command: ['provider'],
  environment: ['provider', 'operations'],
  config: ['provider', 'operations'],
  components: ['provider', 'operations'],
};

function isException(file: string, target: string): boolean {
  if (file.startsWith('command/review/')) return target.startsWith('provider/');
  // `pulumi import` needs the reader of environment files.
  if (file === 'provider/main.ts') return target === 'environment/import-source';
  return false;
}

/**
 * Returns why a file must not import another; undefined if it may.
 * @param file like `target`, a path from the root of the clone; a folder's index ends in `/index`
 */
export function importProblem(file: string, target: string): string | undefined {
  if (isException(file, target)) return undefined;
  if (OTHER_PROCESSES[folderIn('.', file) ?? '']?.includes(folderIn('.', target) ?? ''))
    return 'that folder belongs to another process';
  for (const [parent, order] of Object.entries(ORDERS)) {
    const [from, to] = [folderIn(parent, file), folderIn(parent, target)];
    if (from === undefined || to === undefined || from === to) continue;
    const unlisted = [from, to].find((folder) => folder !== '' && !order.includes(folder));
    if (unlisted !== undefined && parent !== '.') return `${parent}/${unlisted} is missing in tools/folder-order.ts`;
    if (rankOf(to, order) < rankOf(from, order)) return `imports only go down this list: ${order.join(', ')}`;
  }
  return undefined;
}

function rankOf(folder: string, order: readonly string[]): number {
  return order.includes(folder) ? order.indexOf(folder) : order.length;
}

/** Returns the folder of `parent` that has a file: empty for a file beside the folders, undefined for one outside. */
function folderIn(parent: string, file: string): string | undefined {
  const [first, ...rest] = path.relative(parent, file).split('/');
  if (first === '..') return undefined;
  return rest.length > 0 ? first : '';
}
