/** What a container gets from docker compose. */
import type { ServiceModel } from '../../../../core/compose/model';
import { type ComposeFile, parseCompose } from '../../../../core/compose/parse';

function read(keys: object, settings: Partial<ComposeFile>): ServiceModel {
  const text = JSON.stringify({ services: { db: { image: 'db:1', ...keys } } });
  const { model, problems, warnings } = parseCompose({ text, file: 'compose.yaml', ...settings });
  const service = model?.services.db;
  if (!service || warnings.length > 0) throw new Error(JSON.stringify([problems, warnings]));
  return service;
}

it.each([[['GIVEN', 'OPTIONAL', 'EMPTY=']], [{ GIVEN: null, OPTIONAL: null, EMPTY: '' }]])(
  'a name without a value or a variable stays unset in %j',
  (environment) => {
    const service = read({ environment }, { variables: { GIVEN: 'yes' } });
    expect(service.environment).toStrictEqual({ EMPTY: '', GIVEN: 'yes' });
  },
);
