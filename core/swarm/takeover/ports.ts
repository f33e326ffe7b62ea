/** Compares the ports that a running swarm publishes with the rules that it is to get. */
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
 * Lists the ports that would be closed although the file doesn't mention them.
 * @param limited TCP ports whose rules the user hasn't written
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
