/**
 * Parses the output of `docker build`: the step that is running, and after a failure its cause. The output is that of
 * BuildKit (`#7 [2/5] RUN make`), or of the legacy builder (`Step 2/5 : RUN make`).
 */
import { stripVTControlCharacters } from 'node:util';
import { type Instruction, parseInstructions } from '../../core/docker/build/dockerfile';
import { explainPullFailure, registryOf } from '../../core/registries';

export const DISK_FULL = /no space left on device/i;

/**
 * Signs that a step has run out of memory, so that the kernel has sent SIGKILL. If that hits a child of Go, gcc, npm or
 * cargo, they print so, and end with a status of their own instead of 137.
 */
const OUT_OF_MEMORY =
  /^exit code 137$|signal: killed|\bSIGKILL\b|\bKilled( signal|$)|out of memory|[Cc]annot allocate memory/;

/** Lines of a failed build's output to show. */
const SHOWN_LINES = 10;

/** A minified file in an error, or a progress bar, is one very long line. */
const SHOWN_CHARACTERS = 400;

/** Returns the step that a line begins, such as `[2/5] RUN make`; undefined for other lines. */
export function stepIn(line: string): string | undefined {
  // Matches `#7 [2/5] RUN make`, `#9 exporting to image` and `Step 2/5 : RUN make`, and drops BuildKit's `#7`.
  return /^(?:#\d+ (?=\[[^\]]*\d+\/\d+\] |exporting to image)|(?=Step \d))(.*)/.exec(line)?.[1];
}

interface FailedBuild {
  machine: string;
  /** Path of the Dockerfile. */
  file: string;
  /** Its content. */
  text: string;
  /** The registries that the build had a login for. */
  hosts: readonly string[];
}

/** The cause has the Dockerfile's line and the builder's error; the details have the instruction and its last output. */
export function explainBuildFailure(
  printed: string,
  failed: FailedBuild,
): { cause: string; details: string[]; fix: string } {
  const { file, text, hosts } = failed;
  const output = stripVTControlCharacters(printed).trim().split('\n').map(asOnTerminal).join('\n');
  const { title, logged, error } = failedStepOf(output);
  const instruction = failedInstruction(output, title, text);
  const location = instruction ? `${file}:${instruction.first + 1}: ` : '';
  const cause = shortened(error) || 'docker build printed nothing';
  const [, base] = PULLING.exec(title) ?? [];
  if (base !== undefined && !DISK_FULL.test(error)) {
    const { fix } = explainPullFailure(base, error, hosts.includes(registryOf(base)));
    return {
      cause: `${location}cannot pull ${base}: ${cause}`,
      details: [],
      fix: fix.replace('the compose file', file),
    };
  }
  const lines = [squeezed(instruction?.text ?? title), ...logged.slice(-SHOWN_LINES).map((line) => `| ${line}`)];
  const details = lines.filter((line) => line !== '').map(shortened);
  return { cause: location + cause, details, fix: fixFor(error, details, failed) };
}

function fixFor(error: string, details: readonly string[], { machine, file }: FailedBuild): string {
  if ([error, ...details].some((line) => DISK_FULL.test(line)))
    return `make room on ${machine}, lower build.cacheGigabytes, or choose another node under build.platforms`;
  // The first detail is the instruction itself, whose words prove nothing.
  if ([error, ...details.slice(1)].some((line) => OUT_OF_MEMORY.test(line)))
    return `the build has probably run out of memory: give ${machine} more memory or a swap file, let the step run fewer processes at once, or choose another node under build.platforms`;
  if (/unknown (instruction|flag)/i.test(error))
    return `correct ${file}; if it is too new for the Docker of ${machine}, begin it with # syntax=docker/dockerfile:1`;
  return `correct ${file} or its files`;
}

/**
 * Matches the first line of a step that only gets an image, and captures the image, unless its name has a variable:
 * - `[internal] load metadata for docker.io/library/node:22`
 * - `resolve image config for docker-image://docker.io/docker/dockerfile:1`
 * - `[build 1/3] FROM docker.io/library/node:22`
 * - `Step 1/2 : FROM --platform=linux/amd64 node:22 AS build`
 */
const PULLING =
  /^(?:(?:\[[^\]]*\] )?(?:load metadata for|resolve image config for|FROM)|Step \S+ : FROM) (?:--\S+ )*(?:docker-image:\/\/)?([^\s$]+?)(?::?$|\s)/;

