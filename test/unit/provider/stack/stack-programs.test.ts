/** What the provider knows of a program's other stacks, and of a stack's earlier inputs. */
import { type PropertyMap } from '../../../../core/state/values';
import { withOldFormats } from '../../../../provider/old-formats';
import { type AnyResource, type CheckContext, type CheckResult } from '../../../../provider/protocol/resource';
import { StackResource } from '../../../../provider/resources/stack/resource';
import { type StackInputs } from '../../../../provider/resources/stack/state/properties';
import { StoredStacks } from '../../../../provider/resources/stack/state/stored-stacks';
import { type Importer } from '../../../../provider/run/importer';
import { Run } from '../../../../provider/run/run';
import { connection } from '../../../support/provider/swarm-inputs';

let resource: StackResource;
beforeEach(() => {
  const run = new Run();
  const plain = new StackResource(run, undefined as unknown as Importer);
  resource = withOldFormats(plain as unknown as AnyResource, run) as unknown as StackResource;
});

function check(name: string, web: PropertyMap, more: object = {}, context: Partial<CheckContext> = {}): CheckResult {
  const managers = [{ name: 'n', address: '10.0.0.1', connection: connection('n') }];
  const inputs = { clusterId: 'c', name, file: '', compose: { services: { web: { image: 'web', ...web } } }, managers };
  return resource.check({ ...inputs, ...more } as unknown as StackInputs, {
    urn: name,
    secretPaths: new Set(),
    ...context,
  });
}

const ON_HOST = { target: 80, published: 80, mode: 'host' };

it.each([
  ['80:80', '80:81', 'c', 1],
  [ON_HOST, '80:80', 'c', 1],
  [ON_HOST, ON_HOST, 'c', 0],
  ['80:80', '80:80/udp', 'c', 0],
  ['80', '80', 'c', 0],
  ['80:80', '80:80', 'other', 0],
])('the ports %j in the swarm c and %j in the swarm %s have %i clashes', (first, second, clusterId, clashes) => {
  check('one', { ports: [first] });
  expect(check('two', { ports: [second] }, { clusterId }).failures).toHaveLength(clashes);
});

it('values that the state has as secrets stay secret, as does the next password, also in a replacement', () => {
  const before = { SAME: 'same', OLD_NAME: 'moved', MODE: 'calm', DB_PASSWORD: 'first' };
  const variables = { SAME: 'same', NEW_NAME: 'moved', MODE: 'chatty', DB_PASSWORD: 'second' };
  const secretPaths = new Set(Object.keys(before).map((name) => `variables.${name}`));
  for (const value of [{ variables: before }, {}]) {
    const stored = () => ({ value, secretPaths });
    const { derivedSecretPaths = [] } = check(
      'one',
      { environment: Object.keys(variables) },
      { variables },
      { stored },
    );
    expect([...derivedSecretPaths].sort()).toEqual(
      ['model.services.web.environment', 'variables'].flatMap((place) =>
        ['DB_PASSWORD', 'NEW_NAME', 'SAME'].map((name) => `${place}.${name}`),
      ),
    );
  }
});

it('a secret count is left out of the input `replicas`', () => {
  const [web, more] = [{ deploy: { replicas: '${N}' } }, { variables: { N: '7' } }];
  expect(check('one', web, more).derived?.replicas).toEqual({ web: 7 });
  expect(check('one', web, more, { secretPaths: new Set(['variables.N']) }).derived?.replicas).toEqual({});
});

it('a stored stack only counts as removed for a stack whose list would have it', async () => {
  const type = 'swarm:index:Stack';
  const stack = (name: string, parents: string, round?: number) => ({
    type,
    urn: `urn:pulumi:test::swarm::${parents}${type}::${name}`,
    inputs: { name, clusterId: 'c', round },
  });
  const component = 'swarm:stacks:ComposeStack$';
  const [own, separate, late] = [
    stack('own', `swarm:index:Environment$${component}`),
    stack('separate', component, 0),
    stack('late', component, 1),
  ];
  const all = [own, separate, late, stack('released', component), stack('bare', '')];
  const stored = new StoredStacks({ read: () => Promise.resolve(all) });
  const beside = async ({ urn, inputs }: typeof own): Promise<string[]> =>
    Object.keys(await stored.beside(urn, 'c', inputs.round));
  expect(await beside(own)).toEqual(['own', 'separate']);
  expect(await beside(separate)).toEqual(['own', 'separate', 'released']);
  expect(await beside(late)).toEqual(['own', 'separate', 'late', 'released']);
});
