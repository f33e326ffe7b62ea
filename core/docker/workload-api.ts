/** The calls of the Engine API for services, tasks, networks, configs and secrets. */
import { type CallOptions, type EngineClient } from './engine-client';
import { unpackLog } from './engine-streams';
import { type LogRequestOptions, type NetworkRequest, type ServiceLogOptions, type ServiceUpdate } from './requests';
import { logLines, type LogLine } from './service-log';
import {
  type ApiDistribution,
  type ApiFilter,
  type ApiNetwork,
  type ApiService,
  type ApiSwarmFile,
  type ApiTask,
  type ServiceSpec,
} from './types';

/** `template`: the template driver that expands the content for each task, such as `golang`. Default: none. */
type FileOptions = CallOptions & { template?: string };

/** Base class of EngineApi. */
export class WorkloadApi {
  constructor(protected readonly client: EngineClient) {}

  /**
   * Asks the registry for an image's digest and platforms, without pulling it. Throws ApiError with the registry's or
   * the network's error.
   * @param authentication the header X-Registry-Auth, secret; default none
   */
  distribution(image: string, authentication?: string, options?: CallOptions): Promise<ApiDistribution> {
    const call = { step: `asking the registry for ${image}`, path: `/distribution/${image}/json` };
    return this.client.json({ ...call, headers: authenticated(authentication) }, options);
  }

  /** Lists services, each with its number of running and desired tasks. */
  services(filter?: ApiFilter, options?: CallOptions): Promise<ApiService[]> {
    return this.client.json(
      { step: 'listing the services', path: '/services', query: { status: true }, filter },
      options,
    );
  }

  service(id: string, options?: CallOptions): Promise<ApiService> {
    return this.client.json({ step: 'reading a service', path: `/services/${id}` }, options);
  }

  /**
   * @param authentication header X-Registry-Auth for pulling the image, secret; default none
   * @returns the id of the service
   */
  async serviceCreate(spec: ServiceSpec, authentication?: string, options?: CallOptions): Promise<string> {
    const call = { step: `creating the service ${spec.Name}`, method: 'POST', path: '/services/create' } as const;
    const headers = authenticated(authentication);
    return (await this.client.json<{ ID: string }>({ ...call, headers, body: spec }, options)).ID;
  }

  /** @param version from the last read: the engine refuses if the service has changed since */
  async serviceUpdate(id: string, version: number, update: ServiceUpdate, options?: CallOptions): Promise<void> {
    const { spec, authentication, rollback = false } = update;
    const call = {
      step: `${rollback ? 'rolling back' : 'changing'} the service ${spec.Name}`,
      method: 'POST',
      path: `/services/${id}/update`,
    } as const;
    const query = { version, rollback: rollback ? 'previous' : undefined };
    await this.client.bytes({ ...call, query, headers: authenticated(authentication), body: spec }, options);
  }

  async serviceRemove(id: string, options?: CallOptions): Promise<void> {
    await this.client.bytes({ step: 'removing a service', method: 'DELETE', path: `/services/${id}` }, options);
  }

  tasks(filter?: ApiFilter, options?: CallOptions): Promise<ApiTask[]> {
    return this.client.json({ step: 'listing the tasks', path: '/tasks', filter }, options);
  }

  networks(filter?: ApiFilter, options?: CallOptions): Promise<ApiNetwork[]> {
    return this.client.json({ step: 'listing the networks', path: '/networks', filter }, options);
  }

  network(id: string, options?: CallOptions): Promise<ApiNetwork> {
    return this.client.json({ step: 'reading a network', path: `/networks/${id}` }, options);
  }

  /** @returns the id of the network */
  async networkCreate(network: NetworkRequest, options?: CallOptions): Promise<string> {
    const call = { step: `creating the network ${network.Name}`, method: 'POST', path: '/networks/create' } as const;
    return (await this.client.json<{ Id: string }>({ ...call, body: network }, options)).Id;
  }

  async networkRemove(id: string, options?: CallOptions): Promise<void> {
    await this.client.bytes({ step: 'removing a network', method: 'DELETE', path: `/networks/${id}` }, options);
  }

  secrets(filter?: ApiFilter, options?: CallOptions): Promise<ApiSwarmFile[]> {
    return this.client.json({ step: 'listing the secrets', path: '/secrets', filter }, options);
  }

  /** @returns the id of the secret */
  secretCreate(name: string, data: Buffer, labels: Record<string, string>, options?: FileOptions): Promise<string> {
    return this.createFile('secrets', name, data, labels, options);
  }

  async secretRemove(id: string, options?: CallOptions): Promise<void> {
    await this.client.bytes({ step: 'removing a secret', method: 'DELETE', path: `/secrets/${id}` }, options);
  }

  configs(filter?: ApiFilter, options?: CallOptions): Promise<ApiSwarmFile[]> {
    return this.client.json({ step: 'listing the configs', path: '/configs', filter }, options);
  }

  /** @returns the id of the config */
  configCreate(name: string, data: Buffer, labels: Record<string, string>, options?: FileOptions): Promise<string> {
    return this.createFile('configs', name, data, labels, options);
  }

  /** @param config from the last read: the engine refuses if it has changed since */
  async configRelabel(config: ApiSwarmFile, labels: Record<string, string>, options?: CallOptions): Promise<void> {
    const { ID, Version, Spec } = config;
    const call = { step: `changing ${Spec.Name}`, method: 'POST', path: `/configs/${ID}/update` } as const;
    await this.client.bytes({ ...call, query: { version: Version.Index }, body: { ...Spec, Labels: labels } }, options);
  }

  async configRemove(id: string, options?: CallOptions): Promise<void> {
    await this.client.bytes({ step: 'removing a config', method: 'DELETE', path: `/configs/${id}` }, options);
  }

  async taskLogs(id: string, options: LogRequestOptions): Promise<string> {
    return this.logs(`/tasks/${id}/logs`, options);
  }

  /** Streams the output of all tasks of a service; with `follow`, continues until the signal is aborted. */
  serviceLog(id: string, { tail, since, follow }: ServiceLogOptions, signal?: AbortSignal): AsyncGenerator<LogLine> {
    const query = { stdout: true, stderr: true, details: true, timestamps: true, tail, since, follow };
    return logLines(this.client.stream({ step: 'reading a log', path: `/services/${id}/logs`, query }, signal));
  }

  private async logs(path: string, { tail, ...options }: LogRequestOptions): Promise<string> {
    const query = { stdout: true, stderr: true, tail };
    return unpackLog(await this.client.bytes({ step: 'reading a log', path, query }, options));
  }

  private async createFile(
    kind: 'secrets' | 'configs',
    name: string,
    data: Buffer,
    labels: Record<string, string>,
    { template, ...options }: FileOptions = {},
  ): Promise<string> {
    const body = {
      Name: name,
      Labels: labels,
      Data: data.toString('base64'),
      ...(template !== undefined && { Templating: { Name: template } }),
    };
    const call = { step: `creating ${name}`, method: 'POST', path: `/${kind}/create`, body } as const;
    return (await this.client.json<{ ID: string }>(call, options)).ID;
  }
}

export function authenticated(authentication: string | undefined): Record<string, string> {
  return authentication === undefined ? {} : { 'X-Registry-Auth': authentication };
}
