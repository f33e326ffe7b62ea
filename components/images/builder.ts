import { Provider } from '@pulumi/docker/provider';
import * as pulumi from '@pulumi/pulumi';
import { joinScripts } from '../../core/hosts/script';
import { forOtherPlugins, scriptResource } from './script';
import { type Machine, replacedWith } from '../machines';
import { resourceName, type ComponentOptions } from '../options';
import type { ConnectionArgs } from '../resources';
import { dockerHost } from '../swarm';
import { FilesForRun } from './files-for-run';
import mayUseDocker from './scripts/may-use-docker.sh';
import { sshFiles, sshOptions, type SshLogin } from './ssh-options';

/** A machine that builds or gets images, such as a `Host`. */
export interface ImageHost {
  readonly machine: Pick<Machine, 'name' | 'connection' | 'madeBy' | 'mayMove'>;
  /** The resource after which Docker runs there. */
  readonly engine: pulumi.Resource;
}

export interface ImageBuilderArgs {
  host: ImageHost;
  /**
   * Folder for files that the program `ssh` needs, including private keys. They only exist during a deployment. The
   * path is relative to the project's folder, where Pulumi starts its plugins, so that the state works in every clone.
   */
  folder: string;
}

/**
 * A host whose engine builds images. The official plugin `docker` connects to it with this computer's `ssh` program, so
 * the machine's user must be allowed to use Docker without sudo. For users with sudo, this is checked first.
 */
export class ImageBuilder extends pulumi.ComponentResource {
  readonly host: ImageHost;
  readonly provider: pulumi.ProviderResource;
  /**
   * Resources that images depend on. The provider isn't listed: if Pulumi skips a provider, it aborts the whole run.
   */
  readonly ready: readonly pulumi.Resource[];
  /** The files for `ssh`. They can be removed as soon as all images of this builder are pushed. */
  readonly files = new FilesForRun();

  constructor(builderName: string, { host, folder }: ImageBuilderArgs, options?: ComponentOptions) {
    const name = resourceName(builderName, options);
    super('swarm:images:ImageBuilder', name, {}, options);
    this.host = host;
    const connection = forOtherPlugins(host.machine.connection);
    this.provider = new Provider(
      name,
      {
        host: dockerHost({ connection }),
        sshOpts: pulumi
          .all([loginOf(connection), writeSshFiles(this.files, connection, folder)])
          .apply(([login]) => sshOptions(login, folder)),
        // Previews must work without the machine.
        disableDockerDaemonCheck: true,
      },
      { parent: this },
    );
    this.ready = [host.engine, ...this.checkLogin(name)];
    this.registerOutputs({});
  }

  /** Checks that a user with sudo may run docker without it, right after the engine is installed. */
  private checkLogin(name: string): pulumi.Resource[] {
    const { engine, machine } = this.host;
    if (!machine.connection.sudo) return [];
    const withoutSudo = { ...machine.connection, sudo: false, sudoPassword: undefined };
    const script = joinScripts(machine.name, [{ script: mayUseDocker }]);
    return [
      scriptResource(
        `${name}-login`,
        { name: machine.name, connection: withoutSudo, script },
        {
          parent: this,
          dependsOn: engine,
          // If the machine's address changes at each stop, the check would run again then, and fail while the machine
          // is stopped. So its changes are ignored.
          ...(machine.mayMove ? { ignoreChanges: ['connection', 'create', 'stdin'] } : replacedWith(machine)),
        },
      ),
    ];
  }
}

/** Returns the login without its keys, which would make the whole value secret. */
function loginOf({ proxy, ...machine }: ConnectionArgs): pulumi.Output<SshLogin> {
  const authenticationOf = ({ privateKey, privateKeyFile, agentSocketPath }: ConnectionArgs) => ({
    hasKey: privateKey !== undefined,
    privateKeyFile,
    agentSocketPath,
  });
  const { host, port, user } = proxy ?? {};
  return pulumi.output({
    client: machine.client,
    ...authenticationOf(machine),
    ...(proxy && { proxy: { ...authenticationOf(proxy), host: host ?? '', port, user } }),
  });
}

/** Writes the files for `ssh`. Does nothing in a preview, which doesn't connect to machines. */
function writeSshFiles(files: FilesForRun, connection: ConnectionArgs, folder: string): pulumi.Output<void> {
  if (pulumi.runtime.isDryRun()) return pulumi.output(undefined);
  const written = pulumi.output(connection).apply((known) => {
    files.write(sshFiles(known, folder));
  });
  return pulumi.unsecret(written);
}
