/**
 * The whole life of a swarm's nodes on lab machines, each change made the way a person makes it: the environment file is
 * changed, `pulumi up` does the rest. Each test goes on from where the one before has left the swarm.
 * @steps
 */
import { changesOf, succeed } from '../../support/environment';
import { LabMachines } from '../../support/existing';
import { fetchText } from '../../support/lab';
import { MemberSwarm } from '../../support/labs/member-swarm';

describe('the nodes of a swarm', () => {
  const swarm = new MemberSwarm(LabMachines.withDocker('members', '10.82.0'), {
    1: 'manager',
    2: 'worker',
    3: 'worker',
  });
  const { machines } = swarm;

  beforeAll(async () => {
    await machines.start();
    await machines.boot(1, 2, 3, 4, 5);
    await swarm.create('e2e-members');
    succeed(await swarm.environment.up());
  });

  afterAll(async () => {
    await swarm.end();
  });

  it('grow from one manager to three, with two new workers in the same run', async () => {
    const begin = Math.floor(Date.now() / 1000);
    swarm.labels = { 4: { zone: 'b' }, 5: { zone: 'c' } };
    const outcome = await swarm.up({ 1: 'manager', 2: 'manager', 3: 'manager', 4: 'worker', 5: 'worker' });
    expect(outcome.operations).toEqual(
      expect.arrayContaining(['create Node node4', 'create Node node5', 'update Node node2', 'update Node node3']),
    );
    await swarm.expectMembers(1);
    const changes = await swarm.availabilityChanges(begin, [1, 2, 3]);
    expect(changes).toEqual(expect.arrayContaining(['node4 drain active', 'node5 drain active']));
  });

  it('grow to five managers and shrink to three, the first machine and leader not among them', async () => {
    await swarm.up({ 1: 'manager', 2: 'manager', 3: 'manager', 4: 'manager', 5: 'manager' });
    await swarm.expectMembers(1);
    await swarm.up({ 1: 'worker', 2: 'worker', 3: 'manager', 4: 'manager', 5: 'manager' });
    await swarm.expectMembers(3);
  });

  it('swap roles in one run, with the promotion before the demotion', async () => {
    const watch = swarm.watchManagers(3);
    await swarm.up({ 1: 'manager', 2: 'manager', 3: 'manager', 4: 'worker', 5: 'worker' });
    const fewest = await watch.stop();
    await swarm.expectMembers(1);
    expect(fewest).toBeGreaterThanOrEqual(3);
  });

  it('refuse another advertise address for a running manager in the preview, with the steps that work', async () => {
    swarm.environment.configure(swarm.config({ 2: { address: '10.82.0.99' } }));
    const outcome = await swarm.environment.preview();
    expect(outcome.succeeded).toBe(false);
    expect(outcome.text).toMatch(
      /node2: changing its advertise address failed: it is a running manager at 10\.82\.0\.12.*\n\s+fix: replace the node/,
    );
  });

  describe('when the first machine, the swarm’s leader, is dead', () => {
    beforeAll(async () => {
      await machines.run(1, 'docker node ls');
      await machines.off(1);
      // The others need an election first, and a new leader takes its time to miss somebody.
      const isDown = `docker node ls 2>/dev/null | grep -q 'node1 .* Down '`;
      await machines.run(2, `timeout 120 sh -c "until ${isDown}; do sleep 1; done"`);
    });

    it('a change that would lose quorum is refused before anything is done, with the arithmetic', async () => {
      const before = await swarm.members(2);
      swarm.wanted = { 1: 'manager', 2: 'worker', 3: 'worker', 4: 'worker', 5: 'worker' };
      swarm.labels = { ...swarm.labels, 5: { zone: 'not yet' } };
      swarm.configure();
      const outcome = await swarm.environment.up();
      expect(outcome.succeeded).toBe(false);
      expect(outcome.text).toMatch(/2 managers, 1 reachable after this step, 2 needed/);
      expect(outcome.text).toMatch(/fix: bring node1 back first$/m);
      expect(await swarm.members(2)).toEqual(before);
      expect(await swarm.labelsOf(2, 5)).toEqual({ zone: 'c' });
    });

    it('labels and scaling still work, after a refresh that has found it dead', async () => {
      swarm.labels = { 4: { zone: 'd' }, 5: { zone: 'c' } };
      swarm.replicas = 3;
      const roles = { 1: 'manager', 2: 'manager', 3: 'manager', 4: 'worker', 5: 'worker' } as const;
      const outcome = await swarm.up(roles, { refresh: true });
      const looks = ['update Engine node1', 'update Host node1', 'update Host node1-members', 'update Node node1'];
      expect(changesOf(outcome).sort()).toEqual([...looks, 'update Node node4', 'update Stack web']);
      expect(outcome.text).toMatch(
        /warning: node1: connecting over SSH failed: .*\n.*\n\s+the next run checks its host/,
      );
      expect(await swarm.labelsOf(2, 4)).toEqual({ zone: 'd' });
    });

    it('a new manager joins, and then the dead one’s entry is removed', async () => {
      await machines.boot(6);
      const { done } = await swarm.up({ 2: 'manager', 3: 'manager', 4: 'worker', 5: 'worker', 6: 'manager' });
      const replaced = done.filter((operation) => / Node node[16]$/.test(operation));
      expect(replaced).toEqual(['create Node node6', 'delete Node node1']);
      await swarm.expectMembers(6);
      expect(await fetchText(`http://${machines.get(6).forward}:8080/cgi-bin/lbtest`)).toContain('container: ');
    });
  });

  it('accept a reinstalled machine with the same name and address, as one entry with its labels', async () => {
    const before = await swarm.nodeId(2, 5);
    await machines.recreate(5);
    const outcome = await swarm.up();
    expect(outcome.operations).toContain('update Node node5');
    await swarm.expectMembers(2);
    expect(await swarm.nodeId(2, 5)).not.toBe(before);
    expect(await swarm.labelsOf(2, 5)).toEqual({ zone: 'c' });
    expect((await swarm.environment.up()).operations).toEqual([]);
  });

  it('show drift and are repaired when drained, demoted, relabelled, removed or Down', async () => {
    await machines.run(2, 'docker node update --availability drain --label-add rack=7 --label-add zone=x node4');
    await machines.run(2, 'docker node rm --force node5 && docker node demote node6');
    await machines.run(6, 'until docker swarm leave; do sleep 0.5; done');
    await machines.run(2, 'until docker node ls | grep "node6 .*Down"; do sleep 0.5; done');
    const seen = succeed(await swarm.environment.preview({ refresh: true }));
    expect(changesOf(seen).sort()).toEqual(['create Node node5', 'update Node node4', 'update Node node6']);
    const outcome = succeed(await swarm.environment.up({ refresh: true }));
    expect(outcome.operations).toEqual(expect.arrayContaining(['update Node node4']));
    await swarm.expectMembers(2);
    expect([await swarm.labelsOf(2, 4), await swarm.labelsOf(2, 5)]).toEqual([{ zone: 'd' }, { zone: 'c' }]);
  });

  it('keep labels set by hand, and keep tasks off managers, if the environment says so', async () => {
    await machines.run(2, 'docker node update --label-add rack=7 node4');
    swarm.membership = { otherLabels: 'keep', drainManagers: true };
    await swarm.up(swarm.wanted, { refresh: true });
    await swarm.expectMembers(2, { manager: 'Drain', worker: 'Active' });
    expect(await swarm.labelsOf(2, 4)).toEqual({ rack: '7', zone: 'd' });
    swarm.membership = {};
    await swarm.up();
    await swarm.expectMembers(2);
  });

  it('are drained, removed from the list and leave the swarm when they are taken out of the file', async () => {
    await swarm.up({ 2: 'manager', 3: 'manager', 5: 'worker', 6: 'manager' });
    await swarm.expectMembers(2);
    expect(await machines.run(4, "docker info --format '{{.Swarm.LocalNodeState}}'")).toEqual(['inactive']);
  });

  it('are taken over as they are after the state is lost: nothing restarts', async () => {
    const containers = async (): Promise<string[]> =>
      (await Promise.all([2, 3, 5, 6].map((number) => machines.run(number, 'docker ps -q --no-trunc')))).flat();
    await swarm.expectReplicas(2);
    const [before, ids] = [await containers(), await machines.run(2, 'docker node ls -q')];
    swarm.environment.forget();
    await swarm.create('e2e-members');
    const outcome = succeed(await swarm.environment.up());
    expect(outcome.text).toMatch(/takes over the swarm/);
    expect(await containers()).toEqual(before);
    expect((await machines.run(2, 'docker node ls -q')).sort()).toEqual(ids.sort());
    expect((await swarm.environment.up()).operations).toEqual([]);
  });

  it('are imported by their ids, the swarm and its stack with them, and nothing is left to change', async () => {
    const name = 'e2e-members';
    const list = await swarm.importList(name, 2);
    swarm.environment.forget();
    await swarm.create(name);
    succeed(await swarm.environment.import(list));
    expect(swarm.environment.stateFiles()).not.toContain('PRIVATE KEY');
    const { operations } = succeed(await swarm.environment.up());
    expect(operations.filter((operation) => /Cluster|Node|Stack web/.test(operation))).toEqual([]);
    expect((await swarm.environment.up()).operations).toEqual([]);
  });

  it('end the swarm when the last of them is removed', async () => {
    succeed(await swarm.environment.destroy());
    for (const number of [2, 3, 5, 6]) {
      expect(await machines.run(number, "docker info --format '{{.Swarm.LocalNodeState}}'")).toEqual(['inactive']);
    }
  });

  it('are left alone where they form two swarms: neither is taken for the other', async () => {
    await Promise.all(
      [2, 3].map((number) => machines.run(number, `docker swarm init --advertise-addr 10.82.0.1${number}`)),
    );
    const outcome = await swarm.environment.up();
    expect(outcome.succeeded).toBe(false);
    expect(outcome.text).toMatch(
      /the machines belong to different swarms: .*\(node2\).* and .*\(node3\)\n\s+while finding the swarm \(no machine was changed\)\n\s+fix: decide which/,
    );
  });

  it('are adopted once somebody has made one swarm of them by hand, and keep what runs there', async () => {
    await machines.run(3, 'docker swarm leave --force');
    for (const number of [3, 5, 6]) {
      const role = swarm.wanted[number] ?? 'worker';
      const [token = ''] = await machines.run(2, `docker swarm join-token --quiet ${role}`);
      await machines.run(number, `docker swarm join --token ${token} 10.82.0.12:2377`);
    }
    await machines.run(2, 'docker service create --quiet --name byhand registry.lab:5000/swarm/httpd:1');
    const tasks = 'docker service ps --quiet --filter desired-state=running byhand';
    const before = await machines.run(2, tasks);
    expect(succeed(await swarm.environment.up()).text).toMatch(/takes over the swarm/);
    await swarm.expectMembers(2);
    expect(await machines.run(2, tasks)).toEqual(before);
    expect((await swarm.environment.up()).operations).toEqual([]);
  });
});
