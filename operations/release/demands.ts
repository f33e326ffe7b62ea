/** Compares the servers of a release with those before it, so that a fault from earlier blocks no repair. */
import { withFix } from '../../core/errors';
import { currentRelease } from '../../core/swarm/releases/history';
import {
  type ServerReading,
  siteError,
  urlOf,
  urlsInMaintenance,
  workingUrls,
} from '../../core/swarm/releases/servers';
import { isSameVersion } from '../../core/swarm/releases/undo';
import type { StepContext } from '../context';
import type { ServerDemands } from '../services/server-watch';
import { asBefore } from './judge';
import type { PlannedRelease } from './observe';

/**
 * Warns of each released service that stays as it is, and didn't answer before either.
 * @param isLeftConverting true if an earlier run has left a service that may be converting its data
 */
export function demandsOf(
  { request, baseline, guard, seen: { touched } }: PlannedRelease,
  isLeftConverting: boolean,
  context: StepContext,
): ServerDemands {
  const { routes = baseline.routes } = request;
  const current = currentRelease(request.history);
  const isAsReleased = (name: string): boolean => {
    const released = current?.services.find(({ Name }) => Name === name);
    const next = guard?.plan.specs.find(({ Name }) => Name === name);
    if (!released || !next || touched.has(name)) return false;
    return isSameVersion(released, next);
  };
  const lasting = [...baseline.faults].filter(([name]) => isAsReleased(name));
  for (const [name, { cause, fix }] of lasting) warnWithoutVerdict(withFix(`${name}: ${cause}`, fix), context);
  // The errors during a conversion are no fault from earlier, but what this run waits for.
  const awaited = routes.filter(({ service }) => isLeftConverting && !touched.has(service)).map(urlOf);
  const recorded = current?.workingUrls?.filter((url) => !baseline.failed.has(url) || awaited.includes(url)) ?? [];
  const before = asBefore(baseline, request.limits);
  // Nobody has declared the ports of a service that was deployed by hand.
  const excused = guard ? new Set(lasting.map(([name]) => name)) : before.excused;
  return { ...before, routes, excused, worked: new Set([...baseline.worked, ...recorded]) };
}

/**
 * Keeps the URLs that have worked at an earlier release, so that `status` goes on reporting their errors. Warns of those.
 * A site that stays in maintenance through a release no longer has to work.
 */
export function urlsToRecord(
  { request, baseline }: PlannedRelease,
  readings: readonly ServerReading[],
  context: StepContext,
): string[] {
  const recorded = new Set(currentRelease(request.history)?.workingUrls);
  for (const url of readings.flatMap(urlsInMaintenance))
    if (recorded.delete(url)) context.warn(`${url} still answers with status 503, which now counts as intended`);
  const routes = (request.routes ?? baseline.routes).filter((route) => recorded.has(urlOf(route)));
  const [error] = routes.flatMap((route) => readings.flatMap((reading) => siteError(route, reading, recorded) ?? []));
  if (error) warnWithoutVerdict(withFix(error.cause, error.fix), context);
  return [...new Set([...routes.map(urlOf), ...readings.flatMap(workingUrls)])];
}

/** The command's screen ends with a verdict, which has the same finding. */
function warnWithoutVerdict(text: string, context: StepContext): void {
  if (!context.report) context.warn(text);
}
