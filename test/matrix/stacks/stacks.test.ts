/**
 * Stacks that ship, tried as people try them: by changes of the environment file. A manager and a worker to begin with;
 * the worker goes, and comes back with another. Each test goes on from where the one before has left the swarm.
 * @steps
 */
import { LabMachines } from '../../support/existing';
import { fetchText } from '../../support/lab';
import { dataapp, infinite, modes, production, pushImage, redis } from '../../support/labs/lab-stacks';
import { nodesOf, tasksOf } from '../../support/labs/service-tasks';
import { labImage as image, StackTrial } from '../../support/labs/stack-trial';

describe('stacks that ship', () => {
  const machines = LabMachines.withDocker('ships', '10.95.0', '22 3080 3100 4000 8080', 1280);
  const trial = new StackTrial('e2e-stacks', machines, {
    infinite: {
      context: 'stacks/infinite',
      repository: image('infinite'),
      platforms: { 'linux/amd64': 'node1' },
      args: { BASE: image('demo:1') },
    },
  });

  beforeAll(async () => {
    await machines.start();
    await machines.boot(1, 2, 3);
    trial.nodes = [machines.node(1, 'manager'), machines.node(2, 'worker')];
  });

  afterAll(async () => {
    await trial.end();
  });

  describe('dataapp', () => {
    it('gives five different answers through one address, from manager and worker', async () => {
      await trial.up({ dataapp: dataapp(5), infinite: infinite(1), modes: modes('first') });
      const answers = await trial.answers(trial.url(1, 4000), 5);
      const answerOf = (slot: number): string =>
        `<?xml version="1.0" ?><result><name>hello</name><id>dataservice-${slot}</id></result>\n`;
      expect(answers.toSorted()).toEqual([1, 2, 3, 4, 5].map(answerOf));
      expect(nodesOf(await trial.running('dataapp_dataservice'))).toEqual(['node1', 'node2']);
    });

    it('gets another task for one that somebody has killed', async () => {
      const killed = await trial.killOne('dataapp_dataservice');
      const tasks = await trial.runningAgain('dataapp_dataservice', 5);
      expect(tasks.map(({ id }) => id)).not.toContain(killed);
    });

    it('has jobs that have run twice, and on each node', async () => {
      expect(await trial.completed('modes_twice')).toHaveLength(2);
      expect(await trial.completed('modes_each')).toEqual(['node1', 'node2']);
    });

    it('keeps all five replicas on other nodes when the worker is removed', async () => {
      trial.nodes = [machines.node(1, 'manager')];
      await trial.up();
      const tasks = await trial.runningAgain('dataapp_dataservice', 5);
      expect(tasks.map(({ node }) => node)).toEqual(Array(5).fill('node1'));
      expect(await trial.answers(trial.url(1, 4000), 5)).toHaveLength(5);
    });

    it('stays where it is when two workers are added', async () => {
      const before = await trial.running('dataapp_dataservice');
      trial.nodes = [
        machines.node(1, 'manager'),
        machines.node(2, 'worker', production.node),
        machines.node(3, 'worker', production.node),
      ];
      await trial.up();
      expect(await trial.running('dataapp_dataservice')).toEqual(before);
    });

    it('is rebalanced over the new workers on request; a changed service runs on each node, beside a completed job', async () => {
      await trial.up({ dataapp: { ...dataapp(5), rebalance: 'two workers more' }, modes: modes('second') });
      expect(nodesOf(await trial.running('modes_agent'))).toEqual(['node1', 'node2', 'node3']);
      const after = await trial.running('dataapp_dataservice');
      expect(after).toHaveLength(5);
      expect(nodesOf(after)).toEqual(['node1', 'node2', 'node3']);
      expect(await trial.answers(trial.url(2, 4000), 5)).toHaveLength(5);
    });

    it('uses the new workers when it is scaled to ten', async () => {
      const before = await trial.running('dataapp_dataservice');
      await trial.up({ dataapp: dataapp(10), infinite: infinite(2), modes: undefined, redis: redis('7', 1) });
      const after = await trial.running('dataapp_dataservice');
      expect(after).toHaveLength(10);
      expect(after).toEqual(expect.arrayContaining(before));
      expect(nodesOf(after)).toEqual(['node1', 'node2', 'node3']);
      expect(await trial.answers(trial.url(3, 4000), 10)).toHaveLength(10);
    });
  });

  describe('infinite', () => {
    it('runs the image that was built from its Dockerfile, once and then twice', async () => {
      const tasks = await trial.running('infinite_infinite');
      expect(tasks).toHaveLength(2);
      for (const task of tasks) expect(task.image).toMatch(/^registry\.lab:5000\/swarm\/infinite:\w+$/);
      const first = tasks.filter(({ slot, node }) => slot === 1 && node === 'node1');
      expect(first).toHaveLength(1);
    });

    it('is scaled to fifty', async () => {
      const { operations } = await trial.up({ dataapp: undefined, infinite: infinite(50) });
      expect(operations).toEqual(expect.arrayContaining(['update Stack infinite', 'delete Stack dataapp']));
      const tasks = await trial.running('infinite_infinite');
      expect(new Set(tasks.map(({ slot }) => slot)).size).toBe(50);
      expect(nodesOf(tasks)).toEqual(['node1', 'node2', 'node3']);
    });
  });

  describe('redis', () => {
    it('is scaled to eleven and infinite back to one; its first task keeps running, though the tag has another image by now', async () => {
      const [first] = await trial.running('redis_redis');
      await machines.run(1, pushImage('redis:7', 'redis:7', 'LABEL pushed=again'));
      await trial.up({
        infinite: infinite(1),
        redis: redis('7', 11),
        web: { compose: 'stacks/web', variables: { WEB_IMAGE: image('nginx:1') } },
      });
      const tasks = await trial.running('redis_redis');
      expect(tasks).toHaveLength(11);
      expect(tasks).toContainEqual(first);
      expect(await trial.running('infinite_infinite')).toHaveLength(1);
    });

    it('rolls to its next version task by task, with the delay between them, and shows how far it is', async () => {
      const { text } = await trial.up({ redis: redis('8', 11) });
      for (const done of [2, 5, 9]) {
        expect(text).toMatch(new RegExp(`redis_redis \\d+/11 running.*, ${done} of the old version, updating`));
      }
      const replaced = (await trial.running('redis_redis')).sort((one, other) => one.createdAt - other.createdAt);
      expect(replaced.map((task) => task.image)).toEqual(Array(11).fill(image('redis:8')));
      const pauses = replaced.slice(1).map((task, index) => task.createdAt - (replaced[index]?.since ?? Infinity));
      expect(Math.min(...pauses)).toBeGreaterThan(900);
    });

    it('is rolled back when the next version doesn’t start, and replicas that weren’t updated never stop', async () => {
      const tag = image('redis:9');
      await machines.run(1, pushImage('redis:9', 'redis:8', 'CMD ["redis-server", "--no-such-setting", "yes"]'));
      const before = await trial.running('redis_redis');
      const outcome = await trial.tryUp({ redis: redis('9', 11) });
      expect(outcome.succeeded).toBe(false);
      expect(outcome.text).toMatch(/the release of redis has failed[^]*rolled back/);
      expect(outcome.text).toMatch(/no-such-setting/);
      const after = await trial.runningAgain('redis_redis', 11);
      expect(after.map((task) => task.image)).toEqual(Array(11).fill(image('redis:8')));
      // Until swarm has seen the first one fail, it may go on to another.
      const tried = new Set(
        (await tasksOf(machines, 'redis_redis')).filter((task) => task.image === tag).map(({ slot }) => slot),
      );
      expect([1, 2, 3]).toContain(tried.size);
      const kept = before.filter(({ slot }) => !tried.has(slot)).map(({ id }) => id);
      expect(after.map(({ id }) => id)).toEqual(expect.arrayContaining(kept));
    });
  });

  it('web answers at a node that runs none of its two replicas', async () => {
    const busy = nodesOf(await trial.running('web_web'));
    expect(busy).toHaveLength(2);
    const idle = [1, 2, 3].find((number) => !busy.includes(`node${number}`)) ?? 0;
    expect(await trial.answers(trial.url(idle, 8080), 2)).toHaveLength(2);
  });

  describe('webapp-proxy and data-stager, on nodes that are labelled for them', () => {
    beforeAll(async () => {
      for (const number of [2, 3]) await machines.run(number, production.folders);
    });

    it('come up, data-stager service by service, webapp-proxy on the port of web; all others are removed', async () => {
      await trial.up({ infinite: undefined, redis: undefined, web: undefined, ...production.stacks });
      const left = await machines.run(1, "docker stack ls --format '{{.Name}}'");
      expect(left.sort()).toEqual(['data-stager', 'webapp-proxy']);
      const [db] = await trial.running('data-stager_db');
      const [service] = await trial.running('data-stager_service');
      const [ui] = await trial.running('data-stager_ui');
      expect(service?.createdAt).toBeGreaterThan(db?.since ?? Infinity);
      expect(ui?.createdAt).toBeGreaterThan(service?.since ?? Infinity);
    });

    it('run on these nodes only, with their folders, and answer at every node', async () => {
      const services = ['data-stager_db', 'data-stager_service', 'data-stager_ui', 'webapp-proxy_webapp-proxy'];
      const tasks = await Promise.all(services.map((name) => trial.running(name)));
      expect(tasks.map(({ length }) => length)).toEqual([1, 1, 1, 2]);
      for (const task of tasks.flat()) expect(['node2', 'node3']).toContain(task.node);
      expect(await fetchText(trial.url(1, 8080))).toBe('sites of the node\n');
      const page = 'database: +PONG\n/opt/stager/config: stager.yaml\n/project: subject-1\n';
      for (const port of [3080, 3100]) expect(await fetchText(trial.url(1, port))).toBe(page);
    });

    it('change nothing when run again', async () => {
      expect((await trial.up()).operations).toEqual([]);
    });

    it('get another image, and are removed', async () => {
      await machines.run(1, pushImage('nginx:2', 'nginx:1', 'LABEL version=2'));
      await trial.up({ 'data-stager': undefined, 'webapp-proxy': production.proxy('nginx:2') });
      const tasks = await trial.running('webapp-proxy_webapp-proxy');
      expect(tasks.map((task) => task.image)).toEqual([image('nginx:2'), image('nginx:2')]);
      expect(await fetchText(trial.url(1, 8080))).toBe('sites of the node\n');
      await trial.up({ 'webapp-proxy': undefined });
      expect(
        await machines.run(1, 'docker service ls -q; docker network ls -q -f label=com.docker.stack.namespace'),
      ).toEqual([]);
    });
  });
});
