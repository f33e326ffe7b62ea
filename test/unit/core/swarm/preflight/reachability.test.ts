/** Who is asked on which port by whom, and how silences are told. */
import * as fc from 'fast-check';
import {
  firewallFindings,
  probesOf,
  reachabilityFindings,
  type ReachabilityMember,
  staleFirewallNotes,
  summarize,
  type Probe,
} from '../../../../../core/swarm/preflight/reachability';
import { swarmPorts } from '../../../../../core/swarm/preflight/machine';
import { findingsTable } from '../../../../../core/swarm/preflight/table';
import { encrypted, settings } from './builders';

const plain = { ...settings, setupOpensPorts: false };
const member = (name: string, changes: Partial<ReachabilityMember> = {}): ReachabilityMember => {
  const role = changes.role ?? 'worker';
  return {
    name,
    role,
    address: `10.0.0.${name}`,
    isNew: true,
    taken: new Set(swarmPorts(role, encrypted)),
    ...changes,
  };
};
const asked = (questions: Probe[]): string[] => questions.map(({ from, to, port }) => `${from} → ${to} ${port}`);

describe('the reachability probes', () => {
  it('go only outwards from a machine with the rules of a former swarm, which gets a note', () => {
    const members = [member('1'), member('2', { hasStaleFirewall: true })];
    expect(asked(probesOf(members, plain))).toEqual(['2 → 1 tcp/7946', '2 → 1 udp/7946', '2 → 1 udp/4789']);
    expect(staleFirewallNotes(members)).toMatchObject([{ subject: '2', severity: 'note' }]);
  });

  it('go from each member to each other one, with one more port for managers', () => {
    expect(asked(probesOf([member('1', { role: 'manager' }), member('2')], plain))).toEqual([
      '1 → 2 tcp/7946',
      '1 → 2 udp/7946',
      '1 → 2 udp/4789',
      '2 → 1 tcp/2377',
      '2 → 1 tcp/7946',
      '2 → 1 udp/7946',
      '2 → 1 udp/4789',
    ]);
  });

  it('grow with the number of members, not with its square, and reach every member from several others', async () => {
    await fc.assert(
      fc.property(fc.integer({ min: 10, max: 300 }), (count) => {
        const members = Array.from({ length: count }, (_, at) => member(String(at), at < 3 ? { role: 'manager' } : {}));
        const questions = probesOf(members, plain).filter(({ port }) => port === 'udp/4789');
        expect(questions.length).toBeLessThanOrEqual(count * (3 + 16));
        const sources = members.map(({ name }) => questions.filter(({ to }) => to === name).length);
        expect(Math.min(...sources)).toBeGreaterThanOrEqual(Math.min(count - 1, 15));
        expect(sources.slice(0, 3)).toEqual(Array(3).fill(count - 1));
      }),
      { numRuns: 15, seed: 1 },
    );
  });

  it('include ESP if networks are encrypted', () => {
    const questions = probesOf([member('1'), member('2')], { ...plain, encryptedNetworks: true });
    expect(asked(questions)).toContain('1 → 2 esp');
  });

  it('skip UDP ports that a running engine has, as it only answers members', () => {
    const running = member('1', { taken: new Set() });
    expect(asked(probesOf([running, member('2')], plain)).filter((question) => question.startsWith('2'))).toEqual([
      '2 → 1 tcp/7946',
    ]);
  });

  it('skip pairs of members that were checked before', () => {
    const questions = probesOf([member('1', { isNew: false }), member('2', { isNew: false }), member('3')], plain);
    expect(new Set(questions.map(({ from, to }) => `${from}${to}`))).toEqual(new Set(['13', '23', '31', '32']));
  });

  it('skip members whose firewall will be opened for the new one', () => {
    const members = [member('1', { isNew: false }), member('2')];
    const questions = probesOf(members, { ...plain, setupOpensPorts: true });
    expect(new Set(questions.map(({ from, to }) => `${from}${to}`))).toEqual(new Set(['12']));
  });

  it('skip such a member also if it is checked again, to become a manager', () => {
    const members = [member('1', { isNew: false, isInSwarm: true }), member('2', { isInSwarm: true }), member('3')];
    const questions = probesOf(members, { ...plain, setupOpensPorts: true });
    expect(new Set(questions.map(({ from, to }) => `${from}${to}`))).toEqual(new Set(['12', '13', '23']));
  });
});

