/** Simulates the parts of the Engine API that the project uses. */
import { type IncomingMessage, type Server, type ServerResponse } from 'node:http';
import { type ApiRequest } from '../../../../core/docker/engine-client';
import { type NetworkRequest } from '../../../../core/docker/requests';
import { mapValues } from '../../../../core/records';
import { type ApiNode, type NodeSpec, type SwarmSpec } from '../../../../core/docker/types';
import { createHttpServer } from '../../http-server';
import { DATA_ROUTES } from '../data/routes';
import { push } from './images';
import { type Membership, type SimulatedMachine } from '../machines/machine';
import { init, type InitRequest, join, type JoinRequest, leave } from './membership';
import { Refusal } from './refusal';
import { type Simulation } from '../simulation';
import { networkFrom } from './stack-objects';
import { STACK_ROUTES } from './stack-routes';
import { newToken } from './swarm';

interface Call {
  simulation: Simulation;
  machine: SimulatedMachine;
  /** The part of the path that matches `*` in the route. */
  id: string;
  query: URLSearchParams;
  filters: Record<string, string[]>;
  /** Parsed JSON, or the text of an archive. */
  body: unknown;
  headers: IncomingMessage['headers'];
}

/** Creates the server of an engine. It doesn't listen: connections are passed to it as events. */
export function engineOf(simulation: Simulation, machine: SimulatedMachine): Server {
  return createHttpServer((request, body, response) => serve(simulation, machine, request, body.toString(), response));
}

async function serve(
  simulation: Simulation,
  machine: SimulatedMachine,
  request: IncomingMessage,
  text: string,
  response: ServerResponse,
): Promise<void> {
  const url = new URL(request.url ?? '/', 'http://docker');
  const route = `${request.method ?? 'GET'} ${url.pathname.replace(/^\/v[\d.]+/, '')}`;
  try {
    response.setHeader('Api-Version', API_VERSION);
    await simulation.faults.before(machine, route);
    const found = routeOf(route);
    if (!found) throw new Refusal(404, `page not found: ${route}`);
    const filters = JSON.parse(url.searchParams.get('filters') ?? '{}') as Call['filters'];
    const { headers } = request;
    const body: unknown =
      headers['content-type'] === 'application/x-tar' ? text : text === '' ? undefined : JSON.parse(text);
    const answer = await found.handle({
      simulation,
      machine,
      id: found.id,
      query: url.searchParams,
      filters,
      body,
      headers,
    });
    await simulation.faults.after(machine, route);
    response.end(answer === undefined || Buffer.isBuffer(answer) ? answer : JSON.stringify(answer));
  } catch (error) {
    const { status, message } = error instanceof Refusal ? error : { status: 500, message: String(error) };
    response.writeHead(status).end(JSON.stringify({ message }));
  }
}

/**
 * Answers a read without HTTP.
 * @returns JSON; undefined if the request is no read, can't reach the engine, meets a fault or is refused
 */
export function readAtOnce(simulation: Simulation, machine: SimulatedMachine, request: ApiRequest): string | undefined {
  const route = `${request.method ?? 'GET'} ${request.path}`;
  if (!route.startsWith('GET ') || !machine.isOnline || simulation.faults.awaits(machine, route)) return undefined;
  const found = routeOf(route);
  if (!found) return undefined;
  const query = new URLSearchParams();
  for (const [name, value] of Object.entries(request.query ?? {})) {
    if (value !== undefined) query.set(name, String(value));
  }
  const filters = request.filter ?? {};
  try {
    return JSON.stringify(
      found.handle({ simulation, machine, id: found.id, query, filters, body: undefined, headers: {} }),
    );
  } catch {
    return undefined;
  }
}

/** API version of Docker 26.1. */
export const API_VERSION = '1.45';

type Handler = (call: Call) => unknown;

function routeOf(route: string): { handle: Handler; id: string } | undefined {
  const exact = ROUTES[route];
  if (exact) return { handle: exact, id: '' };
  const pattern = /^(GET \/distribution|\w+ \/images)\//.test(route)
    ? /^(\w+ \/\w+\/)(.*)()$/
    : /^(\w+ \/\w+\/)([^/]+)(.*)$/;
  const [, before = '', id = '', after = ''] = pattern.exec(route) ?? [];
  const handle = ROUTES[`${before}*${after}`];
  return handle && { handle, id };
}

const SWARM_ROUTES = mapValues(
  STACK_ROUTES,
  (handle): Handler =>
    (call) =>
      handle?.({ ...call, swarm: swarmOf(call) }),
);

