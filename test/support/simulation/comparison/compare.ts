/** Compares the answers of simulated and real engines, as far as the project depends on them. */
import { duplexPair, type Duplex } from 'node:stream';
import { isDeepStrictEqual } from 'node:util';
import { isRecordOrList } from '../../../../core/records';
import { interview, type Answer, type Asked, type Interview, type Memory } from './interview';
import { FORMING, LEAVING, MEMBERS } from './questions';
import { Simulation } from '../simulation';
import { IMAGES, STACK_QUESTIONS } from './stack-questions';

/** Fields that depend on the machine, Docker's version or the time: they must exist, but may have different values. */
const INCIDENTAL = new Set([
  ...['Index', 'Subnet', 'ContainerID', 'Message', 'UpdatedAt', 'StartedAt', 'CompletedAt', 'Timestamp'],
  ...['KernelVersion', 'NCPU', 'MemTotal', 'OperatingSystem', 'Resources', 'ServerVersion', 'EngineVersion'],
  ...['Plugins', 'TLSInfo', 'Warnings', 'ContainersRunning', 'CgroupVersion'],
]);

/** Parts of texts that are different in each swarm, and their replacements. */
const VARIABLE_PARTS: [RegExp, string][] = [
  [/SWMTKN-1-[\w-]+/g, 'a token'],
  [/SWMKEY-1-[\w+/]+/g, 'an unlock key'],
  [/\d{4}-\d\d-\d\dT[\d:.]+Z/g, 'a time'],
  [/\b[a-z0-9]{25}\b|\b[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}\b/g, 'an id'],
];

/** All that both kinds of engines are asked. */
export const QUESTIONS = [...FORMING, ...MEMBERS, ...STACK_QUESTIONS, ...LEAVING];

/**
 * Sends the requests to two simulated machines that two real ones were sent.
 * @param theirs answers of the real machines to {@link QUESTIONS}
 * @returns descriptions of all differences; empty if the simulation is correct
 */
export async function differencesFrom(theirs: Interview): Promise<string[]> {
  return compare(theirs, await interview(QUESTIONS, simulatedPair()));
}

function compare(theirs: Interview, ours: Interview): string[] {
  const fields = fieldsOf(ours.answers);
  return theirs.answers.flatMap((answer, index) => {
    const other = ours.answers[index];
    if (!other) return [];
    const known = fields.get(routeOf(answer)) ?? new Set<string>();
    const places = differingPlaces(essence(answer, theirs.memory, known), essence(other, ours.memory, known));
    return places.map((place) => `${answer.question.what}: ${place}`);
  });
}

/** Describes each different value, such as `Status.State: real "ready", simulated "down"`. */
function differingPlaces(real: unknown, simulated: unknown, path = ''): string[] {
  if (isDeepStrictEqual(real, simulated)) return [];
  if (!isRecordOrList(real) || !isRecordOrList(simulated)) {
    return [`${path ? `${path}: ` : ''}real ${shown(real)}, simulated ${shown(simulated)}`];
  }
  const keys = new Set([...Object.keys(real), ...Object.keys(simulated)]);
  return [...keys].flatMap((key) => differingPlaces(real[key], simulated[key], path ? `${path}.${key}` : key));
}

function shown(value: unknown): string {
  return value === undefined ? 'nothing' : JSON.stringify(value);
}

/** Returns two machines of a new simulation. */
function simulatedPair(): [Asked, Asked] {
  const simulation = new Simulation();
  const [first, second] = simulation.addMachines(2).map((machine): Asked => {
    const { name, address } = machine.prepare();
    const openUnixSocket = (): Promise<Duplex> => {
      const [ours, theirs] = duplexPair();
      simulation.engine(machine).emit('connection', theirs);
      return Promise.resolve(ours);
    };
    return { name, address, ssh: { machine: name, openUnixSocket } };
  });
  if (!first || !second) throw new RangeError('there are no two machines');
  const setImages = (): void => {
    simulation.swarm.workload.crashes.set(IMAGES.fails, 0);
    simulation.swarm.workload.missingImages.add(IMAGES.missing);
  };
  simulation.faults.add({ request: 'POST /swarm/init', when: 'after', happens: setImages });
  return [first, second];
}

/** Returns the route of a request, such as `GET /nodes/*`. All answers of a route have the same fields. */
function routeOf({ question: { request } }: Answer): string {
  return request.replace(/\?.*/, '').replaceAll(/\{\w+\}/g, '*');
}

/**
 * Returns the fields that the simulation sets, by route. Real engines have many more, which the project doesn't read.
 */
function fieldsOf(answers: readonly Answer[]): Map<string, Set<string>> {
  const fields = new Map<string, Set<string>>();
  const note = (known: Set<string>, value: unknown, path: string): void => {
    known.add(path);
    if (typeof value !== 'object' || value === null) return;
    for (const [key, inner] of Object.entries(value))
      note(known, inner, Array.isArray(value) ? path : `${path}.${key}`);
  };
  for (const answer of answers) {
    const known = fields.get(routeOf(answer)) ?? new Set();
    if (answer.refused === undefined) note(known, answer.body, '');
    fields.set(routeOf(answer), known);
  }
  return fields;
}

/** Returns an answer without values that are always different, and without fields that the project doesn't read. */
function essence({ refused, body }: Answer, memory: Memory, known: ReadonlySet<string>): unknown {
  const names = Object.entries(memory).filter(([, value]) => typeof value === 'string' && value !== '');
  const plain = (text: string): string => {
    const named = names.reduce((rest, [name, value]) => rest.replaceAll(wholeWord(value as string), `{${name}}`), text);
    return VARIABLE_PARTS.reduce((rest, [pattern, word]) => rest.replaceAll(pattern, word), named);
  };
  const reduce = (value: unknown, path: string): unknown => {
    if (typeof value === 'string') return plain(value);
    if (typeof value !== 'object' || value === null) return value;
    if (Array.isArray(value)) return value.map((one) => reduce(one, path)).sort(byText);
    const entries = Object.entries(value)
      .filter(([key]) => known.has(`${path}.${key}`))
      .map(([key, inner]): [string, unknown] => [key, INCIDENTAL.has(key) ? 'any' : reduce(inner, `${path}.${key}`)]);
    return Object.fromEntries(entries.sort(byText));
  };
  return refused === undefined ? reduce(body, '') : `${refused} ${plain(String(body))}`;
}

/** Matches only whole words, as short names of machines can occur inside an id. */
function wholeWord(text: string): RegExp {
  return new RegExp(`(?<![\\w-])${RegExp.escape(text)}(?![\\w-])`, 'g');
}

function byText(one: unknown, other: unknown): number {
  return JSON.stringify(one) < JSON.stringify(other) ? -1 : 1;
}
