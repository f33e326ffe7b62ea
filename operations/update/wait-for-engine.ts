/** Waits until an engine answers. */
import { type ApiInfo } from '../../core/docker/types';
import { messageOf, StepError } from '../../core/errors';
import { type MachineEndpoint } from '../../core/swarm/endpoints';
import { type Access, type ConnectedMachine } from '../access/access';
import { waitUntil, type Observation } from '../access/wait';
import { type StepContext } from '../context';

/**
 * Returns the engine as soon as it answers, which takes a moment after an installation or a restart.
 * @param isAccepted checks whether the engine is in the expected state. Default: any answer is accepted
 */
export async function waitForEngine(
  access: Access,
  machine: MachineEndpoint,
  limitSeconds: number,
  context: StepContext,
  isAccepted: (info: ApiInfo) => boolean = () => true,
): Promise<{ engine: ConnectedMachine; info: ApiInfo }> {
  const wait = {
    machine: machine.name,
    step: 'the engine to answer',
    limitSeconds,
    fix: 'check Docker’s log on the machine: journalctl -u docker --no-pager -n 50',
  };
  return waitUntil(wait, context, async (): Promise<Observation<{ engine: ConnectedMachine; info: ApiInfo }>> => {
    try {
      const engine = await access.connect(machine, context);
      const info = await engine.api.info({ signal: context.signal });
      if (isAccepted(info)) return { done: { engine, info } };
      const { LocalNodeState: state, Error: error } = info.Swarm;
      return { pending: `its state in the swarm is ${state}${error ? `: ${error}` : ''}` };
    } catch (error) {
      context.signal.throwIfAborted();
      return { pending: error instanceof StepError ? error.parts.cause : messageOf(error) };
    }
  });
}
