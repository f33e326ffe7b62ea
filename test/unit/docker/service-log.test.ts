import * as fc from 'fast-check';
import { logLines, type LogLine } from '../../../core/docker/service-log';

const frame = (text: string, output = 1): Buffer => {
  const header = Buffer.alloc(8);
  header[0] = output;
  header.writeUInt32BE(Buffer.byteLength(text), 4);
  return Buffer.concat([header, Buffer.from(text)]);
};
const details = (task: string, node = 'n1'): string =>
  `com.docker.swarm.node.id=${node},com.docker.swarm.service.id=s,com.docker.swarm.task.id=${task}`;

async function linesIn(chunks: Buffer[]): Promise<LogLine[]> {
  async function* arriving(): AsyncGenerator<Buffer> {
    for (const chunk of chunks) yield await Promise.resolve(chunk);
  }
  const lines: LogLine[] = [];
  for await (const line of logLines(arriving())) lines.push(line);
  return lines;
}

const LOG = Buffer.concat([
  frame(`${details('t1')} listening on port 80\n`),
  frame(`${details('t2', 'n2')} a=b, c = d \r\n`, 2),
  frame(`${details('t1')} half of `),
  frame(`${details('t2', 'n2')} \n`),
  frame(`${details('t1')} a líne\n`),
  frame(`${details('t2', 'n2')} without an end`),
]);
const LINES = [
  { task: 't1', node: 'n1', text: 'listening on port 80' },
  { task: 't2', node: 'n2', text: 'a=b, c = d ' },
  { task: 't2', node: 'n2', text: '' },
  { task: 't1', node: 'n1', text: 'half of a líne' },
  { task: 't2', node: 'n2', text: 'without an end' },
];

test('each log line comes with its task and node, however the log is cut into pieces', async () => {
  await fc.assert(
    fc.property(fc.array(fc.nat(LOG.length), { maxLength: 12 }), async (cuts) => {
      const places = [0, ...cuts.sort((one, other) => one - other), LOG.length];
      const pieces = places.slice(1).map((end, index) => LOG.subarray(places[index], end));
      expect(await linesIn(pieces)).toEqual(LINES);
    }),
    { seed: 1, numRuns: 100 },
  );
});

test('the log of a service with a terminal is plain text without frames', async () => {
  expect(await linesIn([Buffer.from('one\r\ntw'), Buffer.from('o\r\nthree')])).toEqual([
    { text: 'one' },
    { text: 'two' },
    { text: 'three' },
  ]);
});

it('reading a log fails if the engine reports that a part of it is missing', async () => {
  const error = frame('Error grabbing logs: node n2 is not available\n', 3);
  await expect(linesIn([LOG, error])).rejects.toThrow(/^the log is incomplete: .*n2 is not available$/);
});

it('lacks nothing if the engine only misses tasks that never had a node', async () => {
  const reasons = 'task a1 has not been scheduled, task b2 has not been scheduled';
  const warning = (more: string): Buffer =>
    frame(
      `warning: incomplete log stream. some logs could not be retrieved for the following reasons: ${more}${reasons}\n`,
      3,
    );
  expect(await linesIn([LOG, warning('')])).toEqual(LINES);
  await expect(linesIn([LOG, warning('node n2 is not available, ')])).rejects.toThrow('the log is incomplete');
});

it('a line has the time of its first piece, also with a terminal', async () => {
  const [time, later] = ['2026-01-31T12:00:00.000000001Z', '2026-01-31T12:00:01.000000000Z'];
  const pieces = [frame(`${time} ${details('t1')} half of `), frame(`${later} ${details('t1')} a line\n`)];
  expect(await linesIn(pieces)).toEqual([{ task: 't1', node: 'n1', time, text: 'half of a line' }]);
  expect(await linesIn([Buffer.from(`${time} one\r\n${later} two`)])).toEqual([
    { time, text: 'one' },
    { time: later, text: 'two' },
  ]);
});
