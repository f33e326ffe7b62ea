/** What a user's unit test of an `Application` gets from `SwarmMocks`. */
import * as pulumi from '@pulumi/pulumi';
import { SwarmMocks } from '../../../environment/testing/exports';
import { Application, type ApplicationArgs, Environment } from '../../../environment';

const staging = (): Environment =>
  new Environment('staging', {
    machines: { kind: 'existing' },
    nodes: [{ name: 'n1', role: 'manager', address: '10.9.0.1' }],
    https: { issuer: 'internal' },
    guests: true,
  });

function shop(target: ApplicationArgs['target']): Application {
  const services = { web: { image: 'web:1', attach: false }, db: { image: 'db:1', volumes: ['data:/data'] } };
  const stacks = { shop: { compose: { services, volumes: { data: {} } } } };
  return new Application('shop', { target, stacks, https: { sites: { 'shop.example.org': 'shop_web:80' } } });
}

const guest = (): Application => shop(new pulumi.StackReference('organization/infra/staging').requireOutput('target'));

describe.each([false, true])('with preview: %s', (preview) => {
  it.each([
    ['in the program of its environment', () => shop(staging().target)],
    ['as a guest', guest],
  ])('the mocks show the stacks, sites, pins and warnings of an application %s', async (_, program) => {
    const mocks = new SwarmMocks();
    await mocks.run(program, { preview });
    expect(mocks.services('shop').web?.image).toBe('web:1');
    expect(mocks.sites()).toMatchObject([{ name: 'shop.example.org', paths: { '/': 'shop_web:80' } }]);
    expect(mocks.pins()).toEqual([{ service: 'shop_db', volumes: ['shop_data'] }]);
    expect(mocks.warnings()).toEqual([expect.stringContaining('attach')]);
  });
});

it('a guest can get the target of an environment that has run under mocks', async () => {
  const mocks = new SwarmMocks();
  const { outputs } = await mocks.run(staging);
  const { endpoints } = await mocks.run(guest, { target: await mocks.resolve(outputs.target) });
  expect(mocks.sites()).toMatchObject([{ issuer: 'internal' }]);
  expect(await mocks.resolve(endpoints)).toMatchObject({ shop: { web: ['https://shop.example.org/'] } });
});

it('a StackReference has the outputs of the test’s own mocks too', async () => {
  const mocks = new SwarmMocks({ outputs: () => ({ outputs: { domain: 'example.org' } }) });
  const domain: unknown = await mocks.run(() =>
    mocks.resolve(new pulumi.StackReference('a/b/c').requireOutput('domain')),
  );
  expect(domain).toBe('example.org');
});
