import { ownValue } from '../../records';
import type { Cursor } from '../yaml/cursor';

/**
 * Returns the environment variables of a service. As in docker stack deploy, a variable of the stack replaces an empty value.
 * Source: docker/cli, cli/compose/loader, updateEnvironment.
 */
export function readEnvironment(environment: Cursor): Record<string, string> {
  const { source, path } = environment;
  const values = Object.entries(environment.textMap(valueOfName)).map(([key, value]) => {
    if (value !== '' || environment.scope.envFileFormat === 'compose') return [key, value];
    source.use([...path, key], [key]);
    return [key, ownValue(source.scopeAt([...path, key]).variables, key) ?? ''];
  });
  return Object.fromEntries(values) as Record<string, string>;
}

/** Docker compose leaves a name unset if no variable gives it a value. */
function valueOfName(key: string, at: Cursor): string | undefined {
  if (at.scope.envFileFormat !== 'compose')
    return valueOfVariable(key, at, '; to leave it unset, set envFileFormat: compose for the stack');
  at.source.use(at.path, [key], key);
  return ownValue(at.scope.variables, key);
}

/** Returns the stack's variable for a `KEY` without a value. The environment of the deploying computer isn't used. */
export function valueOfVariable(key: string, at: Cursor, furtherFix = ''): string | undefined {
  at.source.use(at.path, [key], key);
  return at.checked(
    ownValue(at.scope.variables, key),
    `${at.source.writtenAt(at.path) ?? key} has no value; add one, or set a variable of that name${furtherFix}`,
  );
}
