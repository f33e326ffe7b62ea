/**
 * Machines of the kind `containers`, for a swarm in this computer's Docker. The script `containers` beside this file,
 * in the folder of that name, creates and deletes them; the components run it through the plugin `command`.
 */
import { createHash } from 'node:crypto';
import { local } from '@pulumi/command';
import * as pulumi from '@pulumi/pulumi';
import { resourceName, type ComponentOptions } from '../options';
import { KeyPair, type ConnectionArgs } from '../resources';
import { withoutComment, type Machine } from './machine';
import { commandsFor, scriptCommand } from './script';

const SCRIPT = 'components/machines/containers/containers';

/**
 * All machines are reached through ports on this address: macOS has no other loopback address, and doesn't reach the
 * addresses of containers.
 */
const LOOPBACK = '127.0.0.1';

export interface ContainerGroupArgs {
  /** Published TCP ports that open on 127.0.0.1. A change replaces no machine. */
  ports: readonly number[];
  /** Added to each port on 127.0.0.1. Default: 0. */
  portOffset?: number;
}

/** What the containers of an environment share in this computer's Docker: image, network, login and forwarded ports. */
export class ContainerGroup extends pulumi.ComponentResource {
  /** Name of the network in Docker, and the beginning of the names of containers and volumes. */
  readonly dockerName: pulumi.Output<string>;
  readonly loginKey: KeyPair;

  constructor(
    groupName: string,
    readonly args: ContainerGroupArgs,
    options?: ComponentOptions,
  ) {
    const name = resourceName(groupName, options);
    super('swarm:machines:ContainerGroup', name, {}, options);
    this.loginKey = new KeyPair(name, { comment: 'login' }, { parent: this });
    const network = new local.Command(
      name,
      {
        ...commandsFor(SCRIPT, 'group'),
        environment: { CONTAINER_GROUP: this.loginKey.publicKey.apply(uniqueName) },
        addPreviousOutputInEnv: false,
      },
      // The containers keep their names when the project or the environment gets another one.
      { parent: this, ignoreChanges: ['environment'] },
    );
    this.dockerName = network.environment.apply((stored) => stored?.CONTAINER_GROUP ?? '');

    const { ports, portOffset = 0 } = args;
    const forward = `${scriptCommand(SCRIPT)} ports`;
    new local.Command(
      `${name}-ports`,
      {
        create: forward,
        update: forward,
        environment: {
          CONTAINER_GROUP: this.dockerName,
          FORWARDED_PORTS: ports.map((port) => `${port + portOffset}:${port}`).join(' '),
        },
        addPreviousOutputInEnv: false,
      },
      { parent: this },
    );
    this.registerOutputs({});
  }
}

/** Returns a name such as `shop-local-3f2a90`. The digits keep two checkouts of a project apart. */
function uniqueName(loginKey: string): string {
  const words = `${pulumi.getProject()}-${pulumi.getStack()}`.match(/[a-z0-9]+/gi) ?? [];
  return [...words, createHash('sha256').update(loginKey).digest('hex').slice(0, 6)].join('-');
}

export interface ContainerMachineArgs {
  group: ContainerGroup;
}

/**
 * A privileged container with systemd, an SSH server and Docker, on this computer's engine. The program generates its
 * host key and installs it before the first start, so that even the first connection is verified.
 */
export class ContainerMachine extends pulumi.ComponentResource implements Machine {
  readonly address: pulumi.Output<string>;
  readonly endpoint: string = LOOPBACK;
  readonly openPorts: readonly number[];
  readonly portOffset?: number;
  readonly connection: ConnectionArgs;
  readonly madeBy: pulumi.Resource;

  constructor(
    readonly name: string,
    { group }: ContainerMachineArgs,
    options?: ComponentOptions,
  ) {
    super('swarm:machines:Container', resourceName(name, options), {}, options);
    const hostKey = new KeyPair(resourceName(name, options), { comment: name }, { parent: this });
    const machine = new local.Command(
      resourceName(name, options),
      {
        ...commandsFor(SCRIPT, 'machine'),
        environment: { CONTAINER_GROUP: group.dockerName, MACHINE: name, LOGIN_KEY: group.loginKey.publicKey },
        stdin: pulumi.secret(hostKey.privateKey),
        addPreviousOutputInEnv: false,
      },
      { parent: this, deleteBeforeReplace: true },
    );
    // A plugin may mark the output as secret, because the input is. But it only has addresses and an id.
    const printed = pulumi.unsecret(machine.stdout).apply(readPrinted);
    this.address = printed.address;
    this.openPorts = group.args.ports;
    this.portOffset = group.args.portOffset;
    this.connection = {
      host: LOOPBACK,
      port: printed.sshPort,
      user: 'root',
      privateKey: group.loginKey.privateKey,
      hostKey: hostKey.publicKey.apply(withoutComment),
      instanceId: printed.id,
    };
    this.madeBy = machine;
    this.registerOutputs({ address: this.address });
  }
}

/** Reads the line that `containers machine up` prints. */
function readPrinted(stdout: string): { address: string; sshPort: number; id: string } {
  const [address = '', sshPort, id = ''] = stdout.trim().split(' ');
  return { address, sshPort: Number(sshPort), id };
}
