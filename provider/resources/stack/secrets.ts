/** Decides which outputs of a stack Pulumi has to store as secrets. */
import { secretPathsInModel } from '../../../core/state/stack-encoding';
import { childPath, type PropertyPath } from '../../../core/state/values';
import { type WithUnknowns } from '../../protocol/resource';
import { type StackOutputs } from './state/properties';
import { summaryPlaces } from './summary';

/**
 * Returns the paths of the outputs that could reveal a secret of the compose file.
 *
 * The outputs `deployed` and `observed` have all settings of each service. So a secret in `services.web.environment`
 * makes `deployed.web` and `observed.web` secret. Both outputs are secret as a whole if a secret isn't within one
 * service, and after a failure or a rollback: they may then show an older compose file, whose secrets are unknown.
 */
export function secretOutputs(
  secretInputs: ReadonlySet<PropertyPath>,
  { deployed, rolledBackTo, unapplied }: WithUnknowns<Partial<StackOutputs>> & object,
): ReadonlySet<PropertyPath> {
  const secretModelPaths = secretPathsInModel(secretInputs);
  const hasFailed = typeof deployed === 'object' && Object.keys(deployed).length === 0;
  const mayShowOlderModel = hasFailed || rolledBackTo !== undefined;
  const areAllServicesSecret =
    mayShowOlderModel || secretModelPaths.some(([section, service]) => section !== 'services' || service === undefined);
  const serviceOutputs = ['deployed', 'observed'].flatMap((output) =>
    areAllServicesSecret ? [output] : secretModelPaths.map(([, service = '']) => childPath(output, service)),
  );
  // `unapplied` has keys of networks and volumes, which are secret if their whole section is.
  const hasSecretKeys = unapplied !== undefined && secretModelPaths.some((path) => path.length < 2);
  return new Set([
    'nameKey',
    'data',
    ...(hasSecretKeys ? ['unapplied'] : []),
    ...serviceOutputs,
    ...secretModelPaths.flatMap(summaryPlaces),
  ]);
}
