/**
 * Plain Pulumi on one lab machine: a volume that another container writes to, a new parent, and a destroy.
 * provider/swarm/moves.test.ts has the other cases, on simulated machines.
 * @steps
 */
import { readFileSync } from 'node:fs';
import { fetchText } from '../../support/lab';
import { OPTIONS_PROGRAM } from '../../support/pulumi/reshaped';
import { fail, labImage, labSwarm, printed, succeed } from '../../support/story';

const UP = 'up --yes --skip-preview';
const SHOP = `
services:
  web: { image: ${labImage('httpd:1')}, init: true, ports: ['8081:80'] }
  redis: { image: ${labImage('redis:7')}, volumes: [rows:/data] }
volumes:
  rows: { external: true, name: kv_rows }
`;

const { machines, project, swarm } = labSwarm({ ports: [8081] });

beforeAll(() => {
  project.write('index.js', readFileSync(OPTIONS_PROGRAM, 'utf8'));
  project.write('shape.json', '{}');
  project.set('hosts.firewall.allow', [{ port: 8081 }]);
  project.setStack('shop', SHOP);
});

it('refuses to start beside a paused Redis with `restart: always`, and prints a fix that lasts', async () => {
  await machines.run(
    1,
    `docker run --detach --name kv-redis-1 --restart always --label com.docker.compose.project=kv \
      --volume kv_rows:/data ${labImage('redis:7')} && docker pause kv-redis-1`,
  );
  const { codes, text } = fail(await project.pulumi(UP));
  expect(codes).toEqual({ 'Stack shop': 'refused' });
  await machines.run(1, `${printed(text, /(?<=`)docker [^`]*kv-redis-1(?=`)/)} && systemctl restart docker`);
  succeed(await project.pulumi(UP));
  expect(await machines.run(1, 'docker ps --filter volume=kv_rows --format "{{.Names}}"')).toEqual([
    expect.stringMatching(/^shop_redis\.1\./),
  ]);
});

it('an environment that moves into a component keeps its tasks, and its state is true', async () => {
  await machines.run(1, `docker service create --quiet --init --name by-hand ${labImage('httpd:1')}`);
  const tasks = await swarm.taskIds();
  expect(tasks).toHaveLength(3);
  project.write('shape.json', JSON.stringify({ hasParent: true }));
  const { operations } = succeed(await project.pulumi(UP));
  expect(operations).toEqual(expect.arrayContaining(['create Stack shop', 'delete Stack shop']));
  expect(await swarm.taskIds()).toEqual(tasks);
  expect(await fetchText(machines.url(1, 8081))).not.toBe('');
  succeed(await project.pulumi('preview --refresh --expect-no-changes'));
});

it('a destroy leaves no swarm, and no rules for published ports', async () => {
  const look = "docker info --format '{{.Swarm.LocalNodeState}}'; find /etc/pulumi-swarm -name ports";
  expect(await machines.run(1, look)).toEqual(['active', '/etc/pulumi-swarm/ports']);
  await machines.run(1, 'docker service rm by-hand');
  succeed(await project.pulumi('destroy --yes --skip-preview'));
  expect(await machines.run(1, look)).toEqual(['inactive']);
});
