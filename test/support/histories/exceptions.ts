/** The exceptions that the manual makes from rules 1, 3 and 5, each under the page and the words that state it. */
import { isDeepStrictEqual } from 'node:util';
import { isRefusedForCompose } from './compose';
import {
  isAllowed,
  isDrained,
  isProxy,
  isReady,
  lostImages,
  missingAnswers,
  nameOf,
  nodeDifferences,
  nodesOf,
  outdatedJobs,
  serviceDifferences,
  takesTasks,
  type View,
} from './differences';
import { admits, CLIENTS, type Files, isBroken, leavesRows, type Role, servicesOf, type Stack } from './files';
import { isRefusedForPreview } from './holders';
import { type Situation } from './steps';
import { type Answer, serviceWithRole, SITE_PORT } from './world';

/** The variable by which a user agrees that a service starts without its data. */
export const START_EMPTY = 'SWARM_ALLOW_EMPTY_VOLUMES';
/** The variable by which a user accepts what a takeover changes. */
export const TAKE_OVER = 'SWARM_ALLOW_TAKEOVER';
/** Pattern for the fix that starts a service empty. The fix repeats an agreement that the refused run had. */
export const FIX_TO_START_EMPTY = String.raw`to start empty: (?:${TAKE_OVER}=\S+ )?${START_EMPTY}=`;

