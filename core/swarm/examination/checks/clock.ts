/**
 * Does the machine's clock agree with the other machines' clocks? judge.ts has compared them (`wrongClocks`). A wrong
 * clock is a mild fault: the node may work all the same.
 */
import type { Check } from '../evidence';

export const clock: Check = {
  judge({ name }, { wrongClocks }) {
    const wrong = wrongClocks.get(name);
    return wrong && { cause: wrong.cause, fix: wrong.fix, isMild: true };
  },
};
