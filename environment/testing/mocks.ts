import * as pulumi from '@pulumi/pulumi';
import type { Target } from '../../config/target';
import type { ServiceModel } from '../../core/compose/model';
import { isHttpsStack } from '../../core/https/sites';
import { isRecord, mapValues } from '../../core/records';
import { isDeferred } from '../../components/deferred';
import type { NodeAvailability, NodeRole } from '../../components/resources/arguments';
import { MOCKS_KEY, RECORD_WARNING, RECORD_ERROR } from '../../components/under-mocks';
import { INSTANCE, lookUp, type MockedResource, outputsOf, parseStack, type Values } from './outputs';
import {
  composeWarningsOf,
  type MockedPin,
  type MockedPort,
  type MockedSite,
  openPortsOf,
  pinsOf,
  sitesOf,
  type StackValues,
} from './stacks';
import { madeUpTarget } from './target';

export type { MockedResource };

/** Values for the resources and functions of other providers. They also take precedence over the built-in ones. */
export interface OwnMocks {
  /** Returns the outputs that a resource has besides its inputs. */
  outputs?: (resource: pulumi.runtime.MockResourceArgs) => Values | undefined;
  /** Returns the result of a function. */
  call?: (call: pulumi.runtime.MockCallArgs) => Values | undefined;
}

export interface RunOptions {
  /** Pulumi's configuration. A key without a colon belongs to the project. Default: none. */
  config?: Readonly<Record<string, string>>;
  /** Default: `project`. */
  project?: string;
  /** Name of the Pulumi stack. Default: `test`. */
  stack?: string;
  /** True to leave outputs unknown, as in a first preview. Reading a stack that uses one then throws. Default: false. */
  preview?: boolean;
  /**
   * The output `target` of every StackReference, such as `await mocks.resolve(environment.outputs.target)` after a run of
   * the owner's program. Default: a swarm of one manager, with a proxy and backups, that opens no port for guests.
   */
  target?: Target;
}

export interface MockedNode {
  name: string;
  role: NodeRole;
  address: string;
  labels: Record<string, string>;
  availability: NodeAvailability;
  /** On AWS, the availability zone, if the program creates the machine's subnet. */
  zone?: string;
}

/** Mocks for `pulumi.runtime.setMocks` that give the resources of this package their outputs, and record all resources. */
export class SwarmMocks implements pulumi.runtime.Mocks {
  /** In the order of their registration. */
  readonly resources: MockedResource[] = [];
  private readonly loggedWarnings: string[] = [];
  private readonly errors: string[] = [];
  private target?: Target;

  constructor(private readonly own: OwnMocks = {}) {}

  /**
   * Sets these mocks, runs a program, and waits until it has registered all its resources. It reads no file with an SSH key.
   * @param program such as `() => require('./index')`
   * @returns what the program returns
   */
  async run<Result>(program: () => Result, options: RunOptions = {}): Promise<Awaited<Result>> {
    const { config = {}, project = 'project', stack = 'test', preview = false } = options;
    this.resources.length = 0;
    this.loggedWarnings.length = 0;
    this.errors.length = 0;
    this.target = options.target;
    await pulumi.runtime.setMocks(this, project, stack, preview, 'organization');
    const entries = Object.entries(config).map(
      ([key, value]) => [key.includes(':') ? key : `${project}:${key}`, value] as const,
    );
    pulumi.runtime.setAllConfig({ ...Object.fromEntries(entries), [MOCKS_KEY]: 'true' });
    let result: Awaited<Result>;
    try {
      result = await program();
    } finally {
      // The resources of a program that has thrown would otherwise reach the mocks of the next test.
      await pulumi.runtime.disconnect();
    }
    if (this.errors.length > 0) throw new Error(this.errors.join('\n'));
    return result;
  }

  /**
   * Returns the services of a stack as the provider reads them: in the long syntax, with variables and overrides applied.
   * @param stack its name on the swarm, or the name of its resource if several swarms have such a stack
   * @throws Error unless there is one such stack, or with the problems of its compose file
   */
  services(stack: string): Record<string, ServiceModel> {
    const stacks = this.ofType('swarm:index:Stack');
    const named = stacks.filter(({ inputs }) => inputs.name === stack);
    const found = named.length === 1 ? named[0] : stacks.find(({ name }) => name === stack);
    if (!found) {
      const names = stacks.map(({ name }) => name).sort();
      const fix = names.length > 0 ? `name one of ${names.join(', ')}` : 'await run() first';
      throw new Error(`the program has ${named.length > 0 ? 'several stacks' : 'no stack'} named ${stack}; ${fix}`);
    }
    const { services, problems } = parseStack(found.inputs);
    if (problems.length > 0) throw new Error(`stack ${stack}: ${problems.join('\n')}`);
    return services;
  }

