/** Scheduled jobs on three real managers, from their deployment to `down`. Faults are in schedule-faults.test.ts. */
import { succeed } from '../../support/environment';
import { lab } from '../../support/lab';
import { lasting } from '../../support/reliability';
import { NODES, ScheduledSwarm } from '../../support/labs/scheduled-swarm';

describe('scheduled jobs', () => {
  const swarm = new ScheduledSwarm('schedules', '10.160.0');
  const { machines, shop } = swarm;

  const job = (name: string, ...more: string[]): Promise<string> =>
    swarm.environment.command('job', `shop_${name}`, ...more);
  const starts = async (): Promise<number[]> => [
    (await swarm.noted('tick')).length,
    (await swarm.noted('everywhere')).length,
  ];
  const timers = (): Promise<string[]> => swarm.onAll('systemctl is-active swarm-schedules-shop.timer || true');
  /** Starts a run that goes on until /var/tmp/hold is removed. */
  const holdRun = async (): Promise<void> => {
    const { length } = await swarm.noted('tick');
    await swarm.onAll('touch /var/tmp/hold');
    const output = await swarm.environment.cutOff('job', /running$/m, 'SIGINT', 'shop_tick');
    expect(output).toContain('interrupted, but shop_tick keeps running');
    expect(await lasting(async () => ((await swarm.noted('tick')).length > length ? [] : ['no start']))).toEqual([]);
  };

  beforeAll(() => swarm.begin());
  afterAll(() => swarm.end());

  it('are not started by a deployment, a change or a rebalance, and have their next time at once', async () => {
    shop.variables.VERSION = '2';
    shop.rebalance = 'now';
    shop.services.tick.schedule = '5 12 29 2 *';
    expect((await swarm.up()).text).toContain(
      'services.tick.schedule: 0 12 29 2 * => 5 12 29 2 * (from its next run on)',
    );
    const status = await swarm.environment.command('status');
    expect(status).toMatch(/^shop_tick +5 12 29 2 \* Europe\/Berlin +none yet +scheduled +\d{4}-02-29 12:05$/m);
    expect((await swarm.health('tick'))?.next).toMatch(/-02-29T11:05:00Z$/);
    expect(await starts()).toEqual([0, 0]);
    expect(await timers()).toEqual(['active', 'active', 'active']);
    expect(await swarm.alarms(/^ok/)).toBe('ok\n');
  });

  it('run now by a command, which is no drift, and keep their log', async () => {
    expect(await job('tick')).toMatch(/^node\d +version 2\n$/);
    expect((await job('everywhere')).match(/^node\d +done$/gm)).toHaveLength(3);
    expect(await swarm.environment.command('logs', 'shop_tick')).toMatch(/version 2\n$/);
    expect((await swarm.up({ refresh: true })).changes).toEqual({ same: expect.any(Number) as number });
    expect(await swarm.health('tick')).toMatchObject({ state: 'complete', problems: [] });
    expect(await starts()).toEqual([1, 3]);
  });

  it('that fail are not repeated, and are an alarm until they complete', async () => {
    await swarm.onAll('touch /var/tmp/fail');
    await expect(job('tick')).rejects.toThrow(/shop_tick failed: node\d: task: non-zero exit \(3\)/);
    await machines.run(1, 'rm /var/tmp/fail');
    await machines.run(3, 'rm /var/tmp/fail');
    await expect(job('everywhere')).rejects.toThrow('shop_everywhere failed: node2: task: non-zero exit (1)');
    await expect(swarm.environment.command('status')).rejects.toThrow(
      /shop_tick: failed\n.*\n +last log lines:\n +version 2/,
    );
    expect(await swarm.alarms(/shop_tick/)).toMatch(/^job shop_tick: failed at .*exit \(3\)$/m);
    expect(await starts()).toEqual([2, 6]);
    await machines.run(2, 'rm /var/tmp/fail');
    await Promise.all([job('tick'), job('everywhere')]);
    expect(await swarm.alarms(/^ok/)).toBe('ok\n');
  });

  it('keep no more tasks than the history limit', async () => {
    await job('tick');
    expect(await machines.run(1, 'docker service ps --quiet shop_tick')).toHaveLength(5);
  });

  it('are changed only after their current run', async () => {
    await holdRun();
    shop.variables.VERSION = '3';
    let released: Promise<unknown> | undefined;
    const onMessage = (message: string): void => {
      if (message.includes('waiting for the run of shop_tick')) released ??= swarm.onAll('rm /var/tmp/hold');
    };
    await swarm.up({ onMessage });
    expect(await released).toBeDefined();
    expect(await swarm.noted('tick', 'end')).toHaveLength(5);
    expect(await swarm.health('tick')).toMatchObject({ state: 'complete' });
    expect(await starts()).toEqual([5, 9]);
  });

  it('can be stopped by a command', async () => {
    await holdRun();
    await job('tick', '--stop');
    expect(await swarm.onAll('docker ps --quiet --filter name=shop_tick')).toEqual([]);
    expect(await swarm.health('tick')).toMatchObject({ state: 'failed', problems: ['it was stopped by a command'] });
    await swarm.onAll('rm /var/tmp/hold');
  });

  it('whose time has passed without a timer are an alarm, and are skipped once a refresh has repaired it', async () => {
    await job('tick');
    await swarm.onAll('systemctl stop swarm-schedules-shop.{timer,service}');
    const due = Math.floor(Date.now() / 1000) - 3600;
    await machines.run(1, `docker service update --detach --label-add pulumi-swarm.run.due=${due} shop_tick`);
    expect(await swarm.health('tick')).toMatchObject({ state: 'overdue', problems: ['no manager has started it'] });
    expect(await swarm.alarms(/is missing/)).toMatch(/^job shop_tick: the run of .* is missing$/m);
    const { done } = await swarm.up({ refresh: true });
    expect(done.filter((one) => one.startsWith('update')).sort()).toEqual(
      NODES.map((number) => `update Scheduler node${number}/shop`),
    );
    await machines.run(1, 'systemctl start swarm-schedules-shop');
    expect(await swarm.alarms(/was missed/)).toMatch(/^job shop_tick: the run of .* was missed$/m);
    expect(await swarm.health('tick')).toMatchObject({
      state: 'missed',
      next: expect.stringMatching(/-02-29T/) as string,
    });
    expect(await starts()).toEqual([7, 9]);
  });

  it('are not started by off and on, and have their schedule again afterwards', async () => {
    await swarm.environment.command('off');
    const running = async (): Promise<string[]> =>
      (await lab(['status'], { LAB: 'schedules' })).match(/up, node\d/g) ?? [];
    expect(await lasting(running)).toEqual([]);
    machines.shell.renew();
    await machines.boot(...NODES);
    expect(await swarm.environment.command('on', '--verbose')).toMatch(/shop_tick +scheduled/);
    expect(await swarm.health('everywhere')).toMatchObject({ state: 'complete', next: expect.any(String) as string });
    expect(await starts()).toEqual([7, 9]);
  });

  it('have timers on the managers only, as these come and go, and none after down', async () => {
    swarm.managers = [2];
    await swarm.up();
    expect(await timers()).toEqual(['inactive', 'active', 'inactive']);
    swarm.managers = NODES;
    await swarm.up();
    expect(await timers()).toEqual(['active', 'active', 'active']);
    expect(await starts()).toEqual([7, 9]);
    succeed(await swarm.environment.destroy());
    expect(await swarm.onAll('find /etc/systemd /usr/local -name "swarm-schedules*"')).toEqual([]);
  });
});
