/** The steps of histories: when each is possible, how often it is drawn, and what it changes in the files. */
import { type Database, type Layout } from './database';
import {
  type Audience,
  CACHE_PORT,
  type Files,
  firstFiles,
  isBroken,
  isJob,
  LACKS,
  leavesRows,
  newService,
  newStack,
  type Node,
  PREVIEW_STACKS,
  required,
  type Role,
  type Service,
  servicesOf,
  type Stack,
  WEB_PORTS,
} from './files';

/** A kind and its arguments, such as `replicas web 3`. */
export type Step = string;

export const MAX_NODES = 5;

/** What the first `up` deploys. */
export interface Start {
  managers: number;
  workers: number;
  layout: Layout;
}

/** What follows from the steps so far, whatever the product has done. */
export class Situation {
  readonly files: Files;
  /** Names of the machines without power. */
  readonly off = new Set<string>();
  isRegistryAway = false;
  /** True if the user accepts what the last change of the parent takes over, such as a new internal authority. */
  agreesToTakeover = false;
  /** The kinds of the steps since the last whole `up`. */
  sinceUp: string[] = [];
  /** True if there may be a release to take back. */
  hasReleased = false;
  /** True from the guest's first `up` until its `down`. */
  hasGuest = false;
  hasHadGuest = false;
  /** From the preview's first `up` until its removal: whose volume has the same name as its own. */
  preview?: string;
  hasHadPreview = false;
  /** True if a container of docker compose may run. */
  hasCompose = false;
  hasBackup = false;
  /** Number of the machines that the files have ever had. */
  machines: number;
  private edits = 0;

  constructor({ managers, workers, layout }: Start) {
    this.files = firstFiles(managers, workers, layout);
    this.machines = managers + workers;
  }

  get database(): Database {
    return required(this.stack('shop').database);
  }

  /** Lists the steps of one kind that are possible now. */
  choices(kind: string): Step[] {
    return (KINDS[kind]?.choices?.(this) ?? ['']).map((words) => `${kind} ${words}`.trim());
  }

  /** @returns false, without any change, if the step isn't possible now */
  take(step: Step): boolean {
    const [kind = '', ...words] = step.split(' ');
    if (!Object.hasOwn(KINDS, kind) || !this.choices(kind).includes(step)) return false;
    this.sinceUp.push(kind);
    KINDS[kind]?.apply?.(this, ...words);
    return true;
  }

  /** Returns a value that the files have never had. */
  fresh(prefix: string): string {
    return `${prefix}-${++this.edits}`;
  }

  stack(id: string): Stack {
    return required(this.files.stacks.find((stack) => stack.id === id));
  }

  service(role: string): Service {
    return required(servicesOf(this.files).find((service) => service.role === role));
  }

  node(name: string): Node {
    return required(this.files.nodes.find((node) => node.name === name));
  }
}

interface Kind {
  group: 'edit' | 'world' | 'command' | 'guest';
  /** How often it is drawn, compared with the others of its group. */
  weight: number;
  /** Returns true if the step would probably show nothing new. It is then drawn less often, as commands take seconds. */
  isDull?: (now: Situation, ...words: string[]) => boolean;
  /** True if it ends a fault. No seed leaves such a kind out. */
  isRepair?: true;
  /** Lists the possible arguments. Default: it has none, and is always possible. */
  choices?: (now: Situation) => string[];
  apply?: (now: Situation, ...words: string[]) => unknown;
}

const when = (isPossible: boolean): string[] => (isPossible ? [''] : []);
const pairs = (ones: string[], others: (string | number)[]): string[] =>
  ones.flatMap((one) => others.map((other) => `${one} ${other}`));
const roles = ({ files }: Situation, isWanted: (service: Service) => unknown = () => true): Role[] =>
  servicesOf(files).flatMap((service) => (isWanted(service) ? service.role : []));
