/** Reads the output of `docker build`, with BuildKit and without. */
import { stripVTControlCharacters } from 'node:util';
import { explainPullFailure, registryOf } from '../../core/registries';

/** Lines of a failed build's output to show. */
const SHOWN_LINES = 10;

/** Returns the step that a line begins, such as `[2/5] RUN make`; undefined for other lines. */
export function stepIn(line: string): string | undefined {
  return /^(?:#\d+ (?=\[[^\]]*\d+\/\d+\] |exporting to image)|(?=Step \d))(.*)/.exec(line)?.[1];
}

interface FailedBuild {
  machine: string;
  /** Path of the Dockerfile. */
  file: string;
  /** The registries that the build had a login for. */
  hosts: readonly string[];
}

export function explainBuildFailure(printed: string, failed: FailedBuild): { cause: string; fix: string } {
  const { machine, file, hosts } = failed;
  const output = stripVTControlCharacters(printed).trim();
  const lines = lastStepOf(output).filter((line) => !/^ *(--|$)/.test(line));
  const last = lines.at(-1) ?? 'docker build printed nothing';
  const cause = lines.slice(-SHOWN_LINES).join('\n') || last;
  const [, base] = PULLING.exec(lines[0] ?? '') ?? [];
  if (/no space left on device/i.test(cause))
    return {
      cause,
      fix: `make room on ${machine}, lower build.cacheGigabytes, or choose another node under build.platforms`,
    };
  if (base !== undefined) {
    const { fix } = explainPullFailure(base, last, hosts.includes(registryOf(base)));
    return { cause: `cannot pull ${base}: ${last}`, fix: fix.replace('the compose file', file) };
  }
  if (/unknown (instruction|flag)/i.test(cause))
    return {
      cause,
      fix: `correct ${file}; if it is too new for the Docker of ${machine}, begin it with # syntax=docker/dockerfile:1`,
    };
  return { cause, fix: `correct ${file} or its files` };
}

/** The first line of a step that only gets an image. */
const PULLING =
  /^(?:(?:\[[^\]]*\] )?(?:load metadata for|resolve image config for|FROM)|Step \S+ : FROM) (?:--\S+ )*(?:docker-image:\/\/)?([^\s$]+?)(?::?$|\s)/;

/** Returns the lines of the step that has failed, and the builder's error. */
function lastStepOf(output: string): string[] {
  // BuildKit repeats the step between two rules, and then quotes the Dockerfile.
  const [, step] = /^------\n > ([^]*?)^------$/m.exec(output) ?? [];
  const error = /^(?:ERROR: )?(failed to (?:build|solve|compute).*)/m.exec(output)?.[1];
  if (step === undefined)
    return error === undefined ? output.slice(output.lastIndexOf('\nStep ') + 1).split('\n') : [error];
  const [title = '', ...logged] = step.split('\n');
  const texts = logged.map((line) => line.replace(/^(#\d+ )?\d+\.\d+ /, '')).filter((line) => line !== '');
  return [title.replace(/:$/, ''), ...texts.slice(2 - SHOWN_LINES), ...(error === undefined ? [] : [error])];
}
