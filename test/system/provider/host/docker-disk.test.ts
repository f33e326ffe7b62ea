/** Which disks are taken, tried on real block devices (loop devices); that LVM itself works is tested on a lab machine. */
import { execFileSync } from 'node:child_process';
import * as fs from 'node:fs';
import * as path from 'node:path';
import type { HostScript } from '../../../../core/hosts/script';
import { dockerDisk } from '../../../../provider/resources/host/parts';
import { MachineRoot, SILENT_SUCCESS, type RunResult } from '../../../support/hosts/machine-root';
import { needs } from '../../../support/needs';

needs('loop devices', 'mkfs.ext4');

const DISK_SIZE = 32 * 1024 * 1024;
let root: MachineRoot;
let disk: string;
let dataRoot: string;

beforeEach(() => {
  root = new MachineRoot();
  dataRoot = path.join(root.folder, 'docker');
  const image = path.join(root.folder, 'disk');
  fs.writeFileSync(image, '');
  fs.truncateSync(image, DISK_SIZE);
  disk = execFileSync('losetup', ['--find', '--show', image], { encoding: 'utf8' }).trim();
  fs.mkdirSync(root.etc('systemd/system'), { recursive: true });
  for (const name of ['pvcreate', 'vgcreate', 'lvcreate', 'lvextend', 'pvresize', 'vgchange', 'mkfs.ext4']) {
    root.install(name, `echo "${name} $*" >>$LOG/made`);
  }
  root.install('vgs', 'exit 5');
  root.install('systemctl', 'exit 1');
});
afterEach(() => {
  execFileSync('losetup', ['--detach', disk]);
  root.remove();
});

const apply = (device = disk): RunResult => root.apply(dockerDisk({ device, filesystem: 'ext4', dataRoot }));

/** Writes bytes to the disk. */
const put = (offset: number, bytes: string | Uint8Array): void => {
  const file = fs.openSync(disk, 'r+');
  fs.writeSync(file, Buffer.from(bytes), 0, undefined, offset);
  fs.fsyncSync(file);
  fs.closeSync(file);
};

/** A master boot record with one Linux partition. */
const partitionTable = (): void => {
  const record = Buffer.alloc(512);
  record[446 + 4] = 0x83;
  record.writeUInt32LE(2048, 446 + 8);
  record.writeUInt32LE(2048, 446 + 12);
  record.writeUInt16LE(0xaa55, 510);
  put(0, record);
};

/** Disk label of LVM2 (lvm2, lib/label/label.h). */
const lvmLabel = (): void => {
  const header = Buffer.alloc(512);
  header.write('LABELONE', 0);
  header.writeBigUInt64LE(1n, 8);
  header.writeUInt32LE(32, 20);
  header.write('LVM2 001', 24);
  put(512, header);
};

it.each<[string, () => void, RegExp]>([
  ['a partition table', partitionTable, /signature of dos at 0x1fe/],
  ['a file system', () => execFileSync('mkfs.ext4', ['-q', disk]), /signature of ext4 at 0x438/],
  ['swap', () => execFileSync('mkswap', [disk]), /signature of swap at/],
  ['a volume of LVM', lvmLabel, /signature of LVM2_member at 0x218/],
  [
    'data of a kind that nobody knows',
    () => {
      put(300_000, 'precious');
    },
    /: data in the MiB from byte 0 on$/,
  ],
  [
    'data in its middle',
    () => {
      put(DISK_SIZE / 2, 'precious');
    },
    /: data in the MiB from byte 1\d{7} on$/,
  ],
  [
    'data at its very end',
    () => {
      put(DISK_SIZE - 8, 'precious');
    },
    /: data in the MiB from byte 32505856 on$/,
  ],
])('a disk with %s on it is left alone', (_, fill, finding) => {
  fill();
  const { status, stderr } = apply();
  expect(status).toBe(1);
  const [cause = '', fix] = stderr.split('\n');
  expect(cause).toContain(`node1: set up the disk for Docker failed: ${disk} is not empty: `);
  expect(cause).toMatch(finding);
  expect(fix).toContain(
    `if nothing on it is needed, empty it by hand: wipefs --all ${disk} && blkdiscard --zeroout ${disk};`,
  );
  expect(root.log('made')).toEqual([]);
});

it('a disk that is mounted is left alone', () => {
  execFileSync('mkfs.ext4', ['-q', disk]);
  const mount = { script: `mkdir $LOG/mounted\nmount ${disk} $LOG/mounted\n` };
  const { status, stderr } = root.apply(mount, dockerDisk({ device: disk, filesystem: 'ext4', dataRoot }));
  expect([status, stderr]).toEqual([1, expect.stringContaining(`mounted at ${root.folder}/mounted`)]);
});

