/**
 * Turns Pulumi's diagnostics into messages for the user. It removes the words that Pulumi puts around the texts of
 * providers and programs, such as `error: 1 error occurred:`.
 */
import { stripVTControlCharacters } from 'node:util';
import { commandLine } from '../../../core/command-line';
import { withFix } from '../../../core/errors';
import { type FailureFacts } from '../../../core/failure-facts';
import { describeResource, subjectOf } from '../../../core/state/subject';

export interface Message {
  /** Empty if the message isn't about a resource. */
  urn: string;
  severity: 'info' | 'warning' | 'error';
  text: string;
  /** The fields of the error, such as its code, if it comes from our provider. */
  facts?: FailureFacts;
}

/** Matches an empty text, or a line such as `update failed`, which only repeats that something has failed. */
const SUMMARY = /^((update|preview|destroy|refresh) (failed|cancell?ed))?$/;

/** All that Pulumi says if a guest's target isn't in its backend. */
const UNKNOWN_STACK = /^unknown stack "(?:organization\/)?(.+)"$/;

/** Returns no message for an empty diagnostic, one for debugging, or a mere `update failed`. */
export function messagesIn({ urn = '', severity, message }: Diagnostic): Message[] {
  const text = unwrapped(urn, stripVTControlCharacters(message).trimEnd());
  if (severity === 'debug' || SUMMARY.test(text)) return [];
  const [, target] = UNKNOWN_STACK.exec(text) ?? [];
  if (target !== undefined) return [{ urn: '', severity: 'error', text: unknownTarget(target) }];
  return [{ urn, severity: severity === 'error' || severity === 'warning' ? severity : 'info', text }];
}

export interface Diagnostic {
  urn?: string;
  severity: string;
  message: string;
}

/**
 * Removes Pulumi's prefixes. `swarm:index:Stack resource 'shop' has a problem: ` becomes the resource's name for users,
 * or nothing for resources that are only checks or records.
 */
function unwrapped(urn: string, message: string): string {
  const subject = ['check', 'record'].includes(subjectOf(urn).kind) ? '' : `${describeResource(urn)}: `;
  return message
    .replace(/^(error|warning): /, '')
    .replace(/^(Preview failed: |diffing urn:pulumi:\S+: )/, '')
    .replace(/^1 error occurred:\n\t\* /, '')
    .replace(/^swarm:index:\w+ resource '.*?' has a problem: /, () => subject);
}

function unknownTarget(name: string): string {
  return withFix(
    `the target ${name} is not in the backend of this project; a guest and its owner need the same backend`,
    `check the name, and that ${name} is deployed`,
    `to share a backend, run in both projects, with the same URL: ${commandLine('state move')} <url>`,
  );
}

/**
 * The S3 library prints this line for each file from a server that sends no checksum, and has no setting against that.
 */
const CHECKSUM_WARNING = /^SDK [\d/]+ [\d:]+ WARN (Response has no supported checksum|Skipped validation of).*\n?/gm;

/** @param text from Pulumi's standard error */
export function withoutChecksumWarnings(text: string): string {
  return text.replaceAll(CHECKSUM_WARNING, '');
}
