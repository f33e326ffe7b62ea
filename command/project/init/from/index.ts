/** `init --from`: describes a running swarm in an environment file and compose files, without changing the swarm. */
import * as path from 'node:path';
import { Failure } from '../../../../core/errors';
import { readBytes } from '../../../../core/read-text';
import type { Owner } from '../../../../core/swarm/owner';
import { type FoundStack, VARIABLES_FILE } from '../../../../core/swarm/takeover/found-stacks';
import { Access } from '../../../../operations/access/access';
import { readWholeSwarm } from '../../../../operations/access/first-login';
import { print, printError } from '../../../terminal/print';
import type { NewFile } from '../../new-files';
import { MachineLogins, parseSshAddress } from './logins';
import { planOf } from './plan';
import { reportOf, suspectConfigs } from './report';
import { settingsText } from './settings-text';

export interface SwarmSource {
  /** `[user@]host[:port]` of a manager. */
  from: string;
  /** `[user@]host[:port]` of other nodes that can't be reached at the addresses that the swarm knows. */
  others: readonly string[];
  user?: string;
  /** File of the private key. */
  key?: string;
}

export interface WrittenSwarm {
  /** The lines under `swarm:environment`. */
  settings: string;
  /** The files of the stacks, by their paths from the project's folder. */
  files: Record<string, NewFile>;
  report: string;
}

/**
 * Logs in to the nodes and reads the swarm. Returns the texts for the caller to write and print.
 * @param folder the project's folder, in which nothing is written yet
 * @param owner the new environment
 */
export async function describeSwarm(source: SwarmSource, folder: string, owner: Owner): Promise<WrittenSwarm> {
  const [managerAddress, otherAddresses] = [parseSshAddress(source.from), source.others.map(parseSshAddress)];
  const access = new Access();
  const context = { signal: new AbortController().signal, status: printError };
  try {
    const logins = new MachineLogins(managerAddress, source, access, context);
    print(`reading the swarm of ${managerAddress.host}`);
    const manager = await logins.toManager();
    const swarm = await readWholeSwarm(manager.machine, context);
    if (swarm.nodes.length > 1) print(`logging in to its ${swarm.nodes.length} nodes`);
    const plan = planOf(swarm, await logins.toNodes(swarm.nodes, manager, otherAddresses));
    const folders = new Map(plan.stacks.map((stack) => [stack.name, folderFor(stack, folder, owner.environment)]));
    const files = plan.stacks.flatMap((stack) =>
      filesOf(stack).map(([file, content]) => [`${folders.get(stack.name) ?? ''}/${file}`, content] as const),
    );
    return {
      settings: settingsText(plan, logins.shared, folders),
      files: Object.fromEntries(files),
      report: reportOf({ found: swarm, plan, folders, owner, needsSudoPassword: logins.needsSudoPassword }),
    };
  } finally {
    await access.close();
  }
}

/** File mode for variables and configs, which may both contain passwords. */
const PRIVATE = 0o600;

/**
 * Lists the files of a stack, by their paths from its folder. .gitignore comes before the secret files that it names.
 */
function filesOf({ compose, variables, configs }: FoundStack): [string, NewFile][] {
  const files: [string, NewFile][] = [['compose.yaml', { content: compose }]];
  const ignored = [...(variables === undefined ? [] : [VARIABLES_FILE]), ...suspectConfigs({ configs })];
  if (ignored.length > 0) files.push(['.gitignore', { content: ignored.map((file) => `/${file}\n`).join('') }]);
  if (variables !== undefined) files.push([VARIABLES_FILE, { content: variables, mode: PRIVATE }]);
  for (const [file, content] of configs) files.push([file, { content, mode: PRIVATE }]);
  return files;
}

/**
 * Returns `stacks/shop` for the stack `shop`, or `stacks/shop.production` if a file there would conflict with a new
 * one. An existing file with the same content is no conflict.
 * @throws Error if both folders have a conflict
 */
function folderFor(stack: FoundStack, project: string, environment: string): string {
  const isFree = (folder: string): boolean =>
    filesOf(stack).every(([file, { content }]) => {
      const read = readBytes(path.join(project, folder, file));
      return 'bytes' in read ? read.bytes.equals(Buffer.from(content)) : read.kind === 'missing';
    });
  // The second folder can't be that of another stack, as no stack has a dot in its name.
  const candidates = [`stacks/${stack.name}`, `stacks/${stack.name}.${environment}`];
  const folder = candidates.find(isFree);
  if (folder !== undefined) return folder;
  const problem = `${candidates.join(' and ')} have other files already; nothing was written`;
  throw new Failure({ cause: problem, fix: 'move one of these folders away, then run this again' });
}
