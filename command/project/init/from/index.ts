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
import { MachineLogins, parsePlace } from './logins';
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

/** @param folder the project's folder, in which nothing is written yet @param owner the new environment */
export async function describeSwarm(source: SwarmSource, folder: string, owner: Owner): Promise<WrittenSwarm> {
  const [first, others] = [parsePlace(source.from), source.others.map(parsePlace)];
  const access = new Access();
  const context = { signal: new AbortController().signal, status: printError };
  try {
    const logins = new MachineLogins(first, source, access, context);
    print(`reading the swarm of ${first.host}`);
    const manager = await logins.toManager();
    const found = await readWholeSwarm(manager.machine, context);
    if (found.nodes.length > 1) print(`logging in to its ${found.nodes.length} nodes`);
    const plan = planOf(found, await logins.toNodes(found.nodes, manager, others));
    const folders = new Map(plan.stacks.map((stack) => [stack.name, folderFor(stack, folder, owner.environment)]));
    const files = plan.stacks.flatMap((stack) =>
      filesOf(stack).map(([file, content]) => [`${folders.get(stack.name) ?? ''}/${file}`, content] as const),
    );
    return {
      settings: settingsText(plan, logins.shared, folders),
      files: Object.fromEntries(files),
      report: reportOf({ found, plan, folders, owner, needsSudoPassword: logins.needsSudoPassword }),
    };
  } finally {
    await access.close();
  }
}

/** File mode for variables and configs, which may both contain passwords. */
const PRIVATE = 0o600;

/** Lists the files of a stack, by their paths from its folder. .gitignore comes before the secret files that it names. */
function filesOf({ compose, variables, configs }: FoundStack): [string, NewFile][] {
  const files: [string, NewFile][] = [['compose.yaml', { content: compose }]];
  const ignored = [...(variables === undefined ? [] : [VARIABLES_FILE]), ...suspectConfigs({ configs })];
  if (ignored.length > 0) files.push(['.gitignore', { content: ignored.map((file) => `/${file}\n`).join('') }]);
  if (variables !== undefined) files.push([VARIABLES_FILE, { content: variables, mode: PRIVATE }]);
  for (const [file, content] of configs) files.push([file, { content, mode: PRIVATE }]);
  return files;
}

/** Returns a folder for the stack in which no existing file conflicts with a new file. @throws Error if there is none */
function folderFor(stack: FoundStack, project: string, environment: string): string {
  const isFree = (folder: string): boolean =>
    filesOf(stack).every(([file, { content }]) => {
      const read = readBytes(path.join(project, folder, file));
      return 'bytes' in read ? read.bytes.equals(Buffer.from(content)) : read.kind === 'missing';
    });
  // No stack has a dot in its name.
  const candidates = [`stacks/${stack.name}`, `stacks/${stack.name}.${environment}`];
  const folder = candidates.find(isFree);
  if (folder !== undefined) return folder;
  const problem = `${candidates.join(' and ')} have other files already; nothing was written`;
  throw new Failure({ cause: problem, fix: 'move one of these folders away, then run this again' });
}
