/**
 * A server moves from one environment to another, both with the firewall that `init` writes.
 * @steps
 */
import { Environment } from '../../support/environment';
import { existingEnvironment, LabMachines } from '../../support/existing';

const SUBNET = '10.187.0';
const machines = LabMachines.withDocker('reused', SUBNET);
const hosts = { firewall: { publishedPorts: 'closed', allow: [{ port: 8080 }] } };
let staging: Environment;
let production: Environment;

const admitted = async (): Promise<string> => (await machines.run(2, 'iptables -S PULUMI-SWARM-MEMBERS')).join('\n');

beforeAll(async () => {
  await machines.start();
  await machines.boot(1, 2);
  staging = await Environment.create(
    'e2e-reused-staging',
    existingEnvironment([{ ...machines.node(2, 'manager'), name: 'stage1' }], { hosts }),
  );
  production = await Environment.create(
    'e2e-reused',
    existingEnvironment([machines.node(1, 'manager'), machines.node(2, 'worker')], {
      hosts,
      stacks: { shop: { compose: 'test/matrix/hosts/reused-server.compose.yaml' } },
      backup: { repository: '/srv/backups', password: 'of a test' },
    }),
  );
});

afterAll(async () => {
  await machines.end();
  staging.forget();
  production.forget();
});

it('down leaves the firewall on the server', async () => {
  await staging.command('up');
  await staging.command('down');
  expect(await admitted()).toContain('-j DROP');
  expect(await admitted()).not.toContain(`${SUBNET}.11`);
});

it('the server joins the other environment, and serves through its routing mesh', async () => {
  const text = await production.command('up');
  expect(text).toMatch(/nothing answers yet at port 5678\/tcp[^]*e2e-reused: healthy/);
  expect(await admitted()).toContain(`${SUBNET}.11`);
  expect((await machines.run(1, `curl -sI --max-time 10 ${SUBNET}.11:8080`))[0]).toMatch(/^HTTP/);
});

it('status lists the debugger’s port as unused, without a warning', async () => {
  const text = await production.command('status');
  expect(text).toMatch(/^5678\/tcp .* unused$/m);
  expect(text).not.toContain('nothing answers');
});

it('restart and backup print steps and a result', async () => {
  const restart = await production.command('restart', 'shop_worker');
  const backup = await production.command('backup');
  expect(restart).toMatch(/done +shop_worker: 1 of 1 task replaced[^]*: healthy \(/);
  // The project is saved while the nodes save their data, so either may end first.
  expect(backup).toMatch(/done +node1: state of the swarm: saved[^]*: backed up \(/);
  expect(backup).toMatch(/done +project: [^]*: backed up \(/);
});
