/** Is the engine a working member of its swarm? */
import { commandLine } from '../../../command-line';
import { unusableState } from '../../causes/node';
import type { Check } from '../evidence';
import { stepFix } from '../ladder';

export const membership: Check = {
  judge({ inSwarm, answers: { engine } }, { environment }) {
    // The finding for a node without an entry says all.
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
