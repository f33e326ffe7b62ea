import * as pulumi from '@pulumi/pulumi';
import type { AddressSettings } from '../../core/static-address';
import { isDeferred } from '../deferred';
import { resourceName, type ComponentOptions } from '../options';
import { HostKey, StaticAddress, type ConnectionArgs, type Preflight } from '../resources';
import { BOOTING_TRIES, type Machine, type UnsettledMachine } from './machine';

/** Network settings that are written together with the machine's address. */
export interface NetworkSettings extends Omit<AddressSettings, 'address'> {
  /** Default: the interface at which the machine is reached. */
  interface?: string;
}

export interface ExistingMachineArgs {
  /** Advertise address. Default: detected by the preflight. */
  address?: pulumi.Input<string>;
  /** If hostKey isn't set, the machine's host key is recorded on first contact. */
  connection: ConnectionArgs;
  /** Trusted host keys, the preferred one first. Not needed if the connection has a hostKey. Default: none. */
  knownHostKeys?: readonly string[];
  /**
   * Configures `address` permanently on the machine after the preflight; until then, the machine is reached at
   * `connection.host`. Default: the machine's network settings stay as they are.
   */
  network?: NetworkSettings;
}

/** An existing machine. It is never created or destroyed; the resource only records its host key and address. */
export class ExistingMachine extends pulumi.ComponentResource implements UnsettledMachine {
  readonly address?: pulumi.Input<string>;
  readonly endpoint: pulumi.Input<string>;
  readonly connection: ConnectionArgs;
  readonly comesTo?: UnsettledMachine['comesTo'];
  readonly firstContactTries?: number;
  private readonly network?: NetworkSettings;
  private readonly resourceName: string;

  constructor(
    readonly name: string,
    { address, connection, knownHostKeys, network }: ExistingMachineArgs,
    options?: ComponentOptions,
  ) {
    super('swarm:machines:Existing', resourceName(name, options), {}, options);
    this.resourceName = resourceName(name, options);
    // Such an address comes from a machine that another resource may just have created.
    if (isDeferred(connection.host)) this.firstContactTries = BOOTING_TRIES;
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
    const settled = new StaticAddress(this.resourceName, args, { parent: this, dependsOn: preflight });
    return { name, endpoint, address, connection: { ...connection, host: settled.address } };
  }

  private pinned(connection: ConnectionArgs, known: readonly string[] | undefined): ConnectionArgs {
    if (connection.hostKey !== undefined) return connection;
    const patient = { dialErrorLimit: this.firstContactTries, ...connection };
    const { hostKey } = new HostKey(
      this.resourceName,
      { name: this.name, connection: patient, known },
      { parent: this },
    );
    return { ...connection, hostKey };
  }
}
