/** Draws a history from a seed, writes and reads it as a line of text, and shrinks it. */
import { createHash } from 'node:crypto';
import { type Layout, LAYOUTS } from './database';
import { required } from './files';
import { KINDS, MAX_NODES, Situation, type Start, type Step } from './steps';

/** The steps come after a first `up`. */
export interface History extends Start {
  steps: Step[];
}

/** Edits and faults pile up, so that most commands meet several. A command right after another one finds little to do. */
function groupWeights(guest: number, last: Step = 'up'): Record<string, number> {
  return { edit: 12, world: 4, command: KINDS[last.replace(/ .*/, '')]?.group === 'command' ? 2 : 7, guest };
}

/**
 * Each seed leaves out this share of the kinds of steps, so that the others meet more often (Groce and others, "Swarm
 * Testing", ISSTA 2012).
 */
const LEFT_OUT = 0.25;

/** The share of the dull steps that stay once they are drawn. */
const DULL_KEPT = 0.12;

/** Half of all seeds, from this one on, give histories with a guest. */
export const FIRST_SEED_WITH_GUEST = 2 ** 31;

export function historyOf(seed: number): History {
  let draws = 0;
  const random = (): number => createHash('sha256').update(`${seed} ${draws++}`).digest().readUInt32BE() / 2 ** 32;
  const between = (least: number, most: number): number => least + Math.floor(random() * (most - least + 1));
  const pick = <T>(all: readonly T[], weightOf: (one: T) => number = () => 1): T | undefined => {
    let rest = random() * all.reduce((sum, one) => sum + weightOf(one), 0);
    return all.find((one) => (rest -= weightOf(one)) < 0);
  };
  const size = between(1, MAX_NODES);
  const managers = size >= 3 && random() < 0.6 ? 3 : 1;
  const start = { managers, workers: size - managers, layout: required(pick(Object.keys(LAYOUTS) as Layout[])) };
  const now = new Situation(start);
  const kinds = Object.entries(KINDS).filter(
    ([, { group, isRepair }]) => group === 'guest' || (isRepair ?? random() >= LEFT_OUT),
  );
  const hasGuest = seed >= FIRST_SEED_WITH_GUEST;
  // A guest comes first, so that all other steps meet its rows.
  const steps = (hasGuest ? ['guest-up'] : []).filter((step) => now.take(step));
  for (const length = between(10, 30); steps.length < length;) {
    const [group] = required(
      pick(Object.entries(groupWeights(hasGuest ? 4 : 0, steps.at(-1))), ([, weight]) => weight),
    );
    const possible = kinds.filter(([name, kind]) => kind.group === group && now.choices(name).length > 0);
    const [kind = ''] = pick(possible, ([, { weight }]) => weight) ?? [];
    const step = kind && pick(now.choices(kind));
    if (!step || step === steps.at(-1)) continue;
    if (KINDS[kind]?.isDull?.(now, ...step.split(' ').slice(1)) && random() >= DULL_KEPT) continue;
    now.take(step);
    steps.push(step);
  }
  return { ...start, steps };
}

/**
 * Returns a line such as `3+1: off node4, source, up` for three managers and one worker. A layout other than `plain`
 * follows the numbers: `3+1 above: …`.
 */
export function formatHistory({ managers, workers, layout, steps }: History): string {
  return `${managers}+${workers}${layout === 'plain' ? '' : ` ${layout}`}: ${steps.join(', ')}`.trim();
}

/** @throws RangeError for another form than that of {@link formatHistory}, and for a step that isn't possible */
export function parseHistory(text: string): History {
  const [, managers, workers, layout = 'plain', list = ''] =
    /^([135])\+([0-4])(?: (\w+))?:(.*)$/s.exec(text.trim()) ?? [];
  if (!managers) throw new RangeError('a history begins with its managers and workers, as in "1+2: source, up"');
  if (!Object.hasOwn(LAYOUTS, layout))
    throw new RangeError(`${layout} is none of the layouts: ${Object.keys(LAYOUTS).join(', ')}`);
  const start = { managers: Number(managers), workers: Number(workers), layout: layout as Layout };
  const steps = list.split(',').flatMap((step) => step.trim() || []);
  const now = new Situation(start);
  const impossible = steps.findIndex((step) => !now.take(step));
  if (impossible >= 0) throw new RangeError(`step ${impossible + 1} isn’t possible there: ${steps[impossible]}`);
  return { ...start, steps };
}

/**
 * Leaves out steps and nodes as long as the history fails: first many steps at once, in the end single ones.
 * @param fails is asked once for each candidate
 */
export async function shrink(history: History, fails: (candidate: History) => Promise<boolean>): Promise<History> {
  let smallest = history;
  const tried = new Set([formatHistory(history)]);
  const attempt = async (change: Partial<History>): Promise<boolean> => {
    const candidate = { ...smallest, ...change };
    const now = new Situation(candidate);
    candidate.steps = candidate.steps.filter((step) => now.take(step));
    if (tried.has(formatHistory(candidate))) return false;
    tried.add(formatHistory(candidate));
    if (!(await fails(candidate))) return false;
    smallest = candidate;
    return true;
  };
  // Small swarms first, as they make all further attempts quicker.
  for (let workers = 0; workers < smallest.managers + smallest.workers - 1; workers++)
    await attempt({ managers: 1, workers });
  for (let count = Math.ceil(smallest.steps.length / 2); count >= 1; count = Math.floor(count / 2)) {
    for (let start = 0; start < smallest.steps.length;) {
      if (!(await attempt({ steps: smallest.steps.toSpliced(start, count) }))) start += count;
    }
  }
  await attempt({ layout: 'plain' });
  return smallest;
}
