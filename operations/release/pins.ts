/** Removes the temporary pins of a release that has passed. After a failure they stay, as the next tasks would start elsewhere. */
import type { RunOnManager } from '../access/access';
import type { StepContext } from '../context';
import { removeTemporaryPins } from '../data/temporary-pins';
import type { Passed } from './request';

/** Unpins the services of a rollback or a restart. */
export function unpinServices({ specs }: Passed, onManager: RunOnManager, context: StepContext): Promise<void> {
  return removeTemporaryPins(onManager, ({ service }) => specs.some(({ Name }) => Name === service.Spec.Name), context);
}
