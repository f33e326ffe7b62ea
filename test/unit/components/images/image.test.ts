import * as fs from 'node:fs';
import * as os from 'node:os';
import * as path from 'node:path';
import * as pulumi from '@pulumi/pulumi';
import { Host } from '../../../../components/hosts';
import { joinScripts } from '../../../../core/hosts/script';
import { Image, ImageBuilder, type ImageArgs } from '../../../../components/images';
import mayUseDocker from '../../../../components/images/scripts/may-use-docker.sh';
import pushIndex from '../../../../components/images/scripts/push-index.sh';
import { Stack } from '../../../../components/resources';
import { existingMachine, managerAt, preflightOf } from '../../../support/machines';
import { record, secret, UNKNOWN, valueOf, type Recording, type RecordOptions } from '../../../support/record';

const REPOSITORY = '127.0.0.1:5000/swarm/httpd';
const digest = (letter: string): string => `sha256:${letter.repeat(64)}`;

let folder: string;
beforeEach(() => {
  folder = fs.mkdtempSync(path.join(os.tmpdir(), 'image-'));
  fs.writeFileSync(path.join(folder, 'Dockerfile'), 'FROM scratch\n');
});
afterEach(() => {
  fs.rmSync(folder, { recursive: true });
});

/** What the plugins say once an image has been pushed. */
const pushed: RecordOptions['outputs'] = ({ type, name, inputs }) => {
  if (type === 'command:remote:Command' && name === 'httpd') return { stdout: `${digest('c')}\n` };
  if (type !== 'docker:index/image:Image') return {};
  const { platform } = inputs.build as { platform: string };
  return { repoDigest: `${REPOSITORY}@${digest(platform === 'linux/arm64' ? 'a' : 'b')}` };
};

const managers = [managerAt('node1', '10.0.0.1')];

function builder(name: string, address: string, connection = {}): ImageBuilder {
  const machine = existingMachine(name, address, connection);
  const host = new Host(name, { machine, preflight: preflightOf(machine), managers });
  return new ImageBuilder(name, { host, folder: path.join(folder, 'ssh', name) });
}

function image(
  more: (builders: { node1: ImageBuilder; node2: ImageBuilder }) => Partial<ImageArgs> = () => ({}),
): Image {
  const builders = { node1: builder('node1', '10.0.0.1'), node2: builder('node2', '10.0.0.2') };
  const registry = new Stack('registry', { clusterId: 'c', name: 'registry', compose: '', file: '', managers });
  const platforms = { 'linux/arm64': builders.node1 };
  return new Image(
    'httpd',
    { context: folder, repository: REPOSITORY, platforms, ...more(builders) },
    { dependsOn: registry },
  );
}

const both = ({ node1, node2 }: Record<'node1' | 'node2', ImageBuilder>) => ({
  platforms: { 'linux/arm64': node1, 'linux/amd64': node2 },
});

const tagOf = (recording: Recording<unknown>, id: string): string =>
  /:([0-9a-f]{16})/.exec(String(recording.get(id).inputs.imageName))?.[1] ?? 'no tag';

