/**
 * The Engine API of a remote engine, one method per call. The calls for images and services are inherited from
 * image-api.ts and workload-api.ts.
 */
import { type SshConnection } from '../ssh/session';
import { type CallOptions, type ClientOptions, EngineClient } from './engine-client';
import { jsonLines } from './engine-streams';
import { ImageApi } from './image-api';
import { type ServiceLogOptions, type SwarmInitOptions, type SwarmJoinOptions, type SwarmRotation } from './requests';
import { type LogLine, logLines } from './service-log';
import {
  type ApiContainer,
  type ApiEvent,
  type ApiFilter,
  type ApiInfo,
  type ApiListedContainer,
  type ApiMount,
  type ApiNode,
  type ApiSwarm,
  type ApiVersion,
  type ApiVolume,
  type NodeSpec,
  type SwarmSpec,
} from './types';

export { type SwarmRotation } from './requests';
export { ApiError, isLocked, isNotFound, type ClientOptions } from './engine-client';

/** Address and port that managers listen on. Source: docker swarm init. */
const DEFAULT_LISTEN_ADDRESS = '0.0.0.0:2377';

/** Joining or leaving a swarm takes 12 s on a slow machine; moby alone waits up to 20 s for a join. */
const MEMBERSHIP_SECONDS = 60;

/**
 * Every call ends within its time limit (default 30 s; 60 s to join or leave a swarm), and at once when its signal is
 * aborted. Every method throws ApiError if the engine answers with an error, StepError if it doesn't answer.
 */
export class EngineApi extends ImageApi {
  constructor(ssh: Pick<SshConnection, 'machine' | 'openUnixSocket'>, options: ClientOptions = {}) {
    super(new EngineClient(ssh, options));
  }

  get machine(): string {
    return this.client.machine;
  }

  /** The newest API version that the engine supports, such as `1.45`; empty before its first answer. */
  get apiVersion(): string {
    return this.client.apiVersion ?? '';
  }

  info(options?: CallOptions): Promise<ApiInfo> {
    return this.client.json({ step: 'asking the engine for its state', path: '/info' }, options);
  }

  version(options?: CallOptions): Promise<ApiVersion> {
    return this.client.json({ step: 'asking the engine for its version', path: '/version' }, options);
  }

  swarmInspect(options?: CallOptions): Promise<ApiSwarm> {
    return this.client.json({ step: 'reading the swarm', path: '/swarm', shared: true }, options);
  }

  /** @returns the id of this node, the first of the new swarm */
  swarmInit(init: SwarmInitOptions, options?: CallOptions): Promise<string> {
    const body = {
      ListenAddr: init.listenAddress ?? DEFAULT_LISTEN_ADDRESS,
      AdvertiseAddr: init.advertiseAddress,
      DefaultAddrPool: init.defaultAddressPools,
      SubnetSize: init.subnetSize,
      DataPathPort: init.dataPathPort,
      Availability: init.availability,
      Spec: init.spec ?? {},
    };
    return this.client.json(
      { step: 'initialising the swarm', method: 'POST', path: '/swarm/init', body },
      withMembershipTimeout(options),
    );
  }

  async swarmJoin(join: SwarmJoinOptions, options?: CallOptions): Promise<void> {
    const body = {
      ListenAddr: join.listenAddress ?? DEFAULT_LISTEN_ADDRESS,
      AdvertiseAddr: join.advertiseAddress,
      RemoteAddrs: join.managers,
      JoinToken: join.token,
      Availability: join.availability,
    };
    await this.client.bytes(
      { step: 'joining the swarm', method: 'POST', path: '/swarm/join', body },
      withMembershipTimeout(options),
    );
  }

  async swarmLeave(force: boolean, options?: CallOptions): Promise<void> {
    const query = { force };
    await this.client.bytes(
      { step: 'leaving the swarm', method: 'POST', path: '/swarm/leave', query },
      withMembershipTimeout(options),
    );
  }

  /**
   * @param version from the last read: the engine refuses if the swarm has changed since
   * @param rotate secrets to replace in the same call
   */
  async swarmUpdate(
    version: number,
    spec: SwarmSpec,
    rotate: SwarmRotation = {},
    options?: CallOptions,
  ): Promise<void> {
    const call = { step: 'changing the swarm', method: 'POST', path: '/swarm/update' } as const;
    const { joinTokens = false, unlockKey = false } = rotate;
    const tokens = { rotateWorkerToken: joinTokens, rotateManagerToken: joinTokens };
    await this.client.bytes(
      { ...call, query: { version, ...tokens, rotateManagerUnlockKey: unlockKey }, body: spec },
      options,
    );
  }

  /** Returns the key that unlocks managers after a restart. Secret. */
  async swarmUnlockKey(options?: CallOptions): Promise<string> {
    const call = { step: 'reading the unlock key', path: '/swarm/unlockkey' };
    return (await this.client.json<{ UnlockKey: string }>(call, options)).UnlockKey;
  }

