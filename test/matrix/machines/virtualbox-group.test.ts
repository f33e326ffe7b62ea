/** The network and the disk that machines on VirtualBox share, made by the real VBoxManage; see virtualbox.test.ts. */
import * as fs from 'node:fs';
import { describeWithVirtualBox, makeImages } from '../../support/virtualbox';

describeWithVirtualBox('what machines on VirtualBox share', (computer) => {
  beforeAll(() => {
    makeImages(computer);
  });

  it('a VirtualBox group is refused with the fix where the kernel driver is missing (the real answer)', async () => {
    computer.hasDriver = false;
    const { status, stderr } = await computer.group('up');
    expect(status).toBe(3);
    expect(stderr).toContain(
      'VirtualBox group swarm: create the network: VBoxManage hostonlyif create: Failed to create',
    );
    expect(stderr).toMatch(/fix: the kernel driver is missing \(no \/dev\/vboxdrv\); .*vboxconfig/);
  });

  it.each(['raw', 'vmdk', 'vhd', 'ova', 'qcow2'])(
    'a VirtualBox group gets a base disk from a %s image',
    async (format) => {
      const { status, stderr } = await computer.group('up', { VM_IMAGE_FILE: `/mnt/image.${format}` });
      expect({ status, stderr }).toMatchObject({ status: 0 });
      computer.inspect('qemu-img', 'convert', '-O', 'raw', '/mnt/vms/swarm/base.vdi', '/mnt/back.raw');
      expect(fs.readFileSync(computer.at('back.raw')).equals(fs.readFileSync(computer.at('image.raw')))).toBe(true);
      expect(computer.files.filter((file) => !/^swarm(\/(networks|base\.vdi(\.source)?))?$/.test(file))).toEqual([]);
    },
  );

  it('a VirtualBox group is unchanged when it is created again', async () => {
    const made = fs.statSync(computer.at('vms/swarm/base.vdi')).ino;
    expect(await computer.group('up')).toEqual({ status: 0, stdout: '', stderr: '' });
    expect(fs.statSync(computer.at('vms/swarm/base.vdi')).ino).toBe(made);
  });

  it.each([
    ['that is compressed', '/mnt/image.raw.gz', '', 'is compressed\n  fix: decompress it first'],
    ['that is none', '/mnt/interfaces', '', 'not a disk image that VirtualBox can read\n  fix: take a qcow2'],
    ['that is missing', '~/none.qcow2', '', "/mnt/home/none.qcow2 doesn't exist\n  fix: download"],
    ['of another checksum', '/mnt/image.raw', `sha256:${'0'.repeat(64)}`, 'has the sha256 checksum'],
  ])('a VirtualBox group refuses an image %s', async (_what, file, checksum, message) => {
    const { status, stderr } = await computer.group('up', { VM_IMAGE_FILE: file, VM_IMAGE_CHECKSUM: checksum });
    expect(status).toBe(3);
    expect(stderr).toContain(message);
  });
});
