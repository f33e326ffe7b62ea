import * as fs from 'node:fs';
import * as os from 'node:os';
import * as path from 'node:path';
import { decodeText, readBytes, readSource } from '../../../core/read-text';

it('a file is read up to its limit, and refused from one byte more', () => {
  const folder = fs.mkdtempSync(path.join(os.tmpdir(), 'read-'));
  const [file, text] = [path.join(folder, 'a'), 'é'.repeat(1024 * 1024)];
  fs.writeFileSync(file, text);
  const atLimit = readSource(file);
  fs.appendFileSync(file, 'a');
  const beyond = readSource(file);
  fs.rmSync(folder, { recursive: true });
  expect([atLimit, beyond]).toEqual([{ text }, { failure: 'larger than the limit of 2 MB', kind: 'too large' }]);
});

it('an endless device is refused, and an empty one is read as empty', () => {
  expect(readBytes('/dev/zero')).toEqual({ failure: 'larger than the limit of 16 MB', kind: 'too large' });
  expect(readSource('/dev/null')).toEqual({ text: '' });
});

const TEXT = 'name: Zoë\r\n';

it.each([TEXT, `\uFEFF${TEXT}`])('UTF-8 is read alike with and without a byte-order mark: %j', (saved) => {
  expect(decodeText(Buffer.from(saved))).toEqual({ text: TEXT });
});

it.each([
  ['Windows-1252', Buffer.from(TEXT, 'latin1')],
  ['UTF-16', Buffer.from(`\uFEFF${TEXT}`, 'utf16le')],
  ['UTF-16 without its mark', Buffer.from('name: Zoe', 'utf16le')],
  ['UTF-8 that was cut off in a character', Buffer.from('Zoë').subarray(0, 3)],
])('%s is refused with the cause', (_, bytes) => {
  expect(decodeText(bytes)).toEqual({ failure: 'not UTF-8 text; save it with that encoding' });
});
