/** Where preflight meets machines, and at which addresses they are to be nodes; the machines are simulated. */
import * as fc from 'fast-check';
import { UNKNOWN } from '../../../core/state/values';
import { Access } from '../../../operations/access/access';
import { type Existing } from '../../../provider/protocol/resource';
import { addressForCheck } from '../../../provider/resources/preflight/examine';
import {
  type PreflightInputs,
  type PreflightMachine,
  type PreflightOutputs,
} from '../../../provider/resources/preflight/properties';
import { PreflightResource } from '../../../provider/resources/preflight/resource';
import { Run } from '../../../provider/run/run';
import { operation } from '../../support/provider/operation';
import { Lan } from '../../support/simulation/lan';
import { Simulation } from '../../support/simulation/simulation';

describe('in preflight, a machine that doesn’t have its fixed address yet', () => {
  const HERE = '127.64.1.1';
  const TO_COME = '127.64.1.77';
  const simulation = new Simulation();
  const lan = new Lan(simulation);
  const access = new Access();
  const preflight = new PreflightResource(new Run(access));
  let context: ReturnType<typeof operation>;

  const n1 = (comesTo: PreflightMachine['comesTo'], address = TO_COME): PreflightMachine => {
    const connection = { ...lan.connection('n1'), host: address };
    return { name: 'n1', role: 'worker', address, connection, comesTo };
  };
  const n2 = (): PreflightMachine => {
    const connection = lan.connection('n2');
    return { name: 'n2', role: 'worker', address: connection.host, connection };
  };
  const look = async (machine: PreflightMachine): Promise<PreflightOutputs> =>
    (await preflight.create({ machines: [machine, n2()] }, context)).outputs;

  beforeAll(async () => {
    simulation.addMachines(2);
    await lan.connect();
  });
  beforeEach(() => {
    context = operation(preflight.token, 'test');
  });
  afterEach(() => {
    simulation.machine('n2').reachesNot.clear();
  });
  afterAll(async () => {
    await access.close();
    await lan.close();
  });

  it('is checked and probed at its current address, if that is in the same network', async () => {
    const found = await look(n1({ prefixLength: 24, foundAt: HERE }));
    expect(found.found.n1).toMatchObject({ address: TO_COME, distribution: 'debian 13' });
    expect(context.lines).toEqual([]);
    simulation.machine('n2').reachesNot.add(`${HERE} udp/4789`);
    await expect(look(n1({ prefixLength: 24, foundAt: HERE }))).rejects.toThrow(/no machine was changed[^]*n2 → n1 /);
  });

  it('is checked in another network too, with a note about the skipped probes', async () => {
    simulation.machine('n2').reachesNot.add(`${HERE} udp/4789`);
    await look(n1({ prefixLength: 26, foundAt: HERE }, '127.64.1.177'));
    const [note = '', ...others] = context.lines.map((line) => line.replaceAll(/\s+/g, ' '));
    expect(others).toEqual([]);
    expect(note).toMatch(/^info: .*n1 note: the connections to other /);
  });

  it('is looked for at its fixed address first, which it may have by now', async () => {
    expect((await look(n1({ prefixLength: 24, foundAt: '127.64.1.99' }, HERE))).found).toHaveProperty('n1');
    expect(context.lines).toEqual([]);
  });

  it('is looked for at its former address if it gets a new one and has no host', async () => {
    const before = await look(n1({ prefixLength: 24 }, HERE));
    const machines = [n1({ prefixLength: 24 }), n2()];
    const old = { id: 'preflight', inputs: { machines: [n1({ prefixLength: 24 }, HERE), n2()] }, outputs: before };
    expect((await preflight.update(old, { machines }, context)).found.n1).toMatchObject({ address: TO_COME });
  });

  it('is not taken for another machine that has its address', async () => {
    const { port, host } = lan.connection('n2');
    const machine = n1({ prefixLength: 24, foundAt: HERE }, host);
    const taken = { ...machine, connection: { ...machine.connection, port } };
    await expect(look(taken)).rejects.toThrow(/n1 +error: [^]*host[^]*key/);
  });
});

