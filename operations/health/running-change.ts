/** Finds the change that is running now, whose unfinished work is no problem of the environment. */
import { headline } from '../../core/errors';
import { describeHolder, describeTime, LEASE_SECONDS, mayRemoveServices } from '../../core/swarm/lock';
import type { SwarmSnapshot } from '../../core/swarm/snapshot';
import { type SwarmAccess } from '../access/access';
import { stateOf } from '../lock/holder';
import { readLock } from '../lock/lease';
import { type DeclaredService, type RunningChange } from './declared';
import { type Finding, type FindingKind, isProblem, kindOf } from './findings';

/** The findings that a service has while its tasks are replaced. */
const PASSING: readonly FindingKind[] = ['service', 'port', 'site'];

/** Returns undefined if the swarm has no lock, or that of a killed run. Compares only times of the swarm's own clocks. */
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

/** Leaves out what the state declares for the services being changed, or their new version would look like a change by hand. */
export function declaredDuring(
  running: RunningChange | undefined,
  declared: readonly DeclaredService[],
): DeclaredService[] {
  return declared.map((service) =>
    running?.services.includes(service.name) ? { name: service.name, stack: service.stack } : service,
  );
}

/** Adds a finding for the running change, which takes the problems of its services as details. */
export function findingsDuring(running: RunningChange | undefined, findings: Finding[]): Finding[] {
  if (!running) return findings;
  const passing = findings
    .filter(isProblem)
    .filter((finding) => PASSING.includes(kindOf(finding)))
    .filter(({ services = [] }) => services.length > 0 && services.every((name) => running.services.includes(name)));
  const cause = `${running.what} is running, by ${running.by} since ${describeTime(running.since)}`;
  const details = passing.map(headline);
  return [
    { severity: passing.length > 0 ? 'warning' : 'intended', code: 'change-running', cause, details },
    ...findings.filter((finding) => !passing.includes(finding)),
  ];
}
