/** A builder's copy of a build context, through a real SSH server, with the real scripts and tar. */
import { randomBytes } from 'node:crypto';
import * as fs from 'node:fs';
import * as os from 'node:os';
import * as path from 'node:path';
import * as fc from 'fast-check';
import { readEntries } from '../../../../core/docker/build/build-context';
import { tagOfSource } from '../../../../core/docker/build/image-source';
import { ConnectionPool } from '../../../../core/ssh/pool';
import { type SshConnection } from '../../../../core/ssh/session';
import { assertUnchanged } from '../../../../operations/images/build';
import { parseCopy, removeContexts, sendContext } from '../../../../operations/images/context';
import { pipe } from '../../../../operations/images/streams';
import { SshServer } from '../../../unit/ssh/server';

const ODD_NAMES = ['--checkpoint=1', 'a b\nc', 'back\\slash', 'ü'.repeat(100), 'f 644 x'];
const limits = { signal: new AbortController().signal, seconds: 60 };
let folder: string;
let context: string;
let server: SshServer;
let pool: ConnectionPool;
let ssh: SshConnection;

const write = (place: string, content: string | Buffer = place, mode = 0o750): void => {
  fs.mkdirSync(path.dirname(path.join(context, place)), { recursive: true });
  fs.writeFileSync(path.join(context, place), content, { mode });
};
const send = () => sendContext(ssh, { context, dockerfile: 'Dockerfile', repository: 'localhost:0/web' }, limits);

beforeEach(async () => {
  folder = fs.mkdtempSync(path.join(os.tmpdir(), 'context-copy-'));
  context = path.join(folder, 'my context');
  write('Dockerfile');
  // A user who isn't root, whose copies are in the home folder.
  write('../programs/id', '#!/bin/sh\necho 1000\n');
  write('../programs/sh', `#!/bin/sh\nHOME=${folder}/home exec /bin/sh "$@"\n`);
  server = await new SshServer({ programs: path.join(folder, 'programs') }).start();
  pool = new ConnectionPool();
  ssh = await pool.get('node1', server.connection);
});
afterEach(async () => {
  await pool.close();
  await server.stop();
  fs.rmSync(folder, { recursive: true });
});

it('has modes, links and empty folders, but no ignored files, and nobody else can read it', async () => {
  for (const name of ['.env', ...ODD_NAMES]) write(name);
  write('.dockerignore', '.*\nDockerfile\n');
  fs.mkdirSync(path.join(context, 'empty'));
  fs.symlinkSync('.env', path.join(context, 'link'));
  const { folder: copy } = await send();
  expect(fs.readdirSync(copy).sort()).toEqual([...ODD_NAMES, 'empty', 'link'].sort());
  expect(readEntries(copy, 'Dockerfile')).toEqual(readEntries(context, 'Dockerfile'));
  expect(fs.statSync(path.join(folder, 'home/.cache/pulumi-swarm/contexts')).mode & 0o777).toBe(0o700);
  expect((await send()).bytes).toBe(0);
});

it('is removed with its repository, and with no other', async () => {
  const { folder: copy } = await send();
  await removeContexts(ssh, ['localhost:0/we', 'localhost:0/web-2'], limits.signal);
  expect(fs.existsSync(copy)).toBe(true);
  await removeContexts(ssh, ['localhost:0/web'], limits.signal);
  expect(fs.readdirSync(path.dirname(copy))).toEqual([]);
});

it('gets only the changed files, each with a new time even if its own is the same', async () => {
  const writePage = (text: string): void => {
    write('www/page', text);
    fs.utimesSync(path.join(context, 'www/page'), 0, 0);
  };
  write('www/large', randomBytes(1e6));
  writePage('one');
  const first = await send();
  const timeOfPage = (): number => fs.statSync(path.join(first.folder, 'www/page')).mtimeMs;
  const before = timeOfPage();
  writePage('two');
  expect(first.bytes).toBeGreaterThan(1e6);
  expect((await send()).bytes).toBeLessThan(1000);
  expect(fs.readFileSync(path.join(first.folder, 'www/page'), 'utf8')).toBe('two');
  expect(timeOfPage()).toBeGreaterThan(before);
});

