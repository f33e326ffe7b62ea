/** An environment on AWS that the release 1764206 has created, which is taken from the history of this clone. */
import { copyFileSync, writeFileSync } from 'node:fs';
import * as path from 'node:path';
import { CALLER } from '../../support/aws/account';
import { AwsEnvironment, shippedSettings } from '../../support/aws/environment';
import { SimulatedInstances } from '../../support/aws/simulated-instances';
import { checkOut } from '../../support/released/check-out';

const hardware = new SimulatedInstances();
const { simulation } = hardware;
let environment: AwsEnvironment;
let emptyAccount: string[];

beforeAll(async () => {
  environment = new AwsEnvironment('e2e-aws-released', hardware);
  await environment.account.publishImage();
  emptyAccount = await environment.account.inventory();
  const release = checkOut('1764206', environment.account.folder);
  const shipped = shippedSettings(CALLER, release);
  const settings = { ...shipped, machines: { ...shipped.machines, loadBalancer: true, sharedFiles: true } };
  const file = path.join(release, path.basename(environment.file));
  writeFileSync(file, JSON.stringify({ config: { 'swarm:environment': settings } }));
  for (const words of [
    ['stack', 'init', environment.name],
    ['up', '--yes', '--skip-preview', '--stack', environment.name],
  ]) {
    const { status, text } = await environment.attempt(['pulumi', ...words], release);
    if (status !== 0) throw new Error(text);
  }
  copyFileSync(file, environment.file);
});
afterAll(() => environment.close());

it('a released state on AWS opens with nothing changed in the account or on the machines', async () => {
  const done = (): unknown =>
    structuredClone([
      simulation.record.steps,
      simulation.machines.map((one) => one.partsSetUp),
      [...simulation.swarm.workload.services.values()],
    ]);
  const before = done();
  expect(environment.account.existing).toHaveLength(5);
  await environment.account.publishImage();
  const { calls, changes } = await environment.command('up');
  expect(calls).toEqual([]);
  // The release used Pulumi's default provider, didn't mark the swarm as the environment's, and didn't look for the stack's data.
  expect(changes).toEqual(['created swarm swarm', `updated Cluster ${environment.name}`, 'updated Stack home']);
  expect(done()).toEqual(before);
});

it('a released state on AWS is deleted with all instances stopped, without waiting for a manager', async () => {
  const InstanceIds = environment.account.existing.map(({ id }) => id);
  await environment.account.call('ec2', 'stop_instances', { InstanceIds });
  const { text } = await environment.command('down', '--yes');
  expect(text).toContain('the managers are off, so stacks and nodes are deleted with their machines');
  expect(text).not.toContain('waiting for a manager');
  expect(await environment.account.inventory()).toEqual(emptyAccount);
});
