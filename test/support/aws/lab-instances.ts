/** Puts a lab machine behind each instance. Its cloud-init gets the instance's user data and EC2 key pair. */
import { existsSync } from 'node:fs';
import { connect, type Socket } from 'node:net';
import * as path from 'node:path';
import { lab, labCache, machineSettings } from '../lab';
import { type Account, type Hardware, type Instance } from './account';

const LOOK_MS = 1000;

export class LabInstances implements Hardware {
  /** Failed commands of the lab. */
  readonly errors: unknown[] = [];
  private readonly watches: NodeJS.Timeout[] = [];
  private readonly commands: Promise<unknown>[] = [];

  /** @param settings of the lab, whose network has to be that of the VPC */
  constructor(private readonly settings: Record<'LAB' | 'LAB_SUBNET', string>) {}

  follow(instance: Instance, account: Account): void {
    const { state } = instance;
    if (state !== 'running' && state !== 'terminated') return;
    const command = state === 'running' ? this.boot(instance, account) : lab(['machine', 'down'], this.of(instance));
    this.commands.push(command.catch((error: unknown) => this.errors.push(error)));
  }

  accept(instance: Instance, port: number, socket: Socket): void {
    const forward = connect({ host: this.of(instance).MACHINE_FORWARD, port, noDelay: true });
    forward.on('error', () => socket.destroy());
    socket.once('close', () => forward.destroy());
    socket.pipe(forward).pipe(socket);
  }

  async close(): Promise<void> {
    await Promise.all(this.commands);
    for (const watch of this.watches) clearInterval(watch);
    await lab(['down'], this.settings);
  }

  private of({ name, privateAddress }: Instance): Record<string, string> {
    return { ...this.settings, ...machineSettings(name, privateAddress) };
  }

  /** Boots the machine, and stops the instance when its kernel ends. */
  private async boot(instance: Instance, account: Account): Promise<void> {
    const { id, name, privateAddress, userData, loginKey } = instance;
    const hostname = `ip-${privateAddress.replaceAll('.', '-')}`;
    await lab(['machine', 'up'], {
      ...this.of(instance),
      MACHINE_BASE: 'cloud',
      MACHINE_PORTS: '22 80',
      MACHINE_USER_DATA: userData,
      MACHINE_META_DATA: JSON.stringify({ 'instance-id': id, 'local-hostname': hostname, 'public-keys': [loginKey] }),
    });
    // The kernel removes this file when it powers off.
    const sign = path.join(labCache, 'labs', this.settings.LAB, 'machines', name, 'kernel/pid');
    const watch = setInterval(() => {
      if (existsSync(sign)) return;
      clearInterval(watch);
      if (account.existing.some((one) => one.id === id)) this.commands.push(account.halt(id));
    }, LOOK_MS);
    this.watches.push(watch);
  }
}
