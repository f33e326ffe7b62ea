/** Removes the temporary pins of a release that has passed. After a failure they stay, as the next tasks would start elsewhere. */
import { labelsOfPlacements } from '../../core/swarm/data/volumes/labels';
import { stackOf } from '../../core/swarm/specs';
import type { RunOnManager } from '../access/access';
import type { StepContext } from '../context';
import { labelNodes } from '../data/labels';
import { removeTemporaryPins } from '../data/temporary-pins';
import type { Passed } from './request';

/** Unpins the services of a rollback or a restart. */
export function unpinServices({ specs }: Passed, onManager: RunOnManager, context: StepContext): Promise<void> {
  return removeTemporaryPins(onManager, ({ service }) => specs.some(({ Name }) => Name === service.Spec.Name), context);
}

/** Unpins a stack that has been deployed. */
export async function unpinStack(
  stack: string,
  { specs, pins }: Passed,
  onManager: RunOnManager,
  context: StepContext,
): Promise<void> {
  if (!pins.some(({ kind }) => kind === 'held')) return;
  await removeTemporaryPins(onManager, ({ service }) => stackOf(service.Spec) === stack, context);
  if (!pins.some(({ isHeir }) => isHeir)) return;
  const lasting = pins.filter(({ kind }) => kind === 'pinned');
  await labelNodes(onManager, labelsOfPlacements(specs, lasting), context);
}
