import { image as imageSchema } from '../../../../config/schema/image';
import { imageProblems } from '../../../../config/stacks/images';
import { projectRoot } from '../../../support/plugin';
import { boards, complaints, type Keys } from '../../../support/complaints';
import { makeHome, PRIVATE_KEY, readYaml, removeHome } from '../../../support/environment-file';
import { record } from '../../../support/record';

let home: string;
beforeAll(async () => {
  home = makeHome({
    key: `${PRIVATE_KEY}key`,
    known_hosts: '10.0.0.1 ssh-ed25519 AAAA\n',
    'compose.yaml': 'services: { web: { image: "${IMAGE}" } }',
    'httpd/Dockerfile': 'FROM scratch\n',
  });
  await record(() => undefined);
});
afterAll(() => {
  removeHome(home);
});

const right = { context: 'HOME/httpd', repository: '127.0.0.1:5000/swarm/httpd', platforms: '{ linux/arm64: node1 }' };

/** An environment with the stack web, whose image is built, with these changes. */
function environment(image: Record<string, string> = {}, more: Keys = {}): string {
  const fields = Object.entries({ ...right, ...image }).map(([key, value]) => `${key}: ${value}`);
  return boards({
    images: `{ httpd: { ${fields.join(', ')} } }`,
    stacks: '{ web: { compose: HOME/compose.yaml, images: { IMAGE: httpd } } }',
    ...more,
  });
}

describe('images of an environment file', () => {
  it('stand for variables of stacks', () => {
    const { images, stacks } = readYaml(environment(), home);
    expect(images).toEqual([
      {
        name: 'httpd',
        context: `${home}/httpd`,
        repository: '127.0.0.1:5000/swarm/httpd',
        platforms: { 'linux/arm64': 'node1' },
        args: {},
        dependsOn: [],
      },
    ]);
    expect(stacks[0]).toMatchObject({ variables: {}, images: { IMAGE: 'httpd' } });
  });

  it.each<[string, Record<string, string>, string | RegExp]>([
    ['a folder that is not there', { context: 'HOME/ngnix' }, 'context: HOME/ngnix/Dockerfile: no such file'],
    [
      'a Dockerfile that is not there',
      { dockerfile: 'Dockerfile.arm' },
      'context: HOME/httpd/Dockerfile.arm: no such file',
    ],
    ['a repository without its registry', { repository: 'swarm/httpd' }, /repository: must be a registry and a name/],
    ['a repository with a tag', { repository: 'docker.io/me/httpd:1' }, /repository: must be .* without a tag/],
    ['no platform', { platforms: '{}' }, 'platforms: must not be empty'],
    [
      'a platform that Docker does not know by that name',
      { platforms: '{ arm64: node1 }' },
      'platforms.arm64: a platform is written as Docker writes it, such as linux/amd64 or linux/arm64',
    ],
    [
      'a node that is not there',
      { platforms: '{ linux/arm64: node7 }' },
      'platforms.linux/arm64: there is no node node7',
    ],
  ])('are refused with %s', (_, image, message) => {
    const [line = '', ...others] = complaints(environment(image), home);
    const expected =
      typeof message === 'string' ? `Pulumi.test.yaml: swarm:environment.images.httpd.${message}` : message;
    if (typeof expected === 'string') expect(line).toBe(expected);
    else expect(line).toMatch(expected);
    expect(others).toEqual([]);
  });

  it.each([
    ['a password', 'password: hunter2'],
    ['a key with a passphrase', 'privateKeyFile: HOME/key, privateKeyPassword: hunter2'],
  ])('are not built on a machine whose login needs %s, as nobody can type it', (_, login) => {
    const ssh = `{ ${login}, knownHostsFile: HOME/known_hosts }`;
    expect(complaints(environment({}, { ssh }), home)).toEqual([
      'Pulumi.test.yaml: swarm:environment.images.httpd.platforms.linux/arm64: node1 has a login ' +
        'by password or by a key with a passphrase, and neither works for building images; use a key ' +
        'without a passphrase or an SSH agent (agentSocketPath)',
    ]);
    expect(complaints(environment({}, { ssh: ssh.replace(login, 'agentSocketPath: /run/agent') }), home)).toEqual([]);
  });

  it('are refused for a variable that is also set under variables', () => {
    const stacks = '{ web: { compose: HOME/compose.yaml, images: { IMAGE: httpd }, variables: { IMAGE: nginx } } }';
    expect(complaints(environment({}, { stacks }), home)).toEqual([
      'Pulumi.test.yaml: swarm:environment.stacks.web.images.IMAGE: IMAGE is also set under variables; remove one of them',
    ]);
  });
});

it.each([
  ['web', {}, []],
  ['web', { secrets: { token: 'a' }, rebuild: '1' }, []],
  ['web', { platforms: { 'linux/arm64': 'n1' } }, ['images.web.platforms.linux/arm64']],
  [
    'web',
    { repository: '127.0.0.1:5000/web', secrets: { token: 'a' } },
    ['images.web.platforms', 'images.web.secrets'],
  ],
  ['web', { dependsOn: ['registry'] }, ['images.web.dependsOn']],
  ['web', { dockerfile: '../httpd/Dockerfile' }, []],
  ['web-', {}, ['images.web-']],
])('the image %s with %j, in an environment without nodes, has problems at %j', (name, settings, places) => {
  const images = { [name]: imageSchema.parse({ context: `${projectRoot}/stacks/home/httpd`, ...settings }) };
  expect(imageProblems({ images, stacks: {} }, []).map((problem) => problem.path)).toEqual(places);
});