const servers = (now: Situation): Role[] => roles(now, ({ role }) => !isJob(role));
const stateless = (now: Situation): Role[] => servers(now).filter((role) => role !== 'db');
const stacks = ({ files }: Situation): string[] => files.stacks.map(({ id }) => id);
const nodes = ({ files }: Situation, isWanted: (node: Node) => boolean): string[] =>
  files.nodes.filter(isWanted).map(({ name }) => name);
const withRole = (now: Situation, wanted: Node['role']): string[] => nodes(now, ({ role }) => role === wanted);
const active = (now: Situation): string[] => nodes(now, ({ availability }) => availability === 'active');
const running = (now: Situation): string[] => nodes(now, ({ name }) => !now.off.has(name));
/** The number of managers has to stay odd, so two nodes change their role. */
const twoOf = (names: string[]): string[] => names.flatMap((name, index) => pairs([name], names.slice(index + 1)));
const otherName = (name: string): string => (name.endsWith('2') ? name.slice(0, -1) : `${name}2`);
const freePort = ({ files }: Situation): number =>
  required(WEB_PORTS.find((number) => !servicesOf(files).some(({ port }) => port?.number === number)));

const OPTIONAL: Role[] = ['worker', 'cache', 'report'];

/** The guest's volume outlasts its `down`. */
const holders = ({ hasHadGuest }: Situation): string[] => (hasHadGuest ? ['owner', 'guest'] : ['owner']);
const hasMount = ({ database }: Situation): boolean => database.layout !== 'unmounted';
const hasSite = ({ files }: Situation): boolean => files.hasSite ?? true;
const hasNoEdits = ({ sinceUp }: Situation): boolean => !sinceUp.some((kind) => kind in EDITS);
const isUntried =
  (fault: RegExp) =>
  ({ sinceUp }: Situation): boolean =>
    sinceUp.some((kind) => fault.test(kind));

function noteUp(now: Situation): void {
  now.hasReleased ||= !hasNoEdits(now) && !hasMistake(now);
  now.sinceUp = [];
}

function losesQuorum(now: Situation, name: string): boolean {
  const managers = withRole(now, 'manager');
  return managers.filter((manager) => manager === name || now.off.has(manager)).length * 2 > managers.length;
}

function hasMistake(now: Situation): boolean {
  return now.files.stacks.some((stack) => isBroken(stack) || leavesRows(stack));
}

function correct(now: Situation): void {
  const shop = now.stack('shop');
  if (!shop.source.startsWith('good')) shop.source = now.fresh('good');
  shop.database = { layout: now.database.layout };
  if (!hasMount(now)) [shop.name, now.service('db').name] = ['shop', 'db'];
  for (const service of servicesOf(now.files)) {
    if (service.variable === 'failing') service.variable = 'value-0';
    delete service.lacks;
  }
}

