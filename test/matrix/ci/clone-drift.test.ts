/** The workflows that deploy what is merged and look for drift every night, on a simulated machine. */
import * as path from 'node:path';
import { changesOf, succeed } from '../../support/environment';
import { FakeForge } from '../../support/ci/fake-forge';
import { projectRoot } from '../../support/plugin';
import { simulatedEnvironment } from '../../support/simulation/environment';
import { machinesForPulumi } from '../../support/simulation/for-pulumi';
import { runWorkflow } from '../../support/ci/workflow';

const { simulation, lan, key, createEnvironment } = machinesForPulumi();
const forge = new FakeForge();
afterAll(() => {
  forge.stop();
});

const EXAMPLES = path.join(projectRoot, 'examples', 'ci');

it('deploys, opens an issue about a label that somebody took off a node, and closes it only when it has seen the label back', async () => {
  simulation.addMachines(1);
  await lan.connect();
  const nodes = new Map([['n1', { role: 'manager' as const, labels: { zone: 'a' } }]]);
  const environment = await createEnvironment('e2e-drift', simulatedEnvironment(lan.machines, key.path, nodes));
  const GITHUB_API_URL = await forge.start();
  const run = async (workflow: string): Promise<string> => {
    const { PULUMI_BACKEND_URL = '' } = environment.variables;
    const [result] = await runWorkflow(
      path.join(EXAMPLES, workflow),
      projectRoot,
      {
        ...{ AGREE: '', ENVIRONMENT: environment.name, GITHUB_TOKEN: 'token' },
        ...{ PULUMI_BACKEND_URL, PULUMI_ACCESS_TOKEN: '', PULUMI_CONFIG_PASSPHRASE: '' },
      },
      { ...environment.variables, GITHUB_API_URL, GITHUB_REPOSITORY: 'owner/name' },
    );
    return result?.output ?? '';
  };
  expect(await run('github-deploy.yml')).toContain('e2e-drift: healthy');
  const [member] = simulation.swarm.members;
  if (!member) throw new Error('there is no node');
  const { spec } = member;
  simulation.swarm.change(member, { ...spec, Labels: {} });
  expect(await run('github-drift.yml')).toContain('labels.zone: none => a (was removed by hand)');
  expect(forge.issues).toMatchObject([{ title: 'Environment e2e-drift was changed by hand', isOpen: true }]);
  expect(forge.issues[0]?.body).toContain('labels.zone');
  simulation.swarm.change(member, spec);
  // The refresh succeeds and finds no difference, but hasn't seen the host.
  simulation.faults.add({
    request: 'exec host look',
    happens: (machine) => {
      machine.dropConnections();
    },
  });
  expect(await run('github-drift.yml')).toMatch(/drift is unknown[^]*n1: [^]*Error 2/);
  simulation.machine('n1').setPower('off');
  expect(await run('github-drift.yml')).toMatch(/drift is unknown.*\nnone of the managers answers/);
  expect(forge.issues.map(({ isOpen }) => isOpen)).toEqual([true]);
  simulation.machine('n1').setPower('on');
  expect(await run('github-drift.yml')).toContain('e2e-drift: nothing was changed by hand');
  expect(forge.issues.map(({ isOpen }) => isOpen)).toEqual([false]);
  // On another computer, such as a reviewer's.
  key.remove();
  const elsewhere = succeed(await environment.preview());
  expect([changesOf(elsewhere), elsewhere.differences]).toEqual([[], []]);
  expect(elsewhere.text).toContain('no such file; this preview assumes that the key is unchanged');
});
