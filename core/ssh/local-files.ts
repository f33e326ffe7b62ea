/** Files of this computer that a connection names. The state has their paths as written, so that it works everywhere. */
import { existsSync } from 'node:fs';
import * as path from 'node:path';
import { expandHome } from '../home-folder';
import { readText } from '../read-text';
import { blobOf } from './keys/host-key';
import { KnownHosts } from './keys/known-hosts';

/** Returns the absolute path. A relative one starts at the project's folder, also if a command runs in a folder below. */
export function localPath(file: string): string {
  const expanded = expandHome(file);
  if (path.isAbsolute(expanded)) return expanded;
  const from = path.resolve(process.env.SWARM_PROJECT ?? '');
  for (let folder = from; folder !== path.dirname(folder); folder = path.dirname(folder)) {
    if (existsSync(path.join(folder, 'Pulumi.yaml'))) return path.join(folder, expanded);
  }
  return path.join(from, expanded);
}

/** A host key that a known_hosts file marks `@revoked`. */
export interface RevokedKey {
  blob: Buffer;
  file: string;
}

/** Returns the keys that known_hosts files revoke for a machine. Like ssh, skips files that can't be read. */
export function revokedKeys(files: readonly string[], host: string, port: number): RevokedKey[] {
  return files.flatMap((file) => {
    const read = readText(localPath(file));
    const keys = new KnownHosts('text' in read ? read.text : '', '@revoked').keysOf(host, port);
    return keys.map((key) => ({ blob: blobOf(key), file }));
  });
}
