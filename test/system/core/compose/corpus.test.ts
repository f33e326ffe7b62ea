import * as path from 'node:path';
import { neededContents } from '../../../../core/compose/objects';
import { renderDeployable } from '../../../support/compose/render';
import { CORPUS, corpus, corpusEnvFiles, CORPUS_VARIABLES } from '../../../support/compose/corpus';
import { dockerReads } from '../../../support/compose/docker-cli';
import { SHIPPED, shippedCompose, shippedFolder, SHIPPED_VARIABLES } from '../../../support/stacks/shipped-stacks';
import { normalStack } from '../../../unit/core/compose/fixtures/normal';
import { modelOf, problemsOf } from '../../../unit/core/compose/fixtures/read';

interface Origin {
  folder: string;
  variables: Record<string, string>;
}

/** The file that is deployed, and by the name of each config and secret made for it, the file it is made from. */
function deployed(text: string, { folder, variables }: Origin): { compose: string; made: Map<string, string> } {
  // Docker's client reads an `env_file` without the rules of docker compose.
  const model = modelOf(text, variables, { envFiles: corpusEnvFiles(text), envFileFormat: 'raw', builds: true });
  const contents: Record<'configs' | 'secrets', Record<string, string>> = { configs: {}, secrets: {} };
  for (const { kind, key, file = '' } of neededContents(model)) contents[`${kind}s`][key] = path.resolve(folder, file);
  const { compose, objects } = renderDeployable(model, 'corpus', contents, 'key');
  return { compose, made: new Map(objects.map(({ name, data }) => [name, data])) };
}

/** What docker reads of the file that is deployed, and of the compose file itself. */
function readings(text: string, origin: Origin): [ours: unknown, theirs: unknown] {
  const { compose, made } = deployed(text, origin);
  return [normalStack(dockerReads(compose), made), normalStack(dockerReads(text, origin))];
}

describe('docker reads the same from the deployed file as from the original', () => {
  it.each(Object.entries(corpus))('for the corpus file %s', (_, text) => {
    const [ours, theirs] = readings(text, { folder: CORPUS, variables: CORPUS_VARIABLES });
    expect(ours).toEqual(theirs);
  });

  it.each(SHIPPED)('for the shipped stack %s', (name) => {
    const origin = { folder: shippedFolder(name), variables: SHIPPED_VARIABLES };
    const [ours, theirs] = readings(shippedCompose(name), origin);
    expect(ours).toEqual(theirs);
  });
});

it.each(SHIPPED)('the shipped stack %s has neither problems nor warnings', (name) => {
  expect(problemsOf(shippedCompose(name), SHIPPED_VARIABLES)).toEqual([]);
});
