/** `secret set|list|show|remove`. Their code is loaded on demand, as it includes the schema of environments. */
import type { Command } from 'commander';
import { ENVIRONMENT_HELP, environmentCommand, targetOf } from '../../target';
import type { Secrets } from './secrets';
import { generatedValue, readValue } from './value';

const NAME = 'STACK/SECRET for a secret of a stack, or a key such as backup.password or nodes.alpha.sudoPassword';

export function addSecret(program: Command): void {
  const secret = program.command('secret').description("keep passwords and keys encrypted in an environment's file");
  const forOne = (name: string, description: string): Command =>
    secret.command(name).description(description).argument('[environment]', ENVIRONMENT_HELP).argument('<name>', NAME);
  forOne('set', 'encrypt a value, from a prompt or standard input')
    .option('--generate', 'make a random value, for a secret that has none yet')
    .action(async (environment: string, name: string, { generate }: { generate?: true }) => {
      const secrets = await secretsOf(environment);
      await secrets.set(name, generate ? generatedValue : () => readValue(name), { replaces: !generate });
      console.log(`${name} is encrypted in Pulumi.${environment}.yaml`);
    });
  environmentCommand(secret, 'list', 'list the secrets, without their values')
    .option('--json', 'print the list as JSON')
    .action(async (environment: string | undefined, { json }: { json?: true }) => {
      const listed = (await secretsOf(environment)).list();
      if (json) console.log(JSON.stringify(listed, undefined, 2));
      else for (const { name, isEncrypted } of listed) console.log(isEncrypted ? name : `${name} (not encrypted)`);
    });
  forOne('show', 'print the value of a secret').action(async (environment: string, name: string) => {
    const value = (await secretsOf(environment)).decrypt(name);
    process.stdout.write(value.endsWith('\n') ? value : `${value}\n`);
  });
  forOne('remove', 'remove a secret from the file').action(async (environment: string, name: string) => {
    (await secretsOf(environment)).remove(name);
    console.log(`${name} is removed from Pulumi.${environment}.yaml`);
  });
}

async function secretsOf(environment: string | undefined): Promise<Secrets> {
  const { Secrets } = await import('./secrets');
  return new Secrets(targetOf(environment));
}
