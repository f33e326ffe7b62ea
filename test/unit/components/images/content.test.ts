import { once } from 'node:events';
import fs from 'node:fs';
import { createServer } from 'node:net';
import * as os from 'node:os';
import * as path from 'node:path';
import * as fc from 'fast-check';
import {
  contentTag,
  readContext,
  type ContextFile,
  type ImageContent,
} from '../../../../core/docker/build/build-context';

jest.mock('node:fs', () => {
  const real = jest.requireActual<typeof fs>('node:fs');
  return { ...real, lstatSync: jest.fn(real.lstatSync), openSync: jest.fn(real.openSync) };
});

let folder: string;
beforeEach(() => {
  folder = fs.mkdtempSync(path.join(os.tmpdir(), 'context-'));
  write('Dockerfile', 'FROM scratch\nCOPY . /\n');
  write('www/index.html', 'It works');
  write('www/cgi-bin/lbtest', '#!/bin/sh\n');
});
afterEach(() => {
  fs.rmSync(folder, { recursive: true });
});

function write(name: string, text: string): void {
  const file = path.join(folder, name);
  fs.mkdirSync(path.dirname(file), { recursive: true });
  fs.writeFileSync(file, text);
}

const sent = (dockerfile = 'Dockerfile'): string[] =>
  readContext(folder, dockerfile)
    .files.map((file) => file.path)
    .sort();
const tag = (): string =>
  contentTag({ ...readContext(folder, 'Dockerfile'), args: {}, platforms: ['linux/amd64', 'linux/arm64'] });

describe('the build context that is sent to an engine', () => {
  it('has every file of the folder', () => {
    expect(sent()).toEqual(['Dockerfile', 'www/cgi-bin/lbtest', 'www/index.html']);
  });

  it('lacks what .dockerignore names, unless a rule includes it again', () => {
    write('.dockerignore', '# all but one\nwww\n!www/index.html\n');
    expect(sent()).toEqual(['.dockerignore', 'Dockerfile', 'www/index.html']);
    write('.dockerignore', '**/lbtest\n.dockerignore\nWWW\n');
    expect(sent()).toEqual(['Dockerfile', 'www/index.html']);
  });

  it('follows an exception in .dockerignore that has blanks around it', () => {
    write('.dockerignore', 'www\n !www/index.html \r\n');
    expect(sent()).toEqual(['.dockerignore', 'Dockerfile', 'www/index.html']);
  });

  it('follows the Dockerfile’s own ignore file, if it has one', () => {
    write('.dockerignore', 'Dockerfile*\n');
    write('Dockerfile.small', 'FROM scratch\n');
    write('Dockerfile.small.dockerignore', '.dockerignore\nDockerfile*\nwww\n');
    expect(sent('Dockerfile.small')).toEqual([]);
    expect(sent()).toEqual(['.dockerignore', 'www/cgi-bin/lbtest', 'www/index.html']);
  });

  it('has links as links, and no special files', async () => {
    const socket = createServer().listen(path.join(folder, 'www/socket'));
    await once(socket, 'listening');
    fs.symlinkSync('/etc/passwd', path.join(folder, 'www/link'));
    fs.symlinkSync('nowhere', path.join(folder, 'www/dangling'));
    const { files } = readContext(folder, 'Dockerfile');
    socket.close();
    expect(files.filter(({ kind }) => kind === 'link').map((file) => file.path)).toEqual(['www/dangling', 'www/link']);
    expect(files.map((file) => file.path)).not.toContain('www/socket');
  });
});

