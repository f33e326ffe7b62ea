/**
 * Two projects of version 0.5.0, with rows in PostgreSQL and a message in RabbitMQ, get this version.
 * @steps
 */
import * as path from 'node:path';
import { existingEnvironment, LabMachines } from '../../support/existing';
import { lab } from '../../support/lab';
import { DATA, postgres, PostgresProject, printed, UP } from '../../support/labs/postgres-project';
import { labImage } from '../../support/labs/stack-trial';
import { databaseBackup } from '../../support/probes/database';
import { containersOf, PostgresRows } from '../../support/probes/postgres';

const DATABASES = ['shop_db', 'shop_archive'];
const HTTPD = { image: labImage('httpd:1'), stop_grace_period: '1s' };

let machines: LabMachines;
let project: PostgresProject;
let rows: PostgresRows;

/** Only `db` has a backup. @param more further keys of the broker */
function writeCompose(more: object = {}): void {
  const services = {
    db: postgres({ volumes: [`data:${DATA}`] }),
    archive: postgres({ volumes: [`archive:${DATA}`] }),
    broker: {
      image: labImage('rabbitmq:1'),
      volumes: ['queues:/var/lib/rabbitmq'],
      healthcheck: { test: 'nc 127.0.0.1 5672 </dev/null', interval: '5s', start_period: '5m' },
      ...more,
    },
    web: { ...HTTPD, ports: ['80:80'] },
    mail_sender: HTTPD,
    worker: { ...HTTPD, deploy: { replicas: 2 } },
  };
  project.write('shop.yaml', JSON.stringify({ services, volumes: { data: {}, archive: {}, queues: {} } }));
}

async function inBroker(command: string): Promise<string[]> {
  const script = `for id in $(${containersOf('shop_broker')}); do docker exec $id ${command} || exit; done`;
  return (await Promise.all([1, 2].map((number) => machines.run(number, script)))).flat();
}

/** Lists the services that lose a running task during an action. */
async function replacedBy(action: () => Promise<unknown>): Promise<string[]> {
  const before = await project.tasks();
  await action();
  const after = await project.tasks();
  expect([before.length, after.length]).toEqual([7, 7]);
  return before.filter((task) => !after.includes(task)).map((task) => task.replace(/\..*/, ''));
}

async function constraintsOf(service: string): Promise<string> {
  return (await machines.run(1, `docker service inspect ${service} -f '{{.Spec.TaskTemplate.Placement}}'`)).join();
}

/** Deploys with 0.5.0, writes the data, makes a backup, and installs this version. */
async function deployAndUpgrade(configure: (nodes: object[]) => unknown): Promise<void> {
  machines = LabMachines.withDocker('upgradefive', '10.229.0', '22', 1024);
  project = new PostgresProject(machines);
  rows = new PostgresRows(machines);
  writeCompose();
  await lab(['prepare'], { LAB_IMAGES_FOR: path.join(project.folder, 'shop.yaml') });
  await project.create('14a0a8a3');
  expect(await project.succeed('npx pulumi-swarm --version')).toBe('0.5.0\n');
  await configure([machines.node(1, 'manager'), machines.node(2, 'worker')]);
  project.set(['backup'], databaseBackup(machines.get(1)));
  await project.succeed(UP);
  await rows.create(...DATABASES);
  await inBroker('amqp-declare-queue --durable --queue invoices');
  await inBroker('amqp-publish --persistent --routing-key invoices --body first');
  await project.succeed('npx pulumi-swarm backup');
  await project.install((await project.pack()).file);
}

async function end(): Promise<void> {
  await machines.end();
  project.remove();
}

function testUpgradedSwarm(): void {
  it('has its rows and its message', async () => {
    await rows.check(...DATABASES);
    expect(await inBroker('amqp-get --queue invoices')).toEqual(['first']);
  });

  it('is healthy, without drift, and the next run changes nothing', async () => {
    expect(await project.succeed('npx pulumi-swarm status')).toContain(': healthy');
    await project.succeed('npx pulumi-swarm drift');
    await project.succeed('npx pulumi-swarm preview -- --expect-no-changes');
  });

  it('gets deleted rows back from the backup of 0.5.0', async () => {
    await rows.delete('shop_db');
    await project.succeed('npx pulumi-swarm restore --volume shop_data');
    await rows.check('shop_db');
  });
}

describe('a project from init and add', () => {
  beforeAll(() =>
    deployAndUpgrade(async (nodes) => {
      project.set(['nodes'], nodes);
      await project.succeed('npx pulumi-swarm add shop.yaml --name shop');
    }),
  );
  afterAll(end);

  it('has only those tasks replaced whose host name was the name of their service', async () => {
    const replaced = await replacedBy(() => project.succeed(UP));
    expect(replaced).toEqual(['shop_archive', 'shop_broker', 'shop_db', 'shop_web']);
  });

  testUpgradedSwarm();
});

describe('a project with only the required keys', () => {
  let hostname: string;

  beforeAll(() =>
    deployAndUpgrade((nodes) => {
      project.set([], existingEnvironment(nodes, { stacks: { shop: { compose: 'shop.yaml' } } }));
    }),
  );
  afterAll(end);

  it('is refused, with the line that keeps the host name of RabbitMQ', async () => {
    const replaced = await replacedBy(async () => {
      hostname = printed(await project.fail(UP), /(?<=hostname: ')[\da-f]{12}(?=')/);
    });
    expect(replaced).toEqual([]);
    expect(await inBroker('cat /etc/hostname')).toEqual([hostname]);
  });

  it('has only RabbitMQ replaced with that line, and its other database pinned', async () => {
    expect(await constraintsOf('shop_archive')).not.toContain('pulumi-swarm.pin');
    writeCompose({ hostname });
    expect(await replacedBy(() => project.succeed(UP))).toEqual(['shop_broker']);
    for (const service of DATABASES) {
      expect(await constraintsOf(service)).toContain(`node.labels.pulumi-swarm.pin.${service}.`);
    }
  });

  testUpgradedSwarm();
});
