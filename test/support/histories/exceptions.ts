/** The exceptions that the manual makes from rules 3 and 5, each under the page and the words that state it. */
import { isDeepStrictEqual } from 'node:util';
import {
  isAllowed,
  isDrained,
  isReady,
  lostImages,
  nameOf,
  nodeDifferences,
  nodesOf,
  serviceDifferences,
  takesTasks,
  type View,
} from './differences';
import { admits, CLIENTS, type Files, isBroken, leavesRows, type Role, servicesOf, type Stack } from './files';
import { type Situation } from './steps';
import { type Answer, serviceWithRole, SITE_PORT } from './world';

/** The variable by which a user agrees that a service starts without its data. */
export const START_EMPTY = 'SWARM_ALLOW_EMPTY_VOLUMES';

/** A run of `up`, with all that the test knows of it. */
export interface Attempt {
  now: Situation;
  /** The stacks that it was to release. */
  stacks: Stack[];
  isOnly: boolean;
  isRefresh: boolean;
  /** The files of the last complete deployment, and of each attempt since. */
  earlier: Files[];
  /** True if a service was changed by hand since the last refresh. */
  hasDrift: boolean;
  /** True if the volume with the rows was pruned, and nobody has agreed to an empty start. */
  areRowsGone: boolean;
  /** All that the command has printed. */
  text: string;
  before: View;
  after: View;
}

/** True if all changes were made, and only the check at the end has failed. */
const isVerdict = (text: string): boolean => text.includes('error: not everything in ');
const isAnyOff = ({ now }: Attempt): boolean => now.files.nodes.some(({ name }) => now.off.has(name));

/** True if each of the two web services is to get the port that the other one has. */
export function arePortsSwapped(files: Files, view: View): boolean {
  const getsPortOf = (role: Role, other: Role): boolean => {
    const wanted = servicesOf(files).find((service) => service.role === role)?.port?.number;
    return (
      serviceWithRole(view, other)?.Spec.EndpointSpec?.Ports?.some(({ PublishedPort }) => PublishedPort === wanted) ??
      false
    );
  };
  return getsPortOf('web', 'blog') && getsPortOf('blog', 'web');
}

/** Mistakes in the files, for which `up` has to fail. */
export const MISTAKES: Record<string, (attempt: Attempt) => boolean> = {
  'the release is broken': ({ stacks }) => stacks.some(isBroken),
  'volumes.md: no edit starts a service without its data': ({ stacks }) => stacks.some(leavesRows),
  'volumes.md: no node leaves with the only copy of a volume': ({ now, before: { dataNode } }) =>
    dataNode !== undefined && !now.files.nodes.some(({ name }) => name === dataNode),
};

