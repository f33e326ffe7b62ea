/**
 * Pulumi passes an error on as text. So the provider first sends the fields that the command decides by, as a debug
 * message of the same resource: Pulumi shows none of those, but has them among its events.
 */
import { Failure, type FailureCode, StepError } from './errors';

export interface FailureFacts {
  code: FailureCode;
  /** See `FailureParts`. */
  summary?: string;
  missingVolumes?: readonly string[];
}

const PREFIX = 'failure: ';

/** @param mask hides secrets in a text @returns undefined for an error that has nothing but its text */
export function factsOf(error: unknown, mask: (text: string) => string): FailureFacts | undefined {
  if (!(error instanceof Failure)) return undefined;
  const { summary, missingVolumes } = error instanceof StepError ? error.parts : {};
  // Masked as one text, as a secret may have several lines.
  return { code: error.code, summary: summary && mask(summary.join('\n')), missingVolumes: missingVolumes?.map(mask) };
}

export function encodeFacts(facts: FailureFacts): string {
  return PREFIX + JSON.stringify(facts);
}

/** Returns undefined for another message, and for one that Pulumi's own mask for secrets has broken. */
export function decodeFacts(message: string): FailureFacts | undefined {
  if (!message.startsWith(PREFIX)) return undefined;
  try {
    return JSON.parse(message.slice(PREFIX.length)) as FailureFacts;
  } catch {
    return undefined;
  }
}
