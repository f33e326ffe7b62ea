import * as fc from 'fast-check';
import { LogSorter } from '../../../command/services/log-sorter';
import type { LogOptions } from '../../../command/services/log-sources';
import { printLog } from '../../../command/services/logs';
import { endInterruption, ProgramFailure, quietlyInterruptible } from '../../../command/terminal/process';
import type { EngineApi } from '../../../core/docker/engine-api';
import { IncompleteLog, type LogLine } from '../../../core/docker/service-log';
import { releaseConfig } from '../../../core/swarm/releases/history';

const service = (stack: string, name: string) => ({
  ID: name,
  Spec: { Name: `${stack}_${name}`, Labels: { 'com.docker.stack.namespace': stack } },
});

/** Returns what is printed, and the exit status. @param logs by service; a leading year is the time of a line */
async function printed(
  name: string,
  logs: Record<string, () => AsyncGenerator<string>>,
  follow?: true,
  State = 'ready',
) {
  const api = {
    services: () => [service('shop', 'web'), service('shop', 'db'), service('blog', 'page')],
    nodes: () => [{ ID: 'n', Description: { Hostname: 'node1' }, Status: { State } }],
    tasks: () => [{ ID: 't', ServiceID: 'web', NodeID: 'n', Slot: 1 }],
    configs: () => [],
    async *serviceLog(id: string): AsyncGenerator<LogLine> {
      for await (const text of logs[id]?.() ?? [])
        yield { task: 't', node: 'n', text, time: /^\d{4}/.exec(text)?.[0].concat('-01-01T00:00:00.000000000Z') };
    },
  } as unknown as EngineApi;
  const lines: unknown[] = [];
  for (const stream of ['log', 'error'] as const)
    jest.spyOn(console, stream).mockImplementation((...said) => lines.push(said[0]));
  await printLog({ api }, name, { follow }, new AbortController().signal);
  const status = process.exitCode ?? 0;
  process.exitCode = 0;
  return [...lines, status];
}

const saying = (...steps: (string | (() => unknown))[]) =>
  async function* (): AsyncGenerator<string> {
    for (const step of steps) {
      if (typeof step === 'string') yield step;
      else await step();
    }
  };

it('the log of a stack names the service in each line, and that of a service does not', async () => {
  const logs = { web: saying('GET /'), db: saying('ready'), page: saying('other') };
  expect(await printed('shop', logs)).toEqual(['shop_db   node1 1  ready', 'shop_web  node1 1  GET /', 0]);
  expect(await printed('shop_web', logs)).toEqual(['node1 1  GET /', 0]);
});

describe('the label of a line', () => {
  const web = service('shop', 'web');
  const running = (Image: string) => ({ ContainerSpec: { Image } });

  /** Returns the printed lines. @param images of the listed tasks, by id @param ids of the tasks that print a line */
  async function linesOf(images: Record<string, string>, ids: string[], options: LogOptions = {}): Promise<unknown[]> {
    // Release 8 has left the service as it was.
    const configs = [6, 7, 8].map((number) => {
      const services = [{ ...web.Spec, Mode: {}, TaskTemplate: running(`web:${Math.min(number, 7)}`) }];
      const time = `2026-01-0${number}T12:00:00Z`;
      const { data, labels } = releaseConfig('shop', { number, time, waves: [], services });
      return { Version: { Index: number }, Spec: { Labels: labels, Data: data.toString('base64') } };
    });
    const api = {
      services: () => [web],
      nodes: () => [{ ID: 'n', Description: { Hostname: 'node1' }, Status: { State: 'ready' } }],
      tasks: () =>
        Object.entries(images).map(([ID, image]) => ({
          ID,
          ServiceID: 'web',
          NodeID: 'n',
          Slot: 1,
          CreatedAt: `2026-01-0${image.at(-1)}T11:59:00Z`,
          Spec: running(image),
        })),
      configs: () => configs,
      serviceLog: () => ids.map((task) => ({ task, node: 'n', text: 'GET /', time: '2026-01-31T12:00:00.123456789Z' })),
    } as unknown as EngineApi;
    const lines: unknown[] = [];
    jest.spyOn(console, 'log').mockImplementation((line) => lines.push(line));
    await printLog({ api }, 'shop_web', options, new AbortController().signal);
    return lines;
  }

  it('has the release that has started its task if a replica has run several, and the id of a task that is in none', async () => {
    expect(await linesOf({ a: 'web:6', b: 'web:7', broken9abc: 'web:8' }, ['a', 'b', 'broken9abc'])).toEqual([
      'node1 1 release 6    GET /',
      'node1 1 release 7    GET /',
      'node1 1 task broken  GET /',
    ]);
  });

  it('has no release if all tasks have the same, but marks a task that starts later', async () => {
    expect(await linesOf({ a: 'web:7', b: 'web:7' }, ['a', 'b', 'latest9abc'])).toEqual([
      'node1 1  GET /',
      'node1 1  GET /',
      'node1 task latest  GET /',
    ]);
  });

  it('follows the time with --timestamps', async () => {
    expect(await linesOf({ a: 'web:7' }, ['a'], { timestamps: true })).toEqual([
      '2026-01-31T12:00:00.123Z  node1 1  GET /',
    ]);
  });
});

