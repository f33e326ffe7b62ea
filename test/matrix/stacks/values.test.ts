/**
 * What a real container gets, from a program with only the required keys that plain Pulumi deploys.
 * @steps
 */
import { existingEnvironment, LabMachines } from '../../support/existing';
import { PLAIN_UP, PostgresProject } from '../../support/labs/postgres-project';
import { labImage } from '../../support/labs/stack-trial';
import { containersOf } from '../../support/probes/postgres';

const SAMPLE = 'k9{{Zq81xPw%d"r {{.Node.Hostname}} {{{ $HOME ${A} \\n\r\n\'# }}';

const machines = LabMachines.withDocker('values', '10.235.0', '22');
const project = new PostgresProject(machines, [1]);
const { succeed, fail } = project;

/** @param node the value of NODE in the compose object */
function declare(node: string): void {
  const web = {
    build: 'site',
    image: labImage('httpd:1'),
    env_file: 'web.env',
    environment: { NODE: node, NAME: 'backup.{{ .Extension }}', VARIABLE: '${SAMPLE}', OUTPUT: 'SECRET' },
    stop_grace_period: '1s',
  };
  const stacks = { shop: { compose: { services: { web } }, variables: { SAMPLE: 'SECRET' } } };
  const args = JSON.stringify(existingEnvironment([machines.node(1, 'manager')], { stacks }));
  project.write(
    'index.js',
    `const sample = require('@pulumi/pulumi').secret(${JSON.stringify(SAMPLE)});
new (require('pulumi-swarm').Environment)('home', ${args.replaceAll('"SECRET"', 'sample')});`,
  );
}

const inWeb = (command: string): Promise<string[]> =>
  machines.run(1, `docker exec $(${containersOf('shop_web')}) ${command}`);

async function valueOf(name: string): Promise<string> {
  const lines = await inWeb(`sh -c 'printf %s "$${name}"' | base64`);
  return Buffer.from(lines.join(''), 'base64').toString();
}

beforeAll(async () => {
  await project.create();
  project.write('Pulumi.production.yaml', '');
  project.write('.gitignore', 'node_modules\n');
  project.write('site/Dockerfile', `FROM ${labImage('httpd:1')}\nCOPY . /site\n`);
  project.write('site/.env', 'API_KEY=made-up-value\n');
  project.write('web.env', `FILE=${JSON.stringify(SAMPLE).replaceAll('$', '\\$')} # a comment\n`);
  await succeed('git init --quiet && eval "$(npx pulumi-swarm env)" && pulumi stack select --create production');
  declare('{{.Node.Hostname}}');
});

afterAll(async () => {
  await machines.end();
  project.remove();
});

it('an image is built beside `image`, once its context lacks .env', async () => {
  expect(await fail(PLAIN_UP)).toMatch(/add to the end of site\/\.dockerignore:\n +\.env\n/);
  project.write('site/.dockerignore', '.env\n');
  await succeed(PLAIN_UP);
  expect(await inWeb('ls -A /site')).toEqual(['.dockerignore', 'Dockerfile']);
});

it('each value arrives byte for byte, and the template of the compose file is expanded', async () => {
  const values = await Promise.all(['VARIABLE', 'OUTPUT', 'FILE', 'NAME', 'NODE'].map(valueOf));
  expect(values).toEqual([SAMPLE, SAMPLE, SAMPLE, 'backup.{{ .Extension }}', 'node1']);
  await succeed('npx pulumi-swarm drift');
});

it('a broken template beside a secret shows the secret neither in the error nor in the state', async () => {
  declare('{{.Task.Slot | nothing}}${SAMPLE}');
  const text = await fail(PLAIN_UP);
  expect(text).toContain("swarm can't expand a template in NODE");
  expect(text).not.toContain('Zq81');
  expect(await succeed('grep -rl Zq81 .state || true')).toBe('');
});

it('git takes nothing of .state', async () => {
  expect(await succeed('git add --all --dry-run')).not.toContain('.state');
});
