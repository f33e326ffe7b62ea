/** The programs in the manual of the last release (test/released), on today's components. provider/library.test.ts checks their types. */
import * as path from 'node:path';
import * as pulumi from '@pulumi/pulumi';
import { SwarmMocks } from '../../environment/testing/exports';
import * as library from '../../environment';
import { liveInHome, PRIVATE_KEY } from '../support/environment-file';
import { LAST_RELEASE, programOf } from '../support/released/fixtures';

const ROOT = path.join(__dirname, '../..');

liveInHome({
  '.ssh/id_ed25519': PRIVATE_KEY,
  'compose.yaml': "services: { web: { image: 'nginx:stable-alpine' } }",
  'shop/compose.yaml': "services: { web: { image: 'nginx:stable-alpine' } }",
  'app/Dockerfile': 'FROM alpine\n',
});

/** Stands in for the package of Hetzner, which only provider/library.test.ts installs. */
class Server {
  readonly ipv4Address: pulumi.Output<string>;

  constructor(name: string) {
    this.ipv4Address = pulumi.output(`203.0.113.${name.length}${name.slice(-1)}`);
  }
}

jest.doMock('pulumi-swarm', () => library, { virtual: true });
jest.doMock('@pulumi/hcloud', () => ({ Server }), { virtual: true });

afterEach(() => {
  process.chdir(ROOT);
});

it.each([
  ['readme.ts', 1, 'shop', ['web']],
  ['parts.ts', 2, 'web', ['web']],
  ['hetzner.ts', 3, 'web', ['web']],
  ['guest.ts', 0, 'shop', ['web']],
  ['owner.ts', 1, 'https', ['routes', 'tls-proxy']],
  ['aws/index.ts', 3, 'visits', ['db', 'prune', 'web']],
])('%s declares its nodes and services', async (file, nodes, stack, services) => {
  const ofAws = jest.requireActual<Record<string, string>>(programOf(LAST_RELEASE, 'aws/test-config.json'));
  const config = { ...ofAws, privateKey: PRIVATE_KEY, sshKeyName: 'mine' };
  const mocks = new SwarmMocks();
  process.chdir(process.env.HOME ?? '');
  await mocks.run(() => jest.requireActual<object>(programOf(LAST_RELEASE, file)), { config });
  expect(mocks.nodes()).toHaveLength(nodes);
  expect(Object.keys(mocks.services(stack)).sort()).toEqual(services);
});
