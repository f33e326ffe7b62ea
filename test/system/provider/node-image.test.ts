/** Who builds an image without a registry, and who gets a copy: the provider's resource on simulated machines. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import * as path from 'node:path';
import { tagOfSource } from '../../../core/docker/build/image-source';
import { type NodeImageInputs } from '../../../core/settings/values';
import { NodeImageResource } from '../../../provider/resources/node-image/resource';
import { Run } from '../../../provider/run/run';
import { Lan } from '../../support/simulation/lan';
import { DOCKER } from '../../support/simulation/machines/machine';
import { Refusal } from '../../support/simulation/docker/refusal';
import { Simulation } from '../../support/simulation/simulation';
import { contextOf } from '../../support/provider/swarm';

const SOURCE = { context: 'test/released/environments/image' };
const IMAGE = `localhost:0/web:${tagOfSource(SOURCE)}`;
const NAMES = ['n1', 'n2', 'n3'];
const CHECKING = { urn: contextOf('test').urn, secretPaths: new Set<string>() };
let simulation: Simulation;
let lan: Lan;

beforeEach(async () => {
  simulation = new Simulation();
  simulation.addMachines(NAMES.length);
  for (const name of NAMES) simulation.machine(name).installed = DOCKER;
  lan = await new Lan(simulation).connect();
});
afterEach(() => lan.close());

const holders = (): string[] => NAMES.filter((name) => simulation.machine(name).images.has(IMAGE));

/** Creates the resources of some machines in a new run, in which n2 is the manager. @returns who has built */
async function deploy(
  names: readonly string[],
  more: Partial<NodeImageInputs> = {},
  notes?: string,
): Promise<string[]> {
  const run = new Run();
  if (notes !== undefined) run.failures.shareThrough(notes, 'swarm');
  const context = contextOf('test');
  const machineOf = (name: string) => ({ name, connection: { ...lan.connection(name), dialErrorLimit: 1 } });
  run.images.declare(NAMES.map((name) => ({ ...machineOf(name), role: name === 'n2' ? 'manager' : 'worker' })));
  const resource = new NodeImageResource(run);
  resource.check({ ...machineOf('n1'), ...SOURCE, image: IMAGE }, CHECKING);
  try {
    await Promise.all(
      names.map((name) => resource.create({ ...machineOf(name), ...SOURCE, image: IMAGE, ...more }, context)),
    );
    return context.said.flatMap((line) => /^built on (\w+)/.exec(line)?.[1] ?? []);
  } finally {
    await Promise.all([run.access.close(), run.images.close()]);
  }
}

it('is built once, on the manager, and copied to the others over one connection each', async () => {
  expect(await deploy(NAMES)).toEqual(['n2']);
  expect(holders()).toEqual(NAMES);
  expect(lan.accepted).toBe(NAMES.length);
});

it('is built on the chosen machine', async () => {
  expect(await deploy(NAMES, { builders: { 'linux/arm64': 'n1', 'linux/amd64': 'n3' } })).toEqual(['n3']);
});

it('is built once for each architecture, and only by a machine that has it', async () => {
  for (const name of ['n1', 'n3']) simulation.machine(name).engineArchitecture = 'arm64';
  const builders = { 'linux/arm64': 'n2' };
  await expect(deploy(['n1'], { builders })).rejects.toThrow(
    'n2: building for linux/arm64 failed: the machine is linux/amd64',
  );
  expect((await deploy(NAMES)).sort().join()).toMatch(/^(n1,n2|n2,n3)$/);
  expect(holders()).toEqual(NAMES);
});

it('is not built again for a builder that has lost it, as long as another machine that answers has it', async () => {
  await deploy(NAMES);
  simulation.machine('n2').images.clear();
  simulation.machine('n1').setPower('off');
  expect(await deploy(['n2'], { builders: { 'linux/amd64': 'n2' } })).toEqual([]);
  expect(holders()).toEqual(NAMES);
});

it('is built on another machine while the manager is off', async () => {
  simulation.machine('n2').setPower('off');
  expect(await deploy(['n3'])).toEqual(['n3']);
});

describe('on a built base', () => {
  const bases = { 'acme/base': IMAGE };
  const child = { bases, image: `localhost:0/child:${tagOfSource({ ...SOURCE, bases })}` };

  it('is built after the builder has got the base from another machine', async () => {
    simulation.machine('n3').images.add(IMAGE);
    expect(await deploy(['n1'], child)).toEqual(['n2']);
    expect([...simulation.machine('n2').images]).toEqual([IMAGE, child.image]);
  });

  it('is built after the base, if all machines have lost that', async () => {
    expect(await deploy(['n1'], child)).toEqual(['n2', 'n2']);
    expect([...simulation.machine('n2').images]).toEqual([IMAGE, child.image]);
  });
});

it('is not built again by a later pass of the run in which its build has failed', async () => {
  const folder = mkdtempSync(path.join(tmpdir(), 'notes-'));
  simulation.faults.add({ request: 'exec build', refusal: new Refusal(1, 'no such package') });
  await expect(deploy(['n1'], {}, `${folder}/notes`)).rejects.toThrow('no such package');
  await expect(deploy(['n3'], {}, `${folder}/notes`)).rejects.toThrow('see the error of another node');
  rmSync(folder, { recursive: true });
});

it('is left out on machines of another platform than its own', async () => {
  expect(await deploy(NAMES, { platform: 'linux/arm64' })).toEqual([]);
  expect(holders()).toEqual([]);
});

it('is refused in a preview with an id of a secret that no file can be named after', () => {
  const inputs = { name: 'n1', connection: lan.connection('n1'), ...SOURCE, image: IMAGE, secrets: { '../a': 'b' } };
  expect(new NodeImageResource(new Run()).check(inputs, CHECKING).failures).toMatchObject([{ property: 'secrets' }]);
});
