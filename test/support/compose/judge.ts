/** Compares how this project and `docker compose config` read the files of a compose application. */
import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import * as path from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { type ComposeFile, parseCompose, type ParsedCompose } from '../../../core/compose/parse';
import { buildsOf } from '../../../core/compose/read/build';
import { formatProblem } from '../../../core/compose/yaml/source';
import type { Read } from '../../../core/read-text';
import { mapValues, ownValue } from '../../../core/records';

/** The files of an application by their paths, of which `compose.yaml` is the first, and its settings. */
export interface Application extends Pick<
  ComposeFile,
  'profiles' | 'variables' | 'variablesFrom' | 'envFileFormat' | 'unknown'
> {
  files: Readonly<Record<string, string>>;
  /** Paths of the files that are merged over `compose.yaml`. */
  layers?: readonly string[];
}

/** The one file that docker compose makes of an application, with paths from its folder; or that it refuses it. */
export type Verdict = object | 'refused';

/** Parses an application without a disk. */
export function parseApplication({ files, layers = [], ...settings }: Application): ParsedCompose {
  const read = (file: string): Read => {
    const text = ownValue(files, path.normalize(file));
    return text === undefined ? { failure: 'no such file', kind: 'missing' } : { text };
  };
  const textOf = (file: string) => ({ file, text: files[file] ?? '' });
  return parseCompose(
    { ...textOf('compose.yaml'), layers: layers.map(textOf), builds: true, ...settings },
    { read, list: () => ({ failure: 'no such file', kind: 'missing' }) },
  );
}

/** Lists the problems of an application as lines. */
export function problemsIn(application: Application): string[] {
  return parseApplication(application).problems.map(formatProblem);
}

/** Runs `docker compose config`, which needs no engine. @param program path of docker-compose */
export function askDockerCompose(program: string, application: Application): Verdict {
  const { files, layers = [], profiles = [], variables = {}, variablesFrom = ['/dev/null'] } = application;
  const folder = mkdtempSync(path.join(tmpdir(), 'compose-'));
  try {
    for (const [file, text] of Object.entries(files)) {
      mkdirSync(path.dirname(path.join(folder, file)), { recursive: true });
      writeFileSync(path.join(folder, file), text);
    }
    const options = { '--file': ['compose.yaml', ...layers], '--profile': profiles, '--env-file': variablesFrom };
    const args = Object.entries(options).flatMap(([option, values]) => values.flatMap((value) => [option, value]));
    const { status, stdout, error } = spawnSync(program, [...args, '-p', 'app', 'config', '--format', 'json'], {
      cwd: folder,
      env: { HOME: folder, ...variables },
      encoding: 'utf8',
    });
    if (error) throw error;
    return status === 0 ? (JSON.parse(stdout.replaceAll(folder, '.')) as object) : 'refused';
  } finally {
    rmSync(folder, { recursive: true });
  }
}

/** Returns what is deployed and built of an application, and of the file that docker compose has made of it. */
export function readings(application: Application, verdict: Verdict): [ours: unknown, theirs: unknown] {
  const ours = parseApplication(application);
  if (verdict === 'refused') return [ours.model ? 'accepted' : 'refused', verdict];
  const text = JSON.stringify(verdict, (key, value: unknown) => {
    // It writes out defaults, and has applied the profiles.
    const isDefault =
      (key === 'name' && String(value).startsWith('app')) || (key === 'ipam' && isDeepStrictEqual(value, {}));
    if (isDefault || key === 'profiles') return undefined;
    return key === 'target' && typeof value === 'string' ? value.replace('/run/secrets/', '') : value;
  });
  return [meaningOf(ours), meaningOf(parseApplication({ files: { 'compose.yaml': text } }))];
}

function meaningOf({ model, root, problems }: ParsedCompose): unknown {
  if (!model) throw new Error(problems.map(formatProblem).join('\n'));
  const normal = (file: string | undefined): string | undefined => file && path.join(file, '.');
  const builds = buildsOf(root).map(({ service, build }) => [service, { ...build, context: normal(build.context) }]);
  return {
    ...model,
    configs: mapValues(model.configs, (config) => ({ ...config, file: normal(config.file) })),
    secrets: mapValues(model.secrets, (secret) => ({ ...secret, file: normal(secret.file) })),
    builds: Object.fromEntries(builds) as unknown,
  };
}

const RECORDED = path.resolve(__dirname, '../../golden/docker-compose.json');

/** Returns what docker compose has answered in test/matrix/stacks/compose.test.ts, by the name of the application. */
export function recordedVerdicts(): Record<string, Verdict> {
  return JSON.parse(readFileSync(RECORDED, 'utf8')) as Record<string, Verdict>;
}

export function recordVerdicts(verdicts: Record<string, Verdict>): void {
  const lines = Object.entries(verdicts).map(
    ([name, verdict]) => `${JSON.stringify(name)}: ${JSON.stringify(verdict)}`,
  );
  writeFileSync(RECORDED, `{\n${lines.join(',\n')}\n}\n`);
}
