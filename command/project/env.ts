/** The subcommand `env`: prints `export` lines with the variables under which the command runs Pulumi. */
import type { Command } from 'commander';
import { Project } from './project';
import { isAgentGone } from './local-ssh';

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
        // Makes `eval` fail too. It ignores this command's exit status, and the next `pulumi` would use another state.
        console.log('false');
        throw error;
      }
    });
}
