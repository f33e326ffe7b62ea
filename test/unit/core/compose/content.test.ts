import * as fc from 'fast-check';
import { contentBytes, contentText } from '../../../../core/compose/objects/content';

describe('the content of a config or secret', () => {
  it('is encoded as the text itself if it is text', () => {
    expect(contentText(Buffer.from('grüß dich\n'))).toBe('grüß dich\n');
    expect(contentBytes('grüß dich\n')).toEqual(Buffer.from('grüß dich\n'));
  });

  it('is decoded to the same bytes that were encoded, whatever they are', async () => {
    await fc.assert(
      fc.property(fc.uint8Array(), (bytes) => {
        expect(contentBytes(contentText(Buffer.from(bytes)))).toEqual(Buffer.from(bytes));
      }),
    );
  });

  it.each(['data:;base64,AAEC', 'data:image/png;base64,AAEC', 'data:text/plain;charset=utf-8;base64,AAEC'])(
    'is decoded unchanged if a file has the text %s, which looks like an encoding',
    (text) => {
      expect(contentBytes(contentText(Buffer.from(text)))).toEqual(Buffer.from(text));
    },
  );

  it('may be given as a data URL of any media type', () => {
    expect(contentBytes('data:text/plain;base64,aGFsbG8=').toString()).toBe('hallo');
    expect(contentBytes('data:text/plain,hallo').toString()).toBe('data:text/plain,hallo');
  });
});
