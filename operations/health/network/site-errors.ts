/** Finds the sites that have worked at a release, and now answer with a server error. */
import { commandLine } from '../../../core/command-line';
import { routesAmong } from '../../../core/https/route-labels';
import type { Cause } from '../../../core/swarm/cause';
import { currentRelease, type History } from '../../../core/swarm/releases/history';
import { siteError, urlOf } from '../../../core/swarm/releases/servers';
import type { SwarmSnapshot } from '../../../core/swarm/snapshot';
import type { Investigation } from '../../access/on-node';
import { diagnosisLines, lastLogLines } from '../../services/diagnose';
import { serversBehind, tryServers } from '../../services/servers';
import type { Finding } from '../findings';

export interface SiteError extends Cause {
  service: string;
  /** The last lines of the task's log. */
  log: string[];
}

/** @param histories the releases of each stack */
export async function readSiteErrors(
  snapshot: SwarmSnapshot,
  histories: ReadonlyMap<string, History>,
  access: Investigation,
  answerSeconds?: number,
): Promise<SiteError[]> {
  const worked = new Set([...histories.values()].flatMap((history) => currentRelease(history)?.workingUrls ?? []));
  const routes = routesAmong(snapshot.services).filter((route) => worked.has(urlOf(route)));
  const servers = serversBehind(routes, snapshot);
  const errors = (await tryServers(servers, routes, access, answerSeconds)).map(
    async ({ service: { Spec }, task, reading }) => {
      const [error] = reading ? routes.flatMap((route) => siteError(route, reading, worked) ?? []) : [];
      if (!error) return [];
      const fix = `${error.fix}: ${commandLine('logs', access.environment, Spec.Name)}`;
      return [{ service: Spec.Name, cause: error.cause, fix, log: await lastLogLines(task.ID, access) }];
    },
  );
  return (await Promise.all(errors)).flat();
}

export function siteErrorFinding({ service, cause, fix, log }: SiteError): Finding {
  return {
    severity: 'problem',
    code: 'site-failing',
    services: [service],
    cause,
    details: diagnosisLines({ log }),
    fix,
  };
}
