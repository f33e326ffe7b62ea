/**
 * The scripts that make machines on VirtualBox, against the real VBoxManage. It runs here without its kernel driver, for
 * everything but making a host-only network and starting a machine: those are played, except where the tests say so.
 */
import * as fs from 'node:fs';
import { parse } from 'yaml';
import { describeWithVirtualBox, machineSettings, makeImages, type MachineSettings } from '../../support/virtualbox';

describeWithVirtualBox('machines on VirtualBox', (computer) => {
  let manager: MachineSettings;
  let worker: MachineSettings;
  beforeAll(async () => {
    makeImages(computer);
    manager = await machineSettings('vm-manager', '192.168.56.11');
    worker = await machineSettings('vm-worker1', '192.168.56.12');
  });

  describe('a machine', () => {
    it('is defined completely, and only its start is refused without the driver (the real answer)', async () => {
      await computer.group('up');
      const both = `
        printf '%s' "$USER_DATA" | "$VM" machine up 2>/mnt/first & first=$!
        export MACHINE=vm-worker1 MACHINE_ADDRESS=192.168.56.12 MACHINE_MAC=080027A8380C
        printf '%s' "$USER_DATA" | "$VM" machine up 2>/mnt/second & second=$!
        wait $first; echo $?; wait $second; echo $?`;
      const played = fs.readFileSync(computer.at('bin/VBoxManage'), 'utf8');
      computer.install('VBoxManage', played.replace(/^ {2}'-q startvm.*\n/m, ''));
      const { stdout } = await computer.run(both, { ...manager.settings, USER_DATA: manager.seed });
      computer.install('VBoxManage', played);
      expect(stdout).toBe('3\n3\n');
      for (const [name, file] of [
        ['vm-manager', 'first'],
        ['vm-worker1', 'second'],
      ] as const) {
        const lines = fs.readFileSync(computer.at(file), 'utf8').split('\n');
        expect(lines.slice(0, 2)).toEqual([`${name}: creating the disk`, `${name}: starting`]);
        expect(lines[2]).toMatch(
          new RegExp(`^${name}: start the machine: VBoxManage startvm: The virtual machine '.*' has terminated`),
        );
        expect(lines[3]).toMatch(
          /fix: correct that, then run this again; the kernel driver is missing \(no \/dev\/vboxdrv\)/,
        );
      }
    });

    it('has the memory, processors, network and disks of its settings', async () => {
      expect(await computer.facts('swarm-vm-manager')).toMatchObject({
        groups: '/swarm',
        ostype: 'Other Linux (64-bit)',
        memory: '1024',
        cpus: '1',
        nic1: 'nat',
        nictype1: 'virtio',
        macaddress1: '020027A8380B',
        nic2: 'hostonly',
        hostonlyadapter2: 'vboxnet0',
        nictype2: 'virtio',
        macaddress2: '080027A8380B',
        nic3: 'none',
        storagecontrollertype0: 'VirtioSCSI',
        'disks-0-0': '/mnt/vms/swarm/swarm-vm-manager/disk.vdi',
        'disks-1-0': '/mnt/vms/swarm/swarm-vm-manager/seed.viso',
        uart1: '0x03f8,4',
        boot1: 'disk',
        VMState: 'poweroff',
      });
      expect(await computer.ask('VBoxManage -q showmediuminfo disk /mnt/vms/swarm/swarm-vm-manager/disk.vdi')).toMatch(
        /Capacity: +10240 MBytes/,
      );
    });

    it('finds its seed on a CD that cloud-init looks for, in files that nobody else can read', () => {
      const folder = '/mnt/vms/swarm/swarm-vm-manager';
      const convert = ['convert', '--srcfilename', `${folder}/seed.viso`, '--dstfilename', '/mnt/seed.iso'];
      computer.inspect('/usr/lib/virtualbox/vbox-img', ...convert, '--dstformat', 'RAW');
      expect(computer.inspect('blkid', '-p', '-o', 'value', '-s', 'LABEL', '/mnt/seed.iso')).toBe('cidata\n');
      const read = (name: string) => computer.inspect('isoinfo', '-R', '-i', '/mnt/seed.iso', '-x', `/${name}`);
      expect(read('user-data').trim()).toBe(manager.seed.trim());
      expect(parse(read('meta-data'))).toEqual({ 'instance-id': 'swarm-vm-manager', 'local-hostname': 'vm-manager' });
      expect(parse(read('network-config'))).toMatchObject({
        ethernets: { nat: { dhcp4: true }, hostonly: { addresses: ['192.168.56.11/24'] } },
      });
      for (const name of ['user-data', 'seed.viso']) {
        expect(fs.statSync(computer.at(`vms/swarm/swarm-vm-manager/${name}`)).mode & 0o077).toBe(0);
      }
    });

    it('is changed while it is off, started, and waited for until it answers', async () => {
      const booted = 'until [ -f /mnt/running-swarm-vm-manager ]; do sleep 0.1; done; sleep 2';
      const script = `(${booted}; echo "$MACHINE_ADDRESS $MACHINE_HOST_KEY" >/mnt/host-key) & exec "$VM" machine up`;
      const settings = { ...manager.settings, MACHINE_MEMORY: '2048', MACHINE_CPUS: '2', MACHINE_DISK: '12288' };
      const changed = await computer.run(script, settings, manager.seed);
      const { UUID } = await computer.facts('swarm-vm-manager');
      expect(changed).toEqual({ status: 0, stdout: `${UUID}\n`, stderr: 'vm-manager: starting\n' });
      expect(await computer.facts('swarm-vm-manager')).toMatchObject({ memory: '2048', cpus: '2', VMState: 'running' });
    });

    it('is left as it is when nothing changes', async () => {
      const same = { MACHINE_MEMORY: '2048', MACHINE_CPUS: '2', MACHINE_DISK: '12288' };
      const { UUID } = await computer.facts('swarm-vm-manager');
      expect(await computer.up(manager, same)).toEqual({ status: 0, stdout: `${UUID}\n`, stderr: '' });
    });

    it('is never stopped for a change', async () => {
      const { status, stderr } = await computer.up(manager, {
        MACHINE_MEMORY: '4096',
        MACHINE_CPUS: '2',
        MACHINE_DISK: '12288',
      });
      expect(status).toBe(3);
      expect(stderr).toContain(
        'vm-manager: change the machine: it has 2048 MiB of memory and 2 processors, not 4096 and 2',
      );
      expect(stderr).toContain('fix: shut it down when the swarm can do without it');
      expect(await computer.facts('swarm-vm-manager')).toMatchObject({ memory: '2048', VMState: 'running' });
    });

    it('is not taken for up while another host key answers at its address', async () => {
      const { status, stderr } = await computer.up(worker, { BOOT_PATIENCE: '2' });
      expect(status).toBe(3);
      expect(stderr).toContain(
        "192.168.56.12 didn't answer with its host key within 2 s (it answered with another one)",
      );
    });

    it("is not taken for one of the program's own that only has its name", async () => {
      await computer.ask('VBoxManage -q createvm --name swarm-vm-worker2 --register');
      const stranger = await machineSettings('vm-worker2', '192.168.56.13');
      for (const { stderr } of [await computer.up(stranger), await computer.down(stranger)]) {
        expect(stderr).toContain('VirtualBox has an unrelated machine named swarm-vm-worker2');
      }
      await computer.ask('VBoxManage -q unregistervm swarm-vm-worker2 --delete');
    });

    it('is created again if an interruption has left it half-made', async () => {
      const third = await machineSettings('vm-worker2', '192.168.56.13');
      await computer.ask('VBoxManage -q createvm --name swarm-vm-worker2 --groups /swarm --register');
      fs.writeFileSync(computer.at('host-key'), `192.168.56.13 ${third.settings.MACHINE_HOST_KEY ?? ''}\n`);
      expect((await computer.up(third)).status).toBe(0);
      expect(await computer.facts('swarm-vm-worker2')).toMatchObject({ memory: '1024', nic2: 'hostonly' });
    });

    it('is listed with its address and state', async () => {
      await computer.ask('rm /mnt/running-swarm-vm-worker1');
      const lines = (await computer.ask('"$VM" list')).trim().split('\n');
      expect(lines.map((line) => line.split(/ +/)).sort()).toEqual([
        ['NAME', 'ADDRESS', 'STATE'],
        ['swarm-vm-manager', '192.168.56.11', 'running'],
        ['swarm-vm-worker1', '192.168.56.12', 'poweroff'],
        ['swarm-vm-worker2', '192.168.56.13', 'running'],
      ]);
    });

    it('is listed even if VirtualBox has another one whose files are missing', async () => {
      await computer.ask('VBoxManage -q createvm --name away --register');
      fs.renameSync(computer.at('vms/away/away.vbox'), computer.at('away.vbox'));
      const { status, stdout, stderr } = await computer.run('"$VM" list');
      expect({ status, stderr }).toEqual({ status: 0, stderr: '' });
      expect(stdout.trim().split('\n')).toHaveLength(4);
      fs.renameSync(computer.at('away.vbox'), computer.at('vms/away/away.vbox'));
      await computer.ask('VBoxManage -q unregistervm away --delete');
    });

    it('is shut down by its power button with the others that are on, and waited for', async () => {
      const deaf = await computer.run('exec "$VM" stop', { STOP_PATIENCE: '0' });
      expect(deaf.status).toBe(3);
      expect(deaf.stderr).toContain('swarm-vm-manager: shut the machine down: it is still running after 0 s');
      const { status, stdout, stderr } = await computer.run('"$VM" stop && "$VM" list');
      expect({ status, stdout }).toEqual({ status: 0, stdout: expect.not.stringContaining('running') as string });
      expect(stderr.trim().split('\n').sort()).toEqual([
        'swarm-vm-manager: shutting down',
        'swarm-vm-worker2: shutting down',
      ]);
    });

    it('is started again with the others that are off', async () => {
      expect(await computer.run('"$VM" start; "$VM" list')).toMatchObject({
        status: 0,
        stdout: expect.not.stringContaining('poweroff') as string,
        stderr: expect.stringContaining('swarm-vm-manager: starting\n') as string,
      });
    });

    it('is removed with its disks, and removing it again is no error', async () => {
      for (let time = 0; time < 2; time++) {
        expect(await computer.down(manager)).toMatchObject({ status: 0 });
      }
      expect(computer.files.filter((file) => file.includes('vm-manager'))).toEqual([]);
      const media = await computer.ask('VBoxManage -q list hdds; VBoxManage -q list dvds');
      expect(
        media
          .match(/^Location:.*/gm)
          ?.map((line) => line.replace(/.*vms.swarm./, ''))
          .sort(),
      ).toEqual([
        'base.vdi',
        'swarm-vm-worker1/disk.vdi',
        'swarm-vm-worker1/seed.viso',
        'swarm-vm-worker2/disk.vdi',
        'swarm-vm-worker2/seed.viso',
      ]);
    });
  });

  describe('removing the network and disk that machines share', () => {
    it('is refused while a machine exists that has been started', async () => {
      const { status, stderr } = await computer.group('down');
      expect(status).toBe(3);
      expect(stderr).toContain(
        'VirtualBox group swarm: remove the group: it still contains the machine swarm-vm-worker2\n  fix: ',
      );
      expect(await computer.facts('swarm-vm-worker2')).toMatchObject({ VMState: 'running' });
    });

    it('leaves nothing, also of a machine that was never started', async () => {
      await computer.down(await machineSettings('vm-worker2', '192.168.56.13'));
      expect(await computer.ask('VBoxManage -q list vms')).toContain('swarm-vm-worker1');
      expect(await computer.group('down')).toMatchObject({ status: 0 });
      expect(computer.files).toEqual([]);
      expect(fs.existsSync(computer.at('interfaces'))).toBe(false);
      expect(await computer.ask('for what in vms hdds dvds; do VBoxManage -q list $what; done')).toBe('');
    });

    it('keeps an interface that was there before', async () => {
      fs.writeFileSync(computer.at('interfaces'), 'Name:            vboxnet0\nIPAddress:       192.168.56.1\n');
      expect((await computer.group('up')).status).toBe(0);
      expect((await computer.group('down')).status).toBe(0);
      expect(fs.existsSync(computer.at('interfaces'))).toBe(true);
    });
  });
});
