import type { Command } from 'commander';
import { Project } from './project';

export function addEnv(program: Command): void {
  program
    .command('env')
    .description(`print shell settings for running pulumi directly: eval "$(npx ${program.name()} env)"`)
    .action(async () => {
      process.exitCode = 1;
      try {
        process.exitCode = await Project.find().run('env');
      } finally {
        // `eval` ignores the exit status, and the next `pulumi` would use another state.
        if (process.exitCode !== 0) console.log('false');
      }
    });
}
