/**
 * Formats the notes, warnings and errors of a run of Pulumi. The same message from several machines becomes one line.
 */
import { originOf } from '../../core/docker/build/promoted-name';
import { splitAtFixes } from '../../core/errors';
import { grouped } from '../../core/records';
import { NO_REGISTRY } from '../../core/registries';
import { describeResource, subjectOf } from '../../core/state/subject';
import { compareNames } from '../../core/swarm/nodes';
import { type Message } from '../project/pulumi/messages';
import { listNames } from './wording';

/** Maximum number of notes under one line. More would hide the other lines. */
export const MAX_NOTES = 6;

/** Matches the change of a built image from one tag to another. The tags are hashes, which say nothing to a reader. */
export const NEW_BUILD = new RegExp(`${NO_REGISTRY}/(\\S+):[\\w.-]+ => ${NO_REGISTRY}/\\1:\\w[\\w.-]*`);

/** Replaces the change of a built image's tag by `new build`, or by `new image from staging`. */
export function withoutHashes(text: string): string {
  return text.replace(NEW_BUILD, (change) => {
    const origin = originOf(change);
    return origin === undefined ? 'new build' : `new image from ${origin}`;
  });
}

/** Puts the name of its resource before a message, as in `node2: …`, unless the message begins with that name. */
export function withSubject({ urn, text }: Message): string {
  const { kind, name } = subjectOf(urn);
  // A resource of the user's own program (`foreign`) or of another provider (`part`) always gets its type and name.
  const isNamed = kind !== 'foreign' && kind !== 'part' && firstWords(text).includes(name);
  // Messages of these kinds never get a name. The error of an image, for example, begins with the machine that builds
  // it, or with the name of a promoted image.
  const needsNone = ['record', 'check', 'swarm', 'image', 'promoted image'].includes(kind);
  if (isNamed || needsNone) return text;
  if (kind === 'stack' || kind === 'node') return `${name}: ${text}`;
  return `${describeResource(urn)}: ${text}`;
}

/** Returns the first five words of a message. A service such as `shop_web` also counts as its stack, `shop`. */
function firstWords(text: string): string[] {
  // A list of services is ignored, as one of them may have the same name as its stack.
  return text
    .replace(/^(creates|takes over) services? [^]*/, '')
    .split(/:? |, /, 5)
    .flatMap((word) => [word, word.replace(/_.*/, '')]);
}

/** Returns a line for each different message, with all machines that have it: `node1..node9: labels.zone: a => b`. */
export function joinMessages(messages: readonly Message[]): string[] {
  const split = messages.map((message) => {
    const { name } = subjectOf(message.urn);
    return {
      message,
      name,
      rest: message.text.startsWith(`${name}: `) ? message.text.slice(name.length + 2) : message.text,
    };
  });
  const sorted = split.sort((one, other) => compareNames(one.name, other.name));
  const lines = [...grouped(sorted, ({ rest }) => rest)].flatMap(([rest, all]) => {
    const texts = [...new Set(all.map(({ message }) => withSubject(message)))];
    return texts.length === 1 ? texts : `${listNames(all.map(({ name }) => name))}: ${rest}`;
  });
  return [...new Set(lines)];
}

/** The note about a new host key, with its fingerprint and its advice. */
const FIRST_CONTACT = /recorded its host key on first contact: (.*); (to verify it.*)/;

/** Returns the lines under a change. The advice for host keys comes once, before their fingerprints. */
export function noteLines(notes: readonly Message[]): string[] {
  const advice = notes.flatMap(
    ({ text }) =>
      FIRST_CONTACT.exec(text)?.[2]?.replace('to verify it', 'trusted on first contact; to verify a key') ?? [],
  );
  const short = notes.map((note) => ({ ...note, text: note.text.replace(FIRST_CONTACT, '$1') }));
  return [...advice.slice(0, 1), ...joinMessages(short)];
}

/**
 * Returns the last lines of a failed run: each error with its cause, what runs now, and the fix.
 * @param now a line for each stack. With one error, they stand before its fix.
 */
export function failureText(errors: readonly Message[], now: readonly string[]): string {
  // An error with the code `repeated` only points to another error.
  const causes = errors.filter(({ facts }) => facts?.code !== 'repeated');
  const texts = joinMessages(causes.length > 0 ? causes : errors).map((text) => `error: ${text}`);
  const state = now.length > 0 ? `\n  now: ${now.join('\n       ')}` : '';
  const all = texts.join('\n\n');
  const [cause, fix, ...otherFixes] = splitAtFixes(all);
  if (texts.length > 1) return all + (state && `\n${state}`);
  return fix !== undefined && otherFixes.length === 0 ? `${cause}${state}${fix}` : all + state;
}
