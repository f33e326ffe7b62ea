/** Connects to a lab machine, each time with a new connection. */
import { once } from 'node:events';
import { connect } from 'node:net';
import { Shell, type LabMachine } from '../lab';

/** Runs a command over a new connection, which verifies the machine's host key. */
export async function inMachine(machine: LabMachine, command: string, input?: Buffer): Promise<string> {
  const shell = new Shell();
  try {
    return await shell.run(machine, command, undefined, input);
  } finally {
    await shell.close();
  }
}

/** Returns the greeting of a machine's SSH server, or what happened instead within two seconds. */
export async function greeting(machine: LabMachine): Promise<string> {
  const socket = connect(22, machine.forward);
  try {
    const [line] = (await once(socket, 'data', { signal: AbortSignal.timeout(2000) })) as [Buffer];
    return line.toString();
  } catch {
    if (socket.errored) return String(socket.errored);
    return socket.readableEnded ? 'closed' : 'silence';
  } finally {
    socket.destroy();
  }
}
