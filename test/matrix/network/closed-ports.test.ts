/**
 * What a stranger reaches and reads of two machines with the settings of `init`. The long form: ports.test.ts.
 * @steps
 */
import { Environment, succeed } from '../../support/environment';
import { existingEnvironment, LabMachines } from '../../support/existing';
import { isMarkerSeen } from '../../support/probes/marker';
import { PORT_STACKS, Stranger } from '../../support/probes/stranger';

const machines = LabMachines.withDocker('closed', '10.164.0', '22');
const stranger = new Stranger(machines, 2);
let environment: Environment;

beforeAll(async () => {
  await machines.start();
  await machines.boot(1, 2);
  const allow = [{ port: 8081 }, { port: 8082, from: ['members'] }];
  const settings = {
    hosts: { firewall: { publishedPorts: 'closed', allow } },
    cluster: { encryptNetworks: true },
    stacks: PORT_STACKS,
  };
  const nodes = [machines.node(1, 'manager'), machines.node(2, 'worker')];
  environment = await Environment.create('e2e-closed', existingEnvironment(nodes, settings));
  succeed(await environment.up());
});

afterAll(async () => {
  await machines.end();
  environment.forget();
});

it('only SSH and the port with a rule answer a stranger', async () => {
  await Promise.all([1, 2].map((number) => stranger.expectOnly(number, [22, 8081])));
});

it('another node also reaches the port for members, but not that on loopback', async () => {
  const ask = (port: number): string => `timeout 2 bash -c '</dev/tcp/${machines.get(1).address}/${port}'; echo $?`;
  expect(await machines.run(2, `${ask(8082)}; ${ask(6379)}`)).toEqual(['0', '124']);
});

it('what one task sends to another can’t be read on the network', async () => {
  expect(await isMarkerSeen(machines, { node: 1, service: 'ports_web' }, { node: 2, service: 'ports_web' })).toBe(
    false,
  );
});

it('`status` says who may reach each port, and fails if a node has lost its rules', async () => {
  await machines.run(2, 'iptables -w -t mangle -F; ip6tables -w -t mangle -F');
  const { stdout } = (await environment.make('status').catch((error: unknown) => error)) as { stdout: string };
  expect(stdout).toMatch(/^8082\/tcp +ports_web +nodes with a task +members(  |$)/m);
  expect(stdout.match(/^.*may be open.*/gm)).toEqual([
    'node2: closed ports may be open: their rules were changed or removed',
  ]);
});

it('no port opens when Docker starts, even if the rules were gone', async () => {
  await machines.run(2, 'systemctl stop docker.socket docker');
  const start = (): Promise<void> =>
    machines.run(2, 'systemctl start docker').then(() => stranger.expectOnly(2, [22, 8081]));
  expect(await stranger.scanDuring(2, start)).toEqual(['22/tcp', '8081/tcp']);
});
