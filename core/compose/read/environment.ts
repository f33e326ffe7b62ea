/**
 * Reads the `environment` of a service. Values that it takes from the stack's variables are escaped with `asTemplate`,
 * as swarm would expand them as Go templates.
 */
import { ownValue } from '../../records';
import { asTemplate } from '../../text/templates';
import type { Cursor } from '../yaml/cursor';

/**
 * Returns the environment variables of a service. With `envFileFormat: raw`, a variable of the stack replaces an empty
 * value, as in docker stack deploy (docker/cli, cli/compose/loader, updateEnvironment).
 */
export function readEnvironment(environment: Cursor): Record<string, string> {
  const { source, path } = environment;
  const values = Object.entries(environment.textMap(valueOfName)).map(([key, value]) => {
    if (value !== '' || environment.scope.envFileFormat !== 'raw') return [key, value];
    source.use([...path, key], [key]);
    return [key, asTemplate(ownValue(source.scopeAt([...path, key]).variables, key) ?? '')];
  });
  return Object.fromEntries(values) as Record<string, string>;
}

/**
 * Returns the value for a `KEY` without one: the stack's variable of that name. If there is none, the key is left out,
 * as in docker compose; with `envFileFormat: raw`, it is a problem.
 */
function valueOfName(key: string, at: Cursor): string | undefined {
  const value = at.scope.envFileFormat === 'raw' ? valueOfVariable(key, at) : optionalVariable(key, at);
  return value === undefined ? undefined : asTemplate(value);
}

function optionalVariable(key: string, at: Cursor): string | undefined {
  at.source.use(at.path, [key], key);
  return ownValue(at.scope.variables, key);
}

/**
 * Returns the stack's variable for a `KEY` without a value, and reports a problem if there is none. The environment of
 * the deploying computer isn't used.
 */
export function valueOfVariable(key: string, at: Cursor): string | undefined {
  return at.checked(
    optionalVariable(key, at),
    `${at.source.writtenAt(at.path) ?? key} has no value; add one, or set a variable of that name`,
  );
}