/** Rule 5: the reasons for which a valid release may fail. */
export const OBSTACLES: typeof MISTAKES = {
  'the swarm has no quorum': ({ before, earlier }) => !before.swarm && earlier.length > 0,
  'quorum.md: a change that would lose quorum is refused': ({ now: { files, off } }) => {
    const managers = files.nodes.filter(({ role }) => role === 'manager');
    return managers.filter(({ name }) => off.has(name)).length * 2 > managers.length;
  },
  'no node takes tasks': ({ now: { files, off } }) =>
    files.nodes.every(({ name, availability }) => off.has(name) || availability === 'drain'),
  'volumes.md: a service whose volume is gone only starts empty if the user agrees': ({ areRowsGone, text }) =>
    areRowsGone && text.includes(`to start empty: ${START_EMPTY}=`),
  'images can’t be pulled': ({ now }) => now.isRegistryAway,
  'recovery.md: up ends with an error while a pinned service waits for a dead node': ({ now, before, stacks, text }) =>
    isVerdict(text) && now.off.has(before.dataNode ?? '') && stacks.some(({ id }) => id === 'shop'),
  'a machine that is off can’t join, or become a manager': ({ now: { files, off }, before }) =>
    files.nodes.some(
      ({ name, role }) =>
        off.has(name) &&
        !nodesOf(before).some((node) => nameOf(node) === name && (role === 'worker' || node.Spec.Role === role)),
    ),
  'recovery.md: refused is a closed port that the old rules of a dead node would leave open': (attempt) =>
    isAnyOff(attempt) &&
    attempt.text.includes('nothing was released') &&
    servicesOf(attempt.now.files).some((service) =>
      attempt.earlier
        .flatMap(servicesOf)
        .some(
          (old) =>
            old.port?.number === service.port?.number &&
            CLIENTS.some((client) => admits(old, client) && !admits(service, client)),
        ),
    ),
  'stacks.md: two stacks take two runs to swap their ports': ({ now, before }) => arePortsSwapped(now.files, before),
  'operations.md: a change by hand takes up --refresh': ({ hasDrift, isRefresh, text }) =>
    hasDrift && !isRefresh && isVerdict(text) && text.includes('--refresh'),
  'images.md: up --refresh builds an image again that no node has any more': ({ isRefresh, after, text }) => {
    const [, image] = /No such image: (localhost:0\/[\w:-]+)/.exec(text) ?? [];
    const isLost = image ? !Object.values(after.images).flat().includes(image) : lostImages(after).length > 0;
    return isLost && !isRefresh && text.includes('--refresh');
  },
  'operations.md: --only is refused if the stack needs another change': ({
    isOnly,
    now,
    earlier,
    stacks,
    before,
    text,
  }) => {
    const rest = ({ nodes, stacks: all }: Files): unknown => [
      nodes,
      all.map((stack) =>
        stack.id === stacks[0]?.id ? [stack.name, stack.services.flatMap(({ port }) => port ?? [])] : stack,
      ),
    ];
    const hasOtherEdits =
      earlier.some((files) => !isDeepStrictEqual(rest(files), rest(now.files))) ||
      nodeDifferences(now.files, before).length > 0;
    return isOnly && hasOtherEdits && text.includes('error: --only: ');
  },
};

/** Rule 3: the reasons for which a failed run may end an answer. */
export const LOSSES: Record<string, (lost: Answer, attempt: Attempt) => boolean> = {
  'hosts.md: a port that the files still publish gets its new rule at once': ({ port, client }, { now }) =>
    servicesOf(now.files).some((service) => service.port?.number === port && !admits(service, client)),
  'stacks.md: a stack is removed before another one gets its port or volume': ({ role }, { now, before, after }) => {
    const [stack] = serviceWithRole(before, role)?.Spec.Name.split('_') ?? [];
    const isRemoved = !after.swarm?.services.some(({ Spec }) => Spec.Name.startsWith(`${stack}_`));
    return isRemoved && !now.files.stacks.some(({ name }) => name === stack);
  },
  'releases.md: other stacks of the same run don’t go back': (lost, { stacks, after }) => {
    const stack = stacks.find(({ id }) => id === (lost.role === 'blog' ? 'blog' : 'shop'));
    // A database that waits for its node fails the run after the release.
    const left = stack && serviceDifferences(stack, after).filter((line) => !/_db2? has 0 of/.test(line));
    return !isAllowed(lost, stacks) && left?.length === 0;
  },
  'recovery.md: a run goes on with the drains and removals that don’t depend on the failure': (
    { role, node, port },
    { after },
  ) =>
    !nodesOf(after).some((one) => nameOf(one) === node && isReady(one)) ||
    !nodesOf(after).some(takesTasks) ||
    (port === SITE_PORT && isDrained(after, node)) ||
    (role === 'db' && isDrained(after, after.dataNode)),
};

/** Lists the names of the exceptions that apply. */
export function applying<Facts extends unknown[]>(
  table: Record<string, (...facts: Facts) => boolean>,
  ...facts: Facts
): string[] {
  return Object.entries(table).flatMap(([name, applies]) => (applies(...facts) ? name : []));
}
