/** The schema of `hosts.firewall` in an environment file. */
import * as z from 'zod';
import { portOrRange } from '../../../core/hosts/rules';
import { allowedTraffic } from '../../../core/settings/host';
import { about, inputWithStandIn, port, textLike } from '../values';
import { membersOrNetwork, network } from './values';

const { error } = portOrRange;
const portRange = textLike({ isGood: (text) => text.includes('-') && portOrRange.isGood(text), error });
const traffic = allowedTraffic.properties;

const allowed = z.strictObject({
  port: z.union([port, portRange], { error }).optional().meta(about(traffic.port)),
  protocol: z.enum(['tcp', 'udp']).optional().meta(about(traffic.protocol)),
  from: z.array(inputWithStandIn(membersOrNetwork)).min(1).optional().meta(about(traffic.from)),
});

export const firewall = z
  .strictObject({
    policy: z
      .enum(['accept', 'drop'])
      .default('accept')
      .meta({
        description:
          'What happens to traffic to the host’s own programs. With `drop`, only SSH, ICMP, replies, the ' +
          'ports of the swarm ' +
          'and the traffic under `allow` get through. For the ports of services, see `publishedPorts`.',
      }),
    publishedPorts: z
      .enum(['open', 'closed'])
      .optional()
      .meta({
        description:
          'What happens to published ports without a rule under `allow`. `closed` keeps other machines from ' +
          'all but those of `https`. Default: open, except for a registry without a login; if an existing ' +
          'machine ' +
          'may be public, a port other than 80 and 443 is refused without a rule.',
      }),
    sshFrom: z
      .array(network)
      .min(1)
      .optional()
      .meta({
        description:
          'With policy `drop`: networks that may use SSH, besides the address that sets the hosts up and, ' +
          'with `hosts.sshKeys`, all nodes. Default: anywhere.',
      }),
    allow: z
      .array(allowed)
      .default([])
      .meta({
        description:
          'Traffic to let in. These rules come before all others, even for the ports of the swarm. A published port that ' +
          'rules name is only open to the sources in their `from`.',
      }),
  })
  .meta({
    description:
      'Closes the ports of the swarm to all but its nodes: 2377/tcp, 7946 tcp and udp, `cluster.dataPathPort`/udp, and with ' +
      'policy `drop` ESP for encrypted networks. The rules have their own nftables table or iptables chains; other rules stay in ' +
      'force. A removed node is let in for one more hour, so that it can leave the swarm.',
  });
