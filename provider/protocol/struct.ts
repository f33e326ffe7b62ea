/** Reads and writes `google.protobuf.Struct` as plain values. Source of the field numbers: google/protobuf/struct.proto. */
import { type Reader, type Writer } from 'protobufjs/minimal';

export type PlainValue = null | boolean | number | string | PlainValue[] | PlainStruct;
export interface PlainStruct {
  [key: string]: PlainValue;
}

/** Wire types. Source: protobuf.dev, "Encoding". */
const [VARINT, FIXED_64, DELIMITED] = [0, 1, 2];

/** Returns what precedes a field in a message. @param wireType Default: that of texts and messages */
export const tagOf = (field: number, wireType = DELIMITED): number => (field << 3) | wireType;

/** An entry of a Struct, or an element of a ListValue. */
const ITEM = tagOf(1);
const ENTRY = { key: tagOf(1), value: tagOf(2) };
const VALUE = {
  null: tagOf(1, VARINT),
  number: tagOf(2, FIXED_64),
  string: tagOf(3),
  boolean: tagOf(4, VARINT),
  struct: tagOf(5),
  list: tagOf(6),
};

/**
 * Calls `read` for each field of a message, and skips those that it leaves unread.
 * @param length of the message, in bytes
 * @throws RangeError if the message is cut off
 */
export function readFields(reader: Reader, length: number, read: (tag: number) => void): void {
  const end = reader.pos + length;
  while (reader.pos < end) {
    const tag = reader.uint32();
    const start = reader.pos;
    read(tag);
    if (reader.pos === start) reader.skipType(tag & 7);
  }
  if (reader.pos > end) throw new RangeError('a field is longer than its message');
}

/** Sorts the keys, as the SDK does: the engine sends them in random order, and digests must not depend on it. */
export function readStruct(reader: Reader): PlainStruct {
  return Object.fromEntries(readItems(reader, readEntry).sort((one, other) => (one[0] < other[0] ? -1 : 1)));
}

function readItems<Item>(reader: Reader, read: (reader: Reader) => Item): Item[] {
  const items: Item[] = [];
  readFields(reader, reader.uint32(), (tag) => {
    if (tag === ITEM) items.push(read(reader));
  });
  return items;
}

function readEntry(reader: Reader): [string, PlainValue] {
  const entry: [string, PlainValue] = ['', null];
  readFields(reader, reader.uint32(), (tag) => {
    if (tag === ENTRY.key) entry[0] = reader.string();
    else if (tag === ENTRY.value) entry[1] = readValue(reader);
  });
  return entry;
}

function readValue(reader: Reader): PlainValue {
  let value: PlainValue = null;
  readFields(reader, reader.uint32(), (tag) => {
    if (tag === VALUE.string) value = reader.string();
    else if (tag === VALUE.number) value = reader.double();
    else if (tag === VALUE.boolean) value = reader.bool();
    else if (tag === VALUE.struct) value = readStruct(reader);
    else if (tag === VALUE.list) value = readItems(reader, readValue);
  });
  return value;
}

export function writeStruct(writer: Writer, struct: PlainStruct): void {
  writer.fork();
  for (const [key, value] of Object.entries(struct)) {
    writeValue(writer.uint32(ITEM).fork().uint32(ENTRY.key).string(key).uint32(ENTRY.value), value);
    writer.ldelim();
  }
  writer.ldelim();
}

function writeValue(writer: Writer, value: PlainValue): void {
  writer.fork();
  if (typeof value === 'string') writer.uint32(VALUE.string).string(value);
  else if (typeof value === 'number') writer.uint32(VALUE.number).double(value);
  else if (typeof value === 'boolean') writer.uint32(VALUE.boolean).bool(value);
  else if (value === null) writer.uint32(VALUE.null).uint32(0);
  else if (Array.isArray(value)) writeList(writer.uint32(VALUE.list), value);
  else writeStruct(writer.uint32(VALUE.struct), value);
  writer.ldelim();
}

function writeList(writer: Writer, values: readonly PlainValue[]): void {
  writer.fork();
  for (const value of values) writeValue(writer.uint32(ITEM), value);
  writer.ldelim();
}
