/**
 * Judges new tasks after a release, a drain or the move of a volume: they have to run, keep
 * running, listen on their ports, and answer for their sites.
 *
 * The caller first reads a "baseline" with {@link readBaseline}, so that a fault from before the change isn't blamed on
 * it. After the change, {@link judgeTasks} waits for the services.
 */
import { routesAmong } from '../../core/https/route-labels';
import { grouped } from '../../core/records';
import type { Cause } from '../../core/swarm/cause';
import {
  isServer,
  serverFault,
  type ServerReading,
  type SiteRoute,
  workingUrls,
} from '../../core/swarm/releases/servers';
import { answeringPorts } from '../../core/swarm/releases/unused-ports';
import type { Convergence } from '../../core/swarm/services/rollout/convergence';
import type { SwarmSnapshot } from '../../core/swarm/snapshot';
import { answerSecondsOf, type StackLimits } from '../access/limits';
import type { NodeAccess } from '../access/on-node';
import type { StepContext } from '../context';
import type { DataAccess } from '../data/reader';
import { type ServerDemands, ServerWatch } from '../services/server-watch';
import { serversOf, type TriedServer, tryServers } from '../services/servers';
import { type ServicesToWaitFor, waitForServices } from '../services/wait';

/**
 * Time for a site to answer before a change. A slower site gets no status in the baseline, as waiting for it would
 * delay its own repair.
 */
const BEFORE_SECONDS = 5;

/** How the servers have answered before a change. */
export interface Baseline {
  /** The routes of the proxies. */
  routes: readonly SiteRoute[];
  /** The URLs that have worked. */
  worked: ReadonlySet<string>;
  /** The URLs that have answered with a server error. */
  failed: ReadonlySet<string>;
  /** Names of the services that have listened and answered. */
  working: readonly string[];
  /** Why a service didn't listen or answer, by its name. */
  faults: ReadonlyMap<string, Cause>;
  /** Ids of the published ports that have answered. */
  answeredPorts: readonly string[];
  /** Ids of the ports that need not answer after the change. */
  optionalPorts: readonly string[];
}

/**
 * Tries one task of each server before a change.
 * @param services names of the services to try
 * @param mayBeUnused ids of the ports that need not answer after the change, unless they do now
 */
export async function readBaseline(
  services: readonly string[],
  swarm: SwarmSnapshot,
  access: NodeAccess,
  mayBeUnused: readonly string[] = [],
): Promise<Baseline> {
  const routes = routesAmong(swarm.services);
  const servers = swarm.services.flatMap((service) =>
    services.includes(service.Spec.Name) && isServer(service.Spec, routes) ? serversOf(service, swarm).slice(0, 1) : [],
  );
  const [worked, failed, faults] = [new Set<string>(), new Set<string>(), new Map<string, Cause>()];
  const working: string[] = [];
  const tried = await tryServers(servers, routes, access, BEFORE_SECONDS);
  const answeredPorts = answeredPortsOf(tried);
  const optionalPorts = mayBeUnused.filter((id) => !answeredPorts.includes(id));
  for (const { service, reading } of tried) {
    if (!reading) continue;
    for (const [url, answer] of reading.answers) {
      const hasHttpStatus = typeof answer === 'number';
      if (!hasHttpStatus) continue;
      if (workingUrls(reading).includes(url)) worked.add(url);
      else failed.add(url);
    }
    const fault = serverFault(service, routes, reading, new Set(), optionalPorts);
    if (fault) faults.set(service.Spec.Name, fault);
    else working.push(service.Spec.Name);
  }
  return { routes, worked, failed, working, faults, answeredPorts, optionalPorts };
}

export function answeredPortsOf(tried: readonly TriedServer[]): string[] {
  return tried.flatMap(({ service, reading }) => answeringPorts(service.Spec, reading?.listeners ?? []));
}

/** Demands that whatever has worked before works again. */
export function asBefore({ routes, worked, faults, optionalPorts }: Baseline, limits?: StackLimits): ServerDemands {
  return { routes, worked, optionalPorts, excused: new Set(faults.keys()), seconds: answerSecondsOf(limits) };
}

export interface Verdict extends Convergence {
  /** What was seen in the running tasks. */
  readings: ServerReading[];
  /** Ids of the published ports that have answered. */
  answeredPorts: string[];
}

/** Waits until the services work, or one has failed. Says so if no task of a server could be tried. */
export async function judgeTasks(
  wait: ServicesToWaitFor,
  demands: ServerDemands,
  access: DataAccess,
  context: StepContext,
): Promise<Verdict> {
  const ended = new AbortController();
  const servers = new ServerWatch(demands, { machineOf: access.machineOf, signal: ended.signal });
  const convergence = await waitForServices({ ...wait, servers }, access.onManager, context).finally(() => {
    ended.abort();
  });
  for (const [name, tries] of convergence.failed ? [] : grouped(servers.results, ({ service }) => service.Spec.Name)) {
    if (tries.some(({ reading }) => reading)) continue;
    const [{ error = 'its tasks can’t be inspected', lacksLogin }] = tries;
    // No warning for a node that the program doesn't declare: there is no login for it, so no run could ask it.
    context[lacksLogin ? 'info' : 'warn'](`it is unknown whether ${name} answers: ${error}`);
  }
  return {
    ...convergence,
    readings: servers.results.flatMap(({ reading }) => reading ?? []),
    answeredPorts: answeredPortsOf(servers.results),
  };
}
