/** Compose files similar to those of public projects. */
import { readdirSync, readFileSync } from 'node:fs';
import * as path from 'node:path';
import { parseWithFiles } from '../../../core/compose/files';
import type { Referenced } from '../../../core/compose/load/reading';
import { readSource } from '../../../core/read-text';

export const CORPUS = path.resolve(__dirname, '../../corpus');

/** Text of each compose file in test/corpus, by file name. */
export const corpus: Readonly<Record<string, string>> = Object.fromEntries(
  readdirSync(CORPUS, { recursive: true, encoding: 'utf8' })
    .filter((name) => name.endsWith('.yaml'))
    .map((name) => [path.basename(name), readFileSync(path.join(CORPUS, name), 'utf8')]),
);

/** Values for the variables in the compose files. */
export const CORPUS_VARIABLES = {
  CLUSTER: 'west',
  DOMAIN: 'example.org',
  FORGE_VERSION: '9',
  FORGE__log__LEVEL: 'Info',
  GIVEN_EMPTY: '',
  HTTP_SECRET: 'not so secret',
  PORT: '8008',
  REPLICAS: '3',
  TAG: '7',
};

/** Returns the `env_file`s that a compose file refers to. */
export function corpusEnvFiles(text: string): Referenced['envFiles'] {
  const compose = { text, file: path.join(CORPUS, 'compose.yaml'), variables: CORPUS_VARIABLES };
  return parseWithFiles(compose, readSource).referenced.envFiles;
}