it('a missing disk is an error that lists the existing ones', () => {
  const { status, stderr } = apply('/dev/nowhere');
  expect([status, stderr]).toEqual([
    1,
    expect.stringMatching(/failed: there is no disk \/dev\/nowhere\n {2}fix: choose one of: \/dev\/\w+ \(/),
  ]);
});

it.each([
  ['Docker', () => dataRoot, () => dataRoot],
  ['containerd', () => path.join(root.folder, 'lib/containerd'), () => '/var/lib/containerd'],
])('data that %s has already stays where it is, and visible', (_, folder, shownAs) => {
  fs.mkdirSync(folder());
  fs.writeFileSync(path.join(folder(), 'data'), '');
  const { status, stderr } = apply();
  expect([status, stderr]).toEqual([
    1,
    expect.stringContaining(`failed: Docker has data in ${shownAs()} already\n  fix: `),
  ]);
  expect(root.log('made')).toEqual([]);
});

it('a disk is refused if Docker’s storage is already on another one', () => {
  root.install('vgs', 'echo "  /dev/null"');
  const { status, stderr } = apply();
  expect([status, stderr]).toEqual([1, expect.stringContaining(`Docker's storage is on /dev/null, not on ${disk}`)]);
  expect(root.log('made')).toEqual([]);
});

it('an empty disk becomes a volume group in one step, so that an interruption leaves it usable', () => {
  apply();
  expect(root.log('made').slice(0, 2)).toEqual([
    `vgcreate --quiet --quiet pulumi_swarm ${disk}`,
    'vgchange --quiet --quiet --activate y pulumi_swarm',
  ]);
});

describe('the disk for Docker', () => {
  const containerd = (): string => path.join(root.folder, 'lib/containerd');
  const mountUnits = (): string[] =>
    fs.readdirSync(root.etc('systemd/system')).filter((name) => name.endsWith('.mount'));

  beforeEach(() => {
    root.install('vgs', `echo ${disk}`);
    root.install('findmnt', 'echo /dev/pulumi_swarm/docker');
    root.install('systemctl', 'echo "$*" >>$LOG/calls; case "$*" in *is-enabled*) exit 1 ;; esac');
    root.install('resize2fs', 'exit 0');
  });

  it('names the reason why its file system can’t be enlarged', () => {
    root.install('resize2fs', 'echo "Device or resource busy" >&2; exit 1');
    expect(apply()).toMatchObject({ status: 1, stderr: expect.stringContaining('Device or resource busy') as string });
  });

  it('is mounted where Docker and containerd have their data, and neither starts without', () => {
    expect(apply()).toEqual(SILENT_SUCCESS);
    const [dataUnit = ''] = mountUnits().filter((name) => name !== 'var-lib-containerd.mount');
    expect(root.log('calls').filter((call) => call.startsWith('start '))).toEqual([
      `start ${dataUnit}`,
      'start var-lib-containerd.mount',
    ]);
    expect(root.read('systemd/system/var-lib-containerd.mount')).toContain(
      `[Mount]\nWhat=${dataRoot}/containerd-root\nWhere=/var/lib/containerd\nType=none\nOptions=bind\n`,
    );
    const needs = (service: string) => root.read(`systemd/system/${service}.service.d/pulumi-swarm-disk.conf`);
    expect(needs('docker')).toBe(`[Unit]\nRequiresMountsFor=${dataRoot}\n`);
    expect(needs('containerd')).toBe('[Unit]\nRequiresMountsFor=/var/lib/containerd\n');
  });

  it('leaves containerd’s existing data on the system disk', () => {
    fs.mkdirSync(containerd());
    fs.writeFileSync(path.join(containerd(), 'data'), '');
    expect(apply()).toEqual(SILENT_SUCCESS);
    expect(mountUnits()).toHaveLength(1);
    expect(fs.readdirSync(containerd())).toEqual(['data']);
  });
});

describe('the logical volume for Docker', () => {
  /** A /dev in which the volume is the disk itself: there is no LVM here. */
  const ownDevices = (): HostScript => ({
    script: `mkdir -p $LOG/dev/; mount -t tmpfs none $LOG/dev
cp -a /dev/null /dev/zero /dev/fd ${disk} $LOG/dev/
mkdir $LOG/dev/pulumi_swarm; ln -s ${disk} $LOG/dev/pulumi_swarm/docker
mount --move $LOG/dev /dev
`,
  });
  const blkid = (tag: string): string =>
    execFileSync('blkid', ['--probe', '--output', 'value', '--match-tag', tag, disk], { encoding: 'utf8' }).trim();

  beforeEach(() => {
    root.install('vgs', `case "$*" in *free*) echo 0 ;; *) echo ${disk} ;; esac`);
    fs.rmSync(path.join(root.folder, 'bin/mkfs.ext4'));
    root.install(
      'systemctl',
      `case $1 in start) ;; --quiet) exit 1 ;; *) exit ;; esac
       of() { sed -n "s/^$1=//p" /etc/systemd/system/$2; }
       mount -t $(of Type $2) -o $(of Options $2) $(of What $2) $(of Where $2)`,
    );
  });

  it('gets a file system once, and keeps it', () => {
    const run = () => root.apply(ownDevices(), dockerDisk({ device: disk, filesystem: 'ext4', dataRoot }));
    expect(run()).toEqual(SILENT_SUCCESS);
    const [type, id] = [blkid('TYPE'), blkid('UUID')];
    expect(run()).toEqual(SILENT_SUCCESS);
    expect([type, blkid('UUID')]).toEqual(['ext4', id]);
  });
});

it.each(['wipefs', 'lsblk', 'blockdev'])(
  'leaves a disk alone if %s fails, as it is unknown whether it is empty',
  (name) => {
    root.install(name, 'exit 1');
    expect(apply().stderr).toContain(`it is unknown whether ${disk} is empty`);
    expect(root.log('made')).toEqual([]);
  },
);

it('makes no file system if blkid fails, as there may be one', () => {
  root.install('vgs', `case "$*" in *pv_name*) echo ${disk} ;; *) echo 0 ;; esac`);
  root.install('blkid', 'exit 4');
  expect(apply().stderr).toContain('it is unknown whether /dev/pulumi_swarm/docker has a file system');
  expect(root.log('made').join()).not.toContain('mkfs');
});
