/** Does the machine's clock agree with the others? */
import type { Check } from '../evidence';

export const clock: Check = {
  judge({ name }, { wrongClocks }) {
    const wrong = wrongClocks.get(name);
    return wrong && { cause: wrong.cause, fix: wrong.fix, isMild: true };
  },
};
