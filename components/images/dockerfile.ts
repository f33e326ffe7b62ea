import { createHash } from 'node:crypto';
import * as fs from 'node:fs';
import * as path from 'node:path';
import { stricterRules } from '../../core/docker/build-context';
import { STATE_FOLDER } from '../../core/docker/withheld';

/**
 * Returns the path of the Dockerfile for the plugin `docker`, which hashes and packs a context by itself. If it would take
 * withheld files along, this is a link with an ignore file of its own: the plugin prefers `<path>.dockerignore`, and then
 * follows the link. Sources: pulumi/pulumi-docker, provider/image.go; docker/cli, getDockerfileRelPath.
 */
export function dockerfileForPlugin(context: string, dockerfile: string): string {
  const original = path.posix.join(context, dockerfile);
  const rules = stricterRules(context, dockerfile);
  if (rules === undefined) return original;
  // The path is an input of the image, so it has to be the same in every checkout.
  const name = createHash('sha256').update(`${context}\0${dockerfile}`).digest('hex').slice(0, 12);
  const link = path.posix.join(STATE_FOLDER, 'dockerfiles', name);
  const place = path.resolve(process.cwd(), link);
  fs.mkdirSync(path.dirname(place), { recursive: true, mode: 0o700 });
  // Another run may be reading both, and must never find the link without its rules.
  const partial = `${place}.${process.pid}`;
  fs.writeFileSync(partial, rules);
  fs.renameSync(partial, `${place}.dockerignore`);
  fs.symlinkSync(path.resolve(process.cwd(), original), partial);
  fs.renameSync(partial, place);
  return link;
}
