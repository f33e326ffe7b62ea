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
    // If the address is an output, another resource may just have created the machine, which is then still booting.
    if (isDeferred(connection.host)) this.firstContactTries = BOOTING_TRIES;
    const verified = this.withHostKey(connection, knownHostKeys);
    const getsStaticAddress = network !== undefined && address !== undefined;
    this.address = address;
    this.network = network;
    this.endpoint = getsStaticAddress ? address : connection.host;
    this.connection = { ...verified, host: this.endpoint };
    if (getsStaticAddress) {
      // Until the machine has its static address, it is reached at `connection.host`.
      const foundAt = connection.host === address ? undefined : connection.host;
      this.comesTo = { prefixLength: network.prefixLength, foundAt };
    }
    this.registerOutputs({ address });
  }

  /**
   * Returns the machine with its final address: the given one, or the one that the preflight has detected. With
   * `network`, the address is first configured on the machine, and the returned connection waits for that.
   */
  settle(preflight: Preflight): Machine {
    const { name, endpoint, connection, network, address, comesTo } = this;
    if (!network || address === undefined) {
      return { name, endpoint, connection, address: address ?? preflight.machine(name).address };
    }
    const args = { ...network, foundAt: comesTo?.foundAt, name, address, connection };
    const settled = new StaticAddress(this.resourceName, args, { parent: this, dependsOn: preflight });
    return { name, endpoint, address, connection: { ...connection, host: settled.address } };
  }

  /** Returns the connection with a host key. If it has none, a `HostKey` resource records one on first contact. */
  private withHostKey(connection: ConnectionArgs, known: readonly string[] | undefined): ConnectionArgs {
    if (connection.hostKey !== undefined) return connection;
    const withEnoughTries = { dialErrorLimit: this.firstContactTries, ...connection };
    const { hostKey } = new HostKey(
      this.resourceName,
      { name: this.name, connection: withEnoughTries, known },
      { parent: this },
    );
    return { ...connection, hostKey };
  }
}
