/**
 * A program without any key for security, deployed by plain Pulumi on machines with addresses that count as public. The lab's
 * network has no route out.
 * @steps
 */
import { existingEnvironment, LabMachines } from '../../support/existing';
import { lab } from '../../support/lab';
import { DATA, PLAIN_UP, postgres, PostgresProject } from '../../support/labs/postgres-project';
import { labImage } from '../../support/labs/stack-trial';
import { databaseBackup } from '../../support/probes/database';
import { isMarkerSeen } from '../../support/probes/marker';
import { Stranger } from '../../support/probes/stranger';

/** For documentation (RFC 5737). */
const SUBNET = '198.51.100';
const PASSWORD = 'only the owner knows this';
const PUSHED = '127.0.0.1:5000/pushed:1';
const FOR_OFFICE = { hosts: { firewall: { allow: [{ port: 5432, from: ['192.0.2.0/24'] }] } } };

const machines = LabMachines.withDocker('leaks', SUBNET, '22', 768);
const project = new PostgresProject(machines);
const stranger = new Stranger(machines);

function declare(more: object = {}): void {
  const services = {
    web: { image: labImage('httpd:1'), ports: ['80:80'], deploy: { mode: 'global' } },
    db: postgres({ volumes: [`data:${DATA}`], ports: ['5432:5432'] }),
    registry: { image: labImage('registry:1'), ports: ['5000:5000'] },
  };
  const args = existingEnvironment([machines.node(1, 'manager'), machines.node(2, 'worker')], {
    backup: { ...databaseBackup(machines.get(1)), password: PASSWORD, volumes: undefined },
    stacks: { shop: { compose: { services, volumes: { data: {} } } } },
    ...more,
  });
  project.write('index.js', `new (require('pulumi-swarm').Environment)('production', ${JSON.stringify(args)});`);
}

beforeAll(async () => {
  project.write('images.yaml', labImage('registry:1'));
  await lab(['prepare'], { LAB_IMAGES_FOR: `${project.folder}/images.yaml` });
  await project.create();
  project.write('Pulumi.production.yaml', '');
  await project.succeed('eval "$(npx pulumi-swarm env)" && pulumi stack init production');
});

afterAll(async () => {
  await machines.end();
  project.remove();
});

it('the port of a database is refused without a rule, and no other', async () => {
  declare();
  const text = await project.fail(PLAIN_UP);
  expect(new Set(text.match(/port \S+ of \S+ would be open/g))).toEqual(
    new Set(['port 5432/tcp of shop_db would be open']),
  );
  expect(text).toContain('hosts: { firewall: { allow: [{ port: 5432 }] } }');
});

it('preflight says why the networks can’t be encrypted, and how to do without', async () => {
  await machines.run(2, 'mv /lib/modules/*/kernel/net/ipv4/esp4.ko* /root && depmod');
  declare(FOR_OFFICE);
  expect(await project.fail(PLAIN_UP)).toMatch(/no machine was changed[^]*esp4[^]*encryptNetworks:\s+false/);
  await machines.run(2, 'mv /root/esp4.ko* /lib/modules/*/kernel/net/ipv4 && depmod');
});

it('a stranger who tries every port reaches SSH and the web', async () => {
  expect(await project.succeed(PLAIN_UP)).not.toContain('plain text');
  expect(
    await machines.run(
      2,
      'for port in 5000 5432; do timeout 5 bash -c "</dev/tcp/127.0.0.1/$port" && echo $port; done',
    ),
  ).toEqual(['5000', '5432']);
  expect(await Promise.all([1, 2].map((number) => stranger.scanAll(number)))).toEqual([
    [22, 80],
    [22, 80],
  ]);
  expect(await stranger.scan(1, 6)).toEqual(expect.not.arrayContaining(['2377/tcp']));
});

it('nodes push to the registry, and pull from it', async () => {
  await machines.run(1, `docker tag $(docker pull --quiet ${labImage('httpd:1')}) ${PUSHED}; docker push ${PUSHED}`);
  expect(await machines.run(2, `docker pull --quiet ${PUSHED}`)).toEqual([PUSHED]);
});

it('what one task sends to another can’t be read on the network', async () => {
  expect(await isMarkerSeen(machines, { node: 1, service: 'shop_web' }, { node: 2, service: 'shop_web' })).toBe(false);
});

it('a node has neither the password of the backups nor the passphrase, which that password brings back', async () => {
  const passphrase = project.read('.state/passphrase').trim();
  await project.succeed('npx pulumi-swarm backup production');
  const dump = 'restic dump --tag production,project latest /var/lib/pulumi-swarm/backup/project.tar | tar xz';
  await machines.run(2, `mkdir /root/found && cd /root/found && swarm-backup ${dump}`);
  const search = `grep -rlsF -e '${PASSWORD}' -e '${passphrase}' /etc /root /tmp /var/lib/pulumi-swarm /var/log; true`;
  expect([await machines.run(1, search), await machines.run(2, search)]).toEqual([[], []]);
  const unpack = 'sh -c "$(tail -n 1 project.tar.gz.enc.txt)" && cat .state/passphrase';
  const withKey = `cd /root/found; . /etc/pulumi-swarm/backup/settings; ${unpack} || echo refused`;
  expect(await machines.run(2, `{ ${withKey}; } 2>&-`)).toEqual(['refused']);
  const variables = `export RESTIC_REPOSITORY=/srv/backups RESTIC_PASSWORD='${PASSWORD}'`;
  expect(await machines.run(1, `cd $(mktemp -d) && ${variables} && ${dump} && ${unpack}`)).toEqual([passphrase]);
});

it('only a manager reads the saved state of the swarm', async () => {
  expect(await machines.run(1, 'swarm-backup swarm_state | tar tz')).toContain('swarm/certificates/swarm-node.key');
  await expect(machines.run(2, 'swarm-backup swarm_state')).rejects.toThrow('only managers');
});

it('a second run changes nothing', async () => {
  await project.succeed(`${PLAIN_UP} --expect-no-changes`);
});
