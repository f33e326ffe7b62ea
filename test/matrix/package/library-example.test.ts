/**
 * The application of examples/aws-typescript on one lab machine, with plain Pulumi and the packed package.
 * @steps
 */
import { existingEnvironment, LabMachines } from '../../support/existing';
import { Browser } from '../../support/https/browser';
import { lab } from '../../support/lab';
import { labImage } from '../../support/labs/stack-trial';
import { databaseBackup } from '../../support/probes/database';
import { VisitCounterProject } from '../../support/pulumi/visit-counter';

/** The lab has no Alpine. Its image of PostgreSQL has the same two programs, and a copy has no `VOLUME`. */
const BASE = `FROM ${labImage('postgres:17')} AS programs
FROM scratch
COPY --from=programs / /
ENV PATH=/usr/local/bin:/bin:/usr/lib/postgresql/17/bin
RUN busybox ln -s busybox /bin/httpd`;

const machines = LabMachines.withDocker('library', '10.184.0', '22', 1024);
const project = new VisitCounterProject();
let browser: Browser;
let url: string;

function edit(file: string, from: string | RegExp, to: string): void {
  project.write(file, project.read(file).replace(from, to));
}

/** @returns the number that the page gives this visitor */
async function visit(greeting: string): Promise<number> {
  const answer = await browser.ask({ url, addresses: [machines.get(1).address] });
  expect(answer).toMatchObject({
    status: 200,
    text: expect.stringContaining(`${greeting} for $5, visitor `) as string,
  });
  return Number(answer.text?.split(' ').pop());
}

beforeAll(async () => {
  await lab(['prepare', 'postgres'], {});
  await machines.start();
  await Promise.all([machines.boot(1), project.create()]);
  browser = new Browser(machines.name);
  edit('app/Dockerfile', /^FROM .*\nRUN .*/, BASE);
  edit('visit-counter.ts', 'postgres:17', labImage('postgres:17'));
  const https = { issuer: 'internal', image: labImage('caddy:1') };
  project.moveTo({
    swarm: existingEnvironment([machines.node(1, 'manager')]),
    https,
    backup: databaseBackup(machines.get(1)),
  });
});

afterAll(async () => {
  await machines.end();
  browser.close();
  project.remove();
});

it('counts visits at its HTTPS address after `pulumi up`', async () => {
  await project.pulumi('up --yes');
  const outputs = JSON.parse(await project.pulumi('stack output --json')) as { url: string; rootCertificate: string };
  url = outputs.url;
  browser.roots.push(outputs.rootCertificate);
  const first = await visit('Hello');
  expect(await visit('Hello')).toBeGreaterThan(first);
  await project.pulumi('preview --refresh --expect-no-changes');
});

it('keeps its count through a release', async () => {
  const before = await visit('Hello');
  edit('index.ts', 'Hello', 'Welcome');
  await project.pulumi('up --yes --skip-preview');
  expect(await visit('Welcome')).toBeGreaterThan(before);
});