const EDITS: Record<string, Omit<Kind, 'group'>> = {
  source: { weight: 6, apply: (now) => (now.stack('shop').source = now.fresh('good')) },
  'break-source': {
    isDull: hasMistake,
    weight: 6,
    // Only a site has to answer: a published port may have another protocol than HTTP.
    choices: (now) => ['crashing', 'unbuildable', 'deaf', ...(hasSite(now) ? ['hanging'] : [])],
    apply: (now, how) => (now.stack('shop').source = now.fresh(how)),
  },
  break: {
    isDull: hasMistake,
    weight: 6,
    choices: (now) => roles(now, ({ role }) => ['migrate', 'worker', 'blog'].includes(role)),
    apply: (now, role) => (now.service(role).variable = 'failing'),
  },
  'break-start': {
    isDull: hasMistake,
    weight: 3,
    choices: (now) => pairs(servers(now), [...LACKS]).filter((words) => words !== 'web tag'),
    apply: (now, role, lack) => (now.service(role).lacks = lack as Service['lacks']),
  },
  'rename-volume': {
    weight: 0.5,
    choices: (now) => when(hasMount(now)),
    apply: ({ database }) => (database.isRenamed = true),
  },
  'change-mount': {
    isDull: hasMistake,
    weight: 3,
    choices: (now) => (hasMount(now) ? ['target', 'removed', 'folder'] : ['folder']),
    apply: ({ database }, how) => (database.mountChange = how as Database['mountChange']),
  },
  'change-image': { isDull: hasMistake, weight: 1.5, apply: ({ database }) => (database.hasNextImage = true) },
  correct: {
    weight: 60,
    isDull: isUntried(/^break|^change|^rename-volume/),
    isRepair: true,
    choices: (now) => when(hasMistake(now)),
    apply: correct,
  },
  variable: { weight: 3, choices: roles, apply: (now, role) => (now.service(role).variable = now.fresh('value')) },
  secret: { weight: 2, apply: (now) => (now.stack('shop').secret = now.fresh('secret')) },
  pull: { weight: 1, apply: (now) => (now.stack('shop').pull = now.fresh('pull')) },
  'move-port': {
    weight: 8,
    choices: (now) => roles(now, ({ port }) => port && WEB_PORTS.includes(port.number)),
    apply: (now, role) => (required(now.service(role).port).number = freePort(now)),
  },
  'only-port': {
    weight: 2,
    choices: (now) => when(hasSite(now) && !now.stack('shop').source.startsWith('hanging')),
    apply: (now) => {
      now.files.hasSite = false;
      now.service('web').port ??= { number: freePort(now), audience: 'anybody' };
    },
  },
  'only-site': {
    weight: 12,
    isDull: (now) => hasSite(now) || isUntried(/^only-port/)(now),
    choices: (now) => when(now.service('web').port !== undefined),
    apply: (now) => {
      delete now.files.hasSite;
      delete now.service('web').port;
    },
  },
  allow: {
    weight: 2,
    choices: (now) =>
      pairs(
        roles(now, ({ port }) => port),
        ['anybody', 'friend', 'nobody'],
      ),
    apply: (now, role, audience) => (required(now.service(role).port).audience = audience as Audience),
  },
  replicas: {
    weight: 2,
    choices: (now) => pairs(stateless(now), [1, 2, 3]),
    apply: (now, role, count) => (now.service(role).replicas = Number(count)),
  },
  'add-service': {
    weight: 2,
    choices: (now) => OPTIONAL.filter((role) => !roles(now).includes(role)),
    apply: (now, role) => {
      const port = role === 'cache' ? { number: CACHE_PORT, audience: 'friend' as const } : undefined;
      now.stack('shop').services.push(newService(role as Role, { port }));
    },
  },
  'rename-service': {
    weight: 2,
    choices: roles,
    apply: (now, role) => (now.service(role).name = otherName(now.service(role).name)),
  },
  'remove-service': {
    weight: 1,
    choices: (now) => OPTIONAL.filter((role) => roles(now).includes(role)),
    apply: (now, role) => (now.stack('shop').services = now.stack('shop').services.filter((one) => one.role !== role)),
  },
  'add-stack': {
    weight: 4,
    choices: (now) => when(!stacks(now).includes('blog')),
    apply: (now) => {
      const blog = newService('blog', { port: { number: freePort(now), audience: 'anybody' } });
      now.files.stacks.push(newStack('blog', [blog]));
    },
  },
  'rename-stack': {
    weight: 1.5,
    choices: stacks,
    apply: (now, id) => (now.stack(id).name = otherName(now.stack(id).name)),
  },
  'remove-stack': {
    weight: 2,
    choices: (now) => when(stacks(now).includes('blog')),
    apply: (now) => (now.files.stacks = [now.stack('shop')]),
  },
  'add-node': {
    weight: 2,
    choices: ({ files }) => when(files.nodes.length < MAX_NODES),
    apply: (now) => now.files.nodes.push({ name: `node${++now.machines}`, role: 'worker', availability: 'active' }),
  },
  // A worker takes the place of a manager.
  'remove-node': {
    weight: 2,
    choices: (now) =>
      nodes(now, ({ name }) => withRole(now, 'worker').length > 0 && active(now).some((other) => other !== name)),
    apply: (now, name) => {
      if (now.node(name).role === 'manager') now.node(required(withRole(now, 'worker')[0])).role = 'manager';
      now.files.nodes = now.files.nodes.filter((node) => node.name !== name);
    },
  },
  drain: {
    weight: 2,
    choices: (now) => (active(now).length > 1 ? active(now) : []),
    apply: (now, name) => (now.node(name).availability = 'drain'),
  },
  activate: {
    isDull: isUntried(/^drain/),
    weight: 4,
    isRepair: true,
    choices: (now) => nodes(now, ({ availability }) => availability === 'drain'),
    apply: (now, name) => (now.node(name).availability = 'active'),
  },
  promote: {
    weight: 2,
    choices: (now) => twoOf(withRole(now, 'worker')),
    apply: (now, ...names) => names.map((name) => (now.node(name).role = 'manager')),
  },
  demote: {
    weight: 1,
    choices: (now) => twoOf(withRole(now, 'manager')),
    apply: (now, ...names) => names.map((name) => (now.node(name).role = 'worker')),
  },
  // Moves the environment under a component, or out of it again.
  parent: {
    weight: 3,
    choices: () => ['', 'agreed'],
    apply: (now, how) => {
      if (now.files.hasParent) delete now.files.hasParent;
      else now.files.hasParent = true;
      now.agreesToTakeover = how === 'agreed';
    },
  },
};

