/** Gives a machine's docker_gwbridge, through which tasks reach the outside, the MTU of its swarm. */
import { setTimeout as sleep } from 'node:timers/promises';
import { withFix } from '../../../core/errors';
import { GATEWAY_BRIDGE, gatewayWith, mtuOf } from '../../../core/swarm/mtu';
import { type ConnectedMachine } from '../../../operations/access/access';
import { removeIfFree } from '../../../operations/release/networks';
import { type OperationContext } from '../../protocol/resource';

/** The routing mesh of a former swarm or ingress network releases the bridge within seconds. */
const RELEASE = { tries: 40, intervalMs: 250 };

/**
 * Creates the bridge with this MTU, before Docker creates it with the default. A bridge with another MTU, which Docker
 * keeps after leaving a swarm, is removed first. If containers still use that bridge, it stays, with a warning.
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
