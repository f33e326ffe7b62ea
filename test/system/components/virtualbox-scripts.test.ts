/** Where VirtualBox isn't as it should be, and what can't be had here: macOS, and networks that may not be made. */
import { spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import * as fs from 'node:fs';
import * as os from 'node:os';
import * as path from 'node:path';
import { installedScript } from '../../../components/machines/script';

const SCRIPTS = path.join(__dirname, '../../../components/machines/virtualbox');

let folder: string;
beforeEach(() => {
  folder = fs.mkdtempSync(path.join(os.tmpdir(), 'virtualbox-'));
  computer('Linux');
});
afterEach(() => {
  fs.rmSync(folder, { recursive: true });
});

function install(name: string, script: string): void {
  fs.writeFileSync(path.join(folder, name), `#!/bin/sh\n${script}\n`, { mode: 0o755 });
}

function computer(system: string, processor = 'x86_64'): void {
  install('uname', `case $1 in -m) echo ${processor} ;; *) echo ${system} ;; esac`);
}

/** VBoxManage writes down what it is asked; `answers` are the cases of what it says. */
function virtualBox(answers: string): void {
  install(
    'VBoxManage',
    `[ "$1" != -q ] || shift
echo "$*" >>${folder}/asked
case "$*" in
  --version) echo 'WARNING: something about drivers'; echo 7.0.20r163906 ;;
  'list systemproperties') echo 'Default machine folder:          ${folder}/vms' ;;
  ${answers}
esac`,
  );
}

const settings = { VM_GROUP: 'swarm', VM_SUBNET: '192.168.56', VM_IMAGE_FILE: '/none', VM_IMAGE_CHECKSUM: '' };

function run(
  command: string,
  environment: Record<string, string> = settings,
): { status: number | null; stdout: string; stderr: string } {
  return spawnSync('bash', ['-c', command], {
    env: {
      PATH: `${folder}:/usr/bin:/bin`,
      HOME: folder,
      VBOX_NETWORKS_FILE: `${folder}/networks.conf`,
      ...environment,
    },
    encoding: 'utf8',
  });
}

const vm = (command: string, environment?: Record<string, string>) => run(`${SCRIPTS}/vm ${command}`, environment);
/** One function of a part, as strict as `vm` is. */
const call = (part: string, command: string, environment?: Record<string, string>) =>
  run(`set -euo pipefail; source ${SCRIPTS}/common.sh; source ${SCRIPTS}/${part}.sh; ${command}`, environment);
const asked = () => fs.readFileSync(path.join(folder, 'asked'), 'utf8').trim().split('\n');

describe('a computer without the right VirtualBox', () => {
  it.each([
    ['Linux', 'see https://www.virtualbox.org/wiki/Linux_Downloads'],
    ['Darwin', 'brew install --cask virtualbox'],
  ])('gets an error that says how to install it: %s', (system, fix) => {
    computer(system);
    const { status, stderr } = vm('group up');
    expect(status).toBe(3);
    expect(stderr).toContain("VirtualBox: look for VirtualBox: VBoxManage isn't on the PATH\n  fix: install");
    expect(stderr).toContain(fix);
  });

  it('gets an error if its VirtualBox is too old', () => {
    install('VBoxManage', 'echo 6.1.50r161033');
    expect(vm('group up').stderr).toContain('VirtualBox 6 is too old\n  fix: install VirtualBox 7');
  });

  it.each([
    ['Linux', 'aarch64', 'VirtualBox machines need an x86_64 computer, but this one is aarch64'],
    ['MINGW64_NT', 'x86_64', 'VirtualBox machines are only supported on Linux and macOS, not on MINGW64_NT'],
  ])('gets an error if VirtualBox doesn’t exist for it: %s on %s', (system, processor, message) => {
    computer(system, processor);
    expect(vm('group up').stderr).toContain(`${message}\n  fix: use an environment of existing machines`);
  });
});

it('the script refuses an invalid subnet before it changes anything', () => {
  virtualBox('');
  for (const subnet of ['192.168', '192.168.56.0', '300.1.1', '192.168.56; reboot']) {
    const { status, stderr } = vm('group up', { ...settings, VM_SUBNET: subnet });
    expect([status, stderr]).toEqual([
      3,
      `VirtualBox: read the settings: VM_SUBNET is '${subnet}'\n` +
        '  fix: set VM_SUBNET to the first three numbers of an IPv4 network, such as 192.168.56\n',
    ]);
  }
  expect(asked()).toEqual(Array(4).fill('--version'));
});

describe('the host-only network', () => {
  const isIn = (subnet: string, range: string) =>
    run(`source ${SCRIPTS}/network.sh; in_range ${subnet} ${range}`).status === 0;

  it.each([
    ['192.168.56', '192.168.56.0/21', true],
    ['192.168.63', '192.168.56.0/21', true],
    ['192.168.64', '192.168.56.0/21', false],
    ['192.168.55', '192.168.56.0/21', false],
    ['10.99.8', '10.0.0.0/8', true],
    ['10.99.8', '0.0.0.0/0', true],
    ['10.99.8', '10.99.8.0/24', true],
    ['10.99.8', '10.99.8.0/25', false],
    ['10.99.8', 'fd00::/64', false],
  ])('of %s.0/24 is in %s: %s', (subnet, range, expected) => {
    expect(isIn(subnet, range)).toBe(expected);
  });

  it('is refused where VirtualBox allows only others, with the line that allows it', () => {
    virtualBox('');
    const { status, stderr } = vm('group up', { ...settings, VM_SUBNET: '10.99.8' });
    expect(status).toBe(3);
    expect(stderr).toContain('VirtualBox allows host-only networks in 192.168.56.0/21 only, not 10.99.8.0/24');
    expect(stderr).toContain(`echo '* 10.99.8.0/24' >>${folder}/networks.conf, as root`);
  });

  it('is created if a line of networks.conf allows it', () => {
    virtualBox("'hostonlyif create') echo \"Interface 'vboxnet3' was successfully created\" ;;");
    fs.writeFileSync(path.join(folder, 'networks.conf'), '# ours\n* 10.99.0.0/16 192.168.0.0/16\n* 2001::/64\n');
    vm('group up', { ...settings, VM_SUBNET: '10.99.8' });
    expect(asked()).toContain('hostonlyif ipconfig vboxnet3 --ip=10.99.8.1 --netmask=255.255.255.0');
  });

  it('is found however long VirtualBox’s output after it is', () => {
    const found = "echo 'Name: vboxnet3'; echo 'IPAddress: 192.168.56.1'";
    virtualBox(`'list hostonlyifs') ${found}; sleep 0.2; seq 20000 || exit ;;`);
    expect(call('network', 'network_adapter')).toMatchObject({
      ...{ status: 0, stderr: '' },
      stdout: '--nic2=hostonly\n--host-only-adapter2=vboxnet3\n',
    });
  });

  it('is created and removed by its name on macOS', () => {
    computer('Darwin');
    virtualBox("'list hostonlynets') ;;");
    vm('group up');
    expect(asked()).toContain(
      'hostonlynet add --name=swarm --netmask=255.255.255.0 --lower-ip=192.168.56.1 --upper-ip=192.168.56.254 --enable',
    );
    expect(vm('group down').status).toBe(0);
    expect(asked().at(-1)).toBe('hostonlynet remove --name=swarm');
  });

  it('is left on macOS where it is there already', () => {
    computer('Darwin');
    virtualBox("'list hostonlynets') echo 'Name:            swarm' ;;");
    vm('group up');
    expect(asked().filter((question) => question.startsWith('hostonlynet'))).toEqual([]);
  });
});

it('the script waits for a booting machine until it shows its host key', () => {
  virtualBox("'showvminfo '*) echo 'VMState=\"running\"' ;;");
  // The real one fails, too, for as long as nobody answers.
  install('ssh-keyscan', `echo >>${folder}/tries; [ $(wc -l <${folder}/tries) = 3 ] && echo "$5 ssh-ed25519 AAAA"`);
  const machine = { VM: 'swarm-node1', MACHINE_ADDRESS: '192.168.56.11', MACHINE_HOST_KEY: 'ssh-ed25519 AAAA' };
  const outcome = call('machine', 'wait_for_ssh', { ...machine, GROUP_FOLDER: folder });
  expect(outcome).toMatchObject({ status: 0, stderr: '' });
  expect(fs.readFileSync(path.join(folder, 'tries'), 'utf8')).toBe('\n\n\n');
});

it('start waits for a machine that is shutting down, and then starts it', () => {
  const state = `[ $(wc -l <${folder}/tries) -ge 2 ] && echo VMState=poweroff || echo VMState=running`;
  virtualBox(`'list vms') echo '"swarm-node1" {1}' ;;
  'getextradata '*) echo 'Value: 192.168.56.11' ;;
  'showvminfo '*) ${state} ;;`);
  fs.writeFileSync(path.join(folder, 'tries'), '');
  install('ssh-keyscan', `echo >>${folder}/tries; exit 1`);
  expect(vm('start', {})).toMatchObject({ status: 0, stderr: 'swarm-node1: starting\n' });
  expect(asked().at(-1)).toBe('startvm swarm-node1 --type=headless');
});

it('without ssh-keyscan, a machine is refused before it is created', () => {
  const { status, stderr } = call('machine', 'PATH=/none machine_up');
  expect([status, stderr]).toEqual([3, expect.stringContaining("fix: install OpenSSH's client")]);
});

it.each(['', '3.2'])('a path with an apostrophe is quoted for the seed, with BASH_COMPAT=%s', (BASH_COMPAT) => {
  const { stdout } = call('seed', 'eval "printf %s $(quoted "$FILE")"', { BASH_COMPAT, FILE: "/Bob's VMs/a&b" });
  expect(stdout).toBe("/Bob's VMs/a&b");
});

describe('the script of an installed package', () => {
  const INSTALLED = 'node_modules/pulumi-swarm/components/machines/virtualbox/vm';
  const scriptFor = (program: string, ...files: string[]): string => {
    for (const file of files) {
      fs.mkdirSync(path.dirname(path.join(folder, file)), { recursive: true });
      fs.writeFileSync(path.join(folder, file), '');
    }
    return installedScript('components/machines/virtualbox/vm', path.join(folder, program), '/store/1.0');
  };

  it('has a path relative to the project', () => {
    expect(scriptFor('.', 'Pulumi.yaml', INSTALLED)).toBe(INSTALLED);
  });

  it('is found in a folder above the project, as in a workspace', () => {
    expect(scriptFor('infra/swarm', 'infra/swarm/Pulumi.yaml', INSTALLED)).toBe(`../../${INSTALLED}`);
  });

  it('has an absolute path for a program outside a project', () => {
    expect(scriptFor('.', INSTALLED)).toBe('/store/1.0/components/machines/virtualbox/vm');
  });
});

it('an appliance without a disk fails with that cause, and no other message', () => {
  run(`cd ${folder} && tar -cf none.ova --files-from=/dev/null`);
  expect(call('image', `archive_convert ${folder}/none.ova ${folder}/base.vdi`)).toMatchObject({
    status: 3,
    stderr:
      `VirtualBox: convert the image: ${folder}/none.ova contains 0 VMDK disks instead of one\n` +
      '  fix: use an image with one disk\n',
  });
});

describe('an image that is downloaded', () => {
  const content = 'a disk';
  const checksum = `sha256:${createHash('sha256').update(content).digest('hex')}`;
  const download = (VM_IMAGE_CHECKSUM = checksum) =>
    call('image', 'image_file', {
      ...{ VM_IMAGE_URL: `file://${folder}/image.raw`, VM_IMAGE_CHECKSUM },
      SWARM_CACHE: `${folder}/cache`,
    });
  const kept = () => fs.readdirSync(path.join(folder, 'cache/virtualbox'));
  beforeEach(() => {
    fs.writeFileSync(path.join(folder, 'image.raw'), content);
  });

  it('is fetched once, and kept by its checksum', () => {
    expect(download()).toMatchObject({ status: 0, stderr: `VirtualBox: downloading file://${folder}/image.raw\n` });
    fs.rmSync(path.join(folder, 'image.raw'));
    const { status, stdout, stderr } = download();
    expect({ status, stderr }).toEqual({ status: 0, stderr: '' });
    expect(fs.readFileSync(stdout, 'utf8')).toBe(content);
  });

  it.each(['sha256', 'sha512'])('is refused and not kept when it has another %s checksum', (kind) => {
    const found = createHash(kind).update(content).digest('hex');
    const given = 'ab'.repeat(found.length / 2);
    const { status, stderr } = download(`${kind}:${given}`);
    expect(status).toBe(3);
    expect(stderr).toContain(`has the ${kind} checksum ${found}, not ${given}\n  fix: correct machines.image.checksum`);
    expect(kept()).toEqual([]);
  });

  it('fails with a message if the URL has none', () => {
    fs.rmSync(path.join(folder, 'image.raw'));
    const { status, stderr } = download();
    expect(status).toBe(3);
    expect(stderr).toContain(
      'VirtualBox: download the image: curl failed, see above\n  fix: correct machines.image.url',
    );
  });
});
