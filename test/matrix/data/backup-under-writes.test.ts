/**
 * Twenty backups of a real PostgreSQL under writes, with a release, a restart or a kill at a random moment of each. Every
 * backup that counts is restored and checked. SEED=<number> repeats the moments of an earlier run.
 * @steps
 */
import { setTimeout as sleep } from 'node:timers/promises';
import * as fc from 'fast-check';
import { LabMachines } from '../../support/existing';
import { DATA, PLAIN_UP, postgres, PostgresProject } from '../../support/labs/postgres-project';
import { labImage } from '../../support/labs/stack-trial';
import { containersOf, PostgresRows } from '../../support/probes/postgres';
import { lasting } from '../../support/reliability';

const BACKUPS = 20;
const SEED = Number(process.env.SEED ?? Date.now() % 1_000_000);
const STATE = '/var/lib/pulumi-swarm/backup';
const BACK_UP = `systemctl start swarm-backup; while [ -e ${STATE}/running ]; do sleep 1; done; cat ${STATE}/result`;

const SCHEMA = `CREATE EXTENSION amcheck;
  CREATE TABLE accounts (id int PRIMARY KEY, balance int NOT NULL, pad text);
  INSERT INTO accounts SELECT id, 0, repeat('x', 100) FROM generate_series(1, 20000) id;
  CREATE TABLE payments (id bigserial PRIMARY KEY)`;

/** Each transaction adds a payment, and 1 to a balance. A compose file needs no `$` for this. */
const WRITER = `while sleep 1; do
  echo 'WITH paid AS (UPDATE accounts SET balance = balance + 1 WHERE id = (SELECT 1 + (random() * 19999)::int))
    INSERT INTO payments DEFAULT VALUES \\watch 0.1' | psql --host db --username postgres --quiet >/dev/null
done`;

const INVARIANTS = `SELECT count(*), count(DISTINCT id), sum(balance) = (SELECT count(*) FROM payments), sum(balance) FROM accounts`;

/** A few more backups are killed themselves. These may fail, but must leave nothing that counts and is damaged. */
const KINDS = [
  ...Array.from({ length: BACKUPS }, (_, index) => ['release', 'restart', 'kill'][index % 3]),
  ...Array.from({ length: 3 }, () => 'kill the backup'),
];

const MOMENT = fc.record({
  moment: fc.constantFrom('read', 'pause'),
  delayMilliseconds: fc.integer({ min: 0, max: 3000 }),
});

