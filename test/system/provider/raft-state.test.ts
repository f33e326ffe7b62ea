/** What is read from a manager's own files, on a log that etcd's code has written. */
import { execFileSync } from 'node:child_process';
import * as fs from 'node:fs';
import * as os from 'node:os';
import * as path from 'node:path';
import script from '../../../provider/resources/cluster/raft-state.sh';

/** Three entries from 1001 on, the last of which is committed; without the zeros that the file goes on with. */
const LOG = `
BAAAAAAAAIQIBBAAAAAAABIAAAAAAACGCAEQg4yNgwMaCG1ldGFkYXRhAAAAAAAADgAAAAAAAIIIBRD5xKOMBxoECAAQAAAAFwAAAAAAAIEIAhDrv69e
Gg4IABADGOkHIgXAXLEyTwAaAAAAAAAAhggDEL7ejaIFGhAIAxCQ5NCyh9Ou7v4BGOgHAAAAAAAAGAAAAAAAAAAIAhDTj4n7BBoOCAAQAxjqByIFnb8r
/FAaAAAAAAAAhggDEM2b37QIGhAIAxCQ5NCyh9Ou7v4BGOkHAAAAAAAAGAAAAAAAAAAIAhC6y4XdCxoOCAAQAxjrByIFZwKkFDUaAAAAAAAAhggDEIGg
xpAEGhAIAxCQ5NCyh9Ou7v4BGOoH`;

describe('the raft files of a manager', () => {
  let root: string;
  const write = (file: string, content: string | Buffer): void => {
    const place = path.join(root, 'swarm', file);
    fs.mkdirSync(path.dirname(place), { recursive: true });
    fs.writeFileSync(place, content);
  };
  const read = (): string => execFileSync('sh', { input: `ROOT='${root}'\n${script}`, encoding: 'utf8' });
  beforeEach(() => {
    root = fs.mkdtempSync(path.join(os.tmpdir(), 'raft-'));
    write('certificates/swarm-node.key', '-----BEGIN PRIVATE KEY-----\n');
    const log = Buffer.concat([Buffer.from(LOG, 'base64'), Buffer.alloc(4096)]);
    write('raft/wal-v3-encrypted/0000000000000001-00000000000003e9.wal', log);
    write('raft/wal-v3-encrypted/0000000000000000-0000000000000000.wal', Buffer.alloc(4096));
  });
  afterEach(() => {
    fs.rmSync(root, { recursive: true });
  });

  it('give the committed index of its log', () => {
    expect(read()).toBe('commit=1002\n');
  });

  it('show whether they are encrypted by autolock', () => {
    write('certificates/swarm-node.key', '-----BEGIN ENCRYPTED PRIVATE KEY-----\n');
    expect(read()).toBe('autolock=yes\ncommit=1002\n');
  });
});
