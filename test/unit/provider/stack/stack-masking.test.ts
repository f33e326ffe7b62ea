/** Values of a `.env` file in the messages of a stack. */
import * as fc from 'fast-check';
import { parseCompose } from '../../../../core/compose/parse';
import { type PropertyMap } from '../../../../core/state/values';
import { maskFor } from '../../../../provider/protocol/masking';
import { type StackInputs } from '../../../../provider/resources/stack/state/properties';
import { StackResource } from '../../../../provider/resources/stack/resource';
import { type Importer } from '../../../../provider/run/importer';
import { Run } from '../../../../provider/run/run';
import { connection } from '../../../support/provider/swarm-inputs';

const resource = new StackResource(new Run(), undefined as unknown as Importer);
const URN = 'urn:pulumi:production::project::swarm:index:Stack::shop';

/** Returns the mask of the stack `shop`. @param variables are marked as secrets */
function maskWith(web: object, dotenv: string, variables: Record<string, string> = {}): (text: string) => string {
  const services = { web: { image: 'web:1', ...web }, migrate: { image: 'web:1' } };
  const inputs = {
    clusterId: 'c',
    name: 'shop',
    file: 'compose.yaml',
    compose: JSON.stringify({ services, volumes: { data: {} } }),
    variables,
    variablesFrom: ['.env'],
    envFiles: { '.env': `${dotenv}\nUNUSED=1\n` },
    managers: [{ name: 'n', address: '10.0.0.1', connection: connection('n') }],
  } as unknown as StackInputs;
  const given = new Set(['envFiles', ...Object.keys(variables).map((name) => `variables.${name}`)]);
  const { failures, derived, derivedSecretPaths = [] } = resource.check(inputs, { urn: URN, secretPaths: given });
  expect(failures).toEqual([]);
  const value = { ...inputs, ...derived } as unknown as PropertyMap;
  const secretPaths = new Set([...given, ...derivedSecretPaths]);
  return maskFor(URN, resource, [{ value, secretPaths }]);
}

const MESSAGE =
  'stack shop: shop_migrate 0/1 running; ERROR 1045 (28000); add { port: 8000 }, set startFirst: true, keep shop_data; up production';

it.each([
  ['as settings', { environment: { DB_NAME: '${A}', PORT: '${B}', DEBUG: '${C}', RUN_MODE: '${D}' } }],
  [
    'as names and a port',
    { command: ['${A}', '${C}', '${E}'], ports: ['${B}:80'], environment: { LISTEN: '${B}', A: '${A}' } },
  ],
])('values that are used %s garble no message', (_, web) => {
  expect(maskWith(web, 'A=shop\nB=8000\nC=true\nD=running\nE=production')(MESSAGE)).toBe(MESSAGE);
});

it('values of an env_file garble no message', () => {
  const mask = maskWith({ env_file: '.env' }, 'DB_NAME=shop\nWEB_PORT=8000\nDEBUG=true');
  expect(mask(MESSAGE)).toBe(MESSAGE);
});

it('a password stays hidden, whatever it looks like and whichever settings and names are beside it', async () => {
  const password = fc.stringMatching(/^(shop|migrate|true)?([q-z]{4,9}|[0-7]{4,9})(shop|_data|8000)?$/);
  const key = fc.constantFrom('DB_PASSWORD', 'PW', 'PIN', 'SALT', 'DB_USER', 'USER_NAME', 'TOKEN_NAME', 'X');
  const beside = fc.constantFrom({}, { DB_NAME: '${P}' }, { API_HOST: '${P}.example.org' }, { DB_NAME: 'shop' });
  const property = fc.property(password, key, beside, fc.string(), (secret, name, others, before) => {
    const mask = maskWith({ environment: { [name]: '${P}', ...others }, ports: ['8000:80'] }, `P=${secret}`);
    expect(mask(`${before}${secret} shop_${secret}_migrate ${secret}`)).not.toContain(secret);
  });
  await fc.assert(property, { seed: 45 });
});

it('an encrypted variable stays hidden as a setting, an image and a port', () => {
  const web = { image: 'web:${TAG}', ports: ['${PORT}:80'], environment: { DB_NAME: '${NAME}' } };
  const mask = maskWith(web, '', { NAME: 'orders', TAG: 'private', PORT: '8123' });
  expect(mask('orders web:private 8123')).toBe('[secret] [secret] [secret]');
});

it('the problems of a compose file have its names, and no password', () => {
  const web = { image: 'web:1', volumes: ['/a:${P}', '/b:shop_${N}'], depends_on: ['shop_db'], user: '${U}' };
  const { problems } = parseCompose({
    text: JSON.stringify({ services: { web, orders: { image: 'web:1' } } }),
    file: 'compose.yaml',
    stack: 'shop',
    variablesFrom: ['.env'],
    envFiles: { '.env': { text: 'P=hunter2\nN=orders\nU=shop' } },
  });
  const messages = problems.map(({ message }) => message).join('\n');
  for (const text of ['target [secret] is', 'target shop_orders is', 'shop_db']) expect(messages).toContain(text);
});
