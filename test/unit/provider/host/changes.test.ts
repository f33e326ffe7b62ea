/** What the provider decides of a host without any contact to its machine. */
import * as fc from 'fast-check';
import { type HostFirewall, type MemberHost } from '../../../../core/settings/values';
import { UNKNOWN } from '../../../../core/state/values';
import { hostFailures } from '../../../../provider/resources/host/check';
import { describeHost } from '../../../../provider/resources/host/describe';
import { hostChanges } from '../../../../provider/resources/host/diff';
import { otherHostsDigest } from '../../../../provider/resources/host/member';
import { type HostOutputs, type HostPartInputs } from '../../../../provider/resources/host/properties';
import { failureIn } from '../../../../provider/resources/host/set-up';

const own = { name: 'node1', connection: { host: 'node1', hostKey: 'ssh-ed25519 AAAA', password: 'word' } };
const existing = (inputs: HostPartInputs, outputs: Partial<HostOutputs> = {}) => ({
  ...{ id: 'node1', inputs: { ...own, ...inputs } },
  outputs: { name: 'node1', found: {}, ...outputs },
});
const changesOf = (old: ReturnType<typeof existing>, news: HostPartInputs, told?: string) =>
  Object.keys(hostChanges(old, { ...own, ...news }, told).valueOf());
const linesOf = (old: ReturnType<typeof existing>, news: HostPartInputs, told?: string) =>
  describeHost({ ...own, ...news }, old, changesOf(old, news, told));

const word = fc.stringMatching(/^[a-z][a-z0-9]{0,7}$/);
const folder = word.map((name) => `/${name}`);
const address = fc.ipV4();
const list = <T>(value: fc.Arbitrary<T>): fc.Arbitrary<T[]> => fc.uniqueArray(value, { maxLength: 3 });
const clients = fc.uniqueArray(fc.oneof(address, fc.constant('members')), { minLength: 1, maxLength: 2 });
const anyParts: fc.Arbitrary<HostPartInputs> = fc.record({
  hostname: word,
  packages: list(word),
  kernelModules: list(word),
  sysctl: fc.dictionary(
    word.map((name) => `vm.${name}`),
    fc.oneof(fc.nat(99), word),
    { maxKeys: 3 },
  ),
  registryAuthorities: fc.dictionary(word, word, { maxKeys: 2 }),
  dockerDisk: fc.record({
    device: folder.map((name) => `/dev${name}`),
    filesystem: fc.constantFrom('ext4' as const, 'xfs' as const),
    dataRoot: folder,
  }),
  entries: fc.boolean(),
  sshKeys: fc.uniqueArray(fc.record({ user: word, publicKey: word, privateKey: fc.constant('the key') }), {
    maxLength: 2,
    selector: ({ user }) => user,
  }),
  firewall: fc.record({
    policy: fc.constantFrom('accept' as const, 'drop' as const),
    dataPathPort: fc.integer({ min: 1024, max: 49151 }),
    allow: fc.array(fc.record({ port: fc.integer({ min: 1, max: 65535 }), from: clients }), { maxLength: 2 }),
  }),
  nfs: fc.record({
    exports: fc.uniqueArray(fc.record({ path: folder, clients, options: fc.constant(['rw']) }), {
      maxLength: 2,
      selector: ({ path }) => path,
    }),
    mounts: fc.uniqueArray(
      fc.record({ server: word, source: folder, target: folder, options: list(word), folders: list(word) }),
      { maxLength: 2, selector: ({ target }) => target },
    ),
  }),
});
const seeded = { seed: 7, numRuns: 100 };

