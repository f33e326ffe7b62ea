/** Sends the requests of questions.ts to two machines, one after the other. */
import { setTimeout as sleep } from 'node:timers/promises';
import { isDeepStrictEqual } from 'node:util';
import { ApiError, EngineClient, type ApiRequest } from '../../../../core/docker/engine-client';
import { type SshConnection } from '../../../../core/ssh/session';
import { type Question } from './questions';

/** A machine outside of any swarm with a running engine. */
export interface Asked {
  /** Host name. */
  name: string;
  /** Address for the other machine. */
  address: string;
  ssh: Pick<SshConnection, 'machine' | 'openUnixSocket'>;
}

/** The answer of an engine, as the project receives it. */
export interface Answer {
  question: Question;
  /** HTTP status of an error. */
  refused?: number;
  /** Message of an error, otherwise the body of the answer. */
  body: unknown;
}

/** Values from earlier answers, by their names in requests. */
export type Memory = Record<string, unknown>;

export interface Interview {
  answers: Answer[];
  memory: Memory;
}

/** Timeout for `until` and `untilRefused`. */
const LONGEST_WAIT_MS = 180_000;

const LOOK_INTERVAL_MS = 100;

/** @throws Error if the condition of a request isn't met in time */
export async function interview(
  questions: readonly Question[],
  [first, second]: readonly [Asked, Asked],
): Promise<Interview> {
  const memory: Memory = {
    ...{ firstName: first.name, firstAddress: first.address },
    ...{ secondName: second.name, secondAddress: second.address },
  };
  const engines = { first: new EngineClient(first.ssh), second: new EngineClient(second.ssh) };
  const answers: Answer[] = [];
  for (const question of questions) {
    const answer = await finalAnswer(engines[question.to ?? 'first'], question, memory);
    for (const [name, path] of Object.entries(question.learn ?? {})) memory[name] = valueAt(answer.body, path);
    answers.push(answer);
  }
  return { answers, memory };
}

async function finalAnswer(engine: EngineClient, question: Question, memory: Memory): Promise<Answer> {
  const deadline = Date.now() + LONGEST_WAIT_MS;
  for (;;) {
    const answer = await ask(engine, question, memory);
    if (isFinal(question, answer)) return answer;
    if (Date.now() > deadline) {
      throw new Error(
        `${engine.machine}: ${question.what}: the condition was not met; last answer: ${JSON.stringify(answer)}`,
      );
    }
    await sleep(LOOK_INTERVAL_MS);
  }
}

function isFinal({ until = {}, untilRefused }: Question, { refused, body }: Answer): boolean {
  if (untilRefused === '' && refused !== undefined) return false;
  if (untilRefused && !(refused !== undefined && String(body).includes(untilRefused))) return false;
  return Object.entries(until).every(([path, value]) => isDeepStrictEqual(valueAt(body, path), value));
}

async function ask(engine: EngineClient, question: Question, memory: Memory): Promise<Answer> {
  const [method = 'GET', path = ''] = question.request.split(' ');
  const call = {
    step: question.what,
    method: method as ApiRequest['method'],
    path: fill(path, memory) as string,
    ...(question.filter && { filter: fill(question.filter, memory) as Question['filter'] }),
    ...(question.body !== undefined && { body: bodyOf(question, memory) }),
  };
  try {
    return { question, body: await engine.json(call) };
  } catch (error) {
    if (!(error instanceof ApiError)) throw error;
    return { question, refused: error.status, body: error.parts.cause };
  }
}

function bodyOf({ body, changed }: Question, memory: Memory): unknown {
  return changed === undefined ? fill(body, memory) : { ...(memory[changed] as object), ...(body as object) };
}

/** Replaces names in braces by their values. */
function fill(value: unknown, memory: Memory): unknown {
  if (typeof value === 'string') {
    const name = /^\{(\w+)\}$/.exec(value)?.[1];
    return name === undefined ? value.replaceAll(/\{(\w+)\}/g, (_, one: string) => String(memory[one])) : memory[name];
  }
  if (Array.isArray(value)) return value.map((one) => fill(one, memory));
  if (typeof value !== 'object' || value === null) return value;
  return Object.fromEntries(Object.entries(value).map(([key, one]) => [key, fill(one, memory)]));
}

/** @param path keys and indexes, separated by dots; '' for the value itself */
function valueAt(value: unknown, path: string): unknown {
  const keys = path === '' ? [] : path.split('.');
  return keys.reduce<unknown>((at, key) => (at as Record<string, unknown> | undefined)?.[key], value);
}
