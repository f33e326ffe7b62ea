/** Plain Pulumi in a clone that has its npm packages and nothing else. package.test.ts has the same for the package. */
import { readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import * as path from 'node:path';
import { expectPlainPulumiToWork } from '../support/pulumi/plain-pulumi';
import { projectRoot } from '../support/plugin';
import { copyOfProject } from '../support/pulumi/project-copy';
import { simulatedEnvironment, type SimulatedNode } from '../support/simulation/environment';
import { machinesForPulumi } from '../support/simulation/for-pulumi';

const { simulation, lan, key } = machinesForPulumi();
const clone = copyOfProject();
afterAll(() => {
  rmSync(clone, { recursive: true });
});

test('a clone with an edited index.ts runs preview, up and destroy by plain pulumi, with none of our variables', async () => {
  symlinkSync(path.join(projectRoot, 'node_modules'), path.join(clone, 'node_modules'));
  const index = path.join(clone, 'index.ts');
  const edited = "export = { ...$1, edited: 'yes' as string };";
  writeFileSync(index, readFileSync(index, 'utf8').replace(/^export = (.*);$/m, edited));
  simulation.addMachines(2);
  await lan.connect();
  const nodes = new Map<string, SimulatedNode>([
    ['n1', { role: 'manager' }],
    ['n2', { role: 'worker' }],
  ]);
  const environment = simulatedEnvironment(lan.machines, key.path, nodes);
  expect(await expectPlainPulumiToWork(clone, environment, simulation)).toHaveProperty('edited', 'yes');
});
