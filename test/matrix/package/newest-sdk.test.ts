/** The project with the newest Pulumi SDK that the npm registry had on 2026-12-21, with the real Pulumi engine. */
import { rmSync, writeFileSync } from 'node:fs';
import * as path from 'node:path';
import { stringify } from 'yaml';
import { pulumi } from '../../support/pulumi/pulumi';
import { projectWithSdk } from '../../support/pulumi/sdk-version';
import { keeperVariables, SECRETS_PROVIDER } from '../../support/pulumi/secrets-keeper';
import { simulatedEnvironment, type SimulatedNode } from '../../support/simulation/environment';
import { machinesForPulumi } from '../../support/simulation/for-pulumi';

const NEWEST = '3.279.0';

test(`the program runs with @pulumi/pulumi ${NEWEST}`, async () => {
  const { simulation, lan, key } = machines;
  const roles = ['manager', 'worker'] as const;
  const nodes = simulation
    .addMachines(2)
    .map(({ name }, index): [string, SimulatedNode] => [
      name,
      { role: roles[index] ?? 'worker', labels: { zone: 'a' } },
    ]);
  await lan.connect();
  const config = { 'swarm:environment': simulatedEnvironment(lan.machines, key.path, new Map(nodes)) };
  writeFileSync(path.join(folder, 'Pulumi.newest.yaml'), stringify({ config }));
  const environment = {
    PULUMI_BACKEND_URL: `file://${folder}`,
    ...(await keeperVariables()),
  };
  const where = ['--stack', 'newest', '--cwd', folder];
  await pulumi(['stack', 'init', ...where.slice(1), '--secrets-provider', SECRETS_PROVIDER], { environment });
  await pulumi(['up', '--yes', '--skip-preview', ...where], { environment });
  expect(simulation.swarm.members.map(({ hostname }) => hostname)).toEqual(nodes.map(([name]) => name));
  await pulumi(['preview', '--expect-no-changes', ...where], { environment });
});

const machines = machinesForPulumi();
let folder: string;
beforeAll(() => {
  folder = projectWithSdk(NEWEST);
});
afterAll(() => {
  rmSync(folder, { recursive: true });
});