it('with --follow, a quiet service does not block the others', async () => {
  let goOn: (value?: unknown) => unknown;
  const later = new Promise((resolve) => (goOn = resolve));
  const logs = { db: saying(() => later, 'second'), web: saying('first', () => goOn()) };
  expect(await printed('shop', logs, true)).toEqual(['shop_web  node1 1  first', 'shop_db   node1 1  second', 0]);
});

it('a service whose log cannot be read is named, and the others are printed', async () => {
  const logs = { db: saying(() => Promise.reject(new Error('no such driver'))), web: saying('GET /') };
  expect(await printed('shop', logs)).toEqual(['error: shop_db: no such driver', 'shop_web  node1 1  GET /', 1]);
});

it('a node that is down is named once, and not by its id', async () => {
  const logs = { web: saying(() => Promise.reject(new IncompleteLog('node k2j4h is not available'))) };
  expect(await printed('shop_web', logs, undefined, 'down')).toEqual([
    'error: the log lacks the lines of nodes that are down: node1',
    1,
  ]);
});

it.each([
  ['ends', () => Promise.resolve()],
  ['fails', () => Promise.reject(new Error('This operation was aborted'))],
])('work that %s after Ctrl-C has the status 130, and no message', async (_, end) => {
  const interrupted = quietlyInterruptible(() => {
    process.emit('SIGINT');
    return end();
  }).finally(endInterruption);
  await expect(interrupted).rejects.toEqual(new ProgramFailure(130));
});

it('an unknown name is answered with the stacks and services', async () => {
  await expect(printed('shp', {})).rejects.toThrow('use one of: blog, blog_page, shop, shop_db, shop_web');
});

describe('the order of time', () => {
  const wait = (ms: number) => () => jest.advanceTimersByTimeAsync(ms);
  const soFar = (): string[] => jest.mocked(console.log).mock.calls.map(([line]) => String(line).slice(-4));
  const expectSoFar =
    (...years: string[]) =>
    () => {
      expect(soFar()).toEqual(years);
    };

  beforeEach(() => jest.useFakeTimers({ now: new Date('2020-06-01') }));
  afterEach(() => jest.useRealTimers());

  it.each([undefined, true] as const)('holds across tasks and services (follow: %s)', async (follow) => {
    await printed('shop', { db: saying('2004', wait(600), '2001'), web: saying('2003', '2002') }, follow);
    expect(soFar()).toEqual(['2001', '2002', '2003', '2004']);
  });

  it('--follow prints the backlog when no more old lines arrive, and then new lines without that wait', async () => {
    const backlog = [wait(3000), '2002', wait(800), '2001', wait(800), '2021', expectSoFar(), wait(200)];
    const web = saying(...backlog, '2022', wait(200), expectSoFar('2001', '2002', '2021', '2022'));
    expect(await printed('shop_web', { web }, true)).toHaveLength(5);
  });

  it('--follow does not wait for ever for a busy node whose clock is slow', async () => {
    const years = Array<string>(60).fill('2001');
    const web = saying(...years.flatMap((year) => [year, wait(500)]), expectSoFar(...years));
    expect(await printed('shop_web', { web }, true)).toHaveLength(61);
  });

  it('a log that stalls or fails is printed as far as it has arrived', async () => {
    const web = saying('2002', '2001', wait(10_000), expectSoFar('2001', '2002'), '2003', () =>
      Promise.reject(new Error('incomplete')),
    );
    await expect(printed('shop_web', { web })).rejects.toThrow('incomplete');
    expect(soFar()).toEqual(['2001', '2002', '2003']);
  });

  it('a log that exceeds the memory limit is sorted too, and lines of the same time keep their order', async () => {
    const line = fc.record({ time: fc.nat(9).map(String), text: fc.string({ unit: 'binary' }) });
    await fc.assert(
      fc.property(fc.array(line, { maxLength: 1000, size: 'max' }), fc.nat(5000), (lines, limit) => {
        const sorter = new LogSorter(limit);
        for (const one of lines) sorter.add(one);
        const expected = lines.toSorted((one, other) => Number(one.time) - Number(other.time));
        expect([...sorter.sorted()]).toEqual(expected.map(({ text }) => text));
      }),
      { seed: 1, numRuns: 30 },
    );
  });
});