describe('the tag of an image', () => {
  it('stays the same while none of its inputs changes', () => {
    const before = tag();
    expect(before).toMatch(/^[0-9a-f]{16}$/);
    fs.utimesSync(path.join(folder, 'www/index.html'), 0, 0);
    expect(tag()).toBe(before);
  });

  it.each<[string, () => void]>([
    [
      'a file’s content',
      () => {
        write('www/index.html', 'It works!');
      },
    ],
    [
      'a file’s name',
      () => {
        fs.renameSync(path.join(folder, 'www/index.html'), path.join(folder, 'www/index.htm'));
      },
    ],
    [
      'a file’s permissions',
      () => {
        fs.chmodSync(path.join(folder, 'www/cgi-bin/lbtest'), 0o755);
      },
    ],
    [
      'the Dockerfile',
      () => {
        write('Dockerfile', 'FROM scratch\n');
      },
    ],
    [
      'a file more',
      () => {
        write('www/more', '');
      },
    ],
  ])('changes with %s', (_, change) => {
    const before = tag();
    change();
    expect(tag()).not.toBe(before);
  });

  it('changes with the Dockerfile also where .dockerignore names it', () => {
    write('.dockerignore', 'Dockerfile\n');
    const before = tag();
    write('Dockerfile', 'FROM busybox\n');
    expect(tag()).not.toBe(before);
  });

  it('does not change with files that are ignored', () => {
    write('.dockerignore', 'notes\n');
    const before = tag();
    write('notes/today', 'nothing');
    expect(tag()).toBe(before);
  });

  it('is that of 0.2.0 on Linux, also with the permissions that macOS gives a link', () => {
    fs.symlinkSync('www', path.join(folder, 'A'));
    expect(tag()).toBe('686ca7c0b6dce848');
    const link = fs.lstatSync(path.join(folder, 'A'));
    jest.mocked(fs.lstatSync).mockReturnValueOnce(Object.assign(link, { mode: link.mode & ~0o022 }));
    expect(tag()).toBe('686ca7c0b6dce848');
  });

  it('does not change with what git doesn’t keep: empty folders, their permissions, and those to write', () => {
    const before = tag();
    fs.mkdirSync(path.join(folder, 'uploads'));
    fs.chmodSync(path.join(folder, 'www'), 0o777);
    fs.chmodSync(path.join(folder, 'www/index.html'), 0o666);
    expect(tag()).toBe(before);
  });

  it('needs only the changed files of a large context, even if they keep their size and time', () => {
    const cache = jest.replaceProperty(process, 'env', { ...process.env, SWARM_CACHE: path.join(folder, 'cache') });
    const clock = jest.spyOn(Date, 'now').mockReturnValue(Date.now() + 60_000);
    const writePage = (text: string): void => {
      write('page', text);
      fs.utimesSync(path.join(folder, 'page'), 0, 0);
    };
    writePage('one');
    write('large', 'x'.repeat(11e6));
    const before = tag();
    writePage('two');
    jest.mocked(fs.openSync).mockClear();
    const after = tag();
    const opened = jest.mocked(fs.openSync).mock.calls.map(([file]) => path.relative(folder, String(file)));
    cache.restore();
    clock.mockRestore();
    expect(after).not.toBe(before);
    expect(opened.filter((file) => !/^(Dockerfile|\.\.)/.test(file))).toEqual(['page']);
  });

  const name = fc.string({ minLength: 1, maxLength: 3 });
  const file = fc.record({
    path: name,
    kind: fc.constantFrom('file' as const, 'link' as const),
    mode: fc.constantFrom(0o644, 0o755),
    digest: name,
  });
  const content: fc.Arbitrary<ImageContent> = fc.record({
    files: fc.uniqueArray(file, { selector: (one) => one.path, maxLength: 4 }),
    dockerfile: name,
    args: fc.dictionary(name, name, { maxKeys: 3 }),
    platforms: fc.uniqueArray(name, { maxLength: 3 }),
  });

  it('does not depend on the order in which anything is listed', async () => {
    await fc.assert(
      fc.property(content, (one) => {
        const reversed = {
          ...one,
          files: [...one.files].reverse(),
          args: Object.fromEntries(Object.entries(one.args).reverse()),
          platforms: [...one.platforms].reverse(),
        };
        expect(contentTag(reversed)).toBe(contentTag(one));
      }),
    );
  });

  const withFirstFile = (one: ImageContent, change: Partial<ContextFile>): ImageContent => ({
    ...one,
    files: one.files.map((old, index) => (index === 0 ? { ...old, ...change } : old)),
  });

  // No generated name has more than three characters.
  it.each<[string, (one: ImageContent) => ImageContent]>([
    ['the path of a file', (one) => withFirstFile(one, { path: 'other' })],
    ['the kind of a file', (one) => withFirstFile(one, { kind: one.files[0]?.kind === 'file' ? 'link' : 'file' })],
    ['the mode of a file', (one) => withFirstFile(one, { mode: 0o600 })],
    ['the digest of a file', (one) => withFirstFile(one, { digest: 'other' })],
    ['the number of files', (one) => ({ ...one, files: one.files.slice(1) })],
    ['the Dockerfile', (one) => ({ ...one, dockerfile: 'other' })],
    ['the value of an argument', (one) => ({ ...one, args: { ...one.args, FIXED: 'other' } })],
    ['the number of arguments', (one) => ({ ...one, args: { ...one.args, other: '' } })],
    ['the platforms', (one) => ({ ...one, platforms: [...one.platforms, 'other'] })],
    ['a setting', (one) => ({ ...one, settings: { target: 'other' } })],
  ])('differs if only %s differs', async (_, change) => {
    await fc.assert(
      fc.property(content, (any) => {
        fc.pre(any.files.length > 0);
        const one = { ...any, args: { ...any.args, FIXED: '' } };
        expect(contentTag(change(one))).not.toBe(contentTag(one));
      }),
    );
  });
});

it('a Dockerfile with a byte-order mark has the tag that 0.5.0 gave it', () => {
  fs.rmSync(path.join(folder, 'www'), { recursive: true });
  write('Dockerfile', '\uFEFFFROM scratch\r\n');
  fs.chmodSync(path.join(folder, 'Dockerfile'), 0o644);
  expect(contentTag({ ...readContext(folder, 'Dockerfile'), args: {}, platforms: [] })).toBe('81552fc9ca55e806');
});
