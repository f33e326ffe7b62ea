/**
 * Two replicas have files in the `VOLUME` of their image, on two nodes. Real Docker expands the names of their volumes,
 * and each replica keeps its own files.
 * @steps
 */
import { LabMachines } from '../../support/existing';
import { PLAIN_UP, PostgresProject, UP } from '../../support/labs/postgres-project';
import { labImage } from '../../support/labs/stack-trial';

const DOCKERFILE = `FROM ${labImage('httpd:1')}
USER 0
VOLUME /app/logs
HEALTHCHECK NONE
STOPSIGNAL SIGKILL
CMD ["sleep", "999999"]
`;

const machines = LabMachines.withDocker('replicavolumes', '10.218.0', '22', 1024);
const project = new PostgresProject(machines);

async function release(replicas: number, number: number, line = PLAIN_UP): Promise<void> {
  const environment = { SLOT: '{{.Task.Slot}}', RELEASE: String(number) };
  project.setStack('shop', { web: { build: 'web', environment, deploy: { replicas } } });
  await project.succeed(line);
}

/** Runs a command in each replica. @returns the sorted lines */
async function inReplicas(command: string): Promise<string[]> {
  const script = `for id in $(docker ps --quiet --filter name=shop_web); do docker exec "$id" sh -c '${command}'; done`;
  return (await Promise.all([1, 2].map((number) => machines.run(number, script)))).flat().filter(Boolean).sort();
}

const files = (): Promise<string[]> => inReplicas('echo "$SLOT: $(cat /app/logs/audit)"');

beforeAll(async () => {
  await project.create();
  project.setAvailability('active', 'active');
  project.write('web/Dockerfile', DOCKERFILE);
  // With `source`, the replicas have unnamed volumes, as those of version 0.6.0 have.
  project.set(['stacks', 'shop', 'mounts'], { 'web:/app/logs': 'source' });
  await release(2, 1, UP);
  await inReplicas('echo "of $SLOT" >/app/logs/audit');
});

afterAll(async () => {
  await machines.end();
  project.remove();
});

it('a release carries the files of both replicas to one node', async () => {
  expect((await project.nodesOf('shop_')).sort()).toEqual(['node1', 'node2']);
  project.set(['stacks', 'shop', 'mounts'], {});
  await release(2, 2);
  expect(await files()).toEqual(['1: of 1', '2: of 2']);
  expect(await project.nodesOf('shop_')).toHaveLength(1);
});

it('the files outlast a scale-down and back', async () => {
  await release(1, 2);
  expect(await files()).toEqual(['1: of 1']);
  await release(2, 2);
  expect(await files()).toEqual(['1: of 1', '2: of 2']);
  expect(await project.succeed('npx pulumi-swarm volumes')).toMatch(/shop_folder-web-app-logs\.2 .* shop_web .*pinned/);
});

it('the files outlast the containers', async () => {
  const node = (await project.nodesOf('shop_')).includes('node1') ? 1 : 2;
  const running = 'docker ps --quiet --filter name=shop_web';
  await machines.run(node, `docker rm --force --volumes $(${running})`);
  await machines.run(node, `until [ "$(${running} | wc -l)" = 2 ]; do sleep 1; done`);
  expect(await files()).toEqual(['1: of 1', '2: of 2']);
});
