/** What the patches in lab/kernel change, on one machine. */
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import * as path from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { lab, labKeyFile, machineSettings, machineUp, type LabMachine } from '../../support/lab';
import { greeting, inMachine } from '../../support/labs/lab-machine';
import { ownLabAddress } from '../../support/story/addresses';

const { name, subnet } = ownLabAddress();
const LAB = { LAB: name, LAB_SUBNET: subnet };
const NAMESPACE = `lab-${name}`;
const FOLDER = path.join(path.dirname(labKeyFile), 'labs', name, 'machines', 'm1');

/** Sends a small packet every 5 ms, for 15 s. */
const SEND = `
  const socket = require('node:dgram').createSocket('udp4');
  setInterval(() => socket.send('.', 9, '${subnet}.11'), 5);
  setTimeout(process.exit, 15_000);`;

/** Fills the memory with a file's cache, then makes more of it a reserve than is free, a few times. */
const EXHAUST_MEMORY = `
  reserve=/proc/sys/vm/min_free_kbytes; usual=$(cat $reserve)
  for time in 1 2 3; do
    head -c 400M /dev/zero >/var/tmp/large
    echo 300000 >$reserve; sleep 1; echo $usual >$reserve
  done`;

describe('a machine of the lab', () => {
  let machine: LabMachine;

  beforeAll(async () => {
    await lab(['prepare'], {});
    await lab(['down'], LAB);
    machine = await machineUp({ ...LAB, ...machineSettings('m1', `${subnet}.11`), MACHINE_MEMORY: '512' });
  });

  afterAll(() => lab(['down'], LAB));

  /** Compiles lab-<name>.c, and runs it on the machine. */
  function outputOf(program: string): Promise<string> {
    const file = path.join(FOLDER, program);
    execFileSync('cc', ['-static', '-O2', '-Wall', '-Werror', '-o', file, path.join(__dirname, `lab-${program}.c`)]);
    return inMachine(machine, `cd /tmp && cat >${program} && chmod +x ${program} && ./${program}`, readFileSync(file));
  }

  const dropped = async (direction: 'rx' | 'tx'): Promise<number> =>
    Number(await inMachine(machine, `cat /sys/class/net/vec0/statistics/${direction}_dropped`));

  it('keeps the AVX-512 registers of a process while another one or a signal handler runs', async () => {
    expect(await outputOf('registers')).toBe('0\n');
  });

  it('gives a process the pages around one that it writes to', async () => {
    expect(await outputOf('pages')).toBe('1111111111111110\n');
  });

  it('lets a process read the kernel’s time without a system call, also after it was set', async () => {
    await inMachine(machine, 'date -s tomorrow');
    expect(await outputOf('clock')).toBe('in order\nread without a system call\n');
  });

  it('keeps its network when packets arrive while no memory is free', async () => {
    const sender = spawn('ip', ['netns', 'exec', NAMESPACE, process.execPath, '--eval', SEND]);
    await Promise.all([once(sender, 'close'), inMachine(machine, EXHAUST_MEMORY)]);
    expect(await dropped('rx')).toBeGreaterThan(0);
    expect(await greeting(machine)).toMatch(/^SSH-/);
  });

  it('keeps its network when the tap has refused a packet', async () => {
    const setTap = (state: string): unknown => execFileSync('ip', ['-n', NAMESPACE, 'link', 'set', 'tap11', state]);
    await inMachine(
      machine,
      `systemd-run bash -c 'for i in {1..100}; do echo >/dev/udp/${subnet}.1/9; sleep 0.1; done'`,
    );
    setTap('down');
    await pause(1000);
    setTap('up');
    expect(await dropped('tx')).toBeGreaterThan(0);
    expect(await inMachine(machine, 'hostname')).toBe('m1\n');
  });
});
