/**
 * One server with PostgreSQL, a built web service, HTTPS and backups in an S3 bucket is lost twice. From each loss on, the
 * test only follows what the package prints.
 * @steps
 */
import { cpSync, mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import * as path from 'node:path';
import { LabMachines } from '../../support/existing';
import { LabServices } from '../../support/labs/lab-services';
import { DATA, PLAIN_UP, postgres, PostgresProject, printed, UP } from '../../support/labs/postgres-project';
import { labImage } from '../../support/labs/stack-trial';
import { containersOf } from '../../support/probes/postgres';
import { lasting } from '../../support/reliability';

const [LAB, SUBNET, SITE] = ['onlyserver', '10.227.0', 'shop.localhost'];
const TAG = 'registry.lab:5000/shop/postgres:latest';
const KEYS = { AWS_ACCESS_KEY_ID: 'dummy', AWS_SECRET_ACCESS_KEY: 'dummy-secret', AWS_EC2_METADATA_DISABLED: 'true' };
const PASSWORD = 'sesame-of-the-backups';
const [STATUS, BACKUP] = ['npx pulumi-swarm status', 'npx pulumi-swarm backup'];
const GONE = /is gone, with the volumes https_data, shop_data, shop_uploads[^]*npx pulumi-swarm restore production/;
const RESTORE = /npx pulumi-swarm restore production$/m;

/** Takes psql and BusyBox from the database's image, but not its `VOLUME`. */
const DOCKERFILE = `FROM ${labImage('postgres:17')} AS tools
FROM scratch
COPY --from=tools / /
ENV PATH=/bin:/usr/lib/postgresql/17/bin
COPY index.cgi /www/cgi-bin/
RUN chmod 755 /www/cgi-bin/index.cgi
STOPSIGNAL SIGKILL
CMD ["busybox", "httpd", "-f", "-p", "80", "-h", "/www"]
`;
const PAGE = String.raw`#!/bin/sh
rows=$(psql -qAtc 'CREATE TABLE IF NOT EXISTS orders (name text); SELECT name FROM orders') || printf 'Status: 500 Error\r\n'
printf 'Content-Type: text/plain\r\n\r\n%s' "$rows"
`;

const machines = LabMachines.withDocker(LAB, SUBNET, '22 80 443', 1024);
const servers = new LabServices(LAB, SUBNET);
const folder = mkdtempSync(path.join(tmpdir(), 'only-server-'));
const [project, fetched] = [new PostgresProject(machines, [1]), new PostgresProject(machines)];
const { succeed, fail } = project;
let repository: string;
/** Number of the machine that is node1 now. */
let server = 1;

function setShop(healthcheck?: object, PGPASSWORD = 'of a test'): void {
  const environment = { PGHOST: 'db', PGUSER: 'postgres', PGPASSWORD };
  const web = { build: 'web', depends_on: ['db'], environment, healthcheck, volumes: ['uploads:/uploads'] };
  project.setStack('shop', { db: postgres({ image: TAG, volumes: [`data:${DATA}`] }), web }, { data: {}, uploads: {} });
}

const sql = (statement: string): Promise<string[]> =>
  machines.run(server, `docker exec $(${containersOf('shop_db')}) psql --username postgres -qAtc "${statement}"`);

async function pushTag(version: number): Promise<void> {
  const image = labImage(`postgres:${version}`);
  await machines.run(1, `docker pull ${image} && docker tag ${image} ${TAG} && docker push ${TAG}`);
}

/** Trusts only the authority of the first server. */
function page(from: PostgresProject): Promise<string> {
  const options = `--noproxy '*' --cacert ${folder}/root.crt --resolve ${SITE}:443:${machines.get(server).forward}`;
  return from.succeed(`curl --silent --show-error --fail ${options} https://${SITE}/`);
}

async function replaceServer(number: number): Promise<void> {
  await machines.delete(server);
  server = number;
  await machines.bootBare(number);
}

/** Follows the printed line, after comparing it with the machine's key. */
function acceptHostKey(on: PostgresProject, text: string): void {
  const hostKey = printed(text, /(?<=hostKey: ).*/);
  expect(machines.get(server).hostKey).toContain(hostKey);
  on.set(['nodes', '0', 'hostKey'], hostKey);
}

async function expectRestored(on: PostgresProject, text: string, rows: string, begin: number): Promise<void> {
  expect(await page(on)).toBe(rows);
  process.stderr.write(`  the site serves its rows after ${Math.round((Date.now() - begin) / 1000)} s\n`);
  expect(await sql('SHOW server_version')).toEqual([expect.stringMatching(/^17/)]);
  expect(text).toMatch(/^volume shop_data on node1 has the data of \S+ \(\d+ min ago\)$/m);
  // It isn't listed under `backup.volumes`.
  expect(text).toContain('volume shop_uploads on node1 has the data of');
  expect(text).not.toContain('has started empty');
  await on.succeed(STATUS);
}

beforeAll(async () => {
  await project.create();
  mkdirSync(path.join(folder, 's3/backups'), { recursive: true });
  repository = `s3:${await servers.serveBuckets(path.join(folder, 's3'))}/backups`;
  await pushTag(17);
  project.write('web/Dockerfile', DOCKERFILE);
  project.write('web/index.cgi', PAGE);
  project.set(['nodes'], [machines.node(1, 'manager')]);
  project.set(['https'], { issuer: 'internal', image: labImage('caddy:1'), sites: { [SITE]: 'shop_web:80' } });
  project.set(['backup'], { repository, credentials: KEYS, volumes: { shop_data: {} } });
  setShop();
  await succeed(`echo ${PASSWORD} | npx pulumi-swarm secret set backup.password`);
  await succeed(UP);
  writeFileSync(path.join(folder, 'root.crt'), project.read('.state/https/production.crt'));
  expect(
    await lasting(() =>
      page(project).then(
        () => [],
        (error: unknown) => [String(error)],
      ),
    ),
  ).toEqual([]);
  await sql("INSERT INTO orders VALUES ('first')");
});

afterAll(async () => {
  await servers.end();
  await machines.end();
  for (const one of [project, fetched]) one.remove();
  rmSync(folder, { recursive: true });
});

it('a backup has no warning, and is listed with its size', async () => {
  expect(await succeed(`${BACKUP} --verify`)).not.toContain('warning');
  expect(await succeed(`${BACKUP} --list`)).toMatch(/^volume shop_data .* \d\d MB .* restore uses this$/m);
});

it('with the project, every command on a reinstalled server leads to a restore of the rows', async () => {
  await pushTag(18);
  await replaceServer(1);
  const begin = Date.now();
  const text = await fail(STATUS);
  expect(text).toMatch(GONE);
  acceptHostKey(project, text);
  const detour = Date.now();
  for (const line of [STATUS, PLAIN_UP, UP, `${UP} --refresh`]) expect(await fail(line)).toMatch(GONE);
  const withoutDetour = begin + Date.now() - detour;
  await expectRestored(project, await succeed(printed(text, RESTORE)), 'first', withoutDetour);
});

it('a long pause restarts a web service whose health check asks the database, but not with the printed line', async () => {
  const slow = '#!/bin/sh\n[ "$1" != unpause ] || sleep 20\nexec /usr/bin/docker "$@"';
  await machines.run(1, `echo '${slow}' | install /dev/stdin /usr/local/bin/docker`);
  // Only a volume that keeps changing is paused.
  const write = 'while sleep 0.2; do echo >>$PGDATA/busy; done';
  await machines.run(1, `docker exec --detach $(docker ps --quiet --filter name=shop_db) sh -c '${write}'`);
  // The printed line allows for a pause of this length, which covers the 20 s and restic's own time.
  project.set(['backup', 'pauseSeconds'], 120);
  const restartsInBackup = async (): Promise<boolean> => {
    const before = await project.tasks('shop_web');
    await succeed(BACKUP);
    return String(await project.tasks('shop_web')) !== String(before);
  };
  const check = { test: 'psql -c "SELECT 1"', interval: '3s', timeout: '3s', start_period: '60s' };
  setShop(check);
  const retries = Number(printed(await succeed(UP), /(?<=shop_web: a backup may restart it[^]*retries: )\d+/));
  expect(await restartsInBackup()).toBe(true);
  setShop({ ...check, retries });
  expect(await succeed(UP)).not.toContain('may restart');
  expect(await restartsInBackup()).toBe(false);
  await machines.run(1, 'rm /usr/local/bin/docker');
});

it('the restore of a volume fails while the application can no longer log in', async () => {
  await sql("ALTER USER postgres PASSWORD 'changed'");
  setShop(undefined, 'changed');
  await succeed(UP);
  expect(await fail('npx pulumi-swarm restore --volume shop_data')).toMatch(
    /shop_web: .*status 500[^]*password authentication failed[^]*#after-a-restore/,
  );
  await sql("ALTER USER postgres PASSWORD 'changed'; INSERT INTO orders VALUES ('second')");
  expect(await succeed(BACKUP)).not.toContain('warning');
});

it('with only the keys of the bucket and the password, the rows come back at another address', async () => {
  const tarball = readdirSync(path.dirname(project.folder)).find((name) => name.endsWith('.tgz')) ?? '';
  cpSync(path.join(project.folder, '..', tarball), path.join(folder, tarball));
  project.remove();
  await replaceServer(2);
  const begin = Date.now();
  await fetched.install(path.join(folder, tarball));
  const steps = await fetched.fail('npx pulumi-swarm restore production');
  // Only the lab's network reaches the bucket.
  const inLab = [
    `--net=/run/netns/lab-${LAB}`,
    'sh',
    '-c',
    `${printed(steps, /restic dump .*/)} && ${printed(steps, /openssl .*/)}`,
  ];
  const variables = { ...KEYS, RESTIC_REPOSITORY: repository, RESTIC_PASSWORD: PASSWORD, RESTIC_CACHE_DIR: folder };
  expect(await fetched.run('nsenter', inLab, variables)).toMatchObject({ status: 0 });
  await fetched.succeed(`npm_config_audit=false ${printed(steps, /npm install/)}`);
  const lost = await fetched.fail(printed(steps, RESTORE));
  expect(lost).toContain('write the address of its successor');
  fetched.set(['nodes', '0', 'address'], machines.get(2).address);
  fetched.set(['nodes', '0', 'host'], machines.get(2).forward);
  const text = await fetched.fail(printed(lost, RESTORE));
  acceptHostKey(fetched, text);
  await expectRestored(fetched, await fetched.succeed(printed(text, RESTORE)), 'first\nsecond', begin);
});
