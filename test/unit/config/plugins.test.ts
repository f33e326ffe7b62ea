import * as fs from 'node:fs';
import * as os from 'node:os';
import * as path from 'node:path';
import { version } from '@pulumi/docker/package.json';
import { agentWarnings, pluginProblems } from '../../../config/plugins';

const image = {
  name: 'httpd',
  context: 'httpd',
  repository: '127.0.0.1:5000/httpd',
  platforms: { 'linux/arm64': 'node1' },
  dependsOn: [],
};

describe('the official plugin docker, if Pulumi may not download plugins,', () => {
  const before = { ...process.env };
  let home: string;
  beforeEach(() => {
    home = fs.mkdtempSync(path.join(os.tmpdir(), 'plugins-'));
    Object.assign(process.env, {
      PULUMI_HOME: home,
      PATH: `${home}/bin`,
      PULUMI_DISABLE_AUTOMATIC_PLUGIN_ACQUISITION: 'true',
    });
  });
  afterEach(() => {
    process.env = { ...before };
    fs.rmSync(home, { recursive: true });
  });

  const install = (folder: string): void => {
    fs.mkdirSync(path.join(home, folder), { recursive: true });
    fs.writeFileSync(path.join(home, folder, 'pulumi-resource-docker'), '');
  };

  it('is required by an environment with images, and by no other', () => {
    expect(pluginProblems({ images: [] })).toEqual([]);
    expect(pluginProblems({ images: [image] })).toEqual([
      {
        path: 'images',
        message:
          `pushing to a registry needs the official Pulumi plugin docker ${version}, which isn't installed; ` +
          `install it with: pulumi plugin install resource docker ${version}`,
      },
    ]);
  });

  it('is reported at build.registry for the images of compose files', () => {
    expect(pluginProblems({ images: [{ ...image, name: 'shop.web' }] })).toMatchObject([{ path: 'build.registry' }]);
  });

  it.each([[`plugins/resource-docker-v${version}`], ['bin']])('is found in %s', (folder) => {
    install(folder);
    expect(pluginProblems({ images: [image] })).toEqual([]);
  });

  it('is not required beforehand if Pulumi may download it', () => {
    delete process.env.PULUMI_DISABLE_AUTOMATIC_PLUGIN_ACQUISITION;
    expect(pluginProblems({ images: [image] })).toEqual([]);
  });
});

describe('the SSH agent, which the official plugin command asks besides a key', () => {
  const { SSH_AUTH_SOCK: before } = process.env;
  afterEach(() => {
    if (before === undefined) delete process.env.SSH_AUTH_SOCK;
    else process.env.SSH_AUTH_SOCK = before;
  });

  it.each([
    ['/nowhere/agent', [expect.stringContaining("points to an SSH agent that doesn't exist (/nowhere/agent)")]],
    ['/dev/null', []],
    ['', []],
  ])('is warned of where it is gone: %s', (agent, warnings) => {
    process.env.SSH_AUTH_SOCK = agent;
    expect(agentWarnings()).toEqual(warnings);
  });
});