  async swarmUnlock(key: string, options?: CallOptions): Promise<void> {
    const call = { step: 'unlocking the swarm', method: 'POST', path: '/swarm/unlock' } as const;
    await this.client.bytes({ ...call, body: { UnlockKey: key } }, options);
  }

  nodes(filter?: ApiFilter, options?: CallOptions): Promise<ApiNode[]> {
    return this.client.json({ step: 'listing the nodes', path: '/nodes', filter, shared: true }, options);
  }

  node(id: string, options?: CallOptions): Promise<ApiNode> {
    return this.client.json({ step: 'reading a node', path: `/nodes/${id}` }, options);
  }

  /** @param version from the last read: the engine refuses if the node has changed since */
  async nodeUpdate(id: string, version: number, spec: NodeSpec, options?: CallOptions): Promise<void> {
    const call = { step: 'changing a node', method: 'POST', path: `/nodes/${id}/update`, repeatable: true } as const;
    await this.client.bytes({ ...call, query: { version }, body: spec }, options);
  }

  async nodeRemove(id: string, force: boolean, options?: CallOptions): Promise<void> {
    const call = { step: 'removing a node', method: 'DELETE', path: `/nodes/${id}` } as const;
    await this.client.bytes({ ...call, query: { force } }, options);
  }

  /** Lists the volumes of this machine. */
  async volumes(options?: CallOptions): Promise<ApiVolume[]> {
    const call = { step: 'listing the volumes', path: '/volumes' };
    return (await this.client.json<{ Volumes: ApiVolume[] | null }>(call, options)).Volumes ?? [];
  }

  /** Creates a volume like the given one. If the machine has one of that name, returns it unchanged. */
  volumeCreate(
    { Name, Driver, Options, Labels }: Omit<ApiVolume, 'Mountpoint'>,
    options?: CallOptions,
  ): Promise<ApiVolume> {
    const call = { step: `creating the volume ${Name}`, method: 'POST', path: '/volumes/create' } as const;
    return this.client.json({ ...call, body: { Name, Driver, DriverOpts: Options, Labels } }, options);
  }

  /** The engine refuses if a container has the volume, also one that has ended. */
  async volumeRemove(name: string, options?: CallOptions): Promise<void> {
    await this.client.bytes(
      { step: `removing the volume ${name}`, method: 'DELETE', path: `/volumes/${name}` },
      options,
    );
  }

  container(id: string, options?: CallOptions): Promise<ApiContainer> {
    return this.client.json({ step: 'reading a container', path: `/containers/${id}/json`, shared: true }, options);
  }

  /** Lists the running and paused containers of this machine. */
  async containerNames(filter?: ApiFilter, options?: CallOptions): Promise<string[]> {
    const call = { step: 'listing the containers', path: '/containers/json', filter };
    const containers = await this.client.json<{ Names: string[] }[]>(call, options);
    return containers.map(({ Names: [name = ''] }) => name.replace(/^\//, ''));
  }

  /** Lists the containers of this machine, including those that have ended. */
  allContainers(filter?: ApiFilter, options?: CallOptions): Promise<ApiListedContainer[]> {
    const call = { step: 'listing the containers', path: '/containers/json', query: { all: true }, filter };
    return this.client.json(call, options);
  }

  /** Streams the output of a container; with `follow`, continues until it ends or the signal is aborted. */
  containerLog(id: string, { tail, since, follow }: ServiceLogOptions, signal?: AbortSignal): AsyncGenerator<LogLine> {
    const query = { stdout: true, stderr: true, timestamps: true, tail, since, follow };
    return logLines(this.client.stream({ step: 'reading a log', path: `/containers/${id}/logs`, query }, signal));
  }

  /**
   * Creates a container that isn't meant to start. The engine creates and fills its volumes all the same. @returns its
   * id
   */
  async containerCreate(
    Image: string,
    Mounts: readonly ApiMount[],
    Labels: Record<string, string>,
    options?: CallOptions,
  ): Promise<string> {
    const body = { Image, Labels, Entrypoint: ['true'], HostConfig: { Mounts, NetworkMode: 'none' } };
    const call = { step: 'creating a container', method: 'POST', path: '/containers/create', body } as const;
    return (await this.client.json<{ Id: string }>(call, options)).Id;
  }

  /** The engine refuses if the container runs. @param options `withVolumes` removes its unnamed volumes too */
  async containerRemove(id: string, options?: CallOptions & { withVolumes?: boolean }): Promise<void> {
    await this.client.bytes(
      { step: 'removing a container', method: 'DELETE', path: `/containers/${id}`, query: { v: options?.withVolumes } },
      options,
    );
  }

  /** Streams events from now on, until the signal is aborted. */
  events(filter?: ApiFilter, signal?: AbortSignal): AsyncGenerator<ApiEvent> {
    return jsonLines(this.client.stream({ step: 'watching the engine', path: '/events', filter }, signal));
  }
}

function withMembershipTimeout(options?: CallOptions): CallOptions {
  return { timeoutSeconds: MEMBERSHIP_SECONDS, ...options };
}
