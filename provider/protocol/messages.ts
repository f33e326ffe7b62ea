/**
 * The messages of Check and Diff as plain values. The engine calls both for every resource, one call after the other, and
 * the SDK's message classes would take more time than the work itself. Source of the field numbers: pulumi/provider.proto.
 */
import { type ServiceDefinition } from '@grpc/grpc-js';
import { ResourceProviderService } from '@pulumi/pulumi/proto/provider_grpc_pb';
import { Reader, Writer } from 'protobufjs/minimal';
import { readFields, readStruct, tagOf, writeStruct, type PlainStruct } from './struct';

export interface CheckRequest {
  urn: string;
  news: PlainStruct;
}

export interface CheckResponse {
  inputs: PlainStruct;
  /** The reason of each failure. */
  failures: readonly string[];
}

export interface DiffRequest extends CheckRequest {
  id: string;
  /** The old outputs. */
  olds: PlainStruct;
  oldInputs: PlainStruct;
  ignoreChanges: string[];
}

/** The ResourceProvider service with these messages. */
export const serviceDefinition: ServiceDefinition = {
  ...ResourceProviderService,
  check: {
    ...ResourceProviderService.check,
    requestDeserialize: readCheckRequest,
    responseSerialize: writeCheckResponse,
  },
  diff: { ...ResourceProviderService.diff, requestDeserialize: readDiffRequest },
};

export function readCheckRequest(bytes: Buffer): CheckRequest {
  const request: CheckRequest = { urn: '', news: {} };
  const reader = Reader.create(bytes);
  readFields(reader, bytes.length, (tag) => {
    if (tag === tagOf(1)) request.urn = reader.string();
    else if (tag === tagOf(3)) request.news = readStruct(reader);
  });
  return request;
}

export function writeCheckResponse({ inputs, failures }: CheckResponse): Buffer {
  const writer = Writer.create();
  writeStruct(writer.uint32(tagOf(1)), inputs);
  for (const reason of failures) writer.uint32(tagOf(2)).fork().uint32(tagOf(2)).string(reason).ldelim();
  return Buffer.from(writer.finish());
}

export function readDiffRequest(bytes: Buffer): DiffRequest {
  const request: DiffRequest = { id: '', urn: '', olds: {}, news: {}, ignoreChanges: [], oldInputs: {} };
  const reader = Reader.create(bytes);
  readFields(reader, bytes.length, (tag) => {
    if (tag === tagOf(1)) request.id = reader.string();
    else if (tag === tagOf(2)) request.urn = reader.string();
    else if (tag === tagOf(3)) request.olds = readStruct(reader);
    else if (tag === tagOf(4)) request.news = readStruct(reader);
    else if (tag === tagOf(5)) request.ignoreChanges.push(reader.string());
    else if (tag === tagOf(6)) request.oldInputs = readStruct(reader);
  });
  return request;
}
