/** Checks the contents that a program gives the configs and secrets of a stack. */
import { type Contents, missingContents } from '../../../core/compose/objects';
import { contentsWithProblems } from '../../../core/compose/objects/sizes';
import type { CheckFailure } from '../../protocol/resource';
import type { ParsedStackInputs } from './state/parse';

/**
 * Returns a failure for each config or secret of the compose file whose content is missing or invalid.
 * @param complete the parsed compose file, with placeholders for values that a preview doesn't know. A content isn't
 * reported as missing while its entry is unknown
 * @param contents may have unknown values in a preview
 */
export function contentFailures(
  file: string,
  complete: NonNullable<ParsedStackInputs['complete']>,
  contents: Record<keyof Contents, Readonly<Record<string, unknown>>>,
): CheckFailure[] {
  const missing = missingContents(complete.model, contents as Contents)
    .filter(({ kind, key }) => !complete.isUnknown(`${kind}s`, key))
    .map(({ kind, key }) => ({ kind, key, problem: `its content is missing; add it under ${kind}s of the stack` }));
  return [...missing, ...contentsWithProblems(complete.model, contents)].map(({ kind, key, problem }) => ({
    property: '',
    reason: `${file === '' ? '' : `${file}: `}${kind}s.${key}: ${problem}`,
  }));
}
