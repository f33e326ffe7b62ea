import * as pulumi from '@pulumi/pulumi';
import { ETHERNET_MTU } from '../../core/swarm/mtu';
import type { NodeRole, PreflightArgs } from './arguments';
import { withSecrets } from './connection';

/**
 * Checks that all machines can form one swarm: kernels, disks, clocks, free ports, and whether they reach each other.
 * All resources that change a machine depend on it, so that nothing is changed until every machine has passed.
 */
export class Preflight extends pulumi.CustomResource {
  /** What was found on each machine, by name. */
  declare readonly found: pulumi.Output<Record<string, FoundMachine>>;

  constructor(name: string, { machines, ...args }: PreflightArgs, options?: pulumi.CustomResourceOptions) {
    const marked = machines.map((machine) => ({ ...machine, connection: withSecrets(machine.connection) }));
    super('swarm:index:Preflight', name, { found: undefined, settings: undefined, ...args, machines: marked }, options);
  }

  /** The smallest MTU between the machines, at most 1500, for `pathMtu` of the cluster. */
  get pathMtu(): pulumi.Output<number> {
    // Mocks may leave out all outputs.
    return this.found.apply((found: Record<string, FoundMachine> | undefined) =>
      Math.min(ETHERNET_MTU, ...Object.values(found ?? {}).flatMap(({ mtu }) => mtu ?? [])),
    );
  }

  /** The architectures of the machines, each once. */
  get architectures(): pulumi.Output<string[]> {
    return this.found.apply((found: Record<string, FoundMachine> | undefined) =>
      [...new Set(Object.values(found ?? {}).map(({ architecture }) => architecture))].sort(),
    );
  }

  /** Returns what was found on one machine. In a preview, this is known for machines that passed before. */
  machine(name: string): pulumi.Output<FoundMachine> {
    const machine = this.found[name];
    if (!machine) throw new RangeError(`preflight has not checked a machine ${name}`);
    return machine;
  }
}

/** What preflight found on a machine. */
export interface FoundMachine {
  /** Advertise address, declared or chosen. */
  address: string;
  /** Port of its SSH server inside the network of the machines. Default: 22. */
  sshPort?: number;
  role: NodeRole;
  hostKey?: string;
  kernelVersion: string;
  /** As Docker names it, such as `amd64`. */
  architecture: string;
  /** Such as `debian 13`. */
  distribution: string;
  /** Largest IP packet between it and other machines, if that is less than 1500 bytes. */
  mtu?: number;
}
