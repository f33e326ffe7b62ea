/** Compares a running service with its release, so that `status` can report the settings that were changed by hand. */
import type { ServiceSpec } from '../../docker/types';
import { withoutInterimPorts } from '../../https/interim';
import { hasLostPin, withoutMarks, withPlacement } from '../data/volumes/marks';
import { resumed } from '../schedules/marks';
import { runningOnce, STOPPED_JOB } from '../services/jobs';
import { withoutUpdateStop } from '../services/stop-for-update';
import { reattached } from './detach';
import { changedSettings, type Fingerprint, fingerprintService, withComposeKeys } from './fingerprint';

/** The name of each network by its id. */
type NetworkNames = Readonly<Record<string, string>>;

/** A service of the release that should run. */
export interface ReleasedService {
  print: Fingerprint;
  /** Settings in which the service may differ, by their keys in a compose file. */
  mayDiffer: readonly string[];
  networkNames: NetworkNames;
}

/** A rollback leaves these settings as they are wherever those of the release would do harm (rollback.ts). */
const KEPT_BY_ROLLBACK = ['ports', 'deploy.placement', 'deploy.update_config', 'deploy.rollback_config'];

export function releasedFromSpec(
  spec: ServiceSpec,
  isRolledBack: boolean,
  networkNames: NetworkNames,
): ReleasedService {
  return { print: printOf(spec, networkNames), mayDiffer: isRolledBack ? KEPT_BY_ROLLBACK : [], networkNames };
}

/**
 * Takes the released service from Pulumi's state, for a swarm that has lost its history of releases.
 * @param deployed the fingerprint that the state has, in any of its formats
 */
export function releasedFromState(deployed: Fingerprint, networkNames: NetworkNames): ReleasedService {
  // `pinned` is no setting: only the state's fingerprints have it, so that a refresh notices a lost pin.
  const { pinned: _pinned, networks = {}, ...settings } = withComposeKeys(deployed);
  // The state has the network `host` under its id.
  const named = Object.entries(networks).map(([network, aliases]) => [networkNames[network] ?? network, aliases]);
  return { print: { ...settings, networks: Object.fromEntries(named) as Fingerprint }, mayDiffer: [], networkNames };
}

/** Names the settings in which a service differs from its release, by their keys in a compose file. */
export function differencesFrom({ print, mayDiffer, networkNames }: ReleasedService, running: ServiceSpec): string[] {
  const changed = changedSettings(print, printOf(running, networkNames)).filter((key) => !mayDiffer.includes(key));
  return [...new Set([...changed, ...(hasLostPin(running) ? ['deploy.placement'] : [])])];
}

/**
 * Returns a service's fingerprint without what commands change between its releases: pins, temporary stops, a suspended
 * schedule, and the old ports that it keeps until the proxies serve its site.
 */
function printOf(spec: ServiceSpec, networkNames: NetworkNames): Fingerprint {
  const started = resumed(withoutUpdateStop(reattached(spec)));
  const declared = runningOnce(withoutMarks(withoutInterimPorts(started)));
  const Constraints = declared.TaskTemplate.Placement?.Constraints?.filter((one) => one !== STOPPED_JOB);
  return fingerprintService(withPlacement(declared, { Constraints }), networkNames);
}
