/** How `on` starts instances and waits for them, with a script in place of the command aws. */
import * as fs from 'node:fs';
import { tmpdir } from 'node:os';
import * as path from 'node:path';
import { onAws, waitForMachines } from '../../../command/nodes/on';
import { RunningEnvironment } from '../../../command/open';
import { Project } from '../../../command/project/project';
import { instancesAmong, withAddresses, type Described } from '../../../operations/power/ec2';
import { Lan } from '../../support/simulation/lan';
import { Simulation } from '../../support/simulation/simulation';

const folder = fs.mkdtempSync(path.join(tmpdir(), 'on-aws-'));
const simulation = new Simulation();
const lan = new Lan(simulation);
afterAll(async () => {
  await lan.close();
  fs.rmSync(folder, { recursive: true });
});

const instances = instancesAmong([
  { type: 'aws:ec2/instance:Instance', id: 'i-1', outputs: { arn: 'arn:aws:ec2:eu-west-1:1:instance/i-1' } },
  { type: 'aws:ec2/vpc:Vpc', id: 'vpc-1' },
]);

function instance(Name: Described['State']['Name'], PublicIpAddress?: string): Described {
  return { InstanceId: 'i-1', State: { Name }, PrivateIpAddress: '10.64.1.1', PublicIpAddress };
}

/** Installs a command aws that describes the instance in these ways, one after the other. @returns a reader of its calls */
function installAws(...answers: Described[]): () => string[] {
  const cases = answers.map(
    (one, index) => `${index}) echo '${JSON.stringify({ Reservations: [{ Instances: [one] }] })}';;`,
  );
  const script = `#!/bin/sh
    echo "$*" >>"$0.calls"
    [ "$2" = describe-instances ] || exit 0
    read -r count <"$0.count"; echo $((count + 1)) >"$0.count"
    case $count in ${cases.join(' ')} esac`;
  const file = path.join(folder, 'aws');
  fs.writeFileSync(file, script, { mode: 0o755 });
  fs.writeFileSync(`${file}.count`, '0\n');
  fs.writeFileSync(`${file}.calls`, '');
  jest.replaceProperty(process, 'env', { PATH: folder });
  return () => fs.readFileSync(`${file}.calls`, 'utf8').trim().split('\n');
}

it('right after off, starts an instance once it has stopped, and waits for SSH at its new address', async () => {
  simulation.addMachines(1);
  const connection = (await lan.connect()).connection('n1');
  // Nothing listens at the old address.
  const old = '127.64.1.2';
  const node = { name: 'n1', role: 'manager', address: '10.64.1.1', connection: { ...connection, host: old } };
  const states = [instance('running', old), instance('stopping'), instance('stopped'), instance('pending')];
  const calls = installAws(...states, instance('running', connection.host));
  jest.spyOn(console, 'log').mockImplementation(() => undefined);
  fs.writeFileSync(path.join(folder, 'Pulumi.yaml'), 'name: shop');
  const running = new RunningEnvironment(
    { project: new Project(folder), environment: 'aws' },
    [],
    new AbortController().signal,
  );
  await waitForMachines(running, [node], onAws(instances), undefined, 0).finally(() => running.access.close());
  const look = 'ec2 describe-instances --filters Name=instance-id,Values=i-1 --region eu-west-1 --output json';
  const start = 'ec2 start-instances --instance-ids i-1 --region eu-west-1 --output json';
  expect(calls()).toEqual([look, look, look, start, look, look]);
  expect(lan.accepted).toBe(1);
});

it('does not wait for a terminated instance, which the refresh replaces', async () => {
  installAws(instance('terminated'));
  const node = { name: 'n1', role: 'manager', address: '10.64.1.1', connection: { host: '' } };
  expect(await onAws(instances).locate([node])).toEqual([]);
});

it('keeps the private address of a machine that was reached there', () => {
  const node = { address: '10.64.1.1', connection: { host: '10.64.1.1' } };
  expect(withAddresses([node], [instance('running', '127.0.0.9')])).toEqual([node]);
});

it('says so if the command aws is missing', async () => {
  jest.replaceProperty(process, 'env', { PATH: path.join(folder, 'nothing') });
  await expect(onAws(instances).locate([])).rejects.toThrow(
    /the command aws is not installed\n {2}fix: install the AWS CLI/,
  );
});
