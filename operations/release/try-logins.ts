/**
 * Asks the running databases whether they accept the logins that a release gives them. A database only reads a setting
 * such as `POSTGRES_PASSWORD` when it sets up an empty volume, so a changed password would lock its clients out. Each
 * login is tried with try-login.sh in the database's container, and the planner decides on the answers.
 */
import { contentBytes } from '../../core/compose/objects/content';
import { firstLineOf } from '../../core/errors';
import { scriptCall } from '../../core/ssh/script';
import { quote } from '../../core/ssh/shell';
import type { StackData } from '../../core/swarm/data/refusals';
import type { DatabaseKind, Setting } from '../../core/swarm/releases/database-logins';
import {
  type DatabaseClient,
  findLoginsToTry,
  type LoginAnswer,
  type LoginToTry,
  type TriedLogin,
} from '../../core/swarm/releases/login-refusals';
import { runningTasks } from '../../core/swarm/services/running-tasks';
import { serviceNamed, type SwarmSnapshot } from '../../core/swarm/snapshot';
import { withoutEscapes } from '../../core/text/templates';
import { type NodeAccess, onNode } from '../access/on-node';
import type { ReleaseRequest } from './request';
import tryLoginScript from './try-login.sh';

type Objects = NonNullable<ReleaseRequest['objects']>;

/**
 * Returns each login to try, with the database's answer.
 * @param data undefined for a service that was deployed by hand
 */
export function tryLogins(
  { objects = [] }: ReleaseRequest,
  data: StackData | undefined,
  access: NodeAccess,
): Promise<TriedLogin[]> {
  if (!data) return Promise.resolve([]);
  return Promise.all(
    findLoginsToTry(data).map(async (login) => ({
      ...login,
      ...(await tryLogin(login, objects, data.inventory, access)),
    })),
  );
}

async function tryLogin(
  { service, kind, after }: LoginToTry,
  objects: Objects,
  swarm: SwarmSnapshot,
  access: NodeAccess,
): Promise<LoginAnswer> {
  const user = typeof after.user === 'string' ? after.user : textOf(after.user, objects);
  const password = textOf(after.password, objects);
  if (user === undefined || password === undefined) return { result: 'unknown', reason: 'its file can’t be read' };
  const serviceId = serviceNamed(service, swarm)?.ID;
  const tasks = swarm.tasks.filter(({ ServiceID }) => ServiceID === serviceId);
  const [task] = runningTasks(tasks, swarm.nodes);
  if (!task) return { result: 'unknown', reason: 'none of its tasks runs' };
  const { command, stdin } = loginCall(kind, user, password);
  const inContainer = `docker exec --interactive ${quote(task.container)} ${command}`;
  try {
    return parseLoginAnswer(
      await onNode(task.node, access, ({ ssh }, signal) => ssh.run('trying a login', inContainer, { stdin, signal })),
    );
  } catch (error) {
    access.signal.throwIfAborted();
    return { result: 'unknown', reason: firstLineOf(error) };
  }
}

/**
 * Returns the value of a variable, or the content of the config or secret that it names. Undefined if the release
 * doesn't have that content, as with a secret in a rollback.
 */
function textOf({ value, isFile }: Setting, objects: Objects): string | undefined {
  if (!isFile) return value && withoutEscapes(value);
  const object = objects.find(({ name }) => name === value);
  // Drops the newlines at the end, as the databases' images read the file with a shell, which does the same.
  return object && contentBytes(object.data).toString().replace(/\n+$/, '');
}

export function loginCall(kind: DatabaseKind, user: string, password: string): ReturnType<typeof scriptCall> {
  return scriptCall({ shell: 'sh', text: tryLoginScript, variables: { KIND: kind, LOGIN: user, PASSWORD: password } });
}

export function parseLoginAnswer(output: string): LoginAnswer {
  const [result, ...words] = (output.split('\n')[0] ?? '').split(' ');
  if (result === 'accepted') return { result };
  if (result === 'denied') return { result, client: words[0] as DatabaseClient };
  return { result: 'unknown', reason: words.join(' ') };
}
