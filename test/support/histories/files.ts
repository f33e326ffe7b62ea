/** What the files of a history's project say, as plain data. */
import { type Database, type Layout } from './database';

/** The purpose of a service, which outlasts a change of its name. */
export type Role = 'web' | 'worker' | 'db' | 'migrate' | 'report' | 'cache' | 'blog';

/** Two computers outside the swarm. Rules can name the address of the friend. */
export const CLIENTS = ['stranger', 'friend'] as const;
export type Client = (typeof CLIENTS)[number];
export type Audience = 'anybody' | 'friend' | 'nobody';

/** Why no task can start: no node has so much memory, the registry lacks the tag, or the nodes lack a mounted folder. */
export const LACKS = ['memory', 'tag', 'folder'] as const;

export interface Service {
  role: Role;
  name: string;
  replicas: number;
  /** The value of its variable. With `failing`, its process fails. */
  variable: string;
  port?: { number: number; audience: Audience };
  lacks?: (typeof LACKS)[number];
}

export interface Stack {
  /** Its first name. */
  id: string;
  name: string;
  services: Service[];
  /**
   * The version of the built image, such as `good-3`, `crashing-4` or `unbuildable-5`.
   * The web service of a `deaf` one never listens, and that of a `hanging` one never answers.
   */
  source: string;
  secret: string;
  pull?: string;
  /** The `name` of the database's volume. Default: it is named after the stack. */
  volume?: string;
  /** The blog has none. */
  database?: Database;
}

export interface Node {
  name: string;
  role: 'manager' | 'worker';
  availability: 'active' | 'drain';
}

export interface Files {
  nodes: Node[];
  stacks: Stack[];
  /** Default: true. */
  hasSite?: boolean;
  /** True if the program has the environment under a component, without an alias. */
  hasParent?: true;
  /** True if the environment takes guests, and opens a port for them. */
  allowsGuests?: true;
}

/** The web services of both stacks move among these ports, so that one can get the former port of the other. */
export const WEB_PORTS = [8000, 8001, 8002];
export const CACHE_PORT = 6379;
const DATABASE_PORT = 5432;
export const GUEST_PORT = 8003;
export const PORTS = [...WEB_PORTS, CACHE_PORT, DATABASE_PORT, GUEST_PORT];

/** The names of the guests' environments: a lasting one, and a temporary one. */
export const GUEST = 'guest';
export const PREVIEW = 'demo';
export const GUEST_STACK = `${GUEST}-${PREVIEW}`;
export const PREVIEW_SERVICE = 'preview';
/** The names for the preview's stack, by whose volume then has the same name as its own, `<stack>_data`. */
export const PREVIEW_STACKS = { nobody: PREVIEW, owner: `shop_${PREVIEW}`, guest: GUEST_STACK };

export function holderOf(service: string): 'owner' | 'guest' | 'preview' {
  if (service.endsWith(`_${PREVIEW_SERVICE}`)) return 'preview';
  return service.startsWith(`${GUEST_STACK}_`) ? 'guest' : 'owner';
}

/** The name of a container that is no task of the swarm. */
export const COMPOSE_CONTAINER = 'old-db-1';

/** `up` looks the name up, which takes no DNS server for this one. */
export const SITE = 'localhost';
const VOLUME = 'shop_data';

export const isJob = (role: Role): boolean => role === 'migrate' || role === 'report';
export const isBuilt = (role: Role): boolean => role === 'web' || isJob(role);

export function newService(role: Role, more: Partial<Service> = {}): Service {
  return { role, name: role, replicas: 1, variable: 'value-0', ...more };
}

export function newStack(id: string, services: Service[]): Stack {
  return { id, name: id, services, source: 'good-0', secret: 'secret-0', volume: VOLUME };
}

export function firstFiles(managers: number, workers: number, layout: Layout = 'plain'): Files {
  const nodes = Array.from({ length: managers + workers }, (_, index): Node => {
    return { name: `node${index + 1}`, role: index < managers ? 'manager' : 'worker', availability: 'active' };
  });
  const services = [
    newService('web', { replicas: 2, port: { number: 8000, audience: 'anybody' } }),
    newService('db', { port: { number: DATABASE_PORT, audience: 'nobody' } }),
    ...(['worker', 'migrate', 'report'] as const).map((role) => newService(role)),
  ];
  return { nodes, stacks: [{ ...newStack('shop', services), database: { layout } }] };
}

export function servicesOf({ stacks }: Pick<Files, 'stacks'>): Service[] {
  return stacks.flatMap(({ services }) => services);
}

export function admits({ port }: Service, client: Client): boolean {
  return port?.audience === 'anybody' || port?.audience === client;
}

/** True if the stack's image can't be built, or one of its processes fails or can't start. */
export function isBroken({ source, services }: Stack): boolean {
  return !source.startsWith('good') || services.some(({ variable, lacks }) => lacks ?? variable === 'failing');
}

/** True if the database would get another place for its rows than at the first `up`. */
export function leavesRows({ id, name, services, database }: Stack): boolean {
  if (!database) return false;
  if (database.mountChange ?? database.hasNextImage ?? database.isRenamed) return true;
  // Without a mount, its volume is named after the stack and the service.
  return database.layout === 'unmounted' && (name !== id || !services.some((one) => one.name === 'db'));
}

/** Returns the element that a step has named. */
export function required<T>(found: T | undefined): T {
  if (found === undefined) throw new Error('the history names something that doesn’t exist');
  return found;
}
