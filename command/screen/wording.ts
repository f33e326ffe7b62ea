/** Words Pulumi's steps for the command's screen, as in `add nodes node1, node2`, and lays out their lines. */
import { type Subject, describeResource } from '../../core/state/subject';
import { compareNames } from '../../core/swarm/nodes';
import { type Planned } from '../project/pulumi/steps';

/**
 * The text for each action on one kind of resource, which the resources' names follow. `%` stands for the `item` of
 * the resource's Subject, such as an image. An empty label gives no line, as that action only changes the state. A kind
 * without `replace` shows a replacement like a creation.
 */
type Labels = readonly [create: string, update: string, remove: string, replace?: string];

/**
 * By kind of resource (core/state/subject.ts), in the order in which a first `up` gets to them. A `record` exists only
 * in the state. A `part` is another provider's resource in a component of this package, and a `foreign` resource
 * belongs to the user's own program.
 */
const LABELS: Record<Subject['kind'], Labels> = {
  record: ['', '', ''],
  network: ['create the network', 'change the network', 'delete the network', 'replace the network'],
  part: ['create %', 'update %', 'delete %', 'replace %'],
  machine: ['create machine', 'change machine', 'delete machine', 'replace machine'],
  'forwarded ports': ['forward the ports of', 'forward the ports of', ''],
  'host key': ['get the host key of', 'check the host key of', ''],
  check: ['check the machines of', 'check the machines of', ''],
  guest: ['register guest', 'register guest', 'remove guest'],
  'promoted image': ['promote image', 'promote image', ''],
  address: ['set the address of', 'set the address of', ''],
  host: ['set up', 'set up', ''],
  script: ['run script', 'run script', ''],
  'port rules': ['set the port rules of', 'set the port rules of', 'remove the port rules of'],
  engine: ['set up Docker on', 'update Docker on', ''],
  swarm: ['form the swarm', 'update the swarm', 'dissolve the swarm', 'replace the swarm'],
  backups: ['set up the backups of', 'update the backups of', 'end the backups of'],
  node: ['add node', 'update node', 'remove node', 'replace node'],
  'pushed image': ['build and push', 'build and push', ''],
  image: ['bring image % to', 'bring image % to', ''],
  schedules: ['set the timer for % on', 'set the timer for % on', 'remove the timer for % on'],
  stack: ['release', 'release', 'remove stack', 'replace stack'],
  foreign: ['create %', 'update %', 'delete %', 'replace %'],
};
const KINDS = Object.keys(LABELS);

/** The start of a line about a change. Changes with the same `label` share the line, which lists their names. */
export interface Title {
  label: string;
  name: string;
  /** Sorts the lines. Deletions come last, in reverse order. */
  rank: number;
  /** True if a node, machine or the like is deleted or replaced. The line then lists all names, however many. */
  isRemoval: boolean;
}

/**
 * Returns undefined if nothing changes that is worth a line.
 * @param isOld true if a deletion is that of the old resource of a replacement
 */
export function titleOf({ urn, kind, name, item, action, inState }: Planned, isOld: boolean): Title | undefined {
  if (!action) return undefined;
  const [create, update, remove, replace] = LABELS[kind];
  // `delete machine` becomes `delete the old machine`. A kind without `replace` gets no line for its old resource.
  const removeOld = replace === undefined ? '' : remove.replace(/ (the )?/, ' the old ');
  const template = { create, update, delete: isOld ? removeOld : remove, replace: replace ?? create }[action];
  const label = template.replace('%', () => (kind === 'image' ? dockerName(item) : item));
  const rank = action === 'delete' ? 2 * KINDS.length - KINDS.indexOf(kind) : KINDS.indexOf(kind);
  if (label === '') return undefined;
  if (inState) return { ...titleInState(inState, urn), rank };
  const isRemoval = replace !== undefined && (action === 'delete' || action === 'replace');
  if (kind === 'promoted image') return { label: `${label} ${dockerName(name)}`, name: '', rank, isRemoval };
  const hasOwnLine = kind === 'stack' || kind === 'foreign';
  return hasOwnLine ? { label: `${label} ${name}`, name: '', rank, isRemoval } : { label, name, rank, isRemoval };
}

/** The image of the service web in the stack shop is `shop.web` in a URN, and `shop-web` in Docker. */
function dockerName(image: string): string {
  return image.replace('.', '-');
}

/** Returns the title of a step that changes nothing on the machines. */
export function titleInState(verb: NonNullable<Planned['inState']>, urn: string): Omit<Title, 'rank'> {
  return { label: `${verb} ${describeResource(urn)} (only the state changes)`, name: '', isRemoval: false };
}

export function byRank(one: Title, other: Title): number {
  return one.rank - other.rank || compareNames(one.label, other.label);
}

/** Returns the text of a line for changes with the same label, such as `add nodes node1, node2`. */
export function joinTitles(titles: readonly [Title, ...Title[]]): string {
  const [{ label, isRemoval }] = titles;
  const names = listNames(
    titles.map(({ name }) => name),
    isRemoval ? Infinity : undefined,
  );
  // Several names make the noun plural: `add nodes node1, node2`.
  const phrase = /, |\.\./.test(names) ? label.replace(/ (node|machine|script|host key)( of)?$/, ' $1s$2') : label;
  return `${phrase} ${names}`.trim();
}

/** A shorter run of numbered names is easier to read in full. */
const SHORTEST_RANGE = 4;

/** Returns `node1, node2`, `node1..node100`, or `a, b, c, d, e and 7 more`. */
export function listNames(names: readonly string[], most = 5): string {
  // Each run has names with consecutive numbers.
  const runs: string[][] = [];
  for (const name of [...new Set(names)].sort(compareNames)) {
    const run = runs.at(-1);
    const next = run?.at(-1)?.replace(/\d+$/, (digits) => String(Number(digits) + 1).padStart(digits.length, '0'));
    if (run && name === next) run.push(name);
    else runs.push([name]);
  }
  const items = runs.flatMap((run) => (run.length < SHORTEST_RANGE ? run.map((name) => [name]) : [run]));
  const shown = items.slice(0, most).map((run) => (run.length === 1 ? run.join() : `${run[0]}..${run.at(-1)}`));
  return shown.join(', ') + (items.length > most ? ` and ${items.slice(most).flat().length} more` : '');
}

/** Returns `19 s` or `2 min 5 s`. */
export function formatElapsed(milliseconds: number): string {
  const seconds = Math.round(milliseconds / 1000);
  return seconds < 100 ? `${seconds} s` : `${Math.floor(seconds / 60)} min ${seconds % 60} s`;
}

const STATE_COLUMNS = 10;
const TIME_ENDS_AT = 72;

/** Returns a line such as `  done    add node node2     4 s`. @param milliseconds default: no time is shown */
export function stepLine(state: string, text: string, milliseconds?: number): string {
  const line = `  ${state}`.padEnd(STATE_COLUMNS) + text.replaceAll('\n', '\n'.padEnd(STATE_COLUMNS + 1));
  return milliseconds === undefined
    ? line
    : line + `  ${formatElapsed(milliseconds)}`.padStart(TIME_ENDS_AT - line.length);
}
