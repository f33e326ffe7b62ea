/**
 * Does the engine say that it is a working member of its swarm? It is a fault if the engine is locked, has left, or
 * reports an error. After an error, the node has to join again if its swarm state is lost, and else to restart Docker.
 */
import { commandLine } from '../../../command-line';
import { unusableState } from '../../causes/node';
import type { Check } from '../evidence';
import { stepFix } from '../ladder';

export const membership: Check = {
  judge({ inSwarm, answers: { engine } }, { environment }) {
    // A node that the managers don't list (`missing`) is reported elsewhere, and needs no second fault.
    if (!engine?.swarm || inSwarm === 'missing') return undefined;
    const { LocalNodeState: state, Error: error } = engine.swarm;
    const refresh = commandLine('up', environment, '--refresh');
    if (state === 'locked') return { cause: 'it is locked', fix: `unlock it: ${refresh}` };
    if (state === 'inactive')
      return { cause: 'has left the swarm', fix: `let it join again: ${refresh}`, isOutside: true };
    if (state !== 'error') return undefined;
    const { cause, isLost } = unusableState(error) ?? { cause: `its engine says: ${error}`, isLost: false };
    if (isLost) return { cause, fix: stepFix('rejoin', environment), step: 'rejoin', isFinal: true };
    return { cause, fix: `correct that, and ${stepFix('restart', environment)}`, step: 'restart' };
  },
};
