/** The rules for the inputs `image` and `from`, which a promoted image has in common with its copies on the nodes. */
import { originOf } from '../../../core/docker/build/promoted-name';
import { environmentOf } from '../../../core/state/urn';
import { type CheckFailure, type PreviewInputs } from '../../protocol/resource';
import { isPresent } from '../../run/inputs';

export function promotionFailures(
  { image, from }: PreviewInputs<{ image: string; from?: string }>,
  urn: string,
): CheckFailure[] {
  if (!isPresent(from)) return [];
  if (from === environmentOf(urn)) return [{ property: 'from', reason: 'must be another environment' }];
  if (!isPresent(image) || originOf(image) === from) return [];
  return [{ property: 'image', reason: `must have the tag of the image in ${from}, followed by -from-${from}` }];
}
