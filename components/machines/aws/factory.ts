import * as pulumi from '@pulumi/pulumi';
import type { ComponentOptions } from '../../options';
import { AwsMachine, type AwsMachineArgs } from './machine';
import { AwsNetwork, type AwsNetworkArgs } from './network';
import type { SharedFilesExport } from './shared-files';

export type AwsMachineDeclaration = { name: string; network: AwsNetworkArgs } & Omit<AwsMachineArgs, 'network'>;

/** How users can reach the AWS machines that were created. */
export interface AwsAccess {
  /** Secret. Private key for all machines, in OpenSSH format. */
  privateKey: pulumi.Output<string>;
  /** Content of a known_hosts file. */
  knownHosts: pulumi.Output<string>;
  /** DNS name at which the published ports answer. */
  loadBalancer?: pulumi.Output<string>;
  /** Shared file system that every node can mount. */
  sharedFiles?: SharedFilesExport;
}

/** Creates AWS machines. With the first one, it creates the network that all of them share. */
export class AwsMachineFactory {
  private network?: AwsNetwork;
  private readonly machines: AwsMachine[] = [];

  constructor(private readonly options?: ComponentOptions) {}

  create({ name, network, ...args }: AwsMachineDeclaration): AwsMachine {
    this.network ??= new AwsNetwork('aws', network, this.options);
    const machine = new AwsMachine(name, { ...args, network: this.network }, this.options);
    this.machines.push(machine);
    return machine;
  }

  /** Undefined before the first machine is created. */
  get access(): AwsAccess | undefined {
    if (!this.network) return undefined;
    const { privateKey, loadBalancer, sharedFiles } = this.network;
    const lines = pulumi.all(this.machines.map(({ knownHost }) => knownHost));
    return {
      privateKey,
      knownHosts: lines.apply((known) => known.map((line) => (line === '' ? '' : `${line}\n`)).join('')),
      loadBalancer: loadBalancer?.dnsName,
      sharedFiles: sharedFiles?.export,
    };
  }
}
