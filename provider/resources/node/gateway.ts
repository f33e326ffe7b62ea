/** Gives the gateway bridge of a machine the MTU of its swarm. */
import { setTimeout as sleep } from 'node:timers/promises';
import { withFix } from '../../../core/errors';
import { GATEWAY_BRIDGE, gatewayWith, mtuOf } from '../../../core/swarm/mtu';
import { type ConnectedMachine } from '../../../operations/access/access';
import { removeIfFree } from '../../../operations/release/networks';
import { type OperationContext } from '../../protocol/resource';

/** The routing mesh of a former swarm or ingress network releases the bridge within seconds. */
const RELEASE = { tries: 40, intervalMs: 250 };

/**
 * Creates the bridge before Docker does, or replaces one with another MTU: Docker keeps it after leaving a swarm. Only
 * warns if containers still use it.
 */
export async function fitGateway(
  { api, name }: ConnectedMachine,
  mtu: number,
  context: OperationContext,
): Promise<void> {
  const { signal } = context;
  const networks = await api.networks({ scope: ['local'] }, { signal });
  const old = networks.find(({ Name }) => Name === GATEWAY_BRIDGE);
  if (mtuOf(old) === mtu) return;
  for (let tries = 1; old && !(await removeIfFree(api, old.Id, signal)); tries++) {
    if (tries === RELEASE.tries) {
      context.warn(
        withFix(
          `${name}: ${GATEWAY_BRIDGE} doesn’t get the MTU ${mtu}, because containers use it`,
          'remove the ' +
            `containers that \`docker network inspect ${GATEWAY_BRIDGE}\` lists, and let the node join again`,
        ),
      );
      return;
    }
    await sleep(RELEASE.intervalMs, undefined, { signal });
  }
  await api.networkCreate(gatewayWith(mtu, old), { signal });
}
