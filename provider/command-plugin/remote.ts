/** Runs the commands of remote.Command over SSH, in this project's replacement of Pulumi's plugin `command`. */
import { StepError } from '../../core/errors';
import { type ExecResult } from '../../core/ssh/channel';
import { type Connection } from '../../core/ssh/connection';
import { type ConnectionPool } from '../../core/ssh/pool';
import { type SshConnection } from '../../core/ssh/session';
import { type CheckFailure, type CheckResult, type PreviewInputs } from '../protocol/resource';
import { type CommandRun, COMMON_INPUTS, type CommandInputs, type RunResult, type Shell } from './command';
import { connectionProblems, storedConnection, withAgent } from './connection';
import { OUTPUT_LIMIT } from './local';

export interface RemoteInputs extends CommandInputs {
  connection: Connection;
}

/**
 * Uses one connection per machine for the whole run, whereas the official plugin opens one for each command.
 * `environment` works regardless of the machine's AcceptEnv setting.
 */
export class RemoteShell implements Shell<RemoteInputs> {
  readonly token = 'command:remote:Command';
  readonly inputs = [...COMMON_INPUTS, 'connection'];

  constructor(private readonly pool: ConnectionPool) {}

  check({ connection }: PreviewInputs<RemoteInputs>): CheckFailure[] {
    return connectionProblems(connection);
  }

  storedInputs({ connection }: PreviewInputs<RemoteInputs>): Pick<CheckResult, 'derived' | 'derivedSecretPaths'> {
    return storedConnection(connection);
  }

  describeLocation({ connection }: RemoteInputs): string {
    return `on ${connection.host}`;
  }

  async run(run: CommandRun<RemoteInputs>): Promise<RunResult> {
    const { inputs, context } = run;
    const connection = await withAgent(inputs.connection);
    const connect = (): Promise<SshConnection> =>
      this.pool.get(connection.host, connection, {
        signal: context.signal,
        onRetry: (message) => {
          context.status(message);
        },
      });
    const { code, signal, stdout, stderr } = await execute(run, connect);
    const ending = signal ? `ended by ${signal}` : `exit status ${code}`;
    return { failure: code === 0 ? undefined : ending, stdout, stderr };
  }
}

/** Reconnects if the machine was restarted since the last command. A command that has started is never repeated. */
async function execute(run: CommandRun<RemoteInputs>, connect: () => Promise<SshConnection>): Promise<ExecResult> {
  const options = {
    step: 'running a command',
    stdin: run.inputs.stdin,
    env: run.environment,
    loginShell: true,
    signal: run.context.signal,
    timeoutSeconds: Infinity,
    onStdout: run.onStdout,
    onStderr: run.onStderr,
    outputLimit: OUTPUT_LIMIT,
  };
  const machine = await connect();
  try {
    return await machine.exec(run.command, options);
  } catch (error) {
    if (!(error instanceof StepError) || error.code !== 'unreachable') throw error;
    return (await connect()).exec(run.command, options);
  }
}
