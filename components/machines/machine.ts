/** The interface that all kinds of machines implement, and through which hosts, nodes and images use them. */
import type * as pulumi from '@pulumi/pulumi';
import type { ConnectionArgs, Preflight, PreflightMachine } from '../resources';

/**
 * An SSH server answers a minute or two after a cloud reports its machine as running; 40 attempts take three minutes.
 */
export const BOOTING_TRIES = 40;

/** A computer that is reachable over SSH. Resources that use its connection wait until the machine exists. */
export interface Machine {
  /** Name of the machine and of its node. */
  readonly name: string;
  /** Advertise address, at which other nodes reach the machine. */
  readonly address: pulumi.Input<string>;
  /** Address at which its published ports answer from this computer. */
  readonly endpoint: pulumi.Input<string>;
  /** Published TCP ports that are reachable at the endpoint. Default: all. */
  readonly openPorts?: readonly number[];
  /** Added to the number of each published port at the endpoint. Default: 0. */
  readonly portOffset?: number;
  readonly connection: ConnectionArgs;
  /**
   * Number of connection attempts on first contact, when the machine may still be booting. Default: as for any other
   * connection.
   */
  readonly firstContactTries?: number;
  /**
   * The resource that creates the machine. Resources on the machine are deleted and replaced together with it.
   * Undefined for existing machines.
   */
  readonly madeBy?: pulumi.Resource;
  /** True if the machine loses its SSH address when it stops, and gets another one when it starts. Default: false. */
  readonly mayMove?: boolean;
  /** Creates resources that need the machine to be in the swarm, and are deleted before it leaves. Default: none. */
  readonly afterJoin?: (node: pulumi.Resource) => void;
}

/** A machine whose address is detected or configured only after the preflight. */
export interface UnsettledMachine extends Omit<Machine, 'address'> {
  /** Default: detected by the preflight. */
  readonly address?: pulumi.Input<string>;
  /**
   * Details of the address if it will be configured after the preflight. Default: the machine has its address already.
   */
  readonly comesTo?: PreflightMachine['comesTo'];
  /** Returns the machine with its final address. Resources that use its connection wait until it answers there. */
  settle(preflight: Preflight): Machine;
}

/** Returns the resource option that replaces a resource whenever its machine is replaced. */
export function replacedWith({ madeBy }: Pick<Machine, 'madeBy'>): Pick<pulumi.CustomResourceOptions, 'replaceWith'> {
  return madeBy ? { replaceWith: [madeBy] } : {};
}

/** Returns a public key without its comment, `ssh-ed25519 AAAA…`, for `hostKey` of a connection. */
export function withoutComment(publicKey: string): string {
  return publicKey.split(' ').slice(0, 2).join(' ');
}
