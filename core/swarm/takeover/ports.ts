/**
 * Before an environment takes over a running swarm, finds the published ports that its firewall would close. Each is a
 * "harm", which is reported with the line that keeps the port open (harm.ts).
 */
import type { ApiService } from '../../docker/types';
import {
  describePort,
  describeSources,
  isOpenToAll,
  namesPort,
  type PortRules,
  ruleFor,
  runningPorts,
} from '../../hosts/published-ports';
import type { Harm } from './harm';

/**
 * Lists the ports that would no longer be open to everybody. Leaves out a port for which the user has written a rule,
 * as that limit is intended.
 * @param limited TCP ports whose rules were added automatically, and so don't count as the user's
 */
export function portHarms(
  services: readonly ApiService[],
  rules: PortRules | undefined,
  limited: readonly number[] = [],
): Harm[] {
  const written = (rules?.allow ?? []).filter(({ port }) => !limited.includes(Number(port)));
  return runningPorts(services)
    .filter((port) => !isOpenToAll(port, rules) && !written.some((rule) => namesPort(rule, port)))
    .map((port) => ({
      entry: 'hosts.firewall',
      effect: `close ${describePort(port)}: it would be open to ${describeSources(port, rules)}`,
      keep: [port.published === undefined ? 'publishedPorts: open' : `under allow: - ${ruleFor(port)}`],
    }));
}
