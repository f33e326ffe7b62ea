import * as fs from 'node:fs';
import * as os from 'node:os';
import * as path from 'node:path';
import { readBytes, readSource } from '../../../core/read-text';

it('a file is read up to its limit, and refused from one byte more', () => {
  const folder = fs.mkdtempSync(path.join(os.tmpdir(), 'read-'));
  const [file, text] = [path.join(folder, 'a'), 'é'.repeat(1024 * 1024)];
  fs.writeFileSync(file, text);
  const atLimit = readSource(file);
  fs.appendFileSync(file, 'a');
  const beyond = readSource(file);
  fs.rmSync(folder, { recursive: true });
  expect([atLimit, beyond]).toEqual([{ text }, { failure: 'larger than the limit of 2 MB' }]);
});

it('an endless device is refused, and an empty one is read as empty', () => {
  expect(readBytes('/dev/zero')).toEqual({ failure: 'larger than the limit of 16 MB' });
  expect(readSource('/dev/null')).toEqual({ text: '' });
});