describe('the findings for unanswered probes', () => {
  const three = [member('1', { role: 'manager' }), member('2'), member('3')];
  const questions = probesOf(three, plain);
  const rows = (isSilent: (question: Probe) => boolean, why = 'no answer'): string[] =>
    reachabilityFindings(
      questions,
      questions.filter(isSilent).map((question) => ({ ...question, why })),
      plain,
    ).map(({ subject: machine, cause: what }) => `${machine}: ${what}`);

  it('are none when all have answered', () => {
    expect(rows(() => false)).toEqual([]);
  });

  it('between two machines are a row with both names, the port, the reason and the fix', () => {
    const silence = { from: '2', to: '1', port: 'udp/4789', why: 'no answer' };
    expect(reachabilityFindings(questions, [silence], plain)).toEqual([
      {
        subject: '2 → 1',
        severity: 'error',
        cause: 'udp 4789 gets no answer',
        why: 'overlay networks between them would not work',
        fix: 'open udp 4789 between members (firewall, security group)',
      },
    ]);
  });

  it('of one port of a machine that nobody reaches are one row', () => {
    expect(rows(({ to, port }) => to === '1' && port === 'udp/4789')).toEqual([
      'every other → 1: udp 4789 gets no answer',
    ]);
  });

  it('of all ports of a machine that reaches nobody are one row', () => {
    expect(rows(({ from, port }) => from === '3' && port !== 'tcp/2377', 'no route to host')).toEqual([
      '3 → every other: tcp 7946, udp 7946 and udp 4789: no route to host',
    ]);
  });

  it('of a port that is closed everywhere are one row', () => {
    expect(rows(({ port }) => port === 'udp/7946')).toEqual(['every node → every other: udp 7946 gets no answer']);
  });

  it('cover each unanswered probe exactly once', async () => {
    const names = ['1', '2', '3', '4', '5'];
    const all = names.flatMap((from) =>
      names.filter((to) => to !== from).map((to) => ({ from, to, port: 'udp/4789' })),
    );
    await fc.assert(
      fc.property(fc.subarray(all), fc.func(fc.constantFrom('no answer', 'refused')), (silent, whyOf) => {
        const silences = silent.map((question) => ({ ...question, why: whyOf(question) }));
        const told = summarize(all, silences).flatMap(({ covers, why }) => covers.map((one) => ({ ...one, why })));
        const sorted = (list: object[]): string[] => list.map((one) => JSON.stringify(one)).sort();
        expect(sorted(told)).toEqual(sorted(silences));
      }),
    );
  });
});

describe('an active ufw or firewalld', () => {
  const members = [
    member('1', { firewalls: ['ufw'] }),
    member('2', { firewalls: ['firewalld'], device: 'eth1' }),
    member('3'),
  ];
  const failuresTo = (name: string): (Probe & { why: string })[] =>
    probesOf(members, plain).flatMap((probe) => (probe.to === name ? [{ ...probe, why: 'no answer' }] : []));

  it('is no finding while the ports are open', () => {
    expect(firewallFindings(members, failuresTo('3'), plain)).toEqual([]);
  });

  it('is named where they are closed, with the setting, and with commands that the table does not wrap', () => {
    const table = findingsTable(firewallFindings(members, [...failuresTo('1'), ...failuresTo('2')], plain));
    expect(table).toMatch(/^1 +error: ufw is active .* set hosts.openSwarmPorts: true/m);
    expect(table).toContain(
      'On 1, as root:\n  for node in 10.0.0.1 10.0.0.2 10.0.0.3; do\n' +
        "    ufw prepend allow from $node to any port 2377,7946 proto tcp comment 'pulumi-swarm'\n",
    );
    expect(table).toContain('On 2, as root:\n  zone=$(firewall-cmd --get-zone-of-interface=eth1 2>/dev/null || ');
  });

  it('is not tested if the set-up opens it, which a note says; other machines still are', () => {
    const opening = { ...plain, setupOpensFirewalls: true };
    expect(new Set(probesOf(members, opening).map(({ to }) => to))).toEqual(new Set(['3']));
    expect(firewallFindings(members, [], opening).map(({ severity, cause: what }) => `${severity}: ${what}`)).toEqual([
      'note: ufw is active',
      'note: firewalld is active',
    ]);
  });
});

it('names the ways without ESP, if only that is blocked', () => {
  const settings = { ...plain, encryptedNetworks: true };
  const probes = probesOf([member('1'), member('2')], settings);
  const fixFor = (blocked: RegExp): string | undefined => {
    const failures = probes.filter(({ port }) => blocked.test(port)).map((probe) => ({ ...probe, why: 'no answer' }));
    return reachabilityFindings(probes, failures, settings)[0]?.fix;
  };
  expect(fixFor(/esp/)).toMatch(/hosts\.firewall.*encryptNetworks: false/);
  expect(fixFor(/esp|4789/)).not.toContain('encryptNetworks');
});