it('equals the context after any change, and nothing is written through a link that became a folder', async () => {
  const outside = fs.mkdtempSync(path.join(folder, 'outside-'));
  const name = fc.constantFrom('a', 'b', 'c d');
  const leaf = fc.constantFrom('text', 'other text', 'program', 'link');
  const tree = fc.dictionary(name, fc.oneof(leaf, fc.dictionary(name, fc.oneof(leaf, fc.dictionary(name, leaf)))));
  const make = (place: string, content: string | object): void => {
    if (content === 'link') fs.symlinkSync(outside, path.join(context, place));
    else if (typeof content === 'string')
      write(place, content.replace('program', 'text'), content === 'program' ? 0o755 : 0o644);
    else {
      fs.mkdirSync(path.join(context, place), { mode: 'a' in content ? 0o700 : 0o755 });
      for (const [below, inner] of Object.entries(content)) make(`${place}/${below}`, inner as string | object);
    }
  };
  await fc.assert(
    fc.property(tree, async (files) => {
      fs.rmSync(path.join(context, 'files'), { recursive: true, force: true });
      make('files', files);
      expect(readEntries((await send()).folder, 'Dockerfile')).toEqual(readEntries(context, 'Dockerfile'));
      expect(fs.readdirSync(outside)).toEqual([]);
    }),
    { seed: 1, numRuns: 20, endOnFailure: true },
  );
});

it('is hashed by the builder only where it has changed, also by hand', async () => {
  write('../programs/sha256sum', `#!/bin/sh\necho "$@" >>${folder}/hashed\nexec /usr/bin/sha256sum "$@"\n`);
  write('page', 'one');
  await send();
  const { folder: copy } = await send();
  fs.rmSync(path.join(folder, 'hashed'));
  fs.writeFileSync(path.join(copy, 'page'), 'two');
  await send();
  expect(fs.readFileSync(path.join(folder, 'hashed'), 'utf8')).toBe('-z ./page\n');
  expect(fs.readFileSync(path.join(copy, 'page'), 'utf8')).toBe('one');
});

it.each(['comm', 'cut'])('trusts no old digest if %s fails on the builder', async (program) => {
  write('page', 'one');
  await send();
  write('page', 'two');
  const { folder: copy } = await send();
  write('page', 'one');
  write(`../programs/${program}`, '#!/bin/sh\nexit 1\n');
  await send();
  expect(fs.readFileSync(path.join(copy, 'page'), 'utf8')).toBe('one');
});

it('is removed when no build has used it for 30 days', async () => {
  const other = await sendContext(ssh, { context, dockerfile: 'Dockerfile', repository: 'localhost:0/old' }, limits);
  await send();
  expect(fs.existsSync(other.folder)).toBe(true);
  const longAgo = new Date(Date.now() - 32 * 86_400_000);
  fs.utimesSync(other.folder, longAgo, longAgo);
  await send();
  expect(fs.existsSync(other.folder)).toBe(false);
});

it('is not built if files have changed since the tag was made', () => {
  const build = { context, image: `localhost:0/web:${tagOfSource({ context })}` };
  assertUnchanged(build);
  write('late');
  expect(() => {
    assertUnchanged(build);
  }).toThrow('its files have changed during this run; the newest is');
});

it('ends a transfer whose input fails, or whose time is up', async () => {
  async function* failing(): AsyncGenerator<Buffer> {
    yield Buffer.from('part');
    await Promise.reject(new Error('unreadable'));
  }
  const step = 'receiving';
  await expect(pipe(ssh, 'cat', { ...limits, step, input: failing() })).rejects.toThrow(
    'node1: receiving failed: unreadable',
  );
  await expect(pipe(ssh, 'sleep 2', { ...limits, step, input: [], seconds: 0.2 })).rejects.toThrow(
    'raise limits.installSeconds',
  );
});

it('is read from any output without an exception, and has no entry without a path', async () => {
  const field = fc.oneof(fc.string(), fc.constantFrom('f 644 a', 'l 777 b', 'd 9 c', `${'a'.repeat(64)}  ./a`, ''));
  await fc.assert(
    fc.property(fc.array(field), (fields) => !parseCopy(fields.join('\0')).entries.has('')),
    { seed: 1 },
  );
});