describe(`backups of PostgreSQL under writes (SEED=${SEED})`, () => {
  const machines = LabMachines.withDocker('bwrites', '10.126.0', '22', 1024, 2048);
  const project = new PostgresProject(machines, [1]);
  const rows = new PostgresRows(machines, [1]);
  /** For each backup that has succeeded, the number of payments that were committed before it began. */
  const paymentsBefore: number[] = [];

  const release = (number: number): Promise<string> => {
    const environment = { PGPASSWORD: 'of a test' };
    const writer = { image: labImage('postgres:17'), command: ['sh', '-c', WRITER], environment, init: true };
    project.setStack('pg', { db: postgres({ volumes: [`data:${DATA}`] }, number), writer }, { data: {} });
    return project.succeed(PLAIN_UP);
  };
  const payments = async (): Promise<number> => Number((await rows.ask('pg_db', 'SELECT count(*) FROM payments'))[0]);

  beforeAll(async () => {
    await project.create();
    await machines.run(
      1,
      `set -e; apt-get install --yes --quiet --no-install-recommends e2fsprogs
      mkfs.ext4 -q /dev/ubdc; mkdir /srv/backups; mount /dev/ubdc /srv/backups`,
    );
    project.set(['nodes'], [machines.node(1, 'manager')]);
    project.set(['backup'], { repository: '/srv/backups', password: 'of a test' });
    await project.succeed('npx pulumi-swarm up');
    await release(0);
    expect(await rows.ask('pg_db', SCHEMA)).toEqual([]);
    // Files between base/ and global/ stand for a large database, which restic needs a while to pass.
    await machines.run(
      1,
      'cd /var/lib/docker/volumes/pg_data/_data; mkdir extra; seq -f extra/%g 4000 | xargs touch; chown -R 999 extra',
    );
  });

  afterAll(async () => {
    await machines.end();
    project.remove();
  });

  it.each(KINDS.map((kind, index) => [index + 1, kind] as const))('%d: %s', async (number, kind) => {
    const [{ moment, delayMilliseconds } = {}] = await fc.sample(MOMENT, { seed: SEED + number, numRuns: 1 });
    const before = await payments();
    // A killed backup leaves this file, which says below that the next one has begun to read.
    await machines.run(1, `rm -f ${STATE}/lists/before`);
    const backup = machines.shell.run(machines.get(1), BACK_UP, 900);
    // Pulumi needs about as long to reach the service as the backup to reach its pause.
    const sign = moment === 'pause' && kind !== 'release' ? `${STATE}/paused` : `${STATE}/lists/before`;
    await machines.run(1, `timeout 110 sh -c 'until [ -e ${sign} ]; do sleep 0.2; done'`);
    await sleep(delayMilliseconds);
    if (kind === 'release') await release(number);
    if (kind === 'restart') await machines.run(1, 'docker service update --force --detach pg_db');
    if (kind === 'kill') await machines.run(1, `docker kill $(${containersOf('pg_db')})`);
    if (kind === 'kill the backup') await machines.run(1, 'systemctl kill --signal=KILL swarm-backup');
    const result = (await backup).trim();
    const progress = await machines.run(1, `grep again ${STATE}/progress; true`);
    process.stderr.write(`  ${number}: ${kind} in the ${String(moment)}\n${[...progress, result].join('\n')}\n`);
    const isSaved = result.includes('volume pg_data: saved');
    if (isSaved) paymentsBefore.push(before);
    expect(isSaved || kind === 'kill the backup').toBe(true);
    expect(await lasting(async () => ((await payments()) > before ? [] : ['no new payment']))).toEqual([]);
  });

  it('all restore to a sound database with every earlier transaction', async () => {
    const list = await project.succeed('npx pulumi-swarm backup --list');
    const ids = list.match(/(?<=^volume pg_data .*B +)[0-9a-f]{8}\b/gm) ?? [];
    expect(ids).toHaveLength(paymentsBefore.length);
    await machines.run(1, 'docker service scale --detach pg_writer=0');
    for (const [index, id] of ids.entries()) {
      const [invariants = '', ...damage] = await machines.run(
        1,
        `set -e; rm -rf /srv/check; swarm-backup restic restore --quiet ${id} --target /srv/check >/dev/null
          docker run --detach --name check --network none --volume /srv/check/var/lib/docker/volumes/pg_data/_data:${DATA} \\
            ${labImage('postgres:17')} >/dev/null
          timeout 180 sh -c 'until docker exec check pg_isready --quiet; do sleep 1; done' || docker logs check 2>&1
          docker exec check psql --username postgres -qAt --command '${INVARIANTS}'
          docker exec check pg_amcheck --username postgres --heapallindexed --parent-check postgres 2>&1 || echo damaged
          docker rm --force --volumes check >/dev/null`,
      );
      process.stderr.write(`  ${id}: ${invariants}\n`);
      expect([id, invariants.split('|').slice(0, 3), damage]).toEqual([id, ['20000', '20000', 't'], []]);
      expect(Number(invariants.split('|')[3])).toBeGreaterThanOrEqual(paymentsBefore[index] ?? Infinity);
    }
  });

  it('end their pause on time if the disk of the repository hangs', async () => {
    const lines = await machines.shell.run(
      machines.get(1),
      `docker service scale --detach pg_writer=1 >/dev/null; sleep 20
      systemctl start --no-block swarm-backup
      until [ -e ${STATE}/paused ]; do sleep 0.1; done
      fsfreeze --freeze /srv/backups; sleep 40
      docker ps --filter name=pg_db --format '{{.State}}'
      fsfreeze --unfreeze /srv/backups
      while [ -e ${STATE}/running ]; do sleep 1; done; grep pg_data ${STATE}/result`,
      600,
    );
    expect(lines).toMatch(/^running\nvolume pg_data: failed: .* pause of 30 s/);
  });

  it('include the one that `restore --volume` takes', async () => {
    await rows.ask('pg_db', 'DELETE FROM payments');
    await project.succeed('npx pulumi-swarm restore --volume pg_data');
    expect(await rows.ask('pg_db', INVARIANTS)).toEqual([expect.stringMatching(/^20000\|20000\|t\|/)]);
  });
});
