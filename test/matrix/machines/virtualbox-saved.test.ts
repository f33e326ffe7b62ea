/** A machine on VirtualBox whose state is saved, by the real VBoxManage; see virtualbox.test.ts. */
import * as fs from 'node:fs';
import { describeWithVirtualBox, machineSettings, makeImages, type MachineSettings } from '../../support/virtualbox';

describeWithVirtualBox('a machine on VirtualBox whose state is saved', (computer) => {
  const name = 'swarm-vm-worker1';
  let machine: MachineSettings;

  beforeAll(async () => {
    makeImages(computer);
    machine = await machineSettings('vm-worker1', '192.168.56.12');
    fs.writeFileSync(computer.at('host-key'), `192.168.56.12 ${machine.settings.MACHINE_HOST_KEY ?? ''}\n`);
    await computer.group('up');
    expect((await computer.up(machine)).status).toBe(0);
  });

  beforeEach(async () => {
    // What is in the state, nobody looks at here.
    const save = `rm /mnt/running-${name}; touch /mnt/state.sav; VBoxManage -q adoptstate ${name} /mnt/state.sav`;
    await computer.ask(save);
    expect(await computer.facts(name)).toMatchObject({ VMState: 'saved' });
  });

  it('a machine with a saved state is resumed from it', async () => {
    const { UUID } = await computer.facts(name);
    expect(await computer.up(machine)).toEqual({ status: 0, stdout: `${UUID}\n`, stderr: 'vm-worker1: starting\n' });
    expect(await computer.facts(name)).toMatchObject({ VMState: 'running' });
  });

  it('a machine with a saved state is refused a change like a running one, and runs from then on', async () => {
    const { status, stderr } = await computer.up(machine, { MACHINE_MEMORY: '2048' });
    expect([status, stderr]).toEqual([3, expect.stringContaining('change the machine: it has 1024 MiB of memory')]);
    expect(await computer.facts(name)).toMatchObject({ memory: '1024', VMState: 'running' });
  });

  it('a machine with a saved state needs no shutdown, and is started with those that are off', async () => {
    const outcome = await computer.run('"$VM" stop && "$VM" start');
    expect(outcome).toEqual({ status: 0, stdout: '', stderr: `${name}: starting\n` });
  });

  it('a machine with a saved state can be removed', async () => {
    expect(await computer.down(machine)).toEqual({ status: 0, stdout: '', stderr: '' });
    expect(await computer.ask('VBoxManage -q list vms')).toBe('');
    expect(computer.files.filter((file) => file.includes('worker1'))).toEqual([]);
  });
});
