/** Finds out where the secrets of a stack are visible. */
import { secretPlaces } from '../../../core/state/stack-encoding';
import { childPath, type PropertyPath } from '../../../core/state/values';
import { type WithUnknowns } from '../../protocol/resource';
import { type StackOutputs } from './state/properties';
import { summaryPlaces } from './summary';

/**
 * Returns the outputs that could reveal a secret. The observed state of a service contains all its settings, and after
 * a failure or a rollback it may belong to an older model.
 */
export function secretOutputs(
  secretInputs: ReadonlySet<PropertyPath>,
  { deployed, rolledBackTo }: WithUnknowns<Partial<StackOutputs>> & object,
): ReadonlySet<PropertyPath> {
  const places = secretPlaces(secretInputs);
  const hasFailed = typeof deployed === 'object' && Object.keys(deployed).length === 0;
  const isOlder = hasFailed || rolledBackTo !== undefined;
  const isOfAll = isOlder || places.some(([section, service]) => section !== 'services' || service === undefined);
  const seen = ['deployed', 'observed'].flatMap((output) =>
    isOfAll ? [output] : places.map(([, service = '']) => childPath(output, service)),
  );
  return new Set(['nameKey', 'data', ...seen, ...places.flatMap(summaryPlaces)]);
}
