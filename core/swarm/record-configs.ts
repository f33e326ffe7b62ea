/** What all records in the configs of a swarm have in common. */
import { gunzipSync } from 'node:zlib';
import type { ApiSwarmFile } from '../docker/types';

/** A config to create. */
export interface RecordConfig {
  name: string;
  data: Buffer;
  labels: Record<string, string>;
}

/** Reads a config that holds compressed JSON. */
export function unpack({ Spec: { Data = '' } }: Pick<ApiSwarmFile, 'Spec'>): unknown {
  return JSON.parse(gunzipSync(Buffer.from(Data, 'base64')).toString());
}