describe('the advertise address of a machine that is given none', () => {
  const simulation = new Simulation();
  const lan = new Lan(simulation);
  const access = new Access();
  const preflight = new PreflightResource(new Run(access));
  let context: ReturnType<typeof operation>;

  const machines = (...names: string[]): PreflightMachine[] =>
    names.map((name) => ({ name, role: 'worker', connection: lan.connection(name) }));
  /** Those that were found fit. */
  const found = async (...names: string[]): Promise<Existing<PreflightInputs, PreflightOutputs>> => {
    const inputs = { machines: machines(...names) };
    return { inputs, ...(await preflight.create(inputs, context)) };
  };
  const addressesOf = ({ found: all }: PreflightOutputs): string[] => Object.values(all).map(({ address }) => address);
  const squeezed = async (refused: Promise<unknown>): Promise<string> =>
    refused.then(String, (error: unknown) => String(error).replaceAll(/\s+/g, ' '));

  beforeAll(async () => {
    simulation.addMachines(3);
    await lan.connect();
  });
  beforeEach(() => {
    context = operation(preflight.token, 'test');
    for (const machine of simulation.machines) [machine.addresses, machine.sendsFrom] = [[machine.address], undefined];
  });
  afterAll(async () => {
    await access.close();
    await lan.close();
  });

  it('is its only address; several are a finding that lists them', async () => {
    expect(addressesOf((await found('n1', 'n2')).outputs)).toEqual(['10.64.1.1', '10.64.1.2']);
    simulation.machine('n1').addresses = ['10.64.1.1', '10.99.0.1'];
    simulation.machine('n2').clockAheadSeconds = 99;
    const text = await squeezed(found('n1', 'n2', 'n3'));
    simulation.machine('n2').clockAheadSeconds = 0;
    expect(text).toMatch(/found 2 errors; .* n1 error: it has several addresses: .* n2 error: its clock is /);
  });

  it('is refused if several machines have it, as virtual machines behind NAT do', async () => {
    for (const name of ['n1', 'n2']) simulation.machine(name).addresses = ['10.0.2.15'];
    const text = await squeezed(found('n1', 'n2', 'n3'));
    expect(text).toMatch(/found 2 errors; .* n1 error: it has the same advertise .* 10\.0\.2\.15 .* n2 error: /);
  });

  it('gets a warning if the machine sends from another one, and with each refresh until that is corrected', async () => {
    const warnings = (): string[] => context.lines.splice(0).map((line) => line.replaceAll(/\s+/g, ' '));
    const expected = [expect.stringMatching(/^warn: .* n2 warning: it sends from 10\.99\.0\.2 .*`src 10\.64\.1\.2`/)];
    simulation.machine('n2').sendsFrom = '10.99.0.2';
    const old = await found('n1', 'n2');
    expect(warnings()).toEqual(expected);
    expect(await preflight.read(old, context)).toEqual(old);
    expect(warnings()).toEqual(expected);
    simulation.machine('n2').sendsFrom = '10.64.1.2';
    await preflight.read(old, context);
    expect(warnings()).toEqual([]);
  });

  it('need not be the source address behind NAT, where it is declared', async () => {
    simulation.machine('n2').sendsFrom = '10.64.1.2';
    const behindNat = machines('n2').map((machine) => ({ ...machine, address: '203.0.113.2' }));
    await preflight.create({ machines: [...machines('n1'), ...behindNat], encryptedNetworks: false }, context);
    expect(context.lines).toEqual([]);
  });

  it('is previewed as unchanged, while a new machine’s is unknown until it is checked', async () => {
    const { outputs, ...old } = await found('n1', 'n2');
    const preview = preflight.preview({ machines: machines('n1', 'n2', 'n3') }, { ...old, outputs });
    expect(preview).toMatchObject({ found: { ...outputs.found, n3: UNKNOWN } });
  });

  it('stays the same when the machine gets a further address, also after a reinstallation', async () => {
    const old = await found('n1', 'n2');
    simulation.machine('n1').addresses = ['10.1.0.1', '10.64.1.1'];
    expect(await preflight.read(old, context)).toEqual(old);
    await lan.reinstall('n1');
    const news = { machines: machines('n1', 'n2') };
    expect(preflight.diff(old, news).changes).toEqual({ 'machines[0].connection.hostKey': { kind: 'update' } });
    expect(addressesOf(await preflight.update(old, news, context))).toEqual(['10.64.1.1', '10.64.1.2']);
    expect(context.lines).toEqual([]);
  });

  it('follows a machine that has lost it and has one other; in doubt it is kept, and that is reported', async () => {
    const old = await found('n1', 'n2');
    simulation.machine('n1').addresses = ['10.64.1.9'];
    simulation.machine('n2').addresses = ['10.1.0.1', '10.2.0.1'];
    expect(addressesOf((await preflight.read(old, context)).outputs)).toEqual(['10.64.1.9', '10.64.1.2']);
    const [warning, ...others] = context.lines;
    expect(warning).toMatch(
      /^warn: n2 no longer has its advertise address 10\.64\.1\.2, and it has several addresses: /,
    );
    expect(others).toEqual([]);
  });
});

describe('the address at which other machines probe a machine', () => {
  const part = fc.integer({ min: 0, max: 255 });
  const asked = (address: string, host: string): string | undefined => {
    return addressForCheck({ connection: { host: address }, comesTo: { prefixLength: 24 } }, address, host);
  };

  it('is its fixed address once it has it, and before that its current one in the same network', async () => {
    await fc.assert(
      fc.property(fc.tuple(part, part, part), part, part, (network, own, now) => {
        const [address, host] = [[...network, own].join('.'), [...network, now].join('.')];
        expect([asked(address, address), asked(address, host)]).toEqual([address, host]);
      }),
    );
  });

  it('doesn’t exist while it is in another network, or reached by a name', async () => {
    await fc.assert(
      fc.property(fc.ipV4(), fc.ipV4(), (address, host) => {
        const networkOf = (one: string): string => one.replace(/\d+$/, '');
        fc.pre(networkOf(address) !== networkOf(host));
        expect([asked(address, host), asked(address, 'board.lan')]).toEqual([undefined, undefined]);
      }),
    );
  });
});

it('preflight probes a new machine with a sample of many old ones, but compares its address with all', async () => {
  const simulation = new Simulation();
  simulation.addMachines(34);
  const lan = await new Lan(simulation).connect();
  const all = lan.machines.map(({ name, address }): PreflightMachine => {
    return { name, address, role: name === 'n1' ? 'manager' : 'worker', connection: lan.connection(name) };
  });
  const [first, second] = [new Access(), new Access()];
  const context = operation('swarm:index:Preflight', 'test');
  try {
    const inputs = { machines: all.slice(0, -1) };
    const old = { inputs, ...(await new PreflightResource(new Run(first)).create(inputs, context)) };
    const add = (machines: PreflightMachine[]) =>
      new PreflightResource(new Run(second)).update(old, { machines }, context);
    const before = lan.accepted;
    expect(Object.keys((await add(all)).found)).toHaveLength(34);
    expect(lan.accepted - before).toBe(1 + 16 + 1);
    const twin = all.map((machine) => (machine.name === 'n34' ? { ...machine, address: '10.64.1.3' } : machine));
    await expect(add(twin)).rejects.toThrow(/n34 +error: it has the same/);
  } finally {
    await Promise.all([first.close(), second.close()]);
    await lan.close();
  }
});
