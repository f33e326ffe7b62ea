/** Runs the real VBoxManage in a temporary folder and separate namespaces, and the project's scripts that use it. */
import { execFile, execFileSync, spawnSync } from 'node:child_process';
import * as fs from 'node:fs';
import * as os from 'node:os';
import * as path from 'node:path';
import { hardwareAddresses, metaData, networkConfig, userData } from '../../components/machines/virtualbox/seed';
import { Agreements } from '../../core/agreements';
import { KeyPairResource } from '../../provider/resources/key-pair/resource';
import { Run } from '../../provider/run/run';
import { skipFor } from './needs';

const PROJECT = path.join(__dirname, '../..');

/** Returns the root file system with VBoxManage and cloud-init from tools/virtualbox, or skips the test file. */
export function virtualBoxRoot(): string {
  const { status, stdout } = spawnSync(path.join(PROJECT, 'tools/virtualbox'), ['path'], { encoding: 'utf8' });
  return status === 0 ? stdout.trim() : skipFor('VBoxManage, which tools/virtualbox fetches');
}

/** Groups tests that share a simulated computer. */
export function describeWithVirtualBox(name: string, tests: (computer: VirtualBoxComputer) => void): void {
  const computer = new VirtualBoxComputer(virtualBoxRoot());
  describe(name, () => {
    beforeAll(() => {
      computer.make();
    });
    afterAll(() => {
      computer.remove();
    });
    beforeEach(() => {
      computer.hasDriver = true;
    });
    tests(computer);
  });
}

export interface Outcome {
  status: number;
  stdout: string;
  stderr: string;
}

/** Simulates the commands that need a kernel driver with files. All others are passed to the real VBoxManage. */
const VBOX_MANAGE = `#!/bin/bash
real() { chroot "$VBOX_ROOT" env -i PATH=/usr/bin:/bin HOME=/mnt LC_ALL=C VBOX_USER_HOME=/mnt/settings /usr/lib/virtualbox/VBoxManage "$@"; }
[ ! -f /mnt/simulated ] || case "$*" in
  '-q list hostonlyifs') cat /mnt/interfaces 2>/dev/null; exit 0 ;;
  '-q hostonlyif create') echo "0%...100%"; echo "Interface 'vboxnet0' was successfully created"; exit 0 ;;
  '-q hostonlyif ipconfig vboxnet0 --ip='*) printf 'Name:            vboxnet0\\nIPAddress:       %s\\n' "\${5#--ip=}" >/mnt/interfaces; exit 0 ;;
  '-q hostonlyif remove vboxnet0') rm /mnt/interfaces; exit 0 ;;
  '-q startvm '*) touch "/mnt/running-$3"; exit 0 ;;
  '-q controlvm '*' poweroff') [ ! -f "/mnt/running-$3" ] || { rm "/mnt/running-$3"; exit 0; } ;;
  '-q controlvm '*' acpipowerbutton') (sleep 2; rm -f "/mnt/running-$3") >/dev/null 2>&1 & exit 0 ;;
  '-q showvminfo '*) [ ! -f "/mnt/running-$3" ] || { set -o pipefail; real "$@" | sed 's/^VMState=.*/VMState="running"/'; exit; } ;;
esac
real "$@"
`;

/** A simulated computer with VirtualBox. Its folder is /mnt for all scripts that run there. */
export class VirtualBoxComputer {
  private folder = '';

  constructor(private readonly root: string) {}

  make(): void {
    this.folder = fs.mkdtempSync(path.join(os.tmpdir(), 'virtualbox-'));
    fs.mkdirSync(this.at('bin'));
    this.install('VBoxManage', VBOX_MANAGE);
    this.install('ssh-keyscan', '#!/bin/sh\ncat /mnt/host-key 2>/dev/null\n');
    this.hasDriver = true;
  }

  /** Returns the path of a file in the folder, for this process. */
  at(name: string): string {
    return path.join(this.folder, name);
  }

  install(name: string, script: string): void {
    fs.writeFileSync(this.at(`bin/${name}`), script, { mode: 0o755 });
  }

  /** Whether the commands that need a kernel driver are simulated. */
  set hasDriver(present: boolean) {
    if (present) fs.writeFileSync(this.at('simulated'), '');
    else fs.rmSync(this.at('simulated'), { force: true });
  }

  /** Runs a bash script with a timeout of a minute. Its background processes end with it. */
  async run(script: string, environment: Record<string, string> = {}, input = ''): Promise<Outcome> {
    // /tmp is temporary for each run, as it contains the sockets of VirtualBox's service, which ends with the run.
    const mounts = `mount --bind "$FOLDER" /mnt && mount --bind "$FOLDER" "$VBOX_ROOT/mnt" &&
      mount --rbind /proc "$VBOX_ROOT/proc" && mount -t tmpfs tmpfs "$VBOX_ROOT/tmp"`;
    const prelude = `${mounts} && VBoxManage setproperty machinefolder /mnt/vms`;
    const args = ['--mount', '--pid', '--fork', '--mount-proc', 'bash', '-c', `${prelude} || exit\n${script}`];
    const env = {
      PATH: `/mnt/bin:${process.env.PATH ?? ''}`,
      HOME: '/mnt/home',
      FOLDER: this.folder,
      VBOX_ROOT: this.root,
      VM: path.join(PROJECT, 'components/machines/virtualbox/vm'),
      ...environment,
    };
    return new Promise((resolve) => {
      const child = execFile('unshare', args, { env, timeout: 60_000 }, (error, stdout, stderr) => {
        resolve({ status: error ? Number(error.code ?? -1) : 0, stdout, stderr });
      });
      child.stdin?.on('error', () => undefined).end(input);
    });
  }