describe('the preview text of a host', () => {
  it('names a kernel parameter with its old and new value', () => {
    const old = existing({ sysctl: { 'vm.max_map_count': 65530 } });
    const news = { sysctl: { 'vm.max_map_count': 262144 } };
    expect(changesOf(old, news)).toEqual(['sysctl["vm.max_map_count"]']);
    expect(linesOf(old, news)).toEqual(['sysctl.vm.max_map_count: 65530 => 262144']);
  });

  it('says what stays of something that is taken out of the file', () => {
    const old = existing({ packages: ['curl'], kernelModules: ['nbd'], sysctl: { 'vm.swappiness': 1 } });
    expect(linesOf(old, { packages: [], kernelModules: [], sysctl: {} })).toEqual([
      'packages.curl: installed => left installed',
      'kernelModules.nbd: loaded => loaded until the next boot',
      'sysctl.vm.swappiness: 1 => kept until the next boot',
    ]);
  });

  it('says what was changed by hand, by the names that the file has', () => {
    const parts = { packages: ['curl'], sysctl: { 'vm.swappiness': 1 } };
    const old = existing(parts, {
      found: { 'sysctl.vm.swappiness': '60' },
      expected: { 'sysctl.vm.swappiness': '1', 'packages.curl': 'installed' },
    });
    expect(linesOf(old, parts)).toEqual([
      'sysctl.vm.swappiness: 60 => 1 (was changed by hand)',
      'packages.curl: none => installed (was removed by hand)',
    ]);
  });

  it('says that a firewall was stopped or started, and not that its rules were changed', () => {
    const parts = { openSwarmPorts: {} };
    const old = existing(parts, {
      found: { 'openSwarmPorts.ufw': 'no rules' },
      expected: { 'openSwarmPorts.firewalld': 'rules 0123456789ab', 'openSwarmPorts.ufw': '' },
    });
    expect(linesOf(old, parts)).toEqual([
      'openSwarmPorts.firewalld: firewalld is no longer active, and stays switched off',
      'openSwarmPorts.ufw: ufw has been switched on: opening the swarm’s ports',
    ]);
  });

  it('has a line for each change, and is empty without one', async () => {
    await fc.assert(
      fc.property(anyParts, anyParts, (before, after) => {
        const old = existing(before);
        expect([changesOf(old, before), linesOf(old, before)]).toEqual([[], []]);
        expect(linesOf(old, after).length > 0).toBe(changesOf(old, after).length > 0);
      }),
      seeded,
    );
  });

  it('announces the removal of a part that another resource of the machine had set up', () => {
    const news = { hostname: 'node1', firewall: { policy: 'none' as const } };
    expect(linesOf(existing({ hostname: 'node1' }), news)).toEqual(['firewall: removing the existing settings']);
  });

  it('says nothing of a list that stays empty', () => {
    const firewall = { policy: 'accept', dataPathPort: 4789, allow: [] } as const;
    expect(linesOf(existing({}), { firewall: { ...firewall, allow: [] } })).toEqual([
      'firewall.policy: none => accept',
      'firewall.dataPathPort: none => 4789',
    ]);
  });

  it('announces a check of a host whose machine was unreachable when it was created', () => {
    expect(linesOf(existing({ hostname: 'node1' }, { isUnchecked: true }), { hostname: 'node1' })).toEqual([
      'the machine could not be reached before: checking its host settings',
    ]);
  });

  it('shows no change where a part is given to another resource of the same machine', () => {
    expect(changesOf(existing({ hostname: 'node1', entries: false }), { hostname: 'node1' })).toEqual([]);
  });
});

