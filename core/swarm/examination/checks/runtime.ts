/** Does containerd answer? Without it, Docker lists its containers, but starts and stops none. */
import type { Check } from '../evidence';
import { stepFix } from '../ladder';

export const runtime: Check = {
  judge({ answers: { engine } }, { environment }) {
    if (engine?.runtimeFailure === undefined) return undefined;
    return {
      cause: `Docker answers, but its runtime containerd doesn’t (${engine.runtimeFailure}), so no task can start or stop`,
      fix: stepFix('restart', environment),
      step: 'restart',
    };
  },
};
