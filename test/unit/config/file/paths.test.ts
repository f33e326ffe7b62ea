import { cacheFolder } from '../../../../config/file/paths';
import { schemaProblems } from '../../../../config/problems';
import { environmentSchema } from '../../../../config/schema';
import { boards } from '../../../support/complaints';
import { liveInHome, PRIVATE_KEY, readYaml } from '../../../support/environment-file';

liveInHome({
  key: `${PRIVATE_KEY}key`,
  known_hosts: '',
  'web/compose.yaml': 'services: { web: { image: httpd } }',
  'web/more.yaml': 'services: { web: { image: "httpd:2" } }',
  'app/Dockerfile': 'FROM scratch',
});

const home = (): string => process.env.HOME ?? '';

it('the cache is in the home folder if its variables are empty, as for the scripts', () => {
  jest.replaceProperty(process, 'env', { HOME: '/home/me', SWARM_CACHE: '', XDG_CACHE_HOME: '' });
  expect(cacheFolder()).toBe('/home/me/.cache/pulumi-swarm');
});

describe('a path of an environment', () => {
  it('may begin with ~ for the home folder, under any key', () => {
    const image = '{ context: ~/app, repository: 127.0.0.1:5000/app, platforms: { linux/amd64: node1 } }';
    const { stacks, images } = readYaml(
      boards({
        ssh: '{ privateKeyFile: ~/key, knownHostsFile: ~/known_hosts }',
        images: `{ app: ${image} }`,
        stacks: '{ one: { compose: ~/web }, two: { compose: [~/web/compose.yaml, ~/web/more.yaml] } }',
      }),
      home(),
    );
    expect(stacks.map(({ compose }) => compose)).toEqual([
      `${home()}/web`,
      [`${home()}/web/compose.yaml`, `${home()}/web/more.yaml`],
    ]);
    expect(images.map(({ context }) => context)).toEqual([`${home()}/app`]);
  });

  it.each([
    ['$HOME/key', '$HOME is not replaced here; write ~'],
    ['${HOME}/key', '${HOME} is not replaced here; write ~'],
    ['$KEYS/key', '$KEYS is not replaced here; write what `echo $KEYS` prints'],
  ])('has no variables of the shell in it: %s', (privateKeyFile, message) => {
    const value = {
      machines: { kind: 'existing' },
      ssh: { privateKeyFile },
      nodes: [{ name: 'node1', role: 'manager' }],
      stacks: { one: { compose: privateKeyFile }, two: { compose: [privateKeyFile] } },
    };
    expect(schemaProblems(environmentSchema, value)).toEqual(
      ['ssh.privateKeyFile', 'stacks.one.compose', 'stacks.two.compose[0]'].map((path) => ({ path, message })),
    );
  });
});
