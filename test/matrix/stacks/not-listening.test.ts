/** A program with the packed package on two machines: plain `pulumi up`, Automation API and the command end a bad release alike. */
import { stringify } from 'yaml';
import { labKeyFile } from '../../support/lab';
import { ADD_SUDO_USER, LabMachines } from '../../support/existing';
import { PLAIN_UP, PostgresProject, UP } from '../../support/labs/postgres-project';
import { labImage } from '../../support/labs/stack-trial';

const machines = LabMachines.withDocker('notlistening', '10.242.0', '22 443 8081', 768);
const project = new PostgresProject(machines);
const STATUS = 'npx pulumi-swarm status';

/** Serves the published port 8080, and the site's port 3000. */
const SERVER = String.raw`trap 'exit 0' TERM
mkdir -p /site/cgi-bin; echo "$MODE" >/www/index.html; echo "starting $MODE"
case $MODE in
  erring) page='printf "Status: 500 Error\r\n\r\n"' ;;
  *) page='printf "Content-Type: text/plain\r\n\r\n$MODE\n"' ;;
esac
printf '#!/bin/sh\n%s\n' "$page" >/site/cgi-bin/index.cgi; chmod +x /site/cgi-bin/index.cgi
[ "$MODE" = deaf ] || httpd -p 8080 -h /www
case $MODE in
  deaf | siteless) ;;
  crashing) echo 'fatal: lost my settings'; exit 1 ;;
  *) httpd -p 3000 -h /site ;;
esac
sleep 9999 & wait
`;

const CHECKED = { healthcheck: { test: ['CMD-SHELL', 'exit 0'], interval: '2s' } };

function setWeb(MODE: string, more: object = {}): void {
  const web = { build: '.', environment: { MODE }, ports: ['8081:8080'], deploy: { replicas: 2 }, ...more };
  project.write('app/compose.yaml', JSON.stringify({ services: { web } }));
}

/** Returns the pages at the published port and at the site. */
function answers(): Promise<string[]> {
  const { address } = machines.get(1);
  return machines.run(2, `curl -sSk -m 20 http://${address}:8081/ --resolve app.test:443:${address} https://app.test/`);
}

beforeAll(async () => {
  await project.create();
  await Promise.all([1, 2].map((number) => machines.run(number, ADD_SUDO_USER)));
  const settings = {
    machines: { kind: 'existing' },
    ssh: { user: 'deploy', sudo: true, privateKeyFile: labKeyFile },
    hosts: { firewall: { publishedPorts: 'closed', allow: [{ port: 8081 }] } },
    engine: { daemon: { 'insecure-registries': ['registry.lab:5000'] } },
    nodes: [machines.node(1, 'manager'), machines.node(2, 'worker')],
    startFirst: true,
    stacks: { app: { compose: 'app/compose.yaml', convergeTimeoutSeconds: 30 } },
    https: { issuer: 'internal', image: labImage('caddy:1'), nodes: ['node1'], sites: { 'app.test': 'app_web:3000' } },
  };
  const providers = [{ name: 'swarm', path: './node_modules/pulumi-swarm/provider' }];
  project.write(
    'Pulumi.yaml',
    stringify({ name: 'platform', runtime: 'nodejs', main: 'own.js', plugins: { providers } }),
  );
  project.write('Pulumi.production.yaml', '');
  project.write(
    'own.js',
    `const { Environment } = require('pulumi-swarm');\nmodule.exports = new Environment('production', ${JSON.stringify(settings)}).outputs;\n`,
  );
  project.write('app/Dockerfile', `FROM ${labImage('httpd:1')}\nCOPY run.sh /run.sh\nENTRYPOINT ["sh", "/run.sh"]\n`);
  project.write('app/.dockerignore', 'compose.yaml\n');
  project.write('app/run.sh', SERVER);
  setWeb('good');
  await project.succeed(UP);
});

afterAll(async () => {
  await machines.end();
  project.remove();
});

describe.each([
  ['plain Pulumi', PLAIN_UP, UP],
  ['the command', UP, PLAIN_UP],
])('under %s', (_, up, otherUp) => {
  it.each([
    ['crashing', {}, 'fatal: lost my settings'],
    ['deaf', {}, 'nothing answers at port 8081/tcp'],
    ['siteless', CHECKED, 'it listens on port 8080, not on 3000'],
    ['erring', {}, 'now answers with status 500'],
  ])('a %s release fails with its cause, and the old version answers', async (mode, more, cause) => {
    setWeb(mode, more);
    const text = await project.fail(up);
    for (const part of [cause, `starting ${mode}`, 'rolled back to the previous version']) expect(text).toContain(part);
    expect(await answers()).toEqual(['good', 'good']);
  });

  it('status names the failure until the other way has repaired it', async () => {
    expect(await project.fail(STATUS)).toMatch(/the last good deployment is release 1[^]*status 500/);
    setWeb('good');
    await project.succeed(otherUp);
    expect(await project.succeed(STATUS)).toContain(': healthy');
  });
});

it('Automation API gets the same failure as an exception', async () => {
  project.write(
    'deploy.js',
    `const { LocalWorkspace } = require('@pulumi/pulumi/automation');
     LocalWorkspace.selectStack({ stackName: 'production', workDir: '.' }).then((stack) => stack.up());`,
  );
  setWeb('deaf');
  const text = await project.fail('eval "$(npx pulumi-swarm env)" && node deploy.js');
  expect(text).toMatch(/nothing answers at port 8081\/tcp[^]*rolled back to the previous version/);
  expect(await answers()).toEqual(['good', 'good']);
});

it.each([
  [{ mem_reservation: '4g' }, 'it reserves 4096M of memory'],
  [{ build: undefined, image: labImage('httpd:88') }, 'cannot pull'],
  [{ volumes: ['/srv/nowhere:/data'] }, 'it mounts /srv/nowhere, which does not exist on node1'],
])('%j is refused before a task stops', async (more, cause) => {
  const tasks = await project.tasks();
  setWeb('good', more);
  expect(await project.fail(PLAIN_UP)).toContain(cause);
  expect(await project.tasks()).toEqual(tasks);
});
