/** Checks that the login reaches an engine that is running already, as the later steps will. */
import { EngineApi } from '../../core/docker/engine-api';
import { type ApiInfo } from '../../core/docker/types';
import { type SshConnection } from '../../core/ssh/session';
import { type MachineState } from '../../core/swarm/preflight/machine';

/** Prints something if Docker runs. Asking its socket would start it. */
const IS_RUNNING = 'grep -lsx dockerd /proc/[0-9]*/comm';

/**
 * @returns the state of the engine; undefined if none runs
 * @throws StepError with the cause, such as a missing docker client where sshd doesn't forward the socket
 */
export async function checkEngineAccess(
  ssh: SshConnection,
  state: MachineState,
  signal: AbortSignal,
): Promise<ApiInfo | undefined> {
  // A user who isn't root gets a finding for that.
  if (!state.programs.has('dockerd') || !state.isRoot) return undefined;
  const { stdout } = await ssh.exec(IS_RUNNING, { step: 'looking for Docker', signal, timeoutSeconds: 60 });
  return stdout === '' ? undefined : new EngineApi(ssh).info({ signal });
}
