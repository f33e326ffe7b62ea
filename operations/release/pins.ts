/**
 * A rollback or restart pins services with data to their nodes for a while, as swarm chooses a node for each new task.
 * This file removes those temporary pins once the release has passed. After a failure they stay, as the next tasks
 * might start on other nodes, without their data.
 */
import type { RunOnManager } from '../access/access';
import type { StepContext } from '../context';
import { removeTemporaryPins } from '../data/temporary-pins';
import type { Passed } from './request';

/** Unpins the services of a rollback or a restart. */
export function unpinServices({ specs }: Passed, onManager: RunOnManager, context: StepContext): Promise<void> {
  return removeTemporaryPins(onManager, ({ service }) => specs.some(({ Name }) => Name === service.Spec.Name), context);
}
