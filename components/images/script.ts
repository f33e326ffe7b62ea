/**
 * Runs the scripts that an image for a registry needs on its builder: the check of the login, and the push of an index.
 */
import { remote } from '@pulumi/command';
import * as pulumi from '@pulumi/pulumi';
import { usesOpenSsh } from '../../core/ssh/connection';
import { shellCommand } from '../../core/ssh/script';
import { asRoot, needsSudo, type RemoteCommand } from '../../core/ssh/shell';
import { Script, withSecrets, type ConnectionArgs, type ScriptArgs } from '../resources';

/** Long enough to pull and push the manifests of an image over a slow line. */
const LIMIT_SECONDS = 1800;

/**
 * Returns the resource that runs a bash script on a machine. That is a `remote.Command` of the official plugin
 * `command`, or our own `Script` if the login needs OpenSSH or a key file, which the plugin doesn't support.
 */
export function scriptResource(
  name: string,
  args: Omit<ScriptArgs, 'limits'>,
  options: pulumi.CustomResourceOptions,
): remote.Command | Script {
  const { connection, script } = args;
  if ([connection, connection.proxy].some(needsOwnClient)) return new Script(name, args, options);
  return new remote.Command(name, commandOf(connection, script), options);
}

function needsOwnClient(connection: ConnectionArgs | undefined): boolean {
  return connection !== undefined && (usesOpenSsh(connection) || connection.privateKeyFile !== undefined);
}

/**
 * Returns a command that runs a bash script on a machine as root. The script is passed on standard input, which has no
 * length limit and isn't shown in errors. A timeout on the machine ends the script, because the official plugin
 * `command` ignores `customTimeouts` for running commands.
 */
function commandOf(machine: ConnectionArgs, script: pulumi.Input<string>): remote.CommandArgs {
  const { sudo, sudoPassword, ...connection } = withSecrets(withoutClient(forOtherPlugins(machine)));
  const shell = shellCommand('bash', LIMIT_SECONDS);
  const command = pulumi.all([sudo, connection.user, sudoPassword]).apply(([sudo, user, password]): RemoteCommand => {
    return needsSudo({ sudo, user }) ? asRoot(shell, password) : { commandLine: shell, preamble: '' };
  });
  return {
    connection,
    create: pulumi.unsecret(command.commandLine),
    stdin: pulumi.all([command.preamble, script]).apply(([preamble, text]) => preamble + text),
    addPreviousOutputInEnv: false,
  };
}

/**
 * Returns a connection for the plugins `command` and `docker`. A created machine, which has an `instanceId`, may have
 * an empty host while it is stopped. The plugins would take that for this computer, so they get a name that never
 * resolves (RFC 6761).
 */
export function forOtherPlugins({ instanceId, ...connection }: ConnectionArgs): Omit<ConnectionArgs, 'instanceId'> {
  if (instanceId === undefined) return connection;
  return { ...connection, host: pulumi.output(connection.host).apply((host) => host || 'stopped-instance.invalid') };
}

/** Removes the settings of our own clients, which the plugin doesn't have. */
function withoutClient({ client: _client, knownHostsFile: _file, proxy, ...rest }: ConnectionArgs): ConnectionArgs {
  return { ...rest, ...(proxy && { proxy: withoutClient(proxy) }) };
}
