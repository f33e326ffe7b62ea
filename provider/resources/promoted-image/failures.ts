/**
 * Validates the inputs `image` and `from` of the resources PromotedImage and NodeImage. `from` names the environment
 * whose image is taken instead of a build (`build.from`). It has to be another environment, and the image's tag has to
 * end with its name, as in `-from-staging`.
 */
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
