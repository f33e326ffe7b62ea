import * as pulumi from '@pulumi/pulumi';
import { MEMBERS_SUFFIX } from '../../core/failure-notes';
import { joinScripts, type HostScript } from '../../core/hosts/script';
import { isDeferred } from '../deferred';
import { replacedWith, type Machine } from '../machines';
import { ALWAYS_DELETABLE, resourceName, type ComponentOptions } from '../options';
import {
  Engine,
  Host as HostResource,
  lacksKey,
  PortFilter,
  type EngineArgs,
  type HostParts,
  type Limits,
  type ManagerEndpoint,
  type Preflight,
} from '../resources';
import { scriptResource } from './command';
import type { HostSetup } from './plan';

export interface HostArgs extends Partial<HostSetup> {
  machine: Machine;
  /** The preflight of the environment. The host isn't changed before it has passed. */
  preflight: Preflight;
  /** Source, version, packages and daemon.json of Docker. */
  engine?: Omit<EngineArgs, 'name' | 'connection' | 'managers' | 'limits'>;
  /** Managers of the swarm. */
  managers: readonly ManagerEndpoint[];
  /** Additional dependencies of the set-up, such as the NFS server whose folders are mounted. Default: none. */
  after?: readonly pulumi.Input<pulumi.Resource>[];
  /** Timeouts. */
  limits?: Limits;
}

/** A machine that is prepared for the swarm: operating system settings and Docker. */
export class Host extends pulumi.ComponentResource {
  /** Name of this component in the program, after which the resources on the host are named. */
  readonly resourceName: string;
  readonly machine: Machine;
  readonly engine: Engine;
  /** The resource with settings that depend on other hosts, if there are any. */
  readonly memberSetup?: pulumi.Resource;
  /** The resource that opens the swarm's ports in the machine's firewall, if any does. */
  readonly portsOpened?: pulumi.Resource;
  /** The resource that closes the swarm's ports to strangers, if any does. */
  readonly firewall?: pulumi.Resource;
  /** The rules for published ports, if there are any. A stack that depends on it is removed before them. */
  readonly portFilter?: pulumi.Resource;

  constructor(hostName: string, args: HostArgs, options?: ComponentOptions) {
    const name = resourceName(hostName, options);
    super('swarm:hosts:Host', name, {}, options);
    this.resourceName = name;
    const { machine, preflight, engine, managers, after = [], limits } = args;
    const { parts = whatSwarmNeeds(machine), memberParts, concerns = [], memberConcerns = [] } = args;
    this.machine = machine;
    const child = { parent: this, deletedWith: machine.madeBy, ...replacedWith(machine) };
    const { connection } = machine;
    const host = { name: machine.name, connection, ...(limits && { limits }) };
    const system = new HostResource(name, { ...host, ...parts }, { ...child, dependsOn: [preflight, ...after] });
    const setup = concerns.length > 0 ? this.run(name, concerns, limits, system) : system;
    // A separate resource, which succeeds while this machine is down: other nodes can still be added and removed.
    if (memberParts) {
      this.memberSetup = new HostResource(
        name + MEMBERS_SUFFIX,
        { ...host, ...memberParts },
        { ...child, dependsOn: setup },
      );
      if (memberParts.openSwarmPorts) this.portsOpened = this.memberSetup;
      if (memberParts.firewall) this.firewall = this.memberSetup;
    }
    if (memberConcerns.length > 0)
      this.memberSetup = this.run(name + MEMBERS_SUFFIX, memberConcerns, limits, this.memberSetup ?? setup);
    // Before the engine, and so before the node joins and any stack publishes a port.
    this.portFilter =
      args.portFilter &&
      new PortFilter(name, { ...host, ...args.portFilter }, { ...child, ...ALWAYS_DELETABLE, dependsOn: setup });
    this.engine = new Engine(
      name,
      { name: machine.name, connection, ...engine, managers, limits },
      { ...child, dependsOn: [setup, ...(this.portFilter ? [this.portFilter] : [])] },
    );
    this.registerOutputs({});
  }

  /** @deprecated Use {@link memberSetup}. */
  get told(): Host['memberSetup'] {
    return this.memberSetup;
  }

  /** Runs the program's own scripts in one command. */
  private run(
    name: string,
    concerns: readonly pulumi.Input<HostScript>[],
    limits: Limits | undefined,
    after: pulumi.Resource,
  ): pulumi.Resource {
    const { connection, madeBy, name: machine } = this.machine;
    const script = isPlain(concerns)
      ? joinScripts(machine, concerns)
      : pulumi.output(concerns).apply((known) => joinScripts(machine, known));
    // A new instance may have the address and the host key of the old one.
    const triggers = connection.instanceId === undefined ? undefined : [connection.instanceId];
    return scriptResource(
      name,
      { name: machine, connection, script, limits, triggers },
      {
        parent: this,
        deletedWith: madeBy,
        ...replacedWith(this.machine),
        dependsOn: after,
        // Without the key, a preview would show a change of the connection.
        ...(lacksKey(connection) && { ignoreChanges: ['connection'] }),
      },
    );
  }
}

/** Returns the settings that every host of a swarm needs. */
function whatSwarmNeeds({ name }: Machine): HostParts {
  return { hostname: name, kernelModules: [], sysctl: {} };
}

/** Returns true if all values are plain. Wrapping them in outputs would be slow for thousands of hosts. */
function isPlain<T>(values: readonly pulumi.Input<T>[]): values is readonly T[] {
  return !values.some(isDeferred);
}
