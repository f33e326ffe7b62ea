/** The npm package installed from a git URL, for which npm builds it, on simulated machines. */
import { parse, stringify } from 'yaml';
import { Installation } from '../../support/installation';
import { simulatedEnvironment } from '../../support/simulation/environment';
import { machinesForPulumi } from '../../support/simulation/for-pulumi';

const { simulation, lan, key } = machinesForPulumi();
const installation = new Installation();
afterAll(() => {
  installation.remove();
});

it('makes a project that brings up a swarm, and then changes nothing', async () => {
  simulation.addMachines(1);
  await lan.connect();
  await installation.install(await installation.commit());
  expect(await installation.command(['init', 'home'])).toMatchObject({ status: 0 });
  const file = parse(installation.read('Pulumi.home.yaml')) as { config: { 'swarm:environment': object } };
  file.config['swarm:environment'] = simulatedEnvironment(
    lan.machines,
    key.path,
    new Map([['n1', { role: 'manager' }]]),
  );
  installation.write('Pulumi.home.yaml', stringify(file));
  expect(await installation.command(['up'])).toMatchObject({
    status: 0,
    text: expect.stringMatching(/^n1 +manager [^]*^home: healthy \(/m) as string,
  });
  expect((await installation.command(['preview', 'home'])).text).toContain('home: up would change nothing');
});