  /** Runs a script. @returns its standard output @throws Error if it fails */
  async ask(script: string): Promise<string> {
    const { status, stdout, stderr } = await this.run(script);
    if (status !== 0) throw new Error(`${script}: status ${status}: ${stderr}`);
    return stdout;
  }

  /** Runs a program of the root file system on files in the folder. */
  inspect(...command: string[]): string {
    const mounts = 'mount --bind "$0" "$1/mnt" && mount --rbind /proc "$1/proc"';
    const mount = `${mounts} && root=$1 && shift && exec chroot "$root" "$@"`;
    const args = ['--mount', 'bash', '-c', mount, this.folder, this.root, ...command];
    return execFileSync('unshare', args, { encoding: 'utf8', stdio: ['ignore', 'pipe', 'pipe'] });
  }

  /** All files of VirtualBox's machines, relative to their common folder. */
  get files(): string[] {
    const folder = this.at('vms');
    return fs.existsSync(folder) ? fs.readdirSync(folder, { recursive: true }).map(String) : [];
  }

  group(command: 'up' | 'down', changes: Record<string, string> = {}): Promise<Outcome> {
    return this.run(`exec "$VM" group ${command}`, { ...GROUP, ...changes });
  }

  up({ settings, seed }: MachineSettings, changes: Record<string, string> = {}): Promise<Outcome> {
    return this.run('exec "$VM" machine up', { ...settings, ...changes }, seed);
  }

  down({ settings }: MachineSettings): Promise<Outcome> {
    return this.run('exec "$VM" machine down', settings);
  }

  /** Returns the properties of a machine from `VBoxManage showvminfo`. */
  async facts(name: string): Promise<Record<string, string>> {
    const lines = (await this.ask(`VBoxManage -q showvminfo ${name} --machinereadable`)).split('\n');
    return Object.fromEntries(
      lines.map((line) => line.replaceAll('"', '').split(/=(.*)/).slice(0, 2) as [string, string]),
    );
  }

  remove(): void {
    fs.rmSync(this.folder, { recursive: true });
  }
}

const GROUP = {
  VM_GROUP: 'swarm',
  VM_SUBNET: '192.168.56',
  VM_IMAGE_FILE: '/mnt/image.qcow2',
  VM_IMAGE_URL: '',
  VM_IMAGE_CHECKSUM: '',
};

export interface MachineSettings {
  settings: Record<string, string>;
  /** User data for cloud-init. */
  seed: string;
}

/** Returns the settings and user data that the program passes to the script for a machine. */
export async function machineSettings(name: string, address: string): Promise<MachineSettings> {
  const { outputs: hostKey } = await new KeyPairResource(new Run()).create(
    { comment: name },
    { urn: '', agreements: new Agreements('') },
  );
  const mac = hardwareAddresses(address);
  const settings = {
    ...GROUP,
    MACHINE: name,
    MACHINE_ADDRESS: address,
    MACHINE_MEMORY: '1024',
    MACHINE_CPUS: '1',
    MACHINE_DISK: '10240',
    MACHINE_NAT_MAC: mac.nat,
    MACHINE_MAC: mac.hostOnly,
    MACHINE_HOST_KEY: hostKey.publicKey.split(' ').slice(0, 2).join(' '),
    SEED_META_DATA: metaData({ name, group: GROUP.VM_GROUP }),
    SEED_NETWORK_CONFIG: networkConfig(address),
  };
  return { settings, seed: userData({ user: 'swarm', loginKey: 'ssh-ed25519 AAAA person', hostKey }) };
}

/** Creates a disk image of 16 MiB that looks bootable, in all supported formats. */
export function makeImages(computer: VirtualBoxComputer): void {
  const content = Buffer.alloc(16 << 20);
  content.write('not all zero', 4096);
  content.writeUInt16LE(0xaa55, 510);
  fs.writeFileSync(computer.at('image.raw'), content);
  const convert = (to: string, ...options: string[]) =>
    computer.inspect('qemu-img', 'convert', '-f', 'raw', ...options, '/mnt/image.raw', `/mnt/image.${to}`);
  convert('qcow2', '-O', 'qcow2', '-c');
  convert('vmdk', '-O', 'vmdk', '-o', 'subformat=streamOptimized');
  convert('vhd', '-O', 'vpc', '-o', 'force_size=on');
  execFileSync('tar', ['--format=ustar', '-cf', 'image.ova', 'image.vmdk'], { cwd: computer.at('') });
  execFileSync('gzip', ['--keep', 'image.raw'], { cwd: computer.at('') });
}