const ROUTES: Partial<Record<string, Handler>> = {
  'POST /build/prune': () => ({}),
  ...DATA_ROUTES,
  'GET /images/json': ({ machine }) => [...machine.images].map((name) => ({ Id: `sha256:${name}`, RepoTags: [name] })),
  'POST /images/*': ({ machine, id, headers }) =>
    id.endsWith('/push') ? push(machine, String(headers['x-registry-auth'])) : undefined,
  'POST /images/load': ({ machine, body }) => {
    machine.images.add(/"RepoTags":\["([^"]+)"/.exec(body as string)?.[1] ?? '');
  },
  'GET /version': ({ machine }) => ({ Version: machine.info().ServerVersion, Arch: machine.engineArchitecture }),
  'DELETE /images/*': ({ machine, id }) => {
    machine.images.delete(id);
    machine.pulledImages.delete(id);
  },
  'GET /info': ({ machine }) => machine.info(),
  'GET /swarm': (call) => swarmOf(call).inspect(),
  'POST /swarm/init': ({ simulation, machine, body }) => init(simulation, machine, body as InitRequest),
  'POST /swarm/join': ({ simulation, machine, body }) => {
    join(simulation, machine, body as JoinRequest);
  },
  'POST /swarm/leave': ({ simulation, machine, query }) => {
    leave(simulation, machine, query.get('force') === 'true');
  },
  'POST /swarm/update': (call) => {
    const swarm = swarmOf(call);
    assertVersion(call, swarm.inspect().Version.Index);
    swarm.assertQuorum();
    swarm.spec = call.body as SwarmSpec;
    if (call.query.get('rotateWorkerToken') === 'true') swarm.tokens.Worker = newToken();
    if (call.query.get('rotateManagerToken') === 'true') swarm.tokens.Manager = newToken();
    swarm.nextVersion();
  },
  'GET /swarm/unlockkey': (call) => {
    const { spec, unlockKey } = swarmOf(call);
    return { UnlockKey: spec.EncryptionConfig?.AutoLockManagers === true ? unlockKey : '' };
  },
  'GET /nodes': (call) => filtered(swarmOf(call).list(), call.filters),
  'GET /nodes/*': (call) => {
    const swarm = swarmOf(call);
    const member = swarm.find(call.id);
    return member.entry(member === swarm.leader);
  },
  'POST /nodes/*/update': (call) => {
    const swarm = swarmOf(call);
    const member = swarm.find(call.id);
    assertVersion(call, member.version);
    const to = call.body as NodeSpec;
    call.simulation.record.note({ kind: 'change', swarm, member, to }, call.simulation.swarms);
    swarm.assertQuorum();
    swarm.change(member, to);
  },
  'DELETE /nodes/*': (call) => {
    const swarm = swarmOf(call);
    const member = swarm.find(call.id);
    const force = call.query.get('force') === 'true';
    call.simulation.record.note({ kind: 'remove', swarm, member, force }, call.simulation.swarms);
    swarm.assertQuorum();
    swarm.remove(member, force);
  },
  ...SWARM_ROUTES,
  // Bridges belong to one engine, which needn't be a manager.
  'GET /networks': (call) =>
    call.filters.scope?.includes('local') ? [...call.machine.networks.values()] : SWARM_ROUTES['GET /networks']?.(call),
  'POST /networks/create': (call) => {
    const network = networkFrom(call.body as NetworkRequest, 'local');
    if (network.Driver !== 'bridge' || 'com.docker.stack.namespace' in (network.Labels ?? {})) {
      return SWARM_ROUTES['POST /networks/create']?.(call);
    }
    call.machine.networks.set(network.Id, network);
    return { Id: network.Id };
  },
  'DELETE /networks/*': (call) =>
    call.machine.networks.delete(call.id) ? undefined : SWARM_ROUTES['DELETE /networks/*']?.(call),
  'GET /distribution/*': ({ id, simulation }) => {
    const digest = simulation.digests.get(id.replace(/\/json$/, ''));
    const registry = id.replace(/\/.*/, '');
    if (digest === undefined) {
      throw new Refusal(500, `Get "http://${registry}/v2/": dial tcp ${registry}: connect: connection refused`);
    }
    return { Descriptor: { digest }, Platforms: [{ architecture: 'amd64', os: 'linux' }] };
  },
};

/** Returns the machine's swarm. @throws Refusal if the machine is no manager, or the swarm has no leader */
function swarmOf({ machine }: Call): Membership['swarm'] {
  const { membership } = machine;
  membership?.swarm.settle();
  if (!membership) {
    throw new Refusal(
      503,
      'This node is not a swarm manager. Use "docker swarm init" or "docker swarm join" to connect this node to swarm and try again.',
    );
  }
  if (!membership.member.isManager) {
    throw new Refusal(
      503,
      "This node is not a swarm manager. Worker nodes can't be used to view or modify cluster state. Please run this command on a manager node or promote the current node to a manager.",
    );
  }
  membership.swarm.assertLeader();
  return membership.swarm;
}

function assertVersion({ query }: Call, version: number): void {
  if (Number(query.get('version')) !== version) {
    throw new Refusal(500, 'rpc error: code = Unknown desc = update out of sequence');
  }
}

function filtered(nodes: ApiNode[], { id, name, role }: Call['filters']): ApiNode[] {
  return nodes
    .filter((node) => !id || id.includes(node.ID))
    .filter((node) => !name || name.includes(node.Description.Hostname))
    .filter((node) => !role || role.includes(node.ManagerStatus ? 'manager' : 'worker'));
}
