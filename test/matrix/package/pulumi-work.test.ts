/**
 * A new parent, `--replace` and `pulumi stack rename`, with the packed package on one lab machine.
 * @steps
 */
import { readFileSync } from 'node:fs';
import { LabMachines } from '../../support/existing';
import { Browser } from '../../support/https/browser';
import { fetchText } from '../../support/lab';
import { PostgresProject, printed } from '../../support/labs/postgres-project';
import { labImage } from '../../support/labs/stack-trial';
import { OPTIONS_PROGRAM, type Shape } from '../../support/pulumi/reshaped';

const machines = LabMachines.withDocker('pulumiwork', '10.231.0', '22 8081');
const project = new PostgresProject(machines, [1]);
let browser: Browser;
let tasks: string[];

const pulumi = (words: string, stack = 'production'): string =>
  `eval "$(npx pulumi-swarm env)" && pulumi ${words} --stack ${stack}`;

function reshape(shape: Shape): void {
  project.write('shape.json', JSON.stringify(shape));
}

async function expectSameTasks(): Promise<void> {
  expect(await project.tasks()).toEqual(tasks);
  expect(await fetchText(`http://${machines.get(1).forward}:8081/`)).not.toBe('');
}

beforeAll(async () => {
  await project.create();
  browser = new Browser(machines.name);
  project.write('index.js', readFileSync(OPTIONS_PROGRAM, 'utf8'));
  reshape({});
  project.set(['nodes'], [machines.node(1, 'manager')]);
  project.set(['hosts', 'firewall', 'allow'], [{ port: 8081 }]);
  project.setStack('shop', { web: { image: labImage('httpd:1'), init: true, ports: ['8081:80'] } });
  await project.succeed(pulumi('stack init'));
  await project.succeed(pulumi('up --yes'));
  await machines.run(1, `docker service create --quiet --init --name by-hand ${labImage('httpd:1')}`);
  tasks = await project.tasks();
  expect(tasks).toHaveLength(2);
});

afterAll(async () => {
  await machines.end();
  browser.close();
  project.remove();
});

it('an environment that moves into a component keeps its tasks, and its state is true', async () => {
  reshape({ hasParent: true });
  expect(await project.succeed(pulumi('up --yes'))).toContain('takes over service web');
  await expectSameTasks();
  await project.succeed(pulumi('preview --refresh --expect-no-changes'));
});

it.each(['preview', 'up --yes --skip-preview'])('%s refuses to replace the only node', async (command) => {
  expect(await project.fail(pulumi(`${command} --replace '**:Node::node1'`))).toContain('it is the only manager');
  await expectSameTasks();
});

it('one printed command finishes a rename of the Pulumi stack, and clients still trust the site', async () => {
  project.set(['https'], {
    issuer: 'internal',
    image: labImage('caddy:1'),
    sites: { 'shop.home.arpa': 'shop_web:80' },
  });
  await project.succeed(pulumi('up --yes'));
  browser.roots.push(await project.succeed(pulumi('stack output rootCertificate')));
  tasks = await project.tasks();

  await project.succeed(pulumi('stack rename live'));
  await project.succeed(printed(await project.fail(pulumi('up --yes', 'live')), /SWARM_TAKE_FROM=.*/));
  await expectSameTasks();
  const request = { url: 'https://shop.home.arpa/', addresses: [machines.get(1).address] };
  expect(await browser.ask(request)).toMatchObject({ status: 200 });
  await project.succeed(pulumi('preview --refresh --expect-no-changes', 'live'));
});

it('a destroy leaves no swarm, and no rules for published ports', async () => {
  const look = "docker info --format '{{.Swarm.LocalNodeState}}'; find /etc/pulumi-swarm -name ports";
  expect(await machines.run(1, look)).toEqual(['active', '/etc/pulumi-swarm/ports']);
  await machines.run(1, 'docker service rm by-hand');
  await project.succeed(pulumi('destroy --yes', 'live'));
  expect(await machines.run(1, look)).toEqual(['inactive']);
});
