/**
 * The generated files: types from the settings in core/settings, the reference of environment files and their schema for
 * editors from config/schema, the reference of compose files from core/compose, and that of the subcommands.
 */
import { readFileSync } from 'node:fs';
import * as path from 'node:path';
import { format, resolveConfig } from 'prettier';
import { withSubcommands } from './command';
import { renderComposeReference } from './compose';
import { renderGuestReference, renderReference } from './markdown';
import { environmentJsonSchema, fileJsonSchema, guestJsonSchema, sharedJsonSchema } from './schema';
import { renderArguments, renderValues } from './settings';

const root = path.resolve(__dirname, '../..');
const docs = path.join(root, 'docs');

const HEAD = `# Environment files

Generated from \`config/schema\` and \`core/settings\`. Manual changes will be overwritten.

These are all keys under \`swarm:environment\` in \`Pulumi.<name>.yaml\`; an unknown key is an error. The YAML on other pages goes there,
too: if a key exists already, add to it.

With this first line, which \`init\` writes, editors with the YAML language server check and complete the file:

\`\`\`yaml
# yaml-language-server: $schema=./node_modules/pulumi-swarm/docs/environment.schema.json
\`\`\`

## Secrets

Passwords and keys, the secrets and variables of stacks, and the credentials and URLs of backups can be encrypted, as \`{ secure: … }\`.
[\`pulumi-swarm secret set\`](command.md#secrets) writes them; with plain Pulumi, that is
\`pulumi config set --secret --path 'swarm:environment.ssh.password'\`.
`;

/** Returns the text of each generated file, by path. */
export async function referenceFiles(): Promise<Record<string, string>> {
  const [reference, schema] = [path.join(docs, 'environments.md'), path.join(docs, 'environment.schema.json')];
  const shared = path.join(docs, 'shared.schema.json');
  const compose = path.join(docs, 'compose.md');
  const command = path.join(docs, 'command.md');
  const values = path.join(root, 'core/settings/values.ts');
  const args = path.join(root, 'components/resources/arguments.ts');
  const environment = environmentJsonSchema();
  const sections = [renderReference(environment), renderGuestReference(guestJsonSchema(), environment)];
  return {
    [values]: await styled(values, 'typescript', renderValues()),
    [args]: await styled(args, 'typescript', renderArguments()),
    [command]: await styled(command, 'markdown', withSubcommands(readFileSync(command, 'utf8'))),
    [compose]: await styled(compose, 'markdown', renderComposeReference()),
    [reference]: await styled(reference, 'markdown', [HEAD, ...sections].join('\n\n')),
    [schema]: await styled(schema, 'json', JSON.stringify(fileJsonSchema())),
    [shared]: await styled(shared, 'json', JSON.stringify(sharedJsonSchema())),
  };
}

async function styled(file: string, parser: string, text: string): Promise<string> {
  return format(text, { ...(await resolveConfig(file)), parser });
}
