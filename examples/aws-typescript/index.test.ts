import { SwarmMocks } from 'pulumi-swarm/testing';

const mocks = new SwarmMocks();
beforeAll(() => mocks.run(() => require('./index'), { config: require('./test-config.json') }));

test('the database publishes no port', () => {
  expect(mocks.services('visits').db.ports).toEqual([]);
});

test('there are three managers in three zones', () => {
  const managers = mocks.nodes().filter(({ role }) => role === 'manager');
  expect(managers.map(({ zone }) => zone)).toEqual(['eu-central-1a', 'eu-central-1b', 'eu-central-1c']);
});

test('the page is served by HTTPS', async () => {
  expect(await mocks.resolve(require('./index').url)).toBe('https://visits.example.org/');
});