const WORLD: typeof EDITS = {
  off: {
    weight: 7,
    isDull: losesQuorum,
    choices: (now) => (running(now).length > 1 && now.off.size < 2 ? running(now) : []),
    apply: ({ off }, name) => off.add(name),
  },
  on: {
    isDull: isUntried(/^off/),
    weight: 7,
    isRepair: true,
    choices: (now) => nodes(now, ({ name }) => now.off.has(name)),
    apply: ({ off }, name) => off.delete(name),
  },
  'move-tags': { weight: 3 },
  'registry-away': {
    weight: 1,
    choices: (now) => when(!now.isRegistryAway),
    apply: (now) => (now.isRegistryAway = true),
  },
  'registry-back': {
    weight: 30,
    isDull: isUntried(/^registry/),
    isRepair: true,
    choices: (now) => when(now.isRegistryAway),
    apply: (now) => (now.isRegistryAway = false),
  },
  prune: { weight: 2 },
  // With an argument, the database is scaled to 0 by hand before; with `db-restarted`, also scaled back afterwards.
  'prune-volumes': { weight: 2, choices: () => ['', 'db-stopped', 'db-restarted'] },
  'remove-by-hand': { weight: 2, choices: (now) => roles(now, ({ role }) => role !== 'migrate') },
  'scale-by-hand': { weight: 2, choices: (now) => [...pairs(stateless(now), [0, 1, 4]), 'db 0'] },
  // A container of docker compose mounts the volume or folder of a database, on the node with its rows.
  'compose-up': {
    weight: 10,
    isDull: (now, _holder, mode) => now.hasCompose || mode === 'read-only',
    choices: (now) => pairs(holders(now), ['writable', 'read-only']),
    apply: (now) => (now.hasCompose = true),
  },
  'compose-down': {
    weight: 4,
    isDull: isUntried(/^compose/),
    isRepair: true,
    choices: (now) => when(now.hasCompose),
    apply: (now) => (now.hasCompose = false),
  },
  // The timers of the nodes start a backup. Unlike the command, they have only the notes that earlier runs have left.
  night: { weight: 12, apply: (now) => (now.hasBackup = true) },
};

/** The command and plain Pulumi are drawn equally often. */
const UP: Omit<Kind, 'group'> = { weight: 6, isRepair: true, isDull: hasNoEdits, apply: noteUp };
const UP_REFRESH: typeof UP = { weight: 1, isDull: ({ sinceUp }) => sinceUp.length === 0, apply: noteUp };

