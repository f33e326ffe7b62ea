/** What a preview shows of a fixed address; that machines get it is tested on a lab machine. */
import { type ExecResult } from '../../../core/ssh/channel';
import { type ExecOptions } from '../../../core/ssh/session';
import { UNKNOWN } from '../../../core/state/values';
import { Access } from '../../../operations/access/access';
import { StaticAddressResource, type StaticAddressInputs } from '../../../provider/resources/static-address/resource';
import { MachineRoot } from '../../support/hosts/machine-root';
import { contextOf } from '../../support/provider/swarm';

const addresses = new StaticAddressResource(new Access());
const connection = { host: '10.0.0.5', hostKey: 'ssh-ed25519 AAAA', privateKey: 'the key' };
const inputs: StaticAddressInputs = {
  ...{ name: 'node1', connection, foundAt: '10.0.0.77' },
  ...{ address: '10.0.0.5', prefixLength: 24, gateway: '10.0.0.1', nameservers: ['10.0.0.1'] },
};
const existing = { id: 'node1', inputs, outputs: { name: 'node1', address: '10.0.0.5' } };

describe('a fixed address', () => {
  it('is known in a preview, with all outputs that depend on it', () => {
    expect(addresses.preview(inputs)).toEqual({ name: 'node1', address: '10.0.0.5' });
  });

  it('is checked as far as it is known', () => {
    expect(addresses.check(inputs).failures).toEqual([]);
    expect(addresses.check({ ...inputs, gateway: UNKNOWN }).failures).toEqual([]);
    expect(addresses.check({ ...inputs, gateway: '10.1.0.1' }).failures).toEqual([
      { property: 'gateway', reason: '10.1.0.1 is not another address in the network of 10.0.0.5/24' },
    ]);
  });

  it('is set again when its settings change, or when the machine has a new system', () => {
    const changesOf = (change: object) => Object.keys(addresses.diff(existing, { ...inputs, ...change }).changes);
    expect(changesOf({ gateway: '10.0.0.254' })).toEqual(['gateway']);
    expect(changesOf({ nameservers: ['10.0.0.2'] })).toEqual(['nameservers[0]']);
    expect(changesOf({ interface: 'eth1' })).toEqual(['interface']);
    expect(changesOf({ connection: { ...connection, hostKey: 'ssh-ed25519 BBBB' } })).toEqual(['connection.hostKey']);
  });

  it('is not changed by another former address, nor by another login', () => {
    const elsewhere = { ...inputs, foundAt: undefined, connection: { ...connection, user: 'odroid', port: 2222 } };
    expect(addresses.diff(existing, elsewhere).changes).toEqual({});
  });

  it('stays on the machine when its resource is deleted', async () => {
    await expect(addresses.delete()).resolves.toBeUndefined();
    expect(await addresses.read(existing)).toEqual(existing);
  });
});

describe('a change of the fixed address', () => {
  let root: MachineRoot;
  beforeEach(() => {
    root = new MachineRoot();
    root.install('systemctl', 'exit 0');
    root.install('systemd-run', 'echo tried >>$LOG/tried');
  });
  afterEach(() => {
    root.remove();
  });

  /**
   * @param knownAs what Docker says there: a manager's address in the swarm, or nothing
   * @param own an address that the machine has
   */
  const give = async (knownAs: string, own = '10.0.0.77'): Promise<void> => {
    root.install('docker', `echo ${knownAs}`);
    const exec = (_command: string, { stdin }: ExecOptions): Promise<ExecResult> => {
      const { status, stdout, stderr } = root.run(
        `mount -t tmpfs none /run && ip link set lo up && ip address add ${own}/24 dev lo\n${String(stdin)}`,
      );
      // Whether it is then reached at it is another matter.
      return Promise.resolve({ code: status ?? 1, stdout: stdout.replace('trying', 'settled'), stderr });
    };
    const access = { ssh: () => Promise.resolve({ machine: 'node1', exec }) } as unknown as Access;
    await new StaticAddressResource(access).create({ ...inputs, interface: 'lo' }, contextOf('dev'));
  };

  it('is refused for a running manager before anything is changed', async () => {
    await expect(give('10.0.0.77')).rejects.toThrow(
      /^node1: changing its advertise address failed: it is a running manager at 10\.0\.0\.77, .*\n {2}fix: replace the node/,
    );
    expect(root.log('tried')).toEqual([]);
  });

  it.each([
    ['a machine that is no manager', '', '10.0.0.77'],
    ['a manager that has it already', '10.0.0.5', '10.0.0.5'],
    ['a manager that the others know by it', '10.0.0.5', '10.0.0.77'],
  ])('is tried out on %s', async (_who, knownAs, own) => {
    await give(knownAs, own);
    expect(root.log('tried')).toHaveLength(1);
  });
});
