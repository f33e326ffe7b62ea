/**
 * A failed upgrade goes back only if it has changed no file, on one machine.
 * @steps
 */
import { Environment, succeed } from '../../support/environment';
import { existingEnvironment, LabMachines } from '../../support/existing';
import { pushImage } from '../../support/labs/lab-stacks';
import { printed } from '../../support/labs/postgres-project';
import { databaseBackup } from '../../support/probes/database';

const machines = LabMachines.withDocker('upgrades', '10.143.0', '22', 1024);
let environment: Environment;

function configuration(variables: object): object {
  return existingEnvironment([machines.node(1, 'manager')], {
    stacks: { cloud: { compose: 'test/matrix/stacks/failed-upgrade.compose.yaml', variables } },
    backup: { ...databaseBackup(machines.get(1)), volumes: undefined },
  });
}

/** Releases the second version. @returns the output */
async function upgrade(variables: object): Promise<string> {
  environment.configure(configuration({ VERSION: '2', ...variables }));
  return (await environment.up()).text;
}

const page = (): Promise<string[]> => machines.run(1, `curl -sS -m 20 http://${machines.get(1).address}:8080/`);

beforeAll(async () => {
  await machines.start();
  await machines.boot(1);
  environment = await Environment.create('failed-upgrade', configuration({ VERSION: '1' }));
  succeed(await environment.up());
  await machines.run(1, pushImage('httpd:2', 'httpd:1', 'LABEL version=2'));
  await environment.command('backup');
});

afterAll(async () => {
  await machines.end();
  environment.forget();
});

it.each([
  ['with a mistyped command', { SHELL_NAME: 'shh' }],
  ['that exits before it writes', { MODE: 'exiting' }],
])('a new image %s goes back, although the old task wrote as it stopped', async (_, variables) => {
  expect(await upgrade(variables)).toContain('rolled back to the previous version: cloud_app');
  expect(await page()).toEqual(['1']);
});

it('a new image that exits in its conversion stays, and the printed way back works', async () => {
  const text = await upgrade({ MODE: 'halfway' });
  expect(text).toMatch(
    /cloud_app keeps its new image.*the volume cloud_data on node1 has changed since the new image started/,
  );
  expect(await machines.run(1, 'docker service logs cloud_app 2>&1 | grep -c "newer data" || true')).toEqual(['0']);
  environment.configure(configuration({ VERSION: '1', REPLICAS: '0' }));
  succeed(await environment.up());
  await environment.command('restore', ...printed(text, /--volume \S+ --before \S+/).split(' '));
  environment.configure(configuration({ VERSION: '1' }));
  succeed(await environment.up());
  expect(await page()).toEqual(['1']);
});

it('the corrected upgrade goes on where it has stayed', async () => {
  expect(await upgrade({ MODE: 'halfway' })).toContain('cloud_app keeps its new image');
  environment.configure(configuration({ VERSION: '2' }));
  succeed(await environment.up());
  expect(await page()).toEqual(['2']);
});
