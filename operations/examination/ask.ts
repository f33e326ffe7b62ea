/**
 * Examines one machine for ./index.ts. A "question" is the shell script of one check in core/swarm/examination/checks,
 * and prints lines such as `docker=running`. The scripts and each call of the Engine API have a time limit
 * (./silence.ts), and partial answers are kept.
 */
import { EngineApi } from '../../core/docker/engine-api';
import dataRootScript from '../../core/engine/data-root.sh';
import { type Explanation, Failure, messageOf } from '../../core/errors';
import { parseUsage } from '../../core/hosts/usage';
import { canonicalAddress } from '../../core/ip-addresses';
import { scriptCall } from '../../core/ssh/script';
import type { SshConnection } from '../../core/ssh/session';
import { SERVICE_LABEL } from '../../core/swarm/data/unnamed';
import { CHECKS } from '../../core/swarm/examination/checks';
import type { EngineAnswers, MachineAnswers } from '../../core/swarm/examination/evidence';
import { type TaskContainer, taskContainerOf } from '../../core/swarm/examination/task-containers';
import { TimeLimitError, within } from '../../core/time-limit';
import { type Limit, Silence } from './silence';

const QUESTIONS = CHECKS.flatMap(({ question }) => question ?? []);

export const QUESTIONS_SCRIPT: string =
  dataRootScript + inParallel(QUESTIONS.map(({ script }, index) => `trap 'echo answered=${index}' EXIT\n${script}`));

/**
 * The first round: runs the questions of all checks, and asks the engine as soon as they report that Docker runs.
 * @param onEngine is called as soon as it is known whether the engine answers
 */
export async function askFirst(
  ssh: SshConnection,
  limit: Limit,
  onEngine: (doesAnswer: boolean) => void,
): Promise<MachineAnswers> {
  const begin = Date.now();
  let clockReadAt = begin;
  let engine: Promise<EngineAnswers> | undefined;
  const silence = new Silence(limit);
  const { lines, failure } = await runScript(ssh, QUESTIONS_SCRIPT, silence, (line) => {
    if (line.startsWith('clock=')) clockReadAt = Date.now();
    if (line === 'docker=stopped') onEngine(false);
    if (line === 'docker=running') engine ??= askEngine(ssh, silence, onEngine);
  });
  if (failure && lines.length === 0) return noAnswers(failure, limit.seconds);
  const unfinished = failure ? QUESTIONS.filter((_, index) => !lines.includes(`answered=${index}`)) : [];
  return {
    lines,
    unanswered: unfinished.map(({ about }) => about),
    limitSeconds: limit.seconds,
    usage: parseUsage(lines.join('\n'), { begin, end: clockReadAt }),
    engine: await engine,
  };
}

/**
 * The second round: runs follow-up scripts, and adds their lines to the first answers. An answer that comes too late is
 * left out, as it only adds detail to a known fault.
 * @param isInDoubt true if the managers or gossip don't confirm that the node is a member. Only then is the engine
 * asked for its membership, as that takes a second on a small board
 */
export async function askAgain(
  ssh: SshConnection,
  first: MachineAnswers,
  { scripts, isInDoubt }: { scripts: readonly string[]; isInDoubt: boolean },
  limit: Limit,
): Promise<MachineAnswers> {
  const api = new EngineApi(ssh);
  const [printed, info] = await Promise.all([
    scripts.length > 0 ? runScript(ssh, inParallel(scripts), new Silence(limit)) : undefined,
    isInDoubt ? within(limit, (signal) => api.info({ signal })).catch(() => undefined) : undefined,
  ]);
  const answers = { ...first, lines: [...first.lines, ...(printed?.lines ?? [])] };
  if (!first.engine || first.engine.failure !== undefined) return answers;
  // Drops the tasks that have ended since the first round, as a check would report them as tasks without processes.
  const running = await within({ ...limit, seconds: 1 }, (signal) => runningTasks(api, signal)).catch(() => undefined);
  const tasks = first.engine.tasks.filter(({ id }) => running?.some((task) => task.id === id) ?? true);
  const swarm = info && { LocalNodeState: info.Swarm.LocalNodeState, Error: info.Swarm.Error };
  return { ...answers, engine: { ...first.engine, tasks, swarm } };
}

export function noAnswers(loginFailure: Explanation, limitSeconds: number): MachineAnswers {
  return { loginFailure, lines: [], unanswered: [], limitSeconds };
}

/** Returns why a step has failed, without the step. */
export function explanationOf(error: unknown): Explanation {
  if (error instanceof TimeLimitError) return { code: 'time-limit', cause: `no answer within ${error.seconds} s` };
  if (!(error instanceof Failure)) return { code: 'failed', cause: messageOf(error) };
  const { cause, fix = [] } = (error as Failure).parts;
  return { code: error.code, cause, fix: [fix].flat()[0] };
}

/**
 * Returns a script that runs each of the scripts in a process of its own, so that one that hangs blocks no other.
 * They share the output, so each has to write whole lines.
 */
export function inParallel(scripts: readonly string[]): string {
  return `export PATH="$PATH:/usr/sbin:/sbin" LC_ALL=C\n${scripts.map((script) => `(\n${script.trim()}\n) &\n`).join('')}wait\n`;
}

/** Returns the lines that a script has printed, also if it hasn't got to its end. */
async function runScript(
  ssh: SshConnection,
  text: string,
  silence: Silence,
  onLine?: (line: string) => void,
): Promise<{ lines: string[]; failure?: Explanation }> {
  const lines: string[] = [];
  const onStdout = (line: string): void => {
    silence.hear();
    lines.push(line);
    onLine?.(line);
  };
  const { command, stdin } = scriptCall({ shell: 'sh', text });
  try {
    await silence.run((signal) => ssh.run('examining the machine', command, { stdin, onStdout, signal }));
    return { lines };
  } catch (error) {
    return { lines, failure: explanationOf(error) };
  }
}

async function askEngine(
  ssh: SshConnection,
  silence: Silence,
  onEngine: (doesAnswer: boolean) => void,
): Promise<EngineAnswers> {
  const api = new EngineApi(ssh);
  // A relay (core/ssh/relay.ts) gets the limit once more for its start: on lab machines that took 3 to 4 s, and the
  // engine's answer less than 0.3 s. Without sudo, only the first call shows whether a relay is needed.
  const ask = <T>(call: (signal: AbortSignal) => Promise<T>): Promise<T> =>
    silence.run(call, () => (ssh.relaysSockets ? 2 : 1));
  // The call for the version tests containerd, as the engine has to ask containerd to answer it.
  const runtimeFailure = ask((signal) => api.version({ signal })).then(
    () => undefined,
    (error: unknown) => explanationOf(error).cause,
  );
  const ingress = ask((signal) => api.network('ingress', { signal })).catch(() => undefined);
  try {
    const tasks = await ask((signal) => runningTasks(api, signal));
    onEngine(true);
    const peers = (await ingress)?.Peers?.map(({ IP }) => canonicalAddress(IP));
    return { tasks, peers, runtimeFailure: await runtimeFailure };
  } catch (error) {
    onEngine(false);
    return { tasks: [], failure: explanationOf(error).cause };
  }
}

async function runningTasks(api: EngineApi, signal: AbortSignal): Promise<TaskContainer[]> {
  const containers = await api.allContainers({ status: ['running'], label: [SERVICE_LABEL] }, { signal });
  return containers.map(taskContainerOf);
}
