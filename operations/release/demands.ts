/**
 * Decides what the servers of a release have to do for it to pass, and which of their URLs the release records as
 * working. Both depend on the "baseline": how the servers answered before the release (judge.ts). So an old fault in
 * one service doesn't block the release of another service.
 */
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
 * Returns the demands: a URL must work if it did just before the release. So must a URL that worked at the last
 * release, unless it was already answering with a server error.
 *
 * A service is excused, with a warning, if it didn't answer before, is as in the last release, and isn't touched now.
 * @param isLeftConverting true if an earlier run has left a service running that may be converting its data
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
  const oldFaults = [...baseline.faults].filter(([name]) => isAsReleased(name));
  for (const [name, { cause, fix }] of oldFaults) warnUnderPlainPulumi(withFix(`${name}: ${cause}`, fix), context);
  // During a conversion, the sites of untouched services answer with errors. These are no old faults: this run waits
  // for them to end, so the URLs have to work again.
  const awaitedUrls = routes.filter(({ service }) => isLeftConverting && !touched.has(service)).map(urlOf);
  const recordedUrls =
    current?.workingUrls?.filter((url) => !baseline.failed.has(url) || awaitedUrls.includes(url)) ?? [];
  const baselineDemands = asBefore(baseline, request.limits);
  // A service that was deployed by hand has no `guard`. Any old fault excuses it, as nobody has declared its ports.
  const excused = guard ? new Set(oldFaults.map(([name]) => name)) : baselineDemands.excused;
  return { ...baselineDemands, routes, excused, worked: new Set([...baseline.worked, ...recordedUrls]) };
}

/**
 * Returns the URLs to record as working: those that work now, and those of remaining sites that have worked at an
 * earlier release, so that `status` goes on reporting their errors. Warns of the first such error.
 *
 * A URL that still answers with 503 after the release is dropped, as it counts as being in maintenance.
 */
export function urlsToRecord(
  { request, baseline }: PlannedRelease,
  readings: readonly ServerReading[],
  context: StepContext,
): string[] {
  const recordedUrls = new Set(currentRelease(request.history)?.workingUrls);
  for (const url of readings.flatMap(urlsInMaintenance))
    if (recordedUrls.delete(url)) context.warn(`${url} still answers with status 503, which now counts as intended`);
  const routes = (request.routes ?? baseline.routes).filter((route) => recordedUrls.has(urlOf(route)));
  const [error] = routes.flatMap((route) =>
    readings.flatMap((reading) => siteError(route, reading, recordedUrls) ?? []),
  );
  if (error) warnUnderPlainPulumi(withFix(error.cause, error.fix), context);
  return [...new Set([...routes.map(urlOf), ...readings.flatMap(workingUrls)])];
}

/** Warns only under plain Pulumi. The command, whose runs have `report`, ends with the same finding. */
function warnUnderPlainPulumi(text: string, context: StepContext): void {
  if (!context.report) context.warn(text);
}