interface FailedStep {
  /** As the builder calls the step; empty if none has begun. */
  title: string;
  logged: string[];
  error: string;
}

function failedStepOf(output: string): FailedStep {
  const lines = output.split('\n').filter((line) => !/^\s*$|^ ---> |^Removing intermediate /.test(line));
  const errorLine = lines.findLast((line) => /^(ERROR: )?failed to (build|solve)/.test(line)) ?? lines.at(-1) ?? '';
  const error = withoutRepetitions(errorLine);
  // BuildKit names the failed step below a line of dashes. The step's output lines begin with its number, such as `#7`,
  // and are mixed with the lines of other stages.
  const [, title] = /^------\n > (.*):$/m.exec(output) ?? [];
  if (title !== undefined) {
    const number = lines.find((line) => line.replace(/^#\d+ /, '') === title)?.split(' ')[0];
    const linesOfStep = lines.filter((line) => line.startsWith(`${number ?? ''} `));
    return { title, logged: linesOfStep.flatMap((line) => /^#\d+ \d+\.\d+ (.*\S)/.exec(line)?.[1] ?? []), error };
  }
  // Otherwise the legacy builder's last step has failed. Its output is shown only if the error can't stand alone.
  const start = lines.findLastIndex((line) => /^Step \d/.test(line));
  const isExplained = PARSE_ERROR.test(errorLine) || errorLine !== lines.at(-1) || errorLine.startsWith('ERROR: ');
  return { title: lines[start] ?? '', logged: isExplained ? [] : lines.slice(start + 1, -1), error };
}

const PARSE_ERROR = /^.*parse error (?:on )?line (\d+): /m;

/** Leaves out the command, which the instruction shows, and the builder's prefixes, as `failed to solve:`. */
function withoutRepetitions(error: string): string {
  const [, code] = /(?:exit code|returned a non-zero code): (\d+)$/.exec(error) ?? [];
  if (code !== undefined) return `exit code ${code}`;
  return error
    .replace(PARSE_ERROR, '')
    .replace(/^(ERROR: |failed to (build|solve|compute cache key|calculate checksum of ref \S+): )+/, '')
    .replace(/^(".*"):? not found.*/, '$1 is not found; is it missing, or listed in .dockerignore?');
}

/**
 * Finds the failed instruction by its line. The legacy builder prints only its number, and the BuildKit of Docker 20.10
 * only its text.
 */
function failedInstruction(output: string, title: string, dockerfile: string): Instruction | undefined {
  const instructions = parseInstructions(dockerfile);
  const [, line] = [...output.matchAll(/^Dockerfile:(\d+)$/gm)].at(-1) ?? PARSE_ERROR.exec(output) ?? [];
  if (line !== undefined) return instructions.findLast(({ first }) => first < Number(line));
  const [, step] = /^Step (\d+)/.exec(title) ?? [];
  if (step !== undefined) return instructions[Number(step) - 1];
  const alike = instructions.filter(({ text }) => squeezed(title).endsWith(`] ${squeezed(text)}`));
  return alike.length === 1 ? alike[0] : undefined;
}

/**
 * Returns a line as a terminal would show it: only the text after the last carriage return, as a progress bar
 * overwrites its line. BuildKit's number and time stay in front.
 */
function asOnTerminal(line: string): string {
  const [prefix = ''] = /^#\d+ \d+\.\d+ /.exec(line) ?? [];
  return (
    prefix +
    (line
      .slice(prefix.length)
      .split('\r')
      .findLast((part) => part.trim() !== '') ?? '')
  );
}

function squeezed(text: string): string {
  return text.replaceAll(/\s+/g, ' ');
}

function shortened(line: string): string {
  return line.length > SHOWN_CHARACTERS ? `${line.slice(0, SHOWN_CHARACTERS)}…` : line;
}
