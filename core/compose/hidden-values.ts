/**
 * Decides which values of a stack's `.env` files are masked in messages. Such a file mixes passwords with tags and
 * ports, so all its values count as secret, except those that `docker service ls` shows anyway: images, ports and
 * replicas.
 */
import { maskOf } from '../text/mask';
import { isRecord } from '../records';
import { type ModelPath, modelPathsOf } from './flow';
import { looksSecret } from './from-swarm/variables';
import type { Cursor } from './yaml/cursor';
import { overlap } from './yaml/paths';
import type { ComposeProblem } from './yaml/source';

/**
 * True for the paths of a model at which a value from a `.env` file is public: a service's image, ports and replicas.
 */
export function isPublic([section, , ...keys]: ModelPath): boolean {
  return section === 'services' && ['image', 'ports', 'deploy.replicas'].includes(keys.join('.'));
}

/** Lists the secret values of `.env` files that a stack uses. A value that is public in one use is public in all. */
export function hiddenValuesOf(root: Cursor): string[] {
  // Leaves out uses that don't end up in the model, as under `build` and `profiles`.
  const uses = root.source.uses.filter((use) => use.fromFiles.length > 0 && modelPathsOf(use).length > 0);
  const shown = new Set(uses.filter((use) => modelPathsOf(use).some(isPublic)).flatMap(({ fromFiles }) => fromFiles));
  return [...new Set(uses.flatMap(({ fromFiles }) => fromFiles))].filter((value) => !shown.has(value)).sort();
}

/** What stays readable in the messages about a stack. */
export interface Readable {
  /** Names, images and ports, in which nothing is masked. */
  names: string[];
  /**
   * Values that aren't masked if they are only secret because a `.env` file has them, such as `true` or `production`.
   */
  settings: string[];
}

/**
 * Matches names of environment variables that hold plain settings, such as DB_HOST. Any other variable may hold a
 * password.
 */
const SETTING =
  /(?:^|_)(?:PORT|HOST|HOSTNAME|NAME|DB|DATABASE|ENV|ENVIRONMENT|MODE|LEVEL|DRIVER|CONNECTION|VERSION|TZ)$/i;

/** A word, a number or a host; no URL or connection string. */
const SIMPLE = /^[\w./-]{1,40}$/;

/**
 * Returns the texts that messages may show, although they may equal a value of a `.env` file. With
 * `NODE_ENV=production`, for example, the word "production" isn't masked.
 * @param model of the stack; values in it may be unknown
 * @param secrets the paths of the model that are secret; an empty path stands for the whole model
 */
export function readableOf(stack: string | undefined, model: unknown, secrets: readonly ModelPath[] = []): Readable {
  const stackName = stack === undefined ? [] : [stack];
  if (secrets.some(({ length }) => length === 0)) return { names: stackName, settings: [] };
  const entriesOf = (value: unknown, key: string): [string, unknown][] =>
    isRecord(value) && isRecord(value[key]) ? Object.entries(value[key]) : [];
  const objectKeys = ['services', 'networks', 'volumes', 'configs', 'secrets'].flatMap((section) =>
    entriesOf(model, section).map(([key]) => key),
  );
  const services = entriesOf(model, 'services');
  const imagesAndPorts = services.flatMap(([key, service]) => {
    const publicAt = (field: string): unknown =>
      isRecord(service) && !secrets.some((secretPath) => overlap(['services', key, field], secretPath))
        ? service[field]
        : undefined;
    const ports = [publicAt('ports')].flat().flatMap((port) => (isRecord(port) ? [port.published, port.target] : []));
    return [publicAt('image'), ...ports].filter((value) => typeof value === 'string' || typeof value === 'number');
  });
  const variables = services.flatMap(([, service]) => entriesOf(service, 'environment'));
  // Names such as DB_USER_NAME or KEY_NAME end like a setting, but may be part of a login.
  const isSetting = (key: string): boolean => SETTING.test(key) && !looksSecret(key) && !/USER|KEY/i.test(key);
  const possiblePasswords = new Set(variables.filter(([key]) => !isSetting(key)).map(([, value]) => value));
  const settings = variables
    .map(([, value]) => value)
    .filter((value) => typeof value === 'string')
    .filter((value) => SIMPLE.test(value) && !possiblePasswords.has(value));
  return {
    names: [
      ...stackName,
      ...objectKeys,
      ...stackName.flatMap((name) => objectKeys.map((key) => `${name}_${key}`)),
      ...imagesAndPorts.map(String),
    ],
    settings: [...settings, 'true', 'false'],
  };
}

/** The secret values of the `.env` files of a stack, and the exceptions. */
export interface Hidden {
  hiddenValues: string[];
  readable: Readable;
}

/** Masks the secret values of these stacks in the messages of problems. */
export function withHidden(problems: readonly ComposeProblem[], stacks: readonly Hidden[]): ComposeProblem[] {
  const mask = maskOf(
    stacks.flatMap(({ hiddenValues, readable }) => hiddenValues.filter((value) => !readable.settings.includes(value))),
    stacks.flatMap(({ readable }) => readable.names),
  );
  return problems.map((problem) => ({ ...problem, message: mask(problem.message) }));
}
