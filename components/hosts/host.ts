import * as pulumi from '@pulumi/pulumi';
import { MEMBERS_SUFFIX } from '../../core/failure-notes';
import { replacedWith, type Machine } from '../machines';
import { ALWAYS_DELETABLE, resourceName, type ComponentOptions } from '../options';
import {
  Engine,
  Host as HostResource,
  PortFilter,
  type EngineArgs,
  type HostParts,
  type Limits,
  type ManagerEndpoint,
  type Preflight,
} from '../resources';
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
    const { parts = whatSwarmNeeds(machine), memberParts } = args;
    this.machine = machine;
    const child = { parent: this, deletedWith: machine.madeBy, ...replacedWith(machine) };
    const { connection } = machine;
    const host = { name: machine.name, connection, ...(limits && { limits }) };
    const setup = new HostResource(name, { ...host, ...parts }, { ...child, dependsOn: [preflight, ...after] });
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
}

/** Returns the settings that every host of a swarm needs. */
function whatSwarmNeeds({ name }: Machine): HostParts {
  return { hostname: name, kernelModules: [], sysctl: {} };
}
