/**
 * Three managers go from Debian's Docker 26 to Docker 29 from a repository like Docker's own, one at a time, while a
 * client asks a service with three replicas. Each test goes on from where the one before has left the swarm.
 * @steps
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import * as path from 'node:path';
import { DOCKER_29, makeDocker29Repository, sourceOf } from '../../support/hosts/docker-repository';
import { changesOf, Environment, succeed } from '../../support/environment';
import { existingEnvironment, LabMachines } from '../../support/existing';
import { LabServices } from '../../support/labs/lab-services';
import { Load } from '../../support/probes/load';
import { lasting } from '../../support/reliability';

const [LAB, SUBNET] = ['to29', '10.130.0'];
const NODES = [1, 2, 3];
const STACKS = {
  web: { compose: 'test/support/compose/web.yaml', variables: { REPLICAS: '3' } },
  quiet: { compose: 'test/matrix/hosts/encrypted.compose.yaml' },
};
const QUIET = '$(docker ps --quiet --filter name=quiet_quiet)';

describe('a swarm that is upgraded from Docker 26 to 29', () => {
  const folder = mkdtempSync(path.join(tmpdir(), 'docker-29-upgrade-'));
  const machines = LabMachines.withDocker(LAB, SUBNET, '22 8080', 768);
  const services = new LabServices(LAB, SUBNET);
  let environment: Environment;
  let source: object;
  let load: Load | undefined;

  const settings = (engine: object): object =>
    existingEnvironment(
      NODES.map((number) => machines.node(number, 'manager')),
      { engine: { ...engine, daemon: { 'insecure-registries': ['registry.lab:5000'] } }, stacks: STACKS },
    );
  const onEach = async (command: string): Promise<string[]> =>
    (await Promise.all(NODES.map((number) => machines.run(number, command)))).flat();
  const versions = (): Promise<string[]> => onEach("docker version --format '{{.Server.Version}}' | cut -d+ -f1");

  beforeAll(async () => {
    const key = makeDocker29Repository(folder);
    await machines.start();
    await machines.boot(...NODES);
    source = sourceOf(await services.serveFolder(folder), key);
    environment = await Environment.create('e2e-docker-29-upgrade', settings({}));
    succeed(await environment.up());
    await onEach('docker volume create kept && touch /var/lib/docker/volumes/kept/_data/file');
    await onEach('docker tag $(docker image ls --quiet) kept:1');
    load = new Load(
      NODES.map((number) => `http://${machines.get(number).forward}:8080/`),
      100,
    );
  });

  afterAll(async () => {
    await load?.stop();
    await services.end();
    await machines.end();
    environment.forget();
    rmSync(folder, { recursive: true });
  });

  it('carries an encrypted network between both versions when it has stopped after the first node', async () => {
    environment.configure(settings({ source, version: '29.8' }));
    const { resources } = (await environment.state()).deployment;
    const targets = resources.map(({ urn }) => urn).filter((urn) => urn.endsWith(':Engine::node3'));
    succeed(await environment.up({ targets }));
    expect(await versions()).toEqual(['26.1.5', '26.1.5', DOCKER_29]);
    const network = '{{(index .NetworkSettings.Networks "quiet_secret").IPAddress}}';
    const inContainer = `nsenter --net --target $(docker inspect --format '{{.State.Pid}}' ${QUIET})`;
    const failures = async (): Promise<string[]> => {
      const [address = ''] = await machines.run(3, `docker inspect --format '${network}' ${QUIET}`);
      await machines.run(1, `${inContainer} curl -fsS --max-time 10 http://${address}/`);
      return [];
    };
    expect(await lasting(() => failures().catch((error: unknown) => [String(error)]), 60)).toEqual([]);
  });

  it('has Docker 29 on all nodes after the next run, and no request has failed', async () => {
    succeed(await environment.up());
    expect(await versions()).toEqual(NODES.map(() => DOCKER_29));
    expect(await machines.run(1, "docker node ls --format '{{.Status}} {{.Availability}}'")).toEqual(
      NODES.map(() => 'Ready Active'),
    );
    const count = await load?.stop();
    process.stderr.write(`  requests during the upgrade: ${JSON.stringify(count)}\n`);
    expect(count?.failures).toEqual([]);
    expect(count?.requests).toBeGreaterThan(300);
  });

  it('keeps its image store, images and volumes', async () => {
    const kept = "docker info --format '{{.Driver}}'; docker run --rm --volume kept:/kept --entrypoint ls kept:1 /kept";
    expect(await onEach(kept)).toEqual(NODES.flatMap(() => ['overlay2', 'file']));
  });

  it('shows no drift in the services that Docker 26 has created', async () => {
    expect(changesOf(succeed(await environment.up({ refresh: true })))).toEqual([]);
  });
});