const COMMANDS: typeof EDITS = {
  up: UP,
  'pulumi-up': UP,
  'up-only': { weight: 2, isDull: hasNoEdits, choices: stacks },
  'up-refresh': UP_REFRESH,
  'pulumi-up-refresh': UP_REFRESH,
  // The argument says how far the run comes; see World.atMoment.
  'up-killed': { weight: 3, isDull: hasNoEdits, choices: () => ['1', '2', '3', '4', '6', '8', '11', '15'] },
  // Pulls a new version of the database, which converts its data for longer than the run waits.
  'slow-upgrade': {
    weight: 2,
    choices: () => ['up', 'pulumi-up'],
    apply: (now) => {
      now.stack('shop').pull = now.fresh('pull');
      now.sinceUp = ['pull'];
    },
  },
  // Plain `pulumi up --replace`, for the resources of a type that belong to a stack or a node.
  replace: {
    weight: 2,
    choices: (now) => [
      'Cluster',
      ...pairs(['Stack'], [...stacks(now), ...(hasSite(now) ? ['https'] : [])]),
      ...pairs(['Node', 'Host', 'Engine', 'PortFilter', 'NodeImage'], running(now)),
      ...pairs(
        ['Scheduler'],
        withRole(now, 'manager').filter((name) => !now.off.has(name)),
      ),
    ],
    apply: noteUp,
  },
  rollback: { weight: 4, isDull: (now) => !now.hasReleased, choices: stacks },
  restart: { weight: 1.5, choices: servers },
  status: { weight: 0.5 },
  drift: { weight: 1 },
  backup: { weight: 2, apply: (now) => (now.hasBackup = true) },
  // With a node, the database moves there.
  restore: {
    weight: 12,
    choices: (now) => (now.hasBackup ? [...holders(now), ...pairs(['owner'], running(now))] : []),
    isDull: (now, _holder, node = '') => node !== '' && now.files.nodes.length === 1,
  },
};

/** Each run brings a new version of its source. The first one after `guest-down` is its return. */
const GUEST_UP: Omit<Kind, 'group'> = {
  weight: 4,
  choices: () => ['', 'crashing', 'unbuildable'],
  isDull: (now, mistake = '') => mistake !== '' && !now.hasGuest,
  apply: (now) => (now.hasGuest = now.hasHadGuest = true),
};

const PREVIEW_REMOVAL: Omit<Kind, 'group'> = {
  weight: 8,
  choices: ({ preview }) => when(preview !== undefined),
  apply: (now) => delete now.preview,
};

const GUEST_COMMANDS: typeof EDITS = {
  'guest-up': GUEST_UP,
  'guest-pulumi-up': { ...GUEST_UP, weight: 2 },
  'guest-killed': { weight: 1, choices: () => ['1', '2', '4', '6'], apply: GUEST_UP.apply },
  // Declares a stack of the owner as well.
  'guest-claim': { weight: 1 },
  'guest-down': { weight: 5, choices: (now) => when(now.hasGuest), apply: (now) => (now.hasGuest = false) },
  // The arguments are a key of PREVIEW_STACKS, and the moment at which the run is killed.
  'preview-up': {
    weight: 16,
    choices: ({ preview }) => pairs(preview ? [preview] : Object.keys(PREVIEW_STACKS), ['', 2, 4]),
    // While the guest is there, its stack has a holder. Once it has left, its volume is the one to collide with.
    isDull: (now, whose, moment = '') => moment !== '' || (whose === 'guest') === now.hasGuest,
    apply: (now, whose) => ([now.preview, now.hasHadPreview] = [whose, true]),
  },
  'preview-down': PREVIEW_REMOVAL,
  // The owner runs `guests remove`.
  'preview-remove': PREVIEW_REMOVAL,
};

const inGroup = (group: Kind['group'], kinds: typeof EDITS): [string, Kind][] =>
  Object.entries(kinds).map(([name, kind]) => [name, { ...kind, group }]);

export const KINDS: Record<string, Kind> = Object.fromEntries([
  ...inGroup('edit', EDITS),
  ...inGroup('world', WORLD),
  ...inGroup('command', COMMANDS),
  ...inGroup('guest', GUEST_COMMANDS),
]);
