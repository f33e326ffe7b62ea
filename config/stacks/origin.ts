/**
 * With `build.from: staging`, an environment builds nothing, and runs the images that `staging` has released. This file
 * reads the environment file of that origin, and follows its own `build.from` until it finds the environment that
 * builds.
 */
import { readdirSync } from 'node:fs';
import { hasCode } from '../../core/errors';
import type { Problem } from '../../core/problem';
import { isRecord, mapValues } from '../../core/records';
import { hintAt } from '../../core/text/suggest';
import { valueAt } from '../file/edit';
import { environmentIn, environmentsAmong, parseEnvironmentFile } from '../file/environment-file';
import { filesIn, MergedSettings } from '../file/shared';
import type { EnvironmentFile } from '../schema';
import { build as buildSchema } from '../schema/build';
import { platforms as platformsSchema } from '../schema/image';

type Build = NonNullable<EnvironmentFile['build']>;

/** The result of the search for the environment that builds. */
type Builder =
  | { kind: 'found'; build: Build; settings: unknown }
  /** The file exists, but a program passes the settings. */
  | { kind: 'not in its file' }
  | { kind: 'no file'; name: string }
  | { kind: 'invalid'; message: string };

/**
 * Returns the environment with the build settings of the environment that builds its images. The tag of an image
 * depends on these settings, so both environments need the same. Without `from`, or if no file has those settings, the
 * environment keeps its own.
 */
export function withOriginSettings<File extends Pick<EnvironmentFile, 'build' | 'images'>>(file: File): File {
  const from = file.build?.from;
  const builder = from === undefined ? undefined : findBuilder(from);
  if (builder?.kind !== 'found') return file;
  const images = mapValues(file.images, (image, name) => {
    const platforms = platformsSchema.safeParse(valueAt(builder.settings, ['images', name, 'platforms'])).data;
    return { ...image, platforms: platforms ?? image.platforms };
  });
  return { ...file, images, build: { ...builder.build, from, dependsOn: [] } };
}

/**
 * Reports a `build.from` that leads to an invalid file, a cycle, or a missing file.
 * @param isInFile false if a program passes the settings. Its origin then needs no file either
 */
export function originProblems(from: string, isInFile: boolean): Problem[] {
  const builder = findBuilder(from);
  if (builder.kind === 'invalid') return [{ path: 'build.from', message: builder.message }];
  if (builder.kind !== 'no file' || !isInFile) return [];
  const hint = hintAt(builder.name, environmentsAmong(readdirSync(process.cwd())).sort());
  return [{ path: 'build.from', message: `there is no environment ${builder.name} (${hint})` }];
}

/** @param visited the environments whose `build.from` has led to this one */
function findBuilder(name: string, visited: readonly string[] = []): Builder {
  if (visited.includes(name)) {
    const cycle = [...visited.slice(visited.indexOf(name)), name].join(' from ');
    const fix = 'remove `from` in one of them, or leave it out there with `without: [build.from]`';
    return { kind: 'invalid', message: `no environment builds the images: ${cycle}; ${fix}` };
  }
  const file = `Pulumi.${name}.yaml`;
  const read = filesIn(process.cwd())(file);
  if ('failure' in read)
    return read.kind === 'missing'
      ? { kind: 'no file', name }
      : { kind: 'invalid', message: `${file}: ${read.failure}` };
  let settings: unknown;
  try {
    settings = new MergedSettings(file, environmentIn(parseEnvironmentFile(read.text))).value;
  } catch (error) {
    if (hasCode(error, 'shared-file')) return { kind: 'invalid', message: error.message };
    if (hasCode(error, 'environment-file')) return { kind: 'invalid', message: `${file}: ${error.message}` };
    throw error;
  }
  if (!isRecord(settings)) return { kind: 'not in its file' };
  const build = buildSchema.safeParse(settings.build ?? {}).data;
  if (!build) return { kind: 'invalid', message: `${file}: build is not valid; a preview of ${name} says why` };
  return build.from === undefined ? { kind: 'found', build, settings } : findBuilder(build.from, [...visited, name]);
}