describe('an image', () => {
  it('is built on a machine of its platform, and pushed under a tag made from its content', async () => {
    const recording = await record(image, { outputs: pushed });
    const { inputs, parent } = recording.get('index/image:Image httpd');
    expect(parent).toBe('images:Image httpd');
    expect(inputs).toEqual({
      imageName: expect.stringMatching(/^127\.0\.0\.1:5000\/swarm\/httpd:[0-9a-f]{16}$/) as string,
      build: { context: folder, dockerfile: path.join(folder, 'Dockerfile'), platform: 'linux/arm64' },
      buildOnPreview: false,
      skipPush: false,
    });
  });

  it.each([
    ['one platform', undefined],
    ['two platforms', both],
  ])('for %s adds no error of its own if Pulumi has skipped it', async (_, more) => {
    const { result } = await record(() => image(more), {
      outputs: () => ({ repoDigest: undefined, stdout: undefined }),
    });
    expect(await valueOf(result.reference)).toMatch(/httpd:[0-9a-f]{16}$/);
  });

  it('is known by its repository, tag and digest, so that what runs is what was pushed', async () => {
    const recording = await record(image, { outputs: pushed });
    const tag = tagOf(recording, 'index/image:Image httpd');
    expect(await valueOf(recording.result.reference)).toBe(`${REPOSITORY}:${tag}@${digest('a')}`);
  });

  it('is built after Docker is set up on the machine, and after its dependencies run', async () => {
    const recording = await record(image, { outputs: pushed });
    expect(recording.get('index/image:Image httpd').dependsOn).toEqual(
      expect.arrayContaining(['Engine node1', 'Stack registry']),
    );
    expect(recording.get('index/image:Image httpd').dependsOn).not.toContain('Engine node2');
  });

  it('takes a Dockerfile and build arguments of its own', async () => {
    fs.writeFileSync(path.join(folder, 'Dockerfile.small'), 'FROM scratch\n');
    const args = { dockerfile: 'Dockerfile.small', args: { VERSION: '1' } };
    const recording = await record(() => image(() => args), { outputs: pushed });
    expect(recording.get('index/image:Image httpd').inputs.build).toEqual({
      context: folder,
      dockerfile: path.join(folder, 'Dockerfile.small'),
      platform: 'linux/arm64',
      args: { VERSION: '1' },
    });
  });

  it('passes target, network and extra hosts to the builder, and gets another tag for them', async () => {
    const told = { target: 'final', network: 'host', extraHosts: ['db:10.0.0.9'] };
    const recording = await record(() => image(() => told), { outputs: pushed });
    expect(recording.get('index/image:Image httpd').inputs.build).toMatchObject({
      ...{ target: 'final', network: 'host', addHosts: ['db:10.0.0.9'] },
    });
    const plain = await record(image, { outputs: pushed });
    expect(tagOf(recording, 'index/image:Image httpd')).not.toBe(tagOf(plain, 'index/image:Image httpd'));
  });

  it('also gets the requested tag, once its content is pushed', async () => {
    const recording = await record(() => image(() => ({ tag: '1.2' })), { outputs: pushed });
    const part = `${REPOSITORY}:${tagOf(recording, 'index/image:Image httpd-arm64')}-arm64`;
    expect(recording.get('index/image:Image httpd-arm64').inputs.imageName).toBe(part);
    const variables = { REFERENCE: `${REPOSITORY}:1.2`, IMAGES: `${part}@${digest('a')}`, USERNAME: '', PASSWORD: '' };
    const { stdin } = recording.get('remote:Command httpd').inputs;
    expect(stdin).toBe(joinScripts('node1', [{ script: pushIndex, variables }]));
    expect(await valueOf(recording.result.reference)).toBe(`${REPOSITORY}:1.2@${digest('c')}`);
  });

  it('is pushed with the registry’s login, whose password is secret', async () => {
    const login = () => ({ login: { username: 'me', password: pulumi.secret('hunter2') } });
    const recording = await record(() => image(login), { outputs: pushed });
    expect(recording.get('index/image:Image httpd').inputs.registry).toEqual({
      server: '127.0.0.1:5000',
      username: 'me',
      password: secret('hunter2'),
    });
    expect(await valueOf(recording.result.reference)).toContain(digest('a'));
  });

  it('is unknown in a preview that would build it, and nothing is written for it', async () => {
    const recording = await record(image, { preview: true });
    expect(recording.get('index/image:Image httpd').inputs.imageName).not.toBe(UNKNOWN);
    expect(await valueOf(recording.result.reference)).toBe(UNKNOWN);
    expect(fs.existsSync(path.join(folder, 'ssh'))).toBe(false);
  });

  it('fails with the name of its folder if that is missing', async () => {
    await record(() => {
      expect(() => image(() => ({ context: '/nowhere' }))).toThrow(/^image httpd: context \/nowhere: .*no such file/);
    });
  });
});

