import * as pulumi from '@pulumi/pulumi';
import type { Problem } from '../core/problem';
import { readSource } from '../core/read-text';
import type { Environment } from './environment';
import { CONFIG_KEY } from './file/environment-file';
import { labProblems } from './lab';
import { exampleProblems } from './machines/aws';
import { packageProblems } from './package';
import { agentWarnings, pluginProblems } from './plugins';
import { EnvironmentError, problemLine } from './problems';
import { readEnvironment } from './read';
import { environmentSchema } from './schema';

/**
 * Reads the environment of the running Pulumi stack.
 * @throws EnvironmentError with every problem found, one a line, before any resource is registered
 */
export function loadEnvironment(): Environment {
  const name = pulumi.getStack();
  const file = `Pulumi.${name}.yaml`;
  const [namespace = '', key = ''] = CONFIG_KEY.split(':');
  const stray = Object.keys(pulumi.runtime.allConfig()).filter(
    (other) => other.startsWith(`${namespace}:`) && other !== CONFIG_KEY,
  );
  if (stray.length > 0) {
    throw new EnvironmentError(stray.map((other) => `${file}: ${other}: unknown key (the only one is ${CONFIG_KEY})`));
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
  const environment = readEnvironment({
    name,
    file,
    fileText: 'text' in onDisk ? onDisk.text : undefined,
    value: parseJson(new pulumi.Config(namespace).get(key)),
  });
  return checkedHere(environment, file);
}

/**
 * Reads an environment that a program passes as an argument instead of in a file.
 * @throws EnvironmentError with every problem found, one a line, before any resource is registered
 */
export function environmentOf(name: string, value: unknown): Environment {
  const source = `environment ${name}`;
  return checkedHere(readEnvironment({ name, file: source, value }), source);
}

/** Checks that this computer can run the environment, and logs its warnings. */
function checkedHere(environment: Environment, source: string): Environment {
  const problems = [...packageProblems(environment), ...pluginProblems(environment), ...labProblems(environment)];
  // A preview creates nothing, and may show what an example would make.
  const doubts: Problem[] = [];
  (pulumi.runtime.isDryRun() ? doubts : problems).push(...exampleProblems(environment));
  if (problems.length > 0) throw new EnvironmentError(problems.map((problem) => problemLine(source, problem)));
  const warnings = [...doubts.map((doubt) => problemLine(source, doubt)), ...environment.warnings, ...agentWarnings()];
  for (const warning of warnings) void pulumi.log.warn(warning);
  return environment;
}

/** Lists environment keys at the top level of the file, where Pulumi ignores them silently. */
export function misplacedKeys(fileText: string): string[] {
  const outermost = new Set(fileText.match(/^\w+(?=:)/gm));
  return Object.keys(environmentSchema.shape).filter((key) => outermost.has(key));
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
