/** Reads what the project has to know of a Dockerfile. Source: Docker documentation, "Dockerfile reference". */
import { posix } from 'node:path';

/** What {@link buildKitFeatures} calls `RUN <<EOF` and `COPY <<EOF`. */
export const HEREDOC = 'a heredoc';

const BUILDKIT_FLAG = /^--(mount|network|security|device|link|chmod|parents|exclude|checksum|keep-git-dir|unpack)\b/;

/** Quoted text. It is no heredoc, even if it contains `<<`. */
const QUOTED = /"(?:[^"\\]|\\.)*"|'[^']*'/g;

/**
 * Lists the features of a Dockerfile that need BuildKit, such as `RUN --mount`. The older builder refuses the flags, but
 * runs a heredoc without its text, and succeeds (moby/buildkit, issue 6395).
 */
export function buildKitFeatures(dockerfile: string): string[] {
  const features = instructionsOf(dockerfile).flatMap((line) => {
    const [, name, flags = '', rest = ''] = /^(?:ONBUILD\s+)?(RUN|COPY|ADD)((?:\s+--\S+)*)(\s.*)?$/is.exec(line) ?? [];
    if (name === undefined) return [];
    const used = flags.split(/\s+/).flatMap((flag) => BUILDKIT_FLAG.exec(flag)?.[0] ?? []);
    const hasHeredoc = /\s\d*<<-?\s*[^\s<\d]/.test(rest.replaceAll(QUOTED, 'text'));
    return [...used.map((flag) => `${name.toUpperCase()} ${flag}`), ...(hasHeredoc ? [HEREDOC] : [])];
  });
  return [...new Set(features)];
}

/** Lists the images of a Dockerfile's FROM lines, with its build arguments filled in. Unresolved ones are left out. */
export function basesOf(dockerfile: string, args: Readonly<Record<string, string>> = {}): string[] {
  const defaults = [...dockerfile.matchAll(/^ARG +(\w+)="?([^\s"]*)/gim)].map(
    ([, name = '', value]) => [name, value] as const,
  );
  const values = new Map([...defaults.reverse(), ...Object.entries(args)]);
  const stages = new Set(['scratch']);
  return [...dockerfile.matchAll(/^FROM +(?:--\S+ +)*(\S+)(?: +AS +(\S+))?/gim)].flatMap(([, written = '', stage]) => {
    const base = written.replaceAll(/\$\{?(\w+)\}?/g, (variable, name: string) => values.get(name) ?? variable);
    const isImage = !stages.has(base.toLowerCase()) && !base.includes('$');
    if (stage !== undefined) stages.add(stage.toLowerCase());
    return isImage ? [base] : [];
  });
}

/** Lists the paths of the context that COPY and ADD name, each with its absolute destination. Variables stay as they are. */
export function copiesOf(dockerfile: string): { source: string; destination: string }[] {
  let folder = '/';
  return instructionsOf(dockerfile).flatMap((line) => {
    const [name = '', ...words] = line.match(/[^\s"',[\]]+/g) ?? [];
    const paths = words.filter((word) => !word.startsWith('--'));
    const destination = posix.resolve(folder, paths.at(-1) ?? '');
    if (/^WORKDIR$/i.test(name)) folder = destination;
    if (!/^(COPY|ADD)$/i.test(name) || words.some((word) => word.startsWith('--from'))) return [];
    return paths.slice(0, -1).map((source) => ({ source, destination }));
  });
}

/** Returns the instructions without comments, each on one line. */
function instructionsOf(dockerfile: string): string[] {
  const escape = /^#\s*escape\s*=\s*`/im.test(dockerfile) ? '`' : '\\';
  const lines = dockerfile.split('\n').filter((line) => !/^\s*(#|$)/.test(line));
  return lines
    .map((line) => line.trimEnd())
    .map((line) => (line.endsWith(escape) ? line.slice(0, -1) : `${line}\n`))
    .join('')
    .split('\n')
    .map((line) => line.trim());
}
