/**
 * Where the program gets its settings: from the environment file through Pulumi's configuration, or from the arguments
 * of a component. "Opening" merges them with their shared files; "loading" validates them.
 */
import * as pulumi from '@pulumi/pulumi';
import { warn } from '../components/under-mocks';
import { readSource } from '../core/read-text';
import type { ParsedEnvironment } from './environment';
import { CONFIG_KEY } from './file/environment-file';
import { labProblems } from './lab';
import { exampleProblems } from './machines/aws';
import { packageProblems } from './package';
import { agentWarnings, pluginProblems } from './plugins';
import { EnvironmentError } from './problems';
import { type EnvironmentCheck, readEnvironment } from './read';
import { environmentSchema } from './schema';
import { guestSchema } from './schema/application';
import { OpenedSource } from './source';

/**
 * Opens the environment file of the environment that Pulumi runs.
 * @throws EnvironmentError
 */
export function openEnvironmentFile(): OpenedSource {
  const name = pulumi.getStack();
  const file = `Pulumi.${name}.yaml`;
  const [namespace = '', key = ''] = CONFIG_KEY.split(':');
  const unknownKeys = Object.keys(pulumi.runtime.allConfig()).filter(
    (other) => other.startsWith(`${namespace}:`) && other !== CONFIG_KEY,
  );
  if (unknownKeys.length > 0) {
    throw new EnvironmentError(
      unknownKeys.map((other) => `${file}: ${other}: unknown key (the only one is ${CONFIG_KEY})`),
    );
  }
  const onDisk = readSource(file);
  // A missing file is no error: `pulumi --config-file` may name another one.
  if ('failure' in onDisk && onDisk.kind !== 'missing') throw new EnvironmentError([`${file}: ${onDisk.failure}`]);
  const misplaced = 'text' in onDisk ? misplacedKeys(onDisk.text) : [];
  if (misplaced.length > 0) {
    throw new EnvironmentError(
      misplaced.map((other) => `${file}: ${other}: has no effect here; put it under config, ${CONFIG_KEY}`),
    );
  }
  return new OpenedSource({
    name,
    file,
    fileText: 'text' in onDisk ? onDisk.text : undefined,
    value: parseJson(new pulumi.Config(namespace).get(key)),
  });
}

/** Opens the settings that a program passes to a component. @throws EnvironmentError */
export function openArguments(component: 'environment' | 'application', name: string, value: unknown): OpenedSource {
  return new OpenedSource({ name, file: `${component} ${name}`, value, isArguments: true });
}

/**
 * Reads an environment, checks that this computer can run it, and logs its warnings.
 * @throws EnvironmentError with every problem found, one a line, before any resource is registered
 */
export function loadEnvironment(source: OpenedSource = openEnvironmentFile()): ParsedEnvironment {
  const environment = readEnvironment(source, checkOnThisComputer);
  for (const warning of environment.warnings) warn(warning);
  // These are about the computer, so a unit test of the program doesn't get them.
  for (const warning of agentWarnings()) void pulumi.log.warn(warning);
  return environment;
}

function checkOnThisComputer(environment: ParsedEnvironment): ReturnType<EnvironmentCheck> {
  const problems = [...packageProblems(environment), ...pluginProblems(environment), ...labProblems(environment)];
  const examples = exampleProblems(environment);
  // A preview creates nothing, and may show what an example would make.
  if (pulumi.runtime.isDryRun()) return { problems, warnings: examples };
  return { problems: [...problems, ...examples], warnings: [] };
}

/** Lists environment keys at the top level of the file, where Pulumi ignores them silently. */
export function misplacedKeys(fileText: string): string[] {
  const outermost = new Set(fileText.match(/^\w+(?=:)/gm));
  return Object.keys({ ...environmentSchema.shape, ...guestSchema.shape }).filter((key) => outermost.has(key));
}

/**
 * Parses the JSON text in which Pulumi passes objects. Any other text is returned as it is, for the schema to reject.
 */
function parseJson(text: string | undefined): unknown {
  try {
    return text === undefined ? undefined : JSON.parse(text);
  } catch {
    return text;
  }
}