describe('values that would mean something else on the machine', () => {
  /** Every text in the parts but those that travel encoded, as paths. */
  const texts = (value: unknown, path: string[] = []): string[][] => {
    if (typeof value === 'string') return /registryAuthorities|privateKey/.test(path.join()) ? [] : [path];
    return typeof value === 'object' && value !== null
      ? Object.entries(value).flatMap(([key, one]) => texts(one, [...path, key]))
      : [];
  };
  const withLine = (value: unknown, [key, ...rest]: readonly string[]): unknown => {
    if (key === undefined) return `${String(value)}\nreboot`;
    const copy = (Array.isArray(value) ? [...(value as unknown[])] : { ...(value as object) }) as Record<
      string,
      unknown
    >;
    copy[key] = withLine(copy[key], rest);
    return copy;
  };

  it('are refused in every setting, and all others are accepted', async () => {
    await fc.assert(
      fc.property(anyParts, fc.nat(), (parts, choice) => {
        expect(hostFailures({ ...own, ...parts })).toEqual([]);
        const all = texts(parts);
        const spoilt = withLine(parts, all[choice % all.length] ?? []) as HostPartInputs;
        expect(hostFailures({ ...own, ...spoilt })).toHaveLength(1);
      }),
      seeded,
    );
  });

  it('are named by their place, also while other values are unknown', () => {
    const inputs = { ...own, sysctl: { swappiness: 1 }, packages: UNKNOWN, kernelModules: ['a b'] } as const;
    expect(hostFailures(inputs as never)).toEqual([
      { property: 'kernelModules[0]', reason: expect.stringContaining('kernel module') as string },
      { property: 'sysctl.swappiness', reason: 'must be a kernel parameter, such as vm.max_map_count' },
    ]);
  });
});

describe('the digest of what a host knows of other hosts', () => {
  const members: MemberHost[] = [1, 2, 3].map((number) => ({
    ...{ name: `node${number}`, address: `10.0.0.${number}`, hostKey: `key ${number}` },
  }));
  const [first, second, third] = members as [MemberHost, MemberHost, MemberHost];
  const digest = (parts: HostPartInputs, all: MemberHost[] = members) => otherHostsDigest({ ...own, ...parts }, all);
  const rules = { policy: 'accept', dataPathPort: 4789, allow: [] } satisfies HostFirewall;
  const mounting = { nfs: { server: 'node2', exports: [], mounts: [{ source: '/a', target: '/b', options: [] }] } };

  it('is short for any number of hosts, and absent if no setting needs them', () => {
    expect(digest({ entries: true })).toMatch(/^[0-9a-f]{12}$/);
    expect([digest({ hostname: 'node1', entries: false }), digest({ firewall: { policy: 'none' } })]).toEqual([
      undefined,
      undefined,
    ]);
  });

  it('changes only with the facts that its settings need', () => {
    const otherKey = [first, second, { ...third, hostKey: 'another' }];
    const key = { user: 'root', publicKey: 'public', privateKey: 'private' };
    const changed = (parts: HostPartInputs, all: MemberHost[]): boolean => digest(parts, all) !== digest(parts);
    expect([changed({ sshKeys: [key] }, otherKey), changed({ entries: true, firewall: rules }, otherKey)]).toEqual([
      true,
      false,
    ]);
    expect([changed({ firewall: rules }, [first, second]), changed(mounting, [first, second])]).toEqual([true, false]);
    expect(changed(mounting, [first, { ...second, address: '10.0.0.9' }, third])).toBe(true);
  });

  it('is unknown in a preview while one of the hosts is', () => {
    expect(otherHostsDigest({ ...own, entries: true }, UNKNOWN)).toBe(UNKNOWN);
    expect(otherHostsDigest({ ...own, entries: true }, undefined)).toBeUndefined();
  });
});

describe('the failure of a script', () => {
  it('is reported with the part, the cause and the fix', () => {
    const words =
      'node1: load the kernel modules of hosts.kernelModules failed: the kernel has no module flux\n  fix: correct it\n';
    expect(failureIn('node1', `noise\n${words}`, 1).message).toBe(words.trim());
  });

  it('that is unexpected is reported with the output before it', () => {
    const words =
      'modprobe: Exec format error\n' +
      'node1: load kernel modules: failed with exit status 1 at: modprobe --all\n  fix: see the lines above\n';
    expect(failureIn('node1', words, 1).message).toMatch(
      /^node1: load kernel modules failed: modprobe: Exec format error; with exit status 1 at: modprobe --all\n {2}fix: /,
    );
    expect(failureIn('node1', '', 137).message).toContain('the script ended with exit status 137');
  });
});
