import { spawn } from 'node:child_process';
import { isDeepStrictEqual } from 'node:util';
import { quote } from '../../../core/ssh/shell';
import { UNKNOWN } from '../../../core/state/values';
import type {
  CheckResult,
  Diff,
  Existing,
  Found,
  OperationContext,
  PreviewInputs,
  Resource,
  WithUnknowns,
} from '../../../provider/protocol/resource';
import { filesOf, type SentFiles } from './context';

interface ImageInputs {
  imageName: string;
  build: {
    context: string;
    dockerfile: string;
    platform: string;
    args?: Record<string, string>;
    target?: string;
    network?: string;
    addHosts?: string[];
  };
}

interface ImageOutputs {
  imageName: string;
  repoDigest: string;
}

/** The resource `docker:index/image:Image` without registry logins. */
export class ImageResource implements Resource<ImageInputs, ImageOutputs> {
  readonly token = 'docker:index/image:Image';
  private host = '';
  private sshOptions: string[] = [];

  /** Reads the provider's configuration, in which all values except strings are JSON. */
  configure(variables: Record<string, string>): void {
    this.host = variables['docker:config:host'] ?? '';
    this.sshOptions = JSON.parse(variables['docker:config:sshOpts'] ?? '[]') as string[];
  }

  check(): CheckResult {
    return { failures: [] };
  }

  diff({ inputs }: Existing<ImageInputs, ImageOutputs>, news: PreviewInputs<ImageInputs>): Diff {
    return { changes: isDeepStrictEqual(inputs, news) ? {} : { imageName: { kind: 'update' } } };
  }

  preview({ imageName }: PreviewInputs<ImageInputs>): WithUnknowns<ImageOutputs> {
    return { imageName, repoDigest: UNKNOWN };
  }

  async create(inputs: ImageInputs, context: OperationContext): Promise<{ id: string; outputs: ImageOutputs }> {
    return { id: inputs.imageName, outputs: await this.buildAndPush(inputs, context) };
  }

  async update(
    _old: Existing<ImageInputs, ImageOutputs>,
    inputs: ImageInputs,
    context: OperationContext,
  ): Promise<ImageOutputs> {
    return this.buildAndPush(inputs, context);
  }

  read(old: Existing<ImageInputs, ImageOutputs> & { id: string }): Promise<Found<ImageInputs, ImageOutputs>> {
    return Promise.resolve(old);
  }

  delete(): Promise<void> {
    return Promise.resolve();
  }

  private async buildAndPush({ imageName, build }: ImageInputs, context: OperationContext): Promise<ImageOutputs> {
    const sent = filesOf(build);
    context.status('Building');
    const options = [
      '--quiet',
      '--platform',
      build.platform,
      '--tag',
      imageName,
      '--file',
      // tar stores a Dockerfile from outside the folder without the beginning of its path.
      sent.dockerfile.replace(/^(\.\.\/)+/, ''),
      ...optionsOf(build),
    ];
    await this.docker(`build ${options.map(quote).join(' ')} -`, sent);
    context.status('Pushing Image to the registry');
    await this.docker(`push --quiet ${imageName}`);
    const digests = await this.docker(`image inspect --format '{{join .RepoDigests "\\n"}}' ${imageName}`);
    const repository = imageName.slice(0, imageName.lastIndexOf(':'));
    const repoDigest = digests.split('\n').find((line) => line.startsWith(`${repository}@`)) ?? '';
    return { imageName, repoDigest };
  }

  /**
   * Runs a docker command over `ssh`, with the arguments that Docker's own client uses.
   * @param files sent as a tar archive
   */
  private async docker(command: string, files?: SentFiles): Promise<string> {
    const { hostname, username, port } = new URL(this.host);
    const login = ['-l', username, '-p', port === '' ? '22' : port, '--', hostname];
    const ssh = spawn('ssh', [...this.sshOptions, ...login, `DOCKER_BUILDKIT=0 docker ${command}`]);
    if (files) {
      const options = ['-C', files.folder, '-cf', '-', '--no-recursion', '--null', '-T', '-'];
      const tar = spawn('tar', options, { stdio: ['pipe', 'pipe', 'inherit'] });
      tar.stdin.end(files.paths.map((place) => `./${place}\0`).join(''));
      tar.stdout.pipe(ssh.stdin);
    } else ssh.stdin.end();
    const printed = { stdout: '', stderr: '' };
    ssh.stdout.on('data', (chunk: Buffer) => (printed.stdout += chunk.toString()));
    ssh.stderr.on('data', (chunk: Buffer) => (printed.stderr += chunk.toString()));
    return new Promise((resolve, reject) => {
      ssh.once('error', reject);
      ssh.once('close', (code) => {
        if (code === 0) resolve(printed.stdout);
        else reject(new Error(`docker ${command}: ${printed.stderr}`));
      });
    });
  }
}

/** Returns the options of `docker build` for the optional inputs. */
function optionsOf({ args = {}, target, network, addHosts = [] }: ImageInputs['build']): string[] {
  return [
    ...Object.entries(args).flatMap(([name, value]) => ['--build-arg', `${name}=${value}`]),
    ...(target === undefined ? [] : ['--target', target]),
    ...(network === undefined ? [] : ['--network', network]),
    ...addHosts.flatMap((host) => ['--add-host', host]),
  ];
}
