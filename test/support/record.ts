/** Runs a program with the package's mocks, and records the resources that it registers, with their options. */
import * as pulumi from '@pulumi/pulumi';
import type { RegisterResourceRequest } from '@pulumi/pulumi/proto/resource_pb';
import { SwarmMocks } from '../../environment/testing/exports';
import { MOCKS_KEY } from '../../components/under-mocks';

const UNKNOWN_SENTINEL = '04da6b54-80e4-46f7-96ec-b56ff0331ba9';
const SIGNATURE_KEY = '4dabf18193072939515e22adb298388d';

/** A value that a preview doesn't know. */
export const UNKNOWN = Symbol('unknown');

/** A value that was registered as a secret. */
export class Secret {
  constructor(readonly value: unknown) {}
}

export function secret(value: unknown): Secret {
  return new Secret(value);
}

/**
 * A registered resource. Its id is the type without the package, and the name: `Engine node1`, `local:Command node1`.
 */
export interface Registration {
  id: string;
  inputs: Record<string, unknown>;
  parent?: string;
  /** Sorted. */
  dependsOn: string[];
  /** The resources that the value of each input depends on, sorted. */
  valuesFrom: Record<string, string[]>;
  deletedWith?: string;
  /** Resources whose replacement also replaces this one, sorted. */
  replacedWith?: string[];
  deletedBeforeReplaced?: boolean;
  protect?: true;
  retainOnDelete?: true;
  /** Inputs whose changes are ignored. */
  ignoreChanges?: string[];
}

export interface RecordOptions {
  /** Whether outputs are unknown that only a deployment can determine. Default: false. */
  preview?: boolean;
  /** Outputs of resources in place of those of the mocks. Not used in a preview. */
  outputs?: (resource: { type: string; name: string; inputs: Record<string, unknown> }) => Record<string, unknown>;
  /** Results of functions, by their token. Default: those of the mocks. */
  lookups?: (token: string, inputs: Record<string, unknown>) => Record<string, unknown>;
  /** Configuration by full key, such as `swarm:environment`. */
  config?: Record<string, string>;
  /** Name of the environment. Default: test. */
  environment?: string;
}

/** The result of a program and its registered resources. */
export class Recording<Result> {
  constructor(
    readonly result: Result,
    readonly registrations: readonly Registration[],
  ) {}

  /** Ids of all resources, sorted. */
  get ids(): string[] {
    return this.registrations.map(({ id }) => id).sort();
  }

  /** Returns the resource with this id. @throws Error if there is none or more than one */
  get(id: string): Registration {
    const [found, second] = this.registrations.filter((registration) => registration.id === id);
    if (!found || second)
      throw new Error(
        `${second ? 'several' : 'no'} ${id} among: ${this.registrations.map((one) => one.id).join(', ')}`,
      );
    return found;
  }
}

/** Runs a program until it ends. @returns its registered resources, in order */
export async function record<Result>(program: () => Result, options: RecordOptions = {}): Promise<Recording<Result>> {
  const { preview, outputs, lookups, config, environment } = options;
  const mocks = new SwarmMocks({
    outputs,
    call: ({ token, inputs }) => lookups?.(token, inputs as Record<string, unknown>),
  });
  const recorded = (): Recording<Result> => {
    // Without the mark of the mocks, the program reads key files as in a real run.
    const { [MOCKS_KEY]: _, ...unmarked } = pulumi.runtime.allConfig();
    pulumi.runtime.setAllConfig(unmarked);
    // Mocks get neither parents nor options.
    const registrations: Registration[] = [];
    const monitor = pulumi.runtime.getMonitor() as unknown as Monitor;
    const register = monitor.registerResource.bind(monitor);
    monitor.registerResource = async (request, callback) => {
      registrations.push(readRequest(request));
      await register(request, callback);
    };
    return new Recording(program(), registrations);
  };
  return withoutStacks(() => mocks.run(recorded, { project: 'swarm', stack: environment, preview, config }));
}

/**
 * Runs `work` without stack traces. Pulumi creates one for each promise, and Jest maps each to the sources: seconds in
 * total.
 */
async function withoutStacks<Result>(work: () => Promise<Result>): Promise<Result> {
  const { stackTraceLimit } = Error;
  Error.stackTraceLimit = 0;
  try {
    return await work();
  } finally {
    Error.stackTraceLimit = stackTraceLimit;
  }
}

interface Monitor {
  registerResource(request: RegisterResourceRequest, callback: unknown): Promise<void>;
}

function readRequest(request: RegisterResourceRequest): Registration {
  const [type, name] = [request.getType(), request.getName()];
  const sources = [...request.getPropertydependenciesMap().entries()];
  const used = sources.map(([property, urns]) => [property, shortNames(urns.getUrnsList())] as const);
  return {
    id: `${shortType(type)} ${name}`,
    inputs: readValue(request.getObject()?.toJavaScript() ?? {}) as Record<string, unknown>,
    ...(request.getParent() ? { parent: shortName(request.getParent()) } : {}),
    dependsOn: shortNames(request.getDependenciesList()),
    valuesFrom: Object.fromEntries(used.filter(([, names]) => names.length > 0)),
    ...(request.getDeletedwith() ? { deletedWith: shortName(request.getDeletedwith()) } : {}),
    ...(request.getReplaceWithList().length > 0 ? { replacedWith: shortNames(request.getReplaceWithList()) } : {}),
    ...(request.getDeletebeforereplace() ? { deletedBeforeReplaced: true } : {}),
    ...(request.getProtect() ? { protect: true } : {}),
    ...(request.getRetainondelete() ? { retainOnDelete: true } : {}),
    ...(request.getIgnorechangesList().length > 0 ? { ignoreChanges: request.getIgnorechangesList() } : {}),
  };
}

function readValue(value: unknown): unknown {
  if (value === UNKNOWN_SENTINEL) return UNKNOWN;
  if (Array.isArray(value)) return value.map(readValue);
  if (typeof value !== 'object' || value === null) return value;
  const entries = value as Record<string, unknown>;
  if (SIGNATURE_KEY in entries) return new Secret(readValue(entries.value));
  return Object.fromEntries(Object.entries(entries).map(([key, child]) => [key, readValue(child)]));
}

function shortType(type: string): string {
  return (
    type
      .split('$')
      .pop()
      ?.replace(/^\w+:(index:)?/, '') ?? ''
  );
}

function shortNames(urns: readonly string[]): string[] {
  return urns.map(shortName).sort();
}

function shortName(urn: string): string {
  const [, , type = '', name = ''] = urn.split('::');
  return `${shortType(type)} ${name}`;
}

/** Returns the value of an output: {@link UNKNOWN} if it isn't known, and inside a {@link Secret} if it is secret. */
export async function valueOf<T>(output: pulumi.Input<T>): Promise<unknown> {
  const lifted = pulumi.output<unknown>(output) as pulumi.OutputInstance<unknown> & { isKnown: Promise<boolean> };
  const [known, isSecret] = await Promise.all([lifted.isKnown, pulumi.isSecret(lifted as pulumi.Output<unknown>)]);
  const value = known ? await new Promise((resolve) => lifted.apply(resolve)) : UNKNOWN;
  return isSecret ? new Secret(value) : value;
}
