import * as pulumi from '@pulumi/pulumi';
import type { StackArgs } from './arguments';
import { managersWithSecrets } from './connection';

/** A port that a service publishes. */
export interface PublishedPort {
  /** Port on the node. */
  published: number;
  /** Port in the container. */
  target: number;
  protocol: 'tcp' | 'udp' | 'sctp';
  /** `ingress`: all nodes answer on the port; `host`: only nodes that run a task of the service. */
  mode: 'ingress' | 'host';
  /** True if it only answers on the nodes themselves, at 127.0.0.1. */
  loopback?: true;
}

/** A service of a deployed stack. */
export interface StackService {
  image: string;
  mode: string;
  replicas?: number;
  ports: PublishedPort[];
}

/** A compose application on the swarm. It is created when all its services run. */
export class Stack extends pulumi.CustomResource {
  declare readonly clusterId: pulumi.Output<string>;
  declare readonly name: pulumi.Output<string>;
  declare readonly file: pulumi.Output<string>;
  declare readonly services: pulumi.Output<Record<string, StackService>>;

  constructor(name: string, args: StackArgs, options?: pulumi.CustomResourceOptions) {
    const inputs = {
      ...args,
      envFiles: args.envFiles && pulumi.output(args.envFiles).apply((files) => files && pulumi.secret(files)),
      secrets: args.secrets && pulumi.secret(args.secrets),
      registries: args.registries && pulumi.secret(args.registries),
      managers: managersWithSecrets(args.managers),
    };
    // Delete before a replacement: the old and the new stack have the same name, so a new one that is created first
    // would only take the old one over. The provider asks for that too, but Pulumi doesn't consult it for
    // `pulumi up --replace`.
    super('swarm:index:Stack', name, { services: undefined, ...inputs }, { deleteBeforeReplace: true, ...options });
  }
}
