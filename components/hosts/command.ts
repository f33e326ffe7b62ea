import type { remote } from '@pulumi/command';
import * as pulumi from '@pulumi/pulumi';
import { shellWithin } from '../../core/hosts/script';
import { asRoot, needsSudo, type RemoteCommand } from '../../core/ssh/shell';
import { withSecrets, type ConnectionArgs, type Limits } from '../resources';

/**
 * Returns a command that runs a bash script on a machine as root. The script is passed on standard input, which has no
 * length limit and isn't shown in errors. A timeout on the machine ends the script, because the official plugin
 * `command` ignores `customTimeouts` for running commands.
 * @param limits timeouts. Default: see {@link Limits}
 */
export function commandOf(
  machine: ConnectionArgs,
  script: pulumi.Input<string>,
  limits: Limits = {},
): remote.CommandArgs {
  const { sudo, sudoPassword, ...connection } = withSecrets(forOtherPlugins(machine));
  const shell = shellWithin(limits.installSeconds ?? 1800);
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
 * Returns a connection for the plugins `command` and `docker`. They would take the empty host of a stopped machine for
 * this computer, so it gets a name that never resolves (RFC 6761).
 */
export function forOtherPlugins({ instanceId, ...connection }: ConnectionArgs): Omit<ConnectionArgs, 'instanceId'> {
  if (instanceId === undefined) return connection;
  return { ...connection, host: pulumi.output(connection.host).apply((host) => host || 'stopped-instance.invalid') };
}