describe('an image for two platforms', () => {
  it('is built for each on its own machine, and joined to one by a command', async () => {
    const recording = await record(() => image(both), { outputs: pushed });
    const tag = tagOf(recording, 'index/image:Image httpd-arm64');
    expect(recording.get('index/image:Image httpd-arm64').inputs.imageName).toBe(`${REPOSITORY}:${tag}-arm64`);
    expect(recording.get('index/image:Image httpd-amd64').inputs).toMatchObject({
      imageName: `${REPOSITORY}:${tag}-amd64`,
      build: { platform: 'linux/amd64' },
    });
    const { inputs } = recording.get('remote:Command httpd');
    const images = [`${REPOSITORY}:${tag}-amd64@${digest('b')}`, `${REPOSITORY}:${tag}-arm64@${digest('a')}`].join(
      '\n',
    );
    const variables = { REFERENCE: `${REPOSITORY}:${tag}`, IMAGES: images, USERNAME: '', PASSWORD: '' };
    expect(inputs.stdin).toBe(joinScripts('node1', [{ script: pushIndex, variables }]));
    expect(await valueOf(recording.result.reference)).toBe(`${REPOSITORY}:${tag}@${digest('c')}`);
  });

  it('has another tag than the one for a single platform', async () => {
    const one = await record(image, { outputs: pushed });
    const two = await record(() => image(both), { outputs: pushed });
    expect(tagOf(one, 'index/image:Image httpd')).not.toBe(tagOf(two, 'index/image:Image httpd-arm64'));
  });

  it('keeps the registry’s password secret in that command, too', async () => {
    const login = { login: { username: 'me', password: pulumi.secret('hunter2') } };
    const recording = await record(() => image((builders) => ({ ...both(builders), ...login })), { outputs: pushed });
    const { stdin, create } = recording.get('remote:Command httpd').inputs;
    expect(stdin).toEqual(secret(expect.stringContaining("PASSWORD='hunter2'")));
    expect(create).toBe('timeout -k 30 1800 bash --norc -s');
    expect(await valueOf(recording.result.reference)).toContain(digest('c'));
  });

  it('is unknown in a preview', async () => {
    const recording = await record(() => image(both), { preview: true });
    expect(recording.get('remote:Command httpd').inputs.stdin).toBe(UNKNOWN);
    expect(await valueOf(recording.result.reference)).toBe(UNKNOWN);
  });
});

describe('a builder', () => {
  it('is reached by ssh with the pinned host key, and is not contacted in a preview', async () => {
    const recording = await record(() => builder('node1', '10.0.0.1', { user: 'odroid', port: 2222 }));
    const { host, sshOpts, disableDockerDaemonCheck } = recording.get('providers:docker node1').inputs;
    expect(host).toBe('ssh://odroid@10.0.0.1:2222');
    // A provider is given everything but text as JSON.
    expect(disableDockerDaemonCheck).toBe('true');
    const options = JSON.parse(String(sshOpts)) as string[];
    expect(options).toEqual(expect.arrayContaining(['StrictHostKeyChecking=yes', 'BatchMode=yes']));
    const knownHosts = options.find((option) => option.startsWith('UserKnownHostsFile='))?.split('=')[1] ?? '';
    expect(fs.readFileSync(knownHosts, 'utf8')).toBe('* ssh-ed25519 10.0.0.1\n');
  });

  it('has the same inputs in every run, known in a preview as well', async () => {
    const make = () => builder('node1', '10.0.0.1', { proxy: { host: 'jump.lan', privateKey: pulumi.secret('key') } });
    const [up, preview] = [await record(make), await record(make, { preview: true })];
    expect(preview.get('providers:docker node1').inputs).toEqual(up.get('providers:docker node1').inputs);
    expect(JSON.stringify(up.get('providers:docker node1').inputs)).toContain('jump.lan');
  });

  it('first checks whether a login with sudo may use Docker without it, and checks no other login', async () => {
    const make = () => builder('node1', '10.0.0.1', { user: 'deploy', sudo: true, sudoPassword: 'hunter2' });
    const recording = await record(make);
    const { inputs, dependsOn } = recording.get('remote:Command node1-login');
    expect(inputs.create).toBe('timeout -k 30 1800 bash --norc -s');
    expect(inputs.stdin).toBe(joinScripts('node1', [{ script: mayUseDocker }]));
    expect(dependsOn).toContain('Engine node1');
    // Pulumi passes over what waits for a failure, and ends the run if that is a provider.
    expect(recording.get('providers:docker node1').dependsOn).toEqual([]);
    expect(await Promise.all(recording.result.ready.map(({ urn }) => valueOf(urn)))).toEqual([
      expect.stringContaining('Engine::node1'),
      expect.stringContaining('Command::node1-login'),
    ]);
    const asRoot = await record(() => builder('node1', '10.0.0.1'));
    expect(asRoot.ids.filter((id) => id.endsWith('-login'))).toEqual([]);
  });
});
