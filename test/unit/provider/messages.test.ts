/** The provider's own reading and writing of messages, compared with the SDK's. */
import * as rpc from '@pulumi/pulumi/proto/provider_pb';
import fc from 'fast-check';
import { Struct } from 'google-protobuf/google/protobuf/struct_pb';
import { readCheckRequest, readDiffRequest, writeCheckResponse } from '../../../provider/protocol/messages';
import { type PlainStruct } from '../../../provider/protocol/struct';

const text = fc.string({ unit: 'binary' });
const struct = fc
  .dictionary(text, fc.jsonValue({ stringUnit: 'binary' }))
  .map((value) => JSON.parse(JSON.stringify(value)) as PlainStruct)
  // The SDK's maps lose keys that all objects inherit.
  .filter((value) => !Object.getOwnPropertyNames(Object.prototype).some((key) => JSON.stringify(value).includes(key)));
const bytesOf = (message: { serializeBinary(): Uint8Array }) => Buffer.from(message.serializeBinary());

/** Writes inputs in the order of their keys, which the SDK can't: a response with the field number of `news`. */
const checkRequestWith = (inputs: PlainStruct) => writeCheckResponse({ inputs, failures: [] }).fill((3 << 3) | 2, 0, 1);

it('reads the requests of Check and Diff, and skips their other fields', () => {
  const requests = fc.record({
    id: text,
    urn: text,
    olds: struct,
    news: struct,
    oldInputs: struct,
    ignoreChanges: fc.array(text),
  });
  fc.assert(
    fc.property(requests, (request) => {
      const { id, urn, ignoreChanges } = request;
      const [olds, news, oldInputs] = [request.olds, request.news, request.oldInputs].map((one) =>
        Struct.fromJavaScript(one),
      );
      const check = new rpc.CheckRequest().setUrn(urn).setOlds(olds).setNews(news).setRandomseed(Buffer.from('seed'));
      expect(readCheckRequest(bytesOf(check))).toEqual({ urn, news: request.news });
      const diff = new rpc.DiffRequest().setId(id).setUrn(urn).setOlds(olds).setNews(news).setOldInputs(oldInputs);
      expect(readDiffRequest(bytesOf(diff.setIgnorechangesList(ignoreChanges).setName('n1')))).toEqual(request);
    }),
  );
});

it('writes the response of Check', () => {
  fc.assert(
    fc.property(struct, fc.array(text), (inputs, failures) => {
      const read = rpc.CheckResponse.deserializeBinary(new Uint8Array(writeCheckResponse({ inputs, failures })));
      expect(read.getInputs()?.toJavaScript()).toEqual(inputs);
      expect(read.getFailuresList().map((failure) => failure.getReason())).toEqual(failures);
    }),
  );
});

it('sorts keys, and takes none for a prototype', () => {
  const inputs = JSON.parse('{"b":{"z":0,"y":""},"a":false,"__proto__":{"c":null}}') as PlainStruct;
  const { news } = readCheckRequest(checkRequestWith(inputs));
  expect(JSON.stringify(news)).toBe('{"__proto__":{"c":null},"a":false,"b":{"y":"","z":0}}');
});

it('refuses a message that is cut off anywhere', () => {
  fc.assert(
    fc.property(struct, fc.nat(), (inputs, at) => {
      const bytes = checkRequestWith(inputs);
      expect(() => readCheckRequest(bytes.subarray(0, 1 + (at % (bytes.length - 1))))).toThrow(/out of range/);
    }),
  );
});

it('reads a damaged message to its end, or names the damage', () => {
  const outcome = (bytes: Buffer) => {
    try {
      return typeof readDiffRequest(bytes).olds;
    } catch (error) {
      return String(error);
    }
  };
  fc.assert(
    fc.property(struct, fc.nat(), fc.nat(255), (inputs, at, byte) => {
      const bytes = checkRequestWith(inputs);
      bytes[at % bytes.length] = byte;
      expect(outcome(bytes)).toMatch(/^object$|out of range|invalid wire type|longer than its message/);
    }),
    { numRuns: 1000 },
  );
});
