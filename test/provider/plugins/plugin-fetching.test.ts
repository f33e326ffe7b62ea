/** Which official plugins Pulumi fetches, asked of the real one with the settings of the project's shell. */
import { execFile } from 'node:child_process';
import * as fs from 'node:fs';
import * as http from 'node:http';
import type { AddressInfo } from 'node:net';
import * as os from 'node:os';
import * as path from 'node:path';
import { promisify } from 'node:util';
import { projectRoot } from '../../support/plugin';

const run = promisify(execFile);

describe('where plugins can be fetched', () => {
  const folder = fs.mkdtempSync(path.join(os.tmpdir(), 'plugins-'));
  const asked: string[] = [];
  // Has none of them: what counts is who is asked for.
  const server = http.createServer(({ url = '' }, response) => {
    asked.push(url.replace(/^.pulumi-resource-(.*)-v.*$/, '$1'));
    response.writeHead(404).end();
  });

  beforeAll(async () => {
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
    fs.writeFileSync(path.join(folder, 'Pulumi.yaml'), 'name: any\nruntime: nodejs\n');
    // With the official plugin `command` on this computer, the settings let Pulumi fetch others.
    fs.writeFileSync(path.join(folder, 'pulumi-resource-command'), '#!/bin/sh\n', { mode: 0o755 });
    fs.mkdirSync(path.join(folder, 'state'));
    await pulumi({}, 'stack', 'init', 'any');
  });
  afterAll(() => {
    server.close();
    fs.rmSync(folder, { recursive: true });
  });

  it('Pulumi fetches no plugin that the environment has no resource of, such as that for AWS', async () => {
    await pulumi({}, 'preview');
    expect(asked).toEqual([]);
  });

  it('Pulumi fetches a plugin that the environment has a resource of', async () => {
    await expect(pulumi({ PROGRAM_RESOURCE: 'aws:ec2/vpc:Vpc' }, 'preview')).rejects.toThrow();
    expect(asked).toEqual(['aws']);
  });

  async function pulumi(environment: Record<string, string>, ...command: string[]): Promise<void> {
    const { port } = server.address() as AddressInfo;
    const script = 'eval "$(setup/command env)" && cd "$PROJECT" && pulumi "$@"';
    const { PATH, SWARM_CACHE } = process.env;
    await run('bash', ['-c', script, 'pulumi', ...command], {
      cwd: projectRoot,
      env: {
        ...{ HOME: folder, PROJECT: folder, SWARM_CACHE, ...environment },
        PATH: [path.join(projectRoot, 'test/support/language-host'), folder, PATH].join(':'),
        PULUMI_HOME: path.join(folder, 'home'),
        PULUMI_BACKEND_URL: `file://${folder}/state`,
        PULUMI_CONFIG_PASSPHRASE: '',
        PULUMI_PLUGIN_DOWNLOAD_URL_OVERRIDES: `.*=http://127.0.0.1:${port}`,
      },
    });
  }
});
