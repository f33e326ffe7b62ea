import * as fc from 'fast-check';
import { decodeText } from '../../../core/text/text-encoding';

const TEXT = 'name: Grüße\r\n';
const utf16 = Buffer.from(`\uFEFF${TEXT}`, 'utf16le');

test.each([
  ['UTF-8', Buffer.from(TEXT)],
  ['UTF-8 with a byte-order mark', Buffer.from(`\uFEFF${TEXT}`)],
  ['UTF-16, little-endian', utf16],
  ['UTF-16, big-endian', Buffer.from(utf16).swap16()],
])('text in %s is read, and written back unchanged', (_encoding, bytes) => {
  const decoded = decodeText(bytes);
  expect(decoded?.text).toBe(TEXT);
  expect(decoded?.encode(TEXT)).toEqual(bytes);
});

test.each([
  ['Windows-1252', Buffer.from(TEXT, 'latin1')],
  ['UTF-16 without its mark', Buffer.from(TEXT, 'utf16le')],
  ['UTF-16 that was cut off', utf16.subarray(0, 9)],
])('%s is refused instead of guessing its encoding', (_encoding, bytes) => {
  expect(decodeText(bytes)).toBeUndefined();
});

test('any text that is read is written back byte for byte', () => {
  const check = (bytes: Uint8Array): void => {
    const decoded = decodeText(Buffer.from(bytes));
    // Node.js writes half a character, which UTF-16 files may hold, as another one.
    const isWhole = !/\p{Surrogate}/u.test(decoded?.text ?? '');
    if (decoded && isWhole) expect(decoded.encode(decoded.text)).toEqual(Buffer.from(bytes));
  };
  fc.assert(fc.property(fc.uint8Array({ maxLength: 40 }), check), { seed: 1, numRuns: 500 });
});
