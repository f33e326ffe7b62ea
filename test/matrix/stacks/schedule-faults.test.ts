/** A job of every minute on three real managers, while they lose power. */
import { setTimeout as pause } from 'node:timers/promises';
import { lasting } from '../../support/reliability';
import { NODES, ScheduledSwarm, untilSecond } from '../../support/labs/scheduled-swarm';

/** Shows whether a timer or swarm has started a task, and whether a node counted as down. */
const EVIDENCE = `journalctl --quiet -o short-iso -u swarm-schedules-shop
  journalctl --quiet -o short-iso -u docker --grep 'heartbeat|session failed|elected leader'
  docker ps --all --filter name=shop_tick --format "$(hostname) {{.CreatedAt}} {{.Names}}"`;

describe('a job of every minute', () => {
  const swarm = new ScheduledSwarm('everyminute', '10.161.0');
  const { machines } = swarm;
  /** Its first time, in seconds since 1970. */
  let first: number;

  const leader = async (): Promise<number> => {
    const nodes = await machines.run(1, "docker node ls --format '{{.Hostname}} {{.ManagerStatus}}'");
    return Number(/node(\d) Leader/.exec(nodes.join())?.[1]);
  };
  const otherThan = (number: number): number[] => NODES.filter((one) => one !== number);
  /** Sets the availability of nodes, through the first of them. Paused nodes get no new tasks. */
  const set = async (availability: 'pause' | 'active', numbers: number[]): Promise<void> => {
    const updates = numbers.map((number) => `docker node update --availability ${availability} node${number}`);
    await machines.run(numbers[0] ?? 1, updates.join(' && '));
  };
  const bootAgain = async (number: number): Promise<void> => {
    await machines.boot(number);
    const list = "docker node ls --format '{{.Status}} {{.ManagerStatus}}' 2>&1 || true";
    const unready = async (): Promise<string[]> =>
      (await machines.run(number, list)).filter((line) => !/^Ready (Leader|Reachable)$/.test(line));
    expect(await lasting(unready)).toEqual([]);
  };

  /** Waits for late runs, and checks that each minute so far has had one. @returns the seconds by which each was late */
  const delays = async (): Promise<number[]> => {
    let [starts, minutes]: [number[], number] = [[], 0];
    await lasting(async () => {
      starts = await swarm.noted('tick');
      minutes = Math.ceil((Date.now() / 1000 - first) / 60);
      return starts.length < minutes ? ['a run is late'] : [];
    });
    const late = starts.map((time, index) => time - first - index * 60);
    process.stderr.write(`  seconds late: ${late.join(' ')}\n`);
    const early = late.filter((seconds) => seconds < 0);
    if (starts.length !== minutes || early.length > 0)
      process.stderr.write(`${(await swarm.onAll(EVIDENCE)).join('\n')}\n`);
    expect(starts).toHaveLength(minutes);
    expect(early).toEqual([]);
    return late;
  };

  beforeAll(async () => {
    await swarm.begin();
    swarm.shop.services.tick.schedule = '* * * * *';
    await untilSecond(1);
    await swarm.up();
    first = Date.parse((await swarm.health('tick'))?.next ?? '') / 1000;
    await untilSecond(0);
  });
  afterAll(() => swarm.end());

  it('runs once, within seconds, although each manager has a timer', async () => {
    await untilSecond(45);
    expect(Math.max(...(await delays()))).toBeLessThan(20);
  });

  it('runs once a minute, late at worst, when the leader is killed just before its time', async () => {
    const killed = await leader();
    await untilSecond(57);
    await machines.off(killed);
    await pause(90_000);
    await bootAgain(killed);
    await delays();
  });

  it('is not run twice when the leader is killed just after it has started the run', async () => {
    const killed = await leader();
    await set('pause', [killed]);
    await untilSecond(58);
    await machines.run(killed, 'timeout 30 journalctl -fn0 -o cat -u swarm-schedules-shop | grep -m1 started');
    await machines.off(killed);
    await pause(90_000);
    await bootAgain(killed);
    await set('active', [killed]);
    await delays();
  });

  it('runs elsewhere if swarm has given its task to a node that has just lost power', async () => {
    const survivor = await leader();
    const [killed = 0] = otherThan(survivor);
    // Swarm has to take the node for Ready until a timer has started the run, which may be late. It does so for three
    // heartbeats. A node learns of the longer period at its next heartbeat.
    await machines.run(survivor, 'docker swarm update --dispatcher-heartbeat 15s && sleep 6');
    await set('pause', otherThan(killed));
    await untilSecond(56);
    await machines.off(killed);
    await untilSecond(8);
    const tasks = "docker service ps --filter desired-state=running --format '{{.Node}} {{.CurrentState}}' shop_tick";
    const unassigned = async (): Promise<string[]> => {
      const seen = (await machines.run(survivor, tasks)).join();
      return seen.includes(`node${killed} Assigned`) ? [] : [seen];
    };
    expect(await lasting(unassigned, 30)).toEqual([]);
    await set('active', otherThan(killed));
    // A node that returns just as the next run ends may repeat it (core/swarm/schedules/marks.ts), so it boots after that run's time.
    await untilSecond(5);
    await bootAgain(killed);
    await delays();
    const journal = await swarm.onAll('journalctl -o cat -u swarm-schedules-shop');
    expect(journal).toContain(`shop_tick: started again: node${killed} went down before the job began`);
  });

  it('waits for a run that is still going on at the next time', async () => {
    const { length: before } = await swarm.noted('tick');
    await untilSecond(55);
    await swarm.onAll('touch /var/tmp/hold');
    await pause(90_000);
    await swarm.onAll('rm /var/tmp/hold');
    expect(Math.max(...(await delays()).slice(before))).toBeGreaterThan(20);
    const [starts, ends] = [await swarm.noted('tick'), await swarm.noted('tick', 'end')];
    expect(starts.slice(1).filter((start, index) => start < (ends[index] ?? Infinity))).toEqual([]);
    expect(await swarm.health('tick')).toMatchObject({ state: 'complete', problems: [] });
  });
});
