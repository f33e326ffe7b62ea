import { spawnSync } from 'node:child_process';
import { statSync } from 'node:fs';
import type { Command } from 'commander';
import { Project } from './project';

export function addEnv(program: Command): void {
  program
    .command('env')
    .description(`print shell settings for running pulumi directly: eval "$(npx ${program.name()} env)"`)
    .action(() => {
      try {
        const settings = { ...Project.find().settings, ...(isAgentGone() && { SSH_AUTH_SOCK: '' }) };
        for (const [name, value] of Object.entries(settings)) {
          console.log(`export ${name}='${value.replaceAll("'", `'\\''`)}'`);
        }
      } catch (error) {
        // `eval` ignores the exit status, and the next `pulumi` would use another state.
        console.log('false');
        throw error;
      }
    });
}

/**
 * True if SSH_AUTH_SOCK refers to an agent that no longer exists, for example after a reconnection. The official plugin
 * `command` then fails for every machine, whatever key it is given.
 */
function isAgentGone(): boolean {
  const { SSH_AUTH_SOCK: socket } = process.env;
  if (!socket) return false;
  if (!statSync(socket, { throwIfNoEntry: false })?.isSocket()) return true;
  // Status 1 means that the agent has no keys. Without ssh-add, there is neither a status nor a signal.
  const { status, signal } = spawnSync('ssh-add', ['-l'], { timeout: 5000 });
  return signal !== null || (status ?? 0) > 1;
}