  /** Returns the nodes of all swarms, sorted by name. */
  nodes(): MockedNode[] {
    const zones = new Map(this.ofType(INSTANCE).map(({ outputs }) => [outputs.privateIp, outputs.availabilityZone]));
    const nodes = this.ofType('swarm:index:Node').map(({ inputs }) => {
      const { name, role, address, labels = {}, availability = 'active' } = inputs;
      return { name, role, address, labels, availability, zone: zones.get(address) } as MockedNode;
    });
    return nodes.sort((one, other) => one.name.localeCompare(other.name));
  }

  /** Returns the host names that all swarms serve by HTTPS, sorted by name. */
  sites(): MockedSite[] {
    const generated = this.stacks().filter(({ name }) => isHttpsStack(name));
    return generated.flatMap(sitesOf).sort((one, other) => one.name.localeCompare(other.name));
  }

  /**
   * Returns the ports of all stacks that another machine reaches, with who reaches them, sorted by number. The ports of
   * the sites are among them; those of SSH and of the swarm itself are not.
   */
  openPorts(): MockedPort[] {
    return this.stacks()
      .flatMap(openPortsOf)
      .sort((one, other) => (one.published ?? 0) - (other.published ?? 0));
  }

  /**
   * Returns the services that the volumes of their stack keep on one node, sorted by name. A deployment may pin more, as
   * only it sees the `VOLUME`s of images, the folders of nodes, and what other stacks write.
   */
  pins(): MockedPin[] {
    return this.stacks()
      .flatMap(pinsOf)
      .sort((one, other) => one.service.localeCompare(other.service));
  }

  /** Returns the warnings about the settings and the compose files, sorted. A preview has further ones from the provider. */
  warnings(): string[] {
    return [...new Set([...this.loggedWarnings, ...this.stacks().flatMap(composeWarningsOf)])].sort();
  }

  /** Returns the value of an output, even of a secret one. It never resolves for an output that a preview doesn't know. */
  resolve<Value>(output: pulumi.Input<Value>): Promise<pulumi.Unwrap<Value>> {
    return new Promise((resolve) => pulumi.output(output).apply(resolve));
  }

  newResource(args: pulumi.runtime.MockResourceArgs): pulumi.runtime.MockResourceResult {
    const { type, name, custom, id: existing = '' } = args;
    if (type === 'pulumi:pulumi:StackReference') return this.readStack(args);
    const isCreated = custom !== false && !pulumi.runtime.isDryRun();
    const id = isCreated ? existing || `${name}-id` : undefined;
    const resource = { type, name, id, inputs: revealed(args.inputs) as Values };
    const outputs = isCreated ? { ...outputsOf(resource, this.resources), ...this.own.outputs?.(args) } : {};
    this.resources.push({ ...resource, outputs });
    return { id, state: { ...(args.inputs as Values), ...outputs } };
  }

  call(args: pulumi.runtime.MockCallArgs): pulumi.runtime.MockCallResult {
    if (args.token === RECORD_ERROR) {
      this.errors.push((args.inputs as { message: string }).message);
      return {};
    }
    if (args.token === RECORD_WARNING) {
      this.loggedWarnings.push((args.inputs as { message: string }).message);
      return {};
    }
    return this.own.call?.(args) ?? lookUp(args.token);
  }

  /** Pulumi reads the outputs of another stack in a preview too. */
  private readStack(args: pulumi.runtime.MockResourceArgs): pulumi.runtime.MockResourceResult {
    const { type, name } = args;
    const inputs = args.inputs as { name: string };
    const owner = inputs.name.split('/').slice(-2).join('/');
    const own = this.own.outputs?.(args);
    const target = { ...(this.target ?? madeUpTarget(owner)), owner };
    const outputs = { secretOutputNames: [], ...own, outputs: { target, ...(own?.outputs as Values | undefined) } };
    this.resources.push({ type, name, id: inputs.name, inputs, outputs });
    return { id: inputs.name, state: { ...inputs, ...outputs } };
  }

  /** @throws Error before a run, as a test that expects an empty list would pass */
  private stacks(): StackValues[] {
    if (this.resources.length === 0) throw new Error('the program has registered no resource; await run() first');
    return this.ofType('swarm:index:Stack').map(({ inputs }) => inputs as StackValues);
  }

  private ofType(wanted: string): MockedResource[] {
    return this.resources.filter(({ type }) => type === wanted);
  }
}

/** Removes the wrappers in which mocks get secrets. */
function revealed(wrapped: unknown): unknown {
  const value: unknown = pulumi.runtime.unwrapRpcSecret(wrapped);
  if (Array.isArray(value)) return value.map(revealed);
  // The inputs of a user's component may hold resources, which refer to each other.
  const isPlain = isRecord(value) && !pulumi.Resource.isInstance(value) && !isDeferred(value);
  return isPlain ? mapValues(value, revealed) : value;
}
