/**
 * Encodes and decodes the records that pulumi-swarm stores in Docker configs, such as releases and guests. The content
 * is gzipped JSON. A label names the kind of record, and its value is the number of the format.
 */
import { gunzipSync, gzipSync } from 'node:zlib';
import type { ApiSwarmFile } from '../docker/types';
import { RECORD_FORMATS, type RecordLabel, upgradeRecord } from '../old-formats/swarm-records';

/** A config to create. */
export interface RecordConfig {
  name: string;
  data: Buffer;
  labels: Record<string, string>;
}

/** Returns the content and the label of a config that stores a record, as compressed JSON. */
export function pack(
  label: RecordLabel,
  record: object,
  labels: Record<string, string> = {},
): Omit<RecordConfig, 'name'> {
  return { data: gzipSync(JSON.stringify(record)), labels: { ...labels, [label]: String(RECORD_FORMATS[label]) } };
}

/** Returns the record in a config, in today's format; undefined for another kind of config, and for a later format. */
export function unpack(label: RecordLabel, { Spec: { Data = '', Labels } }: Pick<ApiSwarmFile, 'Spec'>): unknown {
  const format = Number(Labels?.[label]);
  if (Number.isNaN(format) || format > RECORD_FORMATS[label]) return undefined;
  return upgradeRecord(label, format, JSON.parse(gunzipSync(Buffer.from(Data, 'base64')).toString()));
}
