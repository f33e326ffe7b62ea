import type * as pulumi from '@pulumi/pulumi';
import type { AddressSettings } from '../../core/static-address';
import { PerNodeComponent } from '../per-node';
import { HostKey, StaticAddress, type ConnectionArgs, type Preflight } from '../resources';
import type { Machine, UnsettledMachine } from './machine';

/** Network settings that are written together with the machine's address. */
export interface NetworkSettings extends Omit<AddressSettings, 'address'> {
  /** Default: the interface at which the machine is reached. */
  interface?: string;
}

export interface ExistingMachineArgs {
  /** Advertise address. Default: detected by the preflight. */
  address?: string;
  /** If hostKey isn't set, the machine's host key is recorded on first contact. */
  connection: ConnectionArgs & { host: string };
  /** Trusted host keys, the preferred one first. Not needed if the connection has a hostKey. Default: none. */
  knownHostKeys?: readonly string[];
  /**
   * Configures `address` permanently on the machine after the preflight; until then, the machine is reached at
   * `connection.host`. Default: the machine's network settings stay as they are.
   */
  network?: NetworkSettings;
}

/** An existing machine. It is never created or destroyed; the resource only records its host key and address. */
export class ExistingMachine extends PerNodeComponent implements UnsettledMachine {
  readonly address?: string;
  readonly endpoint: string;
  readonly connection: ConnectionArgs;
  readonly comesTo?: UnsettledMachine['comesTo'];
  private readonly network?: NetworkSettings;

  constructor(
    readonly name: string,
    { address, connection, knownHostKeys, network }: ExistingMachineArgs,
    options?: pulumi.ComponentResourceOptions,
  ) {
    super('swarm:machines:Existing', name, {}, options);
    const pinned = this.pinned(connection, knownHostKeys);
    const isGivenAddress = network !== undefined && address !== undefined;
    this.address = address;
    this.network = network;
    this.endpoint = isGivenAddress ? address : connection.host;
    this.connection = { ...pinned, host: this.endpoint };
    if (isGivenAddress) {
      const foundAt = connection.host === address ? undefined : connection.host;
      this.comesTo = { prefixLength: network.prefixLength, foundAt };
    }
    this.registerOutputs({ address });
  }

  settle(preflight: Preflight): Machine {
    const { name, endpoint, connection, network, address, comesTo } = this;
    if (!network || address === undefined) {
      return { name, endpoint, connection, address: address ?? preflight.machine(name).address };
    }
    const args = { ...network, foundAt: comesTo?.foundAt, name, address, connection };
    const settled = new StaticAddress(name, args, { parent: this, dependsOn: preflight });
    return { name, endpoint, address, connection: { ...connection, host: settled.address } };
  }

  private pinned(connection: ConnectionArgs, known: readonly string[] | undefined): ConnectionArgs {
    if (connection.hostKey !== undefined) return connection;
    const { hostKey } = new HostKey(this.name, { name: this.name, connection, known }, { parent: this });
    return { ...connection, hostKey };
  }
}
