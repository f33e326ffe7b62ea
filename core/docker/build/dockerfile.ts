/** Reads what the project has to know of a Dockerfile. Source: Docker documentation, "Dockerfile reference". */
import { posix } from 'node:path';

/** What {@link buildKitFeatures} calls `RUN <<EOF` and `COPY <<EOF`. */
export const HEREDOC = 'a heredoc';

const BUILDKIT_FLAG = /^--(mount|network|security|device|link|chmod|parents|exclude|checksum|keep-git-dir|unpack)\b/;

/** Quoted text. It is no heredoc, even if it contains `<<`. */
const QUOTED = /"(?:[^"\\]|\\.)*"|'[^']*'/g;

/**
 * Lists the features of a Dockerfile that need BuildKit, such as `RUN --mount`. The older builder refuses the flags,
 * but runs a heredoc without its text, and succeeds (moby/buildkit, issue 6395).
 */
export function buildKitFeatures(dockerfile: string): string[] {
  const features = instructionsOf(dockerfile).flatMap((line) => {
    const [, name, flags = '', rest = ''] = /^(?:ONBUILD\s+)?(RUN|COPY|ADD)((?:\s+--\S+)*)(\s.*)?$/is.exec(line) ?? [];
    if (name === undefined) return [];
    const used = flags.split(/\s+/).flatMap((flag) => BUILDKIT_FLAG.exec(flag)?.[0] ?? []);
    // Matches `<<EOF`, `<<-EOF` and `3<<EOF`, but neither `<<<word` nor a shift such as `$((1 << 4))`.
    const hasHeredoc = /\s\d*<<-?\s*[^\s<\d]/.test(rest.replaceAll(QUOTED, 'text'));
    return [...used.map((flag) => `${name.toUpperCase()} ${flag}`), ...(hasHeredoc ? [HEREDOC] : [])];
  });
  return [...new Set(features)];
}

/**
 * Lists the paths of the context that COPY and ADD name, each with its absolute destination. Variables stay as they
 * are.
 */
export function copiesOf(dockerfile: string): { source: string; destination: string }[] {
  let folder = '/';
  return instructionsOf(dockerfile).flatMap((line) => {
    // Splits `COPY a b` and `COPY ["a", "b"]` into the same words.
    const [name = '', ...words] = line.match(/[^\s"',[\]]+/g) ?? [];
    const paths = words.filter((word) => !word.startsWith('--'));
    const destination = posix.resolve(folder, paths.at(-1) ?? '');
    if (/^WORKDIR$/i.test(name)) folder = destination;
    if (!/^(COPY|ADD)$/i.test(name) || words.some((word) => word.startsWith('--from'))) return [];
    return paths.slice(0, -1).map((source) => ({ source, destination }));
  });
}

function instructionsOf(dockerfile: string): string[] {
  return parseInstructions(dockerfile).map(({ text }) => text);
}

export interface Instruction {
  /** On one line, without comments and the texts of heredocs. */
  text: string;
  /** Indexes of its first and last line. */
  first: number;
  last: number;
}

/** Splits a Dockerfile into instructions. `<<WORD` only starts a heredoc if some line consists of that word. */
export function parseInstructions(dockerfile: string): Instruction[] {
  const escape = escapeOf(dockerfile);
  const lines = dockerfile.split('\n').map((line) => line.trimEnd());
  const trimmedLines = new Set(lines.map((line) => line.trimStart()));
  const instructions: Instruction[] = [];
  let unfinished: Instruction | undefined;
  let heredocEnds: string[] = [];
  for (const [index, line] of lines.entries()) {
    if (heredocEnds.length > 0) {
      if (line.trimStart() === heredocEnds[0]) heredocEnds.shift();
    } else if (!/^\s*(#|$)/.test(line)) {
      const instruction = unfinished ?? { text: '', first: index, last: index };
      if (!unfinished) instructions.push(instruction);
      unfinished = line.endsWith(escape) ? instruction : undefined;
      instruction.text += unfinished ? line.slice(0, -1) : line;
      instruction.last = index;
      const heredocs = unfinished ? [] : [...instruction.text.matchAll(/\s\d*<<-?\s*["']?([^\s"'<]+)/g)];
      heredocEnds = heredocs.map(([, end = '']) => end).filter((end) => trimmedLines.has(end));
    }
  }
  return instructions.map((instruction) => ({ ...instruction, text: instruction.text.trim() }));
}

/** Returns the character that continues a line: a backslash, unless the `escape` directive sets a backtick. */
export function escapeOf(dockerfile: string): string {
  return /^#\s*escape\s*=\s*`/im.test(dockerfile) ? '`' : '\\';
}
