import * as z from 'zod';
import type { Rule } from '../../../core/hosts/rules';

/** A text that keeps a rule of core/hosts. */
export function textLike({ isGood, pattern, error }: Rule): z.ZodString {
  return pattern ? z.string().regex(pattern, { error }) : z.string().refine(isGood, { error });
}
