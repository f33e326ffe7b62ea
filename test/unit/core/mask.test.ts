import * as fc from 'fast-check';
import { MASK, maskOf } from '../../../core/text/mask';

describe('masking secrets in a text', () => {
  it('leaves nothing of them, wherever they stand', async () => {
    const secret = fc.string({ minLength: 4, maxLength: 12 }).filter((text) => text.trim().length >= 4);
    await fc.assert(
      fc.property(fc.array(secret, { minLength: 1 }), fc.array(fc.string()), (secrets, rest) => {
        const text = secrets.map((one, index) => `${rest[index] ?? ''}${one}`).join('');
        const left = maskOf(secrets)(text).replaceAll(MASK, '\n');
        for (const one of secrets) expect(left).not.toContain(one);
      }),
    );
  });

  it('keeps public names whole, and masks the same text anywhere else', () => {
    const mask = maskOf(['word', 'shop_db1', '8000'], ['wordpress', 'shop_db', '8000']);
    expect(mask('wordpress: word, shop_db1, shop_db, 28000')).toBe('wordpress: [secret], [secret], shop_db, 28000');
  });

  it('handles a secret of any length', () => {
    expect(maskOf(['k'.repeat(500_000), 'password'])('a password')).toBe('a [secret]');
  });

  it('doesn’t mask a secret inside the mask itself', () => {
    expect(maskOf(['secret', 'password'])('a password, a secret')).toBe('a [secret], a [secret]');
  });

  it('masks the longest of overlapping secrets', () => {
    expect(maskOf(['pass', 'password'])('a password, a pass')).toBe('a [secret], a [secret]');
  });

  it('masks each line of a multi-line secret, as a log shows them separately', () => {
    const key = 'BEGIN KEY\nAAAAB3NzaC1yc2E\n\nend\n';
    expect(maskOf([key])('bad key: AAAAB3NzaC1yc2E | end')).toBe('bad key: [secret] | end');
  });

  it('treats special characters of regular expressions literally', () => {
    expect(maskOf(['a.*(b', '$&$1'])('a.*(b axxb $&$1')).toBe('[secret] axxb [secret]');
  });

  it('leaves secrets that are too short to tell from other words', () => {
    expect(maskOf(['1', 'abc', ''])('1 abc')).toBe('1 abc');
  });
});
