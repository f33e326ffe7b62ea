/** Gives a new swarm its MTU, and warns if that of a running swarm is too large. */
import { ApiError } from '../../../core/docker/engine-api';
import { withFix } from '../../../core/errors';
import { ETHERNET_MTU, ingressWith, mtuOf, swarmMtu } from '../../../core/swarm/mtu';
import { type ConnectedMachine } from '../../../operations/access/access';
import { withDefaultLimits } from '../../../operations/access/limits';
import { waitUntil, type Observation } from '../../../operations/access/wait';
import { removeIfFree } from '../../../operations/release/networks';
import { type OperationContext, type PreviewInputs } from '../../protocol/resource';
import { getResolved } from '../../run/inputs';
import { fitGateway } from '../node/gateway';
import { CONSEQUENCE } from './fixed-settings';
import { type ClusterInputs } from './properties';

/**
 * Gives a new swarm its MTU, by replacing the ingress network and the gateway bridge. A declared `mtu` is set exactly.
 * Without it, the MTU is only lowered, to `pathMtu`: the value that preflight has measured between the machines.
 *
 * Does nothing if the swarm has a second node or a service. It also runs for an adopted swarm, to finish the work of an
 * interrupted run.
 */
export async function fitNewSwarm(
  manager: ConnectedMachine,
  { mtu: declared, pathMtu = ETHERNET_MTU, limits }: ClusterInputs,
  context: OperationContext,
): Promise<void> {
  const mtu = declared ?? pathMtu;
  if (declared === undefined && pathMtu >= ETHERNET_MTU) return;
  const { api, name } = manager;
  const { signal } = context;
  const [nodes, services, networks] = await Promise.all([
    api.nodes({}, { signal }),
    api.services({}, { signal }),
    api.networks({}, { signal }),
  ]);
  if (nodes.length > 1 || services.length > 0) return;
  const old = networks.find(({ Ingress }) => Ingress);
  const currentMtu = mtuOf(old) ?? Infinity;
  const isAsWanted = declared === undefined ? currentMtu <= mtu : currentMtu === mtu;
  if (isAsWanted) return;
  const wait = {
    machine: name,
    step: `the ingress network to get the MTU ${mtu}`,
    limitSeconds: withDefaultLimits(limits).readySeconds,
    fix: `check \`docker network ls\` on ${name}, then run it again`,
  };
  await waitUntil(wait, context, async (): Promise<Observation<true>> => {
    const ingress = (await api.networks({}, { signal })).find(({ Ingress }) => Ingress);
    if (!ingress) return { done: true };
    await removeIfFree(api, ingress.Id, signal);
    return { pending: 'the old ingress network is being removed' };
  });
  await fitGateway(manager, mtu, context);
  await waitUntil(wait, context, async (): Promise<Observation<unknown>> => {
    try {
      return { done: await api.networkCreate(ingressWith(mtu, old), { signal }) };
    } catch (error) {
      if (error instanceof ApiError && error.status === 409) return { pending: error.parts.cause };
      throw error;
    }
  });
}

/** Returns the MTU of a running swarm; undefined if it has Docker's default. */
export async function readMtu(
  { api }: Pick<ConnectedMachine, 'api'>,
  signal: AbortSignal,
): Promise<number | undefined> {
  return swarmMtu(await api.networks({ scope: ['swarm'] }, { signal }));
}

/** Warns if the network between the machines loses the largest packets of the swarm. */
export function warnOfMtu(
  { mtu = ETHERNET_MTU }: { mtu?: number },
  wanted: PreviewInputs<ClusterInputs>,
  { warn }: Pick<OperationContext, 'warn'>,
): void {
  const pathMtu = getResolved(wanted.pathMtu);
  if (wanted.mtu !== undefined || pathMtu === undefined || pathMtu >= mtu) return;
  warn(
    withFix(
      `the swarm has an MTU of ${mtu}, but the network between its machines only ${pathMtu}: large transfers between ` +
        'nodes may hang',
      `set \`mtu: ${pathMtu}\` and \`protect: false\` under \`cluster\`, run \`up\`, then ` +
        `remove \`protect\`. This replaces the swarm: ${CONSEQUENCE}. To keep it as it is, set \`mtu: ${mtu}\``,
    ),
  );
}
