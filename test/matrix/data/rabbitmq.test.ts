/** Debian's RabbitMQ, from a compose file without `hostname` that `add` has added. @steps */
import * as path from 'node:path';
import { LabMachines } from '../../support/existing';
import { lab } from '../../support/lab';
import { PostgresProject, UP } from '../../support/labs/postgres-project';
import { labImage } from '../../support/labs/stack-trial';

const machines = LabMachines.withDocker('rabbitmq', '10.63.7', '22', 1024);
const project = new PostgresProject(machines, [1]);
const { succeed, fail } = project;

/** Both health checks use the name of their service. */
function declare(release: number): void {
  const broker = {
    image: labImage('rabbitmq:1'),
    environment: [`RELEASE=${release}`, 'OPTIONAL'],
    volumes: ['queues:/var/lib/rabbitmq'],
    healthcheck: { test: 'nc broker 5672 </dev/null' },
  };
  const worker = {
    image: labImage('httpd:1'),
    entrypoint: ['httpd', '-f', '-p', '8080', '-h', '/etc'],
    healthcheck: { test: 'wget -qO- http://worker:8080/hostname', interval: '10s' },
    stop_grace_period: '1s',
    deploy: { replicas: 2 },
  };
  project.write('mq.yaml', JSON.stringify({ services: { broker, worker }, volumes: { queues: {} } }));
}

const BROKER = 'docker ps --quiet --filter name=mq_broker --filter health=healthy';

function inBroker(command: string): Promise<string[]> {
  return machines.run(1, `docker exec $(${BROKER}) ${command}`);
}

beforeAll(async () => {
  declare(1);
  await lab(['prepare'], { LAB_IMAGES_FOR: path.join(project.folder, 'mq.yaml') });
  await project.create();
  project.set(['nodes'], [machines.node(1, 'manager')]);
  await succeed('npx pulumi-swarm add mq.yaml --name mq');
  await succeed(UP);
  await inBroker('amqp-declare-queue --durable --queue invoices');
  for (const body of ['first', 'second'])
    await inBroker(`amqp-publish --persistent --routing-key invoices --body ${body}`);
});

afterAll(async () => {
  await machines.end();
  project.remove();
});

it('replicas have different host names, and a name without a value is unset', async () => {
  const names = await machines.run(1, "docker inspect --format '{{.Config.Hostname}}' $(docker ps --quiet)");
  expect(names.sort()).toEqual(['broker.task1', 'worker-1', 'worker-2']);
  expect((await inBroker('env')).filter((line) => /^(RELEASE|OPTIONAL)/.test(line))).toEqual(['RELEASE=1']);
});

it('a durable queue outlasts a release', async () => {
  declare(2);
  await succeed(UP);
  expect(await inBroker('env')).toContain('RELEASE=2');
  expect(await inBroker('amqp-get --queue invoices')).toEqual(['first']);
});

it('a durable queue outlasts a reboot', async () => {
  const before = await machines.run(1, BROKER);
  await machines.run(1, 'systemctl stop docker.socket docker && sync');
  await machines.off(1);
  await machines.boot(1);
  const after = await machines.run(1, `until ${BROKER} | grep .; do sleep 3; done`);
  expect(after).not.toEqual(before);
  expect(await inBroker('amqp-get --queue invoices')).toEqual(['second']);
});

it('volumes empty asks, and then starts the broker without its queue', async () => {
  const EMPTY = 'npx pulumi-swarm volumes empty mq_queues';
  expect(await fail(EMPTY)).toMatch(/permanently deletes:\n +mq_queues on node1[^]*no terminal to ask on/);
  await succeed(`${EMPTY} --yes`);
  expect((await inBroker('amqp-get --queue invoices 2>&1 || true')).join()).toContain("no queue 'invoices'");
  expect(await succeed('npx pulumi-swarm status')).toContain(': healthy');
});
