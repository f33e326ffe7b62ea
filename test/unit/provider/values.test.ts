/** Property values on the wire between engine and provider. */
import * as fc from 'fast-check';
import {
  childPath,
  containsUnknown,
  pathSegments,
  UNKNOWN,
  type PropertyMap,
  type Value,
} from '../../../core/state/values';
import { encode } from '../../../provider/protocol/encode';
import { decode, secretTexts } from '../../../provider/protocol/values';

const scalar = fc.oneof(
  fc.string(),
  fc.double({ noNaN: true, noDefaultInfinity: true }),
  fc.boolean(),
  fc.constant(null),
);
const key = fc.string({ minLength: 1 }).filter((text) => text !== '__proto__');
const { value } = fc.letrec<{ value: Value }>((tie) => ({
  value: fc.oneof(
    { maxDepth: 3 },
    scalar,
    fc.constant(UNKNOWN),
    fc.array(tie('value'), { maxLength: 4 }),
    fc.dictionary(key, tie('value'), { maxKeys: 4, noNullPrototype: true }),
  ),
}));
const properties = fc.dictionary(key, value, { noNullPrototype: true }) as fc.Arbitrary<PropertyMap>;

describe('property values', () => {
  it('come back as they were sent, unknowns included', async () => {
    await fc.assert(
      fc.property(properties, (map) => {
        expect(decode(encode(map)).value).toEqual(map);
      }),
    );
  });

  it('stay secret at every path that was secret', async () => {
    await fc.assert(
      fc.property(properties, fc.nat(), (map, pick) => {
        const keys = Object.keys(map).filter((name) => /^[A-Za-z_][\w-]*$/.test(name));
        const secretPaths = new Set(keys.length > 0 ? [keys[pick % keys.length] ?? ''] : []);
        const back = decode(encode(map, secretPaths));
        expect(back.secretPaths).toEqual(secretPaths);
        expect(back.value).toEqual(map);
      }),
    );
  });

  it('keep a nested secret apart from its neighbours', () => {
    const map = { managers: [{ connection: { host: 'a', privateKey: 'x' } }], 'odd.key': { deep: 'y' } };
    const secretPaths = new Set(['managers[0].connection.privateKey', '["odd.key"].deep']);
    expect(decode(encode(map, secretPaths))).toEqual({ value: map, secretPaths });
  });

  it('are found again by the keys and indices of their paths', async () => {
    const segment = fc.oneof(fc.string({ minLength: 1 }), fc.nat(99));
    await fc.assert(
      fc.property(fc.array(segment, { minLength: 1 }), (segments) => {
        fc.pre(typeof segments[0] === 'string');
        expect(pathSegments(segments.reduce<string>(childPath, ''))).toEqual(segments);
      }),
    );
  });

  it('yield the texts of secrets for masking, and of derived properties only those that are secret as a whole', () => {
    const value = { login: { user: 'ann', word: 'hunter2' }, port: 80, model: { name: 'a', list: ['b'] }, plain: 'c' };
    const secretPaths = new Set(['login', 'port', 'model.name', 'model.list']);
    expect(secretTexts({ value, secretPaths })).toEqual(['ann', 'hunter2', 'a', 'b']);
    expect(secretTexts({ value, secretPaths }, ['model'])).toEqual(['ann', 'hunter2', 'a']);
  });

  it('don’t mask the host and user of a connection that is secret as a whole', () => {
    const proxy = { host: 'gate.lan', user: 'root' };
    const connection = { host: 'node1.lan', user: 'root', password: 'hunter2', proxy };
    expect(secretTexts({ value: { connection }, secretPaths: new Set(['connection']) })).toEqual(['hunter2']);
  });

  it('leave out what is undefined', () => {
    expect(decode(encode({ kept: 1, dropped: undefined })).value).toEqual({ kept: 1 });
  });

  it('are unknown as a whole when a part is', () => {
    expect(containsUnknown({ list: [{ deep: UNKNOWN }] })).toBe(true);
    expect(containsUnknown({ list: [{ deep: 'known' }] })).toBe(false);
  });
});

it('decodes a Struct of another copy of google-protobuf, and plain properties with any key', () => {
  const plain = { toJavaScript: 'a text' };
  const foreign = { toJavaScript: () => plain } as unknown as Parameters<typeof decode>[0];
  expect([decode(foreign).value, decode(plain).value]).toEqual([plain, plain]);
});

it('decodes keys in sorted order, so that digests don’t depend on the order in which the engine sends them', () => {
  const { value } = decode(encode({ b: { z: 0, y: '' }, a: false }));
  expect(JSON.stringify(value)).toBe('{"a":false,"b":{"y":"","z":0}}');
});
