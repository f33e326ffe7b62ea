/** Puts a simulated machine behind each instance, with the keys that cloud-init would give it. */
import { type Socket } from 'node:net';
import { type ParsedKey, utils } from 'ssh2';
import { parse } from 'yaml';
import { SimulatedMachine } from '../simulation/machines/machine';
import { Simulation } from '../simulation/simulation';
import { MachineSshServer } from '../simulation/machines/ssh-server';
import { type Account, type Hardware, type Instance } from './account';

/** An instance counts as running long before its SSH server answers. */
const BOOT_MS = 8000;

export class SimulatedInstances implements Hardware {
  readonly simulation = new Simulation();
  private readonly known = new Map<string, { machine: SimulatedMachine; ssh: MachineSshServer }>();
  private readonly boots = new Map<string, NodeJS.Timeout>();

  /** @throws RangeError for an unknown instance */
  machineOf({ id }: Instance): SimulatedMachine {
    const found = this.known.get(id);
    if (!found) throw new RangeError(`there is no instance ${id}`);
    return found.machine;
  }

  follow(instance: Instance, account: Account): void {
    if (!this.known.has(instance.id)) this.create(instance, account);
    const machine = this.machineOf(instance);
    machine.setPower('off');
    clearTimeout(this.boots.get(instance.id));
    if (instance.state !== 'running') return;
    const boot = (): void => {
      machine.setPower('on');
    };
    this.boots.set(instance.id, setTimeout(boot, BOOT_MS));
  }

  accept({ id }: Instance, port: number, socket: Socket): void {
    if (port === 22) this.known.get(id)?.ssh.accept(socket);
    else socket.destroy();
  }

  close(): Promise<void> {
    for (const boot of this.boots.values()) clearTimeout(boot);
    for (const { machine } of this.known.values()) machine.setPower('off');
    return Promise.resolve();
  }

  private create({ id, name, privateAddress, userData, loginKey }: Instance, account: Account): void {
    const { simulation } = this;
    const machine = new SimulatedMachine(name, privateAddress);
    simulation.machines.push(machine);
    const { ssh_keys: keys } = parse(userData) as { ssh_keys: Record<'ed25519_private' | 'ed25519_public', string> };
    const hostKey = { private: keys.ed25519_private, public: keys.ed25519_public };
    const allowed = utils.parseKey(loginKey) as ParsedKey;
    const ssh = new MachineSshServer(machine, simulation.engine(machine), simulation.faults, hostKey, allowed);
    this.known.set(id, { machine, ssh });
    const happens = (asked: SimulatedMachine): Promise<void> | undefined =>
      asked === machine ? account.halt(id) : undefined;
    simulation.faults.add({ request: 'exec poweroff', times: Infinity, happens });
  }
}
