/**
 * Finds the published ports on which nothing has ever answered, after a release has passed. The release records them,
 * so that they need not answer in a later restart or rollback. A port is "optional" if the release didn't have to wait
 * for it: the firewall closes it to other machines, and it has never answered.
 */
import { withFix } from '../../core/errors';
import { describePorts } from '../../core/hosts/published-ports';
import { currentRelease } from '../../core/swarm/releases/history';
import { isAmong, neverAnswered, portId, tcpPortsOf } from '../../core/swarm/releases/unused-ports';
import type { StepContext } from '../context';
import type { DataAccess } from '../data/reader';
import { serversOf, tryServers } from '../services/servers';
import { readStack } from '../services/view';
import { answeredPortsOf } from './judge';
import type { Passed, ReleaseRequest } from './request';

/** Returns the ids of the unused ports. Warns of each optional one that the last release hasn't recorded as unused. */
export async function findUnusedPorts(
  { stack, history, optionalPorts = [] }: ReleaseRequest,
  { specs, answeredPorts }: Passed,
  { onManager, machineOf }: DataAccess,
  context: StepContext,
): Promise<string[]> {
  const current = currentRelease(history);
  const candidates = neverAnswered(tcpPortsOf(specs), current).filter((port) => !isAmong(port, answeredPorts));
  if (candidates.length === 0) return [];
  // Tries these ports once more. The release hasn't waited for them, and may only have tried them in the first second
  // of their tasks.
  const view = await readStack(stack, onManager, context);
  const servers = view.services
    .filter(({ Spec }) => candidates.some(({ service }) => service === Spec.Name))
    .flatMap((service) => serversOf(service, view).slice(0, 1));
  const tried = await tryServers(servers, [], { machineOf, signal: context.signal });
  const answering = answeredPortsOf(tried);
  const unused = candidates.filter((port) => !isAmong(port, answering));
  const inspected = tried.filter(({ reading }) => reading).map(({ service }) => service.Spec.Name);
  const unreported = unused
    .filter((port) => inspected.includes(port.service) && isAmong(port, optionalPorts))
    .filter((port) => !isAmong(port, current?.unusedPorts ?? []));
  for (const ports of describePorts(unreported)) {
    const fix = 'if it is unused, remove it from `ports`; else check that its server listens there, on 0.0.0.0';
    context.warn(withFix(`nothing answers yet at ${ports} (closed to other machines)`, fix));
  }
  return unused.map(portId);
}
