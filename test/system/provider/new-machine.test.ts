/** Machines that are new under an old name, stopped or never answer: the provider's resources on a simulated machine. */
import { FORMAT } from '../../../core/old-formats/format';
import { type Connection } from '../../../core/ssh/connection';
import { UNKNOWN, type PropertyMap } from '../../../core/state/values';
import { importSource } from '../../../environment/import-source';
import { Access } from '../../../operations/access/access';
import { type AnyResource, type Existing } from '../../../provider/protocol/resource';
import { provider } from '../../../provider/provider';
import { programHash } from '../../../provider/resources/backup/settings';
import { Run } from '../../../provider/run/run';
import { Lan } from '../../support/simulation/lan';
import { DOCKER, type SimulatedMachine } from '../../support/simulation/machines/machine';
import { Simulation } from '../../support/simulation/simulation';
import { contextOf } from '../../support/provider/swarm';

type Stored = Existing<PropertyMap, PropertyMap>;

const context = { ...contextOf('test'), secretPaths: new Set<string>() };
const accesses: Access[] = [];
let lan: Lan;
let machine: SimulatedMachine;
let connection: Connection;

beforeEach(async () => {
  const simulation = new Simulation();
  simulation.addMachines(1);
  machine = simulation.machine('n1');
  lan = await new Lan(simulation).connect();
  connection = { ...lan.connection('n1'), instanceId: 'i-1', dialErrorLimit: 1 };
  context.said.length = 0;
});
afterEach(async () => {
  await Promise.all(accesses.splice(0).map((access) => access.close()));
  await lan.close();
});

/** Returns a resource of a new provider process. */
function resourceOf(type: string): AnyResource {
  const access = new Access();
  accesses.push(access);
  const { resources } = provider('0.0.0', () => Promise.resolve(importSource), new Run(access));
  const found = resources.find(({ token }) => token === `swarm:index:${type}`);
  if (!found) throw new RangeError(`there is no resource ${type}`);
  return found;
}

const INPUTS: Record<string, PropertyMap> = {
  Host: { hostname: 'n1', sysctl: { 'vm.swappiness': '1' } },
  Engine: {},
  NodeImage: { image: 'site:1', context: 'test/released/environments/image' },
};

function inputsOf(type: string, changes: object = {}): PropertyMap {
  const own = { name: 'n1', connection: { ...connection, ...changes } as unknown as PropertyMap };
  if (type === 'Preflight') return { machines: [{ ...own, role: 'manager', address: machine.address }] };
  return { ...own, ...INPUTS[type] };
}

/** In a program, an image depends on the engine of its machine. */
function installEngineFor(type: string): void {
  if (type === 'NodeImage') machine.installed = DOCKER;
}

async function create(type: string, changes?: object): Promise<Stored> {
  installEngineFor(type);
  const inputs = inputsOf(type, changes);
  return { inputs, ...(await resourceOf(type).create(inputs, context)) };
}

async function refresh(type: string, old: Stored): Promise<Stored> {
  return { ...old, outputs: (await resourceOf(type).read(old, context))?.outputs ?? {} };
}

function changesOf(type: string, old: Stored, changes?: object): string[] {
  return Object.keys(resourceOf(type).diff(old, inputsOf(type, changes), context).changes);
}

describe('a new instance with the address and the host key of the old one', () => {
  it.each(['Preflight', 'Host', 'Engine', 'NodeImage'])(
    'changes its %s, unlike an id that is unknown or was not stored',
    async (type) => {
      const old = await create(type);
      expect(changesOf(type, old, { instanceId: 'i-2' })).toEqual([expect.stringMatching(/connection\.instanceId$/)]);
      expect(changesOf(type, old, { instanceId: UNKNOWN })).toEqual([]);
      expect(changesOf(type, { ...old, inputs: inputsOf(type, { instanceId: undefined }) })).toEqual([]);
    },
  );

  it('goes through preflight again', async () => {
    const old = await create('Preflight');
    const before = lan.accepted;
    await resourceOf('Preflight').update(old, inputsOf('Preflight', { instanceId: 'i-2' }), context);
    expect(lan.accepted).toBe(before + 1);
  });
});

describe.each(['Host', 'NodeImage'])('the %s of a machine that a refresh cannot reach', (type) => {
  const setUp = (): unknown => structuredClone([machine.hostname, machine.settings, [...machine.images]]);

  it('waits while the machine is off, and is set up when it comes back reinstalled with its old host key', async () => {
    const created = await create(type);
    const before = setUp();
    machine.setPower('off');
    const old = await refresh(type, created);
    expect(await resourceOf(type).update(old, old.inputs, context)).toEqual(old.outputs);
    machine.reimage();
    installEngineFor(type);
    machine.setPower('on');
    expect(changesOf(type, old)).toEqual(['isUnchecked']);
    expect(await resourceOf(type).update(old, old.inputs, context)).toEqual(created.outputs);
    expect(setUp()).toEqual(before);
  });

  it('is refreshed although another machine has its address, and has no change after a refresh that reaches it', async () => {
    const created = await create(type);
    const elsewhere = await refresh(type, { ...created, inputs: inputsOf(type, { hostKey: lan.clientKey.public }) });
    expect(elsewhere.outputs.isUnchecked).toBe(true);
    expect(changesOf(type, await refresh(type, { ...created, outputs: elsewhere.outputs }))).toEqual([]);
  });
});

it('the Backup of a machine that a refresh cannot reach stays to be checked while the machine is off', async () => {
  machine.setPower('off');
  const outputs = { name: 'n1', program: programHash() };
  const old = await refresh('Backup', { id: 'n1', inputs: inputsOf('Backup'), outputs });
  expect(changesOf('Backup', old)).toEqual(['isUnchecked']);
  expect(await resourceOf('Backup').update(old, old.inputs, context)).toEqual({ ...old.outputs, format: FORMAT });
});

describe('a stopped instance, which has no address', () => {
  it.each(['Preflight', 'Host', 'Engine', 'NodeImage'])(
    'passes the check of its %s, unlike another empty host',
    (type) => {
      const failures = (changes: object): unknown[] =>
        resourceOf(type).check(inputsOf(type, changes), context).failures;
      expect(failures({ host: '' })).toEqual([]);
      expect(failures({ host: '', instanceId: undefined })).toHaveLength(1);
    },
  );

  it('is skipped with a warning that says so', async () => {
    const created = await create('Engine');
    const old = { ...created, outputs: { ...created.outputs, answers: false } };
    expect(await resourceOf('Engine').update(old, inputsOf('Engine', { host: '' }), context)).toEqual(old.outputs);
    expect(context.said.at(-1)).toMatch(
      /^n1: .* its instance i-1 was stopped .*\n {2}fix: start it with `pulumi-swarm on`/,
    );
  });
});

describe('machines behind a firewall that drops SSH', () => {
  const more = { bootSeconds: 1, unreachableHint: 'see sshFrom' };

  it('fail preflight after the time for a boot, with the hint', async () => {
    machine.setPower('cut');
    const inputs = { ...inputsOf('Preflight', { dialErrorLimit: 40 }), ...more };
    await expect(resourceOf('Preflight').create(inputs, context)).rejects.toThrow(
      /within 1 s[^]*sshFrom|sshFrom[^]*within 1 s/,
    );
  });

  it('get the hint too when they have answered before', async () => {
    const created = await create('Preflight');
    machine.setPower('off');
    const old = await refresh('Preflight', created);
    await expect(resourceOf('Preflight').update(old, { ...old.inputs, ...more }, context)).rejects.toThrow(
      /none of the managers answers\n {2}fix: .*; see sshFrom/,
    );
  });
});
