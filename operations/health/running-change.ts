/**
 * Lets `status` recognize that a change, such as a colleague's deployment, is running now: that run has the swarm's
 * lock. The services that it is changing may be incomplete, which doesn't make the environment unhealthy.
 */
import { headline } from '../../core/errors';
import { describeHolder, describeTime, LEASE_SECONDS, mayRemoveServices } from '../../core/swarm/lock';
import type { SwarmSnapshot } from '../../core/swarm/snapshot';
import { type SwarmAccess } from '../access/access';
import { stateOf } from '../lock/holder';
import { readLock } from '../lock/lease';
import { type DeclaredService, type RunningChange } from './declared';
import { type Finding, type FindingKind, isProblem, kindOf } from './findings';

/** The findings that a service has while its tasks are replaced. */
const TRANSIENT_KINDS: readonly FindingKind[] = ['service', 'port', 'site'];

/**
 * Returns undefined if the swarm has no lock, or only the lock of a killed run. Where the run's process can't be
 * checked, as on another computer, it counts as killed once its lease has expired. Compares only times of the swarm's
 * own clocks.
 */
export function readRunningChange(
  { services }: SwarmSnapshot,
  declared: readonly DeclaredService[],
  { onManager, signal }: SwarmAccess,
): Promise<RunningChange | undefined> {
  return onManager(async ({ api }) => {
    const lock = await readLock(api, signal);
    const state = lock && stateOf(lock.holder);
    if (!lock || state === 'ended') return undefined;
    const { CreatedAt: since, UpdatedAt: renewedAt = since } = lock.config;
    const { SystemTime: now = renewedAt } = await api.info({ signal });
    if (state === 'unknown' && Date.parse(now) - Date.parse(renewedAt) > LEASE_SECONDS * 1000) return undefined;
    const changed = services.filter(({ UpdatedAt }) => Date.parse(UpdatedAt) >= Date.parse(since));
    const removed = declared.filter(
      ({ name, stack }) => mayRemoveServices(lock, stack) && !services.some(({ Spec }) => Spec.Name === name),
    );
    const names = [...changed.map(({ Spec }) => Spec.Name), ...removed.map(({ name }) => name)];
    return { what: lock.what, by: describeHolder(lock.holder), since, services: names };
  });
}

/**
 * Reduces the declaration of each service that is being changed to its name and stack. The state still has the old
 * settings, so the new ones would look like a change by hand.
 */
export function declaredDuring(
  running: RunningChange | undefined,
  declared: readonly DeclaredService[],
): DeclaredService[] {
  return declared.map((service) =>
    running?.services.includes(service.name) ? { name: service.name, stack: service.stack } : service,
  );
}

/** Adds a finding for the running change. Transient problems of its services become mere details of that finding. */
export function findingsDuring(running: RunningChange | undefined, findings: Finding[]): Finding[] {
  if (!running) return findings;
  const transient = findings
    .filter(isProblem)
    .filter((finding) => TRANSIENT_KINDS.includes(kindOf(finding)))
    .filter(({ services = [] }) => services.length > 0 && services.every((name) => running.services.includes(name)));
  const cause = `${running.what} is running, by ${running.by} since ${describeTime(running.since)}`;
  const details = transient.map(headline);
  return [
    { severity: transient.length > 0 ? 'warning' : 'intended', code: 'change-running', cause, details },
    ...findings.filter((finding) => !transient.includes(finding)),
  ];
}
