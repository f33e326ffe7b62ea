import { printLog } from '../../../command/services/logs';
import type { EngineApi } from '../../../core/docker/engine-api';
import type { LogLine } from '../../../core/docker/service-log';

const service = (stack: string, name: string) => ({
  ID: name,
  Spec: { Name: `${stack}_${name}`, Labels: { 'com.docker.stack.namespace': stack } },
});

/** Returns what is printed, and the exit status. @param logs by service */
async function printed(name: string, logs: Record<string, () => AsyncGenerator<string>>, follow?: true) {
  const api = {
    services: () => [service('shop', 'web'), service('shop', 'db'), service('blog', 'page')],
    nodes: () => [{ ID: 'n', Description: { Hostname: 'node1' }, Status: { State: 'ready' } }],
    tasks: () => [{ ID: 't', NodeID: 'n', Slot: 1 }],
    async *serviceLog(id: string): AsyncGenerator<LogLine> {
      for await (const text of logs[id]?.() ?? []) yield { task: 't', node: 'n', text };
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

it('an unknown name is answered with the stacks and services', async () => {
  await expect(printed('shp', {})).rejects.toThrow('use one of: blog, blog_page, shop, shop_db, shop_web');
});
