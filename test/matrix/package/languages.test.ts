/**
 * The programs of docs/languages.md with the real Pulumi engine, on simulated machines: each finds them as the one before has
 * left them. The first run on a computer builds what runs such programs, which takes minutes.
 * @steps
 */
import { readFileSync } from 'node:fs';
import { Example } from '../../support/pulumi/example';
import { machinesForPulumi } from '../../support/simulation/for-pulumi';
import { providedBy } from '../../support/tools';

const PROGRAMS = { yaml: 'Pulumi.yaml', python: '__main__.py' };

const { simulation, lan, key } = machinesForPulumi();
let languages: string;
let example: Example | undefined;

beforeAll(async () => {
  languages = providedBy('language-hosts');
  for (const machine of simulation.addMachines(2)) machine.hostname = machine.name;
  await lan.connect();
});
afterEach(() => example?.remove());

test.each(Object.entries(PROGRAMS))(
  'a program in %s makes a swarm, keeps its keys secret and removes it',
  async (...of) => {
    example = new Example(...of, { machines: lan.machines, privateKeyFile: key.path, languages });
    await example.pulumi('stack', 'init', 'test');
    await example.pulumi('up', '--yes');
    const { members, workload } = simulation.swarm;
    expect(members.map(({ hostname, isManager }) => [hostname, isManager])).toEqual([
      ['n1', true],
      ['n2', false],
    ]);
    expect([...workload.services.values()].map(({ Spec }) => Spec.Name)).toEqual(['web_web']);

    await example.pulumi('preview', '--expect-no-changes');

    const state = await example.pulumi('stack', 'export');
    expect(state).toContain('swarm:index:Stack');
    const [, ...lines] = readFileSync(key.path, 'utf8').trim().split('\n').slice(0, -1);
    expect(lines.filter((line) => state.includes(line))).toEqual([]);

    await example.pulumi('destroy', '--yes');
    expect(simulation.swarms.filter(({ isAlive }) => isAlive)).toEqual([]);
  },
);