/** A run of `up`, with all that the test knows of it. */
export interface Attempt {
  now: Situation;
  /** The stacks that it was to release. */
  stacks: Stack[];
  isOnly: boolean;
  isRefresh: boolean;
  /** True for plain `pulumi up`. */
  isPlain: boolean;
  /** Type and name of the resources after `--replace`, as in `Node::node1`. */
  replaced: string[];
  /** True if the environment had another parent in the last complete deployment, or in an attempt since. */
  isMoving: boolean;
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
const isLeftConverting = (text: string): boolean => /_db2? was left running, as it may be converting/.test(text);
const hasNoWorkingNode = ({ files, off }: Situation): boolean =>
  files.nodes.every(({ name, availability }) => off.has(name) || availability === 'drain');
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

/** Returns a manager of the swarm if the files declare none of them as a manager. */
export function undeclaredManager({ nodes }: Files, view: View): string | undefined {
  const managers = nodesOf(view).flatMap((node) => (node.Spec.Role === 'manager' ? nameOf(node) : []));
  return nodes.some(({ name, role }) => role === 'manager' && managers.includes(name)) ? undefined : managers[0];
}

/** Lists the nodes with rows that the files no longer have. */
export function removedDataNodes({ nodes }: Files, { dataNode, guestDataNodes = [] }: View): string[] {
  const holding = new Set([dataNode, ...guestDataNodes].flatMap((node) => node ?? []));
  return [...holding].filter((node) => !nodes.some(({ name }) => name === node));
}

/** True if the database runs, and a run has no reason to replace its task. */
function leavesDatabaseAlone({ now, earlier, before, hasDrift, isMoving, replaced }: Attempt): boolean {
  const settingsOf = ({ stacks: [shop] }: Files): unknown => {
    const service = shop?.services.find(({ role }) => role === 'db');
    return [shop?.name, shop?.pull, shop?.database, { ...service, port: service?.port?.number }];
  };
  return (
    before.containers.some(({ role }) => role === 'db') &&
    earlier.every((files) => isDeepStrictEqual(settingsOf(files), settingsOf(now.files))) &&
    nodeDifferences(now.files, before).length === 0 &&
    !hasDrift &&
    !isMoving &&
    replaced.length === 0
  );
}

/** Mistakes in the files, for which `up` has to fail. */
export const MISTAKES: Record<string, (attempt: Attempt) => boolean> = {
  'the release is broken': ({ stacks }) => stacks.some(isBroken),
  'volumes.md: no edit starts a service without its data': ({ stacks }) => stacks.some(leavesRows),
  'volumes.md: no node leaves with the only copy of a volume': ({ now, before }) =>
    removedDataNodes(now.files, before).length > 0,
};

/** Rule 5: the reasons for which a valid release may fail. */
export const OBSTACLES: typeof MISTAKES = {
  'the swarm has no quorum': ({ before, earlier }) => !before.swarm && earlier.length > 0,
  'recovery.md: a change that would lose quorum is refused': ({ now: { files, off }, replaced }) => {
    const managers = files.nodes.filter(({ role }) => role === 'manager');
    const absent = managers.filter(({ name }) => off.has(name) || replaced.includes(`Node::${name}`));
    return off.size > 0 && absent.length * 2 > managers.length;
  },
  'no node takes tasks': ({ now }) => hasNoWorkingNode(now),
  'volumes.md: a service whose volume is gone only starts empty if the user agrees': ({ areRowsGone, text }) =>
    areRowsGone && new RegExp(FIX_TO_START_EMPTY).test(text),
  'releases.md: up fails at its limit while a service may be converting its data': ({ text }) => isLeftConverting(text),
  'volumes.md: no service starts where somebody else’s container writes': (attempt) =>
    isRefusedForCompose(attempt.text, attempt.before) && !leavesDatabaseAlone(attempt),
  'applications.md: nobody else gets the volume of a preview': ({ text, now }) => isRefusedForPreview(text, now),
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
  // Pulumi doesn't give such a replacement the old rules, so it can't tell what a dead node has.
  'guarantees.md: --replace of port rules needs the nodes that are down': (attempt) =>
    isAnyOff(attempt) &&
    attempt.replaced.some((one) => one.startsWith('PortFilter::')) &&
    attempt.text.includes('nothing was released'),
  'library.md: a move without an alias only changes the authority or services if the user agrees': (attempt) => {
    const { isMoving, now, earlier, hasDrift, text } = attempt;
    const hasEdits = earlier.some(
      (files) => !isDeepStrictEqual({ ...files, hasParent: true }, { ...now.files, hasParent: true }),
    );
    const hasCause = now.files.hasSite !== false || hasEdits || hasDrift;
    return isMoving && hasCause && !now.agreesToTakeover && text.includes(`${TAKE_OVER}=`);
  },
  'library.md: a move without an alias needs all machines': (attempt) => attempt.isMoving && isAnyOff(attempt),
  'library.md: a move without an alias takes a run of its own, before all managers change': (attempt) =>
    attempt.isMoving && undeclaredManager(attempt.now.files, attempt.before) !== undefined,
  'library.md: an unfinished move is taken back with --refresh': ({ isMoving, isRefresh, text }) =>
    isMoving && !isRefresh && text.includes('an unfinished move or rename was taken back'),
  'library.md: --replace is refused for a protected swarm': ({ replaced, text }) =>
    replaced.some((one) => one.startsWith('Cluster::')) && text.includes('the swarm is protected'),
  'library.md: --replace is refused for the only manager': ({ replaced, before }) => {
    const [first, second] = nodesOf(before).filter(({ Spec }) => Spec.Role === 'manager');
    return first !== undefined && !second && replaced.includes(`Node::${nameOf(first)}`);
  },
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
    const rest = ({ nodes, hasSite, hasParent, stacks: all }: Files): unknown => [
      nodes,
      hasSite,
      hasParent,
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

/** Rule 1: the differences from the files that plain Pulumi may leave, as it doesn't check the whole environment. */
export const UNCHECKED: Record<string, (difference: string, attempt: Attempt) => boolean> = {
  'guarantees.md: Pulumi only judges the stacks that it changes': (difference, attempt) => {
    const { stacks, earlier, before, after, isRefresh, now } = attempt;
    const faultsOf = (stack: Stack, view: View): string[] => [
      ...serviceDifferences(stack, view),
      ...missingAnswers(stack, view),
      ...outdatedJobs(stack, view),
    ];
    const withoutRules = (stack?: Stack): unknown =>
      stack && { ...stack, services: stack.services.map((service) => ({ ...service, port: service.port?.number })) };
    const isUnchanged = (stack: Stack): boolean =>
      earlier.some((files) => files.stacks.some((old) => isDeepStrictEqual(withoutRules(old), withoutRules(stack))));
    const hasCause =
      (attempt.hasDrift && !isRefresh) || now.off.size > 0 || now.isRegistryAway || lostImages(before).length > 0;
    if (!after.swarm) return stacks.every(isUnchanged);
    return hasCause && stacks.some((stack) => isUnchanged(stack) && faultsOf(stack, after).includes(difference));
  },
  'guarantees.md: Pulumi only warns of a pinned service that waits for a dead node': (difference, { now, before }) =>
    now.off.has(before.dataNode ?? '') && /_db2? has 0 of|^no answer of db /.test(difference),
};

/** A database may wait for its node, and a former web service for the proxies. */
function isReleased(stack: Stack, view: View): boolean {
  return serviceDifferences(stack, view).every((line) => /_db2? has 0 of| is not in the files/.test(line));
}

/** Rule 3: the reasons for which a failed run may end an answer. */
export const LOSSES: Record<string, (lost: Answer, attempt: Attempt) => boolean> = {
  'library.md: --replace removes a stack before it deploys it again': ({ role }, { replaced, stacks }) =>
    stacks.some(({ id, name }) => id === (role === 'blog' ? 'blog' : 'shop') && replaced.includes(`Stack::${name}`)),
  'hosts.md: a port that the files still publish gets its new rule at once': ({ port, client }, { now }) =>
    servicesOf(now.files).some((service) => service.port?.number === port && !admits(service, client)),
  'releases.md: a stack keeps its new version while a service may be converting its data': ({ role }, { text }) =>
    role !== 'blog' && isLeftConverting(text),
  'releases.md: a service keeps a new image that has changed its files, and so does its stack': ({ role }, { text }) =>
    role !== 'blog' && /_db2? keeps its new image, as the old one may no longer read its data/.test(text),
  'https.md: a site waits for the proxies if its service has made way for a successor': ({ port }, attempt) => {
    const { stacks, before, after } = attempt;
    const old = serviceWithRole(before, 'web')?.Spec;
    const isGone = !after.swarm?.services.some(({ Spec }) => Spec.Name === old?.Name);
    const hasPassedPort = old?.EndpointSpec?.Ports?.some(({ PublishedPort }) =>
      servicesOf({ stacks: stacks.filter((stack) => isReleased(stack, after)) }).some(
        (one) => one.port?.number === PublishedPort,
      ),
    );
    return port === SITE_PORT && isGone && hasPassedPort === true;
  },
  'releases.md: a stack that was released doesn’t go back for another one': (lost, { stacks, earlier, after }) => {
    const released = stacks.filter((stack) => isReleased(stack, after));
    const isTaken = servicesOf({ stacks: released }).some(({ port }) => port?.number === lost.port);
    const own = released.find(({ id }) => id === (lost.role === 'blog' ? 'blog' : 'shop'));
    // https.md: a private port isn't kept for a site if another stack gets it.
    const isPassedOn =
      servicesOf({ stacks }).some(({ port }) => port?.number === lost.port) &&
      earlier.flatMap(servicesOf).some(({ port }) => port?.number === lost.port && port.audience !== 'anybody');
    const awaitsSite =
      own?.services.some(({ role, port }) => role === lost.role && !port) &&
      !after.answers.some(({ port }) => port === SITE_PORT);
    return !isAllowed(lost, stacks) && (isTaken || (own !== undefined && (isPassedOn || !awaitsSite)));
  },
  'guarantees.md: a run that only fails in its final check has removed what has left the files': (
    { role },
    { now, text },
  ) => isVerdict(text) && !servicesOf(now.files).some((service) => service.role === role),
  'guarantees.md: a run goes on with the changes of nodes that don’t depend on the failure': (
    { role, node, port },
    { after, now },
  ) =>
    !nodesOf(after).some((one) => nameOf(one) === node && isReady(one)) ||
    (!nodesOf(after).some(takesTasks) && hasNoWorkingNode(now)) ||
    (port === SITE_PORT && !nodesOf(after).some((one) => nameOf(one) === node && takesTasks(one) && isProxy(one))) ||
    (role === 'db' && isDrained(after, after.dataNode)),
};

/** Lists the names of the exceptions that apply. */
export function applying<Facts extends unknown[]>(
  table: Record<string, (...facts: Facts) => boolean>,
  ...facts: Facts
): string[] {
  return Object.entries(table).flatMap(([name, applies]) => (applies(...facts) ? name : []));
}
