/** Keys of package repositories. The key in these tests was made with gpg, which says that this is its fingerprint. */
import { readFileSync } from 'node:fs';
import * as path from 'node:path';
import * as fc from 'fast-check';
import { binaryKey, canonicalFingerprint, fingerprintsOf, keyRefusal } from '../../../core/openpgp';

const FINGERPRINT = 'D4E822C3AAFAEFB2D6DBFA8C5062272DDD8E9CDC';
const armored = readFileSync(path.join(__dirname, '../../support/hosts/repository-key.asc'));

describe('a key file', () => {
  it('has the fingerprint that gpg says it has, armored or not', () => {
    expect(fingerprintsOf(armored)).toEqual([FINGERPRINT]);
    expect(fingerprintsOf(binaryKey(armored))).toEqual([FINGERPRINT]);
  });

  it('is found by a fingerprint in any spelling', () => {
    expect(canonicalFingerprint('d4e8 22c3 aafa efb2 d6db  fa8c 5062 272d dd8e 9cdc')).toBe(FINGERPRINT);
    expect(canonicalFingerprint('5062272DDD8E9CDC')).toBeUndefined();
  });

  it('is not trusted with another fingerprint', () => {
    expect(keyRefusal(armored, FINGERPRINT)).toBeUndefined();
    expect(keyRefusal(armored, '0'.repeat(40))).toBe(`has the fingerprint ${FINGERPRINT}, not ${'0'.repeat(40)}`);
  });

  it('is not trusted when a second key hides behind the right one', () => {
    const other = Buffer.from(binaryKey(armored));
    // A byte of the creation time.
    other[6] = (other[6] ?? 0) ^ 1;
    const both = Buffer.concat([binaryKey(armored), other]);
    expect(fingerprintsOf(both)).toHaveLength(2);
    expect(keyRefusal(both, FINGERPRINT)).toMatch(/^has the fingerprint (?!D4E822C3)/);
  });

  it('is refused with a readable error if it is not a key', () => {
    expect(keyRefusal(Buffer.from('<html>Not found</html>'), FINGERPRINT)).toBe('holds no OpenPGP public key');
    expect(keyRefusal(Buffer.alloc(0), FINGERPRINT)).toBe('holds no OpenPGP public key');
    expect(keyRefusal(binaryKey(armored).subarray(0, 100), FINGERPRINT)).toBe('ends in the middle of a key');
  });

  it('never matches the fingerprint after any change of its key', async () => {
    const key = binaryKey(armored);
    const length = key.readUInt16BE(1);
    await fc.assert(
      fc.property(fc.nat(length - 1), fc.integer({ min: 1, max: 255 }), (at, flip) => {
        const changed = Buffer.from(key);
        changed[3 + at] = (changed[3 + at] ?? 0) ^ flip;
        expect(keyRefusal(changed, FINGERPRINT)).toBeDefined();
      }),
    );
  });
});
