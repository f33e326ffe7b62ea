/**
 * Sends the fields of an error from the provider to the command. Pulumi passes an error on only as text, so the
 * provider first logs the fields as JSON in a debug message of the same resource. Pulumi doesn't show debug messages,
 * but the command finds them among its events.
 */
import { Failure, type FailureCode, StepError } from './errors';

export interface FailureFacts {
  code: FailureCode;
  /** The lines that `status` shows later for this failure. */
  summary?: string;
  missingVolumes?: readonly string[];
}

const PREFIX = 'failure: ';

/**
 * Returns the fields of an error; undefined for an error that has nothing but its text.
 * @param mask hides secrets in a text
 */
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
