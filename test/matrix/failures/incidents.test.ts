/**
 * Incidents on lab machines, from the packed package: `status` names the true cause within 15 s, and the printed commands lead
 * back to a healthy swarm with its data. It prints the figures of docs/measurements.md.
 * @steps
 */
import { type Keys, withValue } from '../../../config/file/edit';
import { LabMachines } from '../../support/existing';
import { Installation, type Result } from '../../support/installation';
import { labKeyFile } from '../../support/lab';
import { labImage } from '../../support/labs/stack-trial';
import { lasting } from '../../support/reliability';

const FILE = 'Pulumi.production.yaml';
const MINUTES = 60_000;

const machines = LabMachines.withDocker('incidents', '10.241.0', '22 8000', 640);
const installation = new Installation();
const calls: { seconds: number; text: string }[] = [];
const repairs: string[] = [];
let version = 0;

const pidOf = (unit: string): string => `$(systemctl show -p MainPID --value ${unit})`;
const STOP_DOCKER = 'systemctl stop docker.socket docker';
const DAMAGE_RAFT_LOG = `${STOP_DOCKER}
for log in /var/lib/docker/swarm/raft/wal-v3-encrypted/*.wal; do
  head -c 2000 /dev/zero | tr '\\0' x | dd of=$log bs=1 seek=4000 conv=notrunc status=none
done
systemctl start docker`;
/** Overwrites the bbolt database in `$file`, except for its two meta pages. */
const DAMAGE_PAGES = `head -c $(($(stat -c %s $file) - 8192)) /dev/zero | tr '\\0' x |
  dd of=$file bs=4096 seek=2 conv=notrunc status=none`;
const IN_DATABASE = 'docker exec $(docker ps -q -f name=shop_db)';

function set(keys: Keys, value: unknown): void {
  installation.write(FILE, withValue(installation.read(FILE), ['config', 'swarm:environment', ...keys], value));
}

/** Changes the built image, and runs `up`. */
function release(...options: string[]): Promise<Result> {
  installation.write('web/Dockerfile', `FROM ${labImage('httpd:1')}\nLABEL version=${++version}\n`);
  return installation.command(['up', '--yes', ...options]);
}

/** Waits until `status` shows something, as swarm takes its time to notice an incident or its end. @returns its text */
async function statusWith(pattern: RegExp): Promise<string> {
  let shown = '';
  const otherText = async (): Promise<string[]> => {
    const begin = performance.now();
    shown = (await installation.command(['status'])).text;
    calls.push({ seconds: (performance.now() - begin) / 1000, text: shown });
    return pattern.test(shown) ? [] : [shown];
  };
  expect(await lasting(otherText, 180)).toEqual([]);
  return shown;
}

/** Runs the command in the fix of the finding with this cause. */
async function followFix(cause: RegExp): Promise<void> {
  const text = await statusWith(cause);
  const line = new RegExp(`${cause.source}[^]*?fix: .*?npx pulumi-swarm (.*)`).exec(text)?.at(-1) ?? 'no fix';
  const begin = performance.now();
  const result = await installation.command([...line.split(' '), ...(line.startsWith('repair') ? ['--yes'] : [])]);
  expect(result).toMatchObject({ status: 0 });
  repairs.push(`${cause.source}: ${line}: ${Math.round((performance.now() - begin) / 1000)} s`);
}

async function expectHealthy(): Promise<void> {
  await statusWith(/^production: healthy/);
  expect(await machines.run(4, `${IN_DATABASE} cat /data/row`)).toEqual(['42']);
}

beforeAll(async () => {
  await machines.start();
  await Promise.all([machines.boot(1, 2, 3, 4), installation.pack().then(({ file }) => installation.install(file))]);
  await installation.command(['init', '--managers', machines.get(1).address]);
  set(['ssh'], { privateKeyFile: labKeyFile });
  set(['nodes'], [...[1, 2, 3].map((node) => machines.node(node, 'manager')), machines.node(4, 'worker')]);
  set(['hosts', 'firewall', 'allow'], [{ port: 8000 }]);
  set(['stacks'], { shop: { compose: 'compose.yaml' } });
  const services = {
    web: { build: 'web', init: true, ports: ['8000:80'], deploy: { replicas: 2 } },
    db: {
      image: labImage('httpd:1'),
      init: true,
      command: 'sh -c "echo ready; exec sleep 100000"',
      volumes: ['data:/data'],
      deploy: { placement: { constraints: ['node.hostname == node4'] } },
    },
  };
  installation.write('compose.yaml', JSON.stringify({ services, volumes: { data: {} } }));
  expect(await release()).toMatchObject({ status: 0 });
  await machines.run(4, `${IN_DATABASE} sh -c 'echo 42 >/data/row' && sync`);
}, 20 * MINUTES);

afterAll(async () => {
  const longest = `${calls.length} calls of status, the longest ${Math.max(...calls.map(({ seconds }) => seconds)).toFixed(1)} s`;
  process.stderr.write(`${[longest, ...repairs].join('\n')}\n`);
  await machines.end();
  installation.remove();
});

jest.setTimeout(10 * MINUTES);

it('a Docker that fails to start is quoted, and blocks no release', async () => {
  const dropIn = '/etc/systemd/system/docker.service.d/flag.conf';
  await machines.run(
    2,
    `mkdir -p $(dirname ${dropIn}) && printf '[Service]\\nExecStart=\\nExecStart=/usr/sbin/dockerd --no-such-flag\\n' >${dropIn}
    systemctl daemon-reload; systemctl restart docker || true`,
  );
  const cause = /node2: down.*Docker has failed: .*unknown flag: --no-such-flag/;
  await statusWith(cause);
  for (const options of [['--refresh'], []])
    expect(await release(...options)).toMatchObject({ status: 0, text: expect.stringMatching(cause) as string });
  await machines.run(2, `rm ${dropIn} && systemctl daemon-reload`);
  await followFix(cause);
  await followFix(/node2 was down, and lacks the image/);
  await expectHealthy();
});

it('a Docker that hangs is restarted, and nothing offers to give up its volume', async () => {
  await machines.run(4, `kill -STOP ${pidOf('docker')}`);
  expect(await statusWith(/shop_db: waits for its volume/)).not.toMatch(/start empty|start the machine/);
  await followFix(/node4: .*the machine runs, but Docker doesn’t answer/);
  await expectHealthy();
});

it('a containerd that hangs keeps no log back', async () => {
  await machines.run(4, `kill -STOP ${pidOf('containerd')}`);
  expect((await installation.command(['logs', 'shop_db'])).stdout).toMatch(/^node4 1 release 3 +ready$/m);
  await followFix(/node4: .*containerd doesn’t/);
  await expectHealthy();
});

it.each([
  ['a bad daemon.json', '/etc/docker/daemon.json', 'echo , >$file', /unable to configure the Docker daemon/],
  [
    'a damaged database of networks',
    '/var/lib/docker/network/files/local-kv.db',
    DAMAGE_PAGES,
    /\(in docker\/libnetwork/,
  ],
])('%s is quoted, and no swarm state is discarded for it', async (_, file, damage, cause) => {
  await machines.run(
    3,
    `${STOP_DOCKER}; file=${file}; touch $file; cp $file /root/saved; ${damage}; systemctl start docker || true`,
  );
  expect(await statusWith(cause)).not.toContain('discard');
  await machines.run(3, `cp /root/saved ${file}; [ -s ${file} ] || rm ${file}`);
  // systemd may still be trying, so that status has nothing left to name.
  expect(await installation.command(['repair'])).toMatchObject({ status: 0 });
  await expectHealthy();
});

it('a read-only disk', async () => {
  await machines.run(4, 'echo u >/proc/sysrq-trigger');
  await statusWith(/node4: \/ is read-only.*\n.*systemctl reboot/);
  await machines.off(4);
  await machines.boot(4);
  await expectHealthy();
});

it('a panic over the database of tasks', async () => {
  const file = '/var/lib/docker/swarm/worker/tasks.db';
  await machines.run(4, `${STOP_DOCKER}; file=${file}; ${DAMAGE_PAGES}; systemctl start docker || true`);
  await followFix(/node4: .*Docker has failed: (panic|fatal error): /);
  await expectHealthy();
});

it('a damaged Raft log on one manager of three', async () => {
  await machines.run(2, DAMAGE_RAFT_LOG);
  await followFix(/node2: .*its swarm state is damaged/);
  await expectHealthy();
});

it('damaged Raft logs on two managers of three', async () => {
  await Promise.all([1, 2].map((node) => machines.run(node, DAMAGE_RAFT_LOG)));
  await followFix(/the swarm has no leader: 1 of 3 managers works/);
  await expectHealthy();
});

it('a closed port for gossip', async () => {
  const rules = (action: string): string =>
    `for protocol in tcp udp; do for chain in INPUT OUTPUT; do
      iptables ${action} $chain -p $protocol --dport 7946 -j DROP
    done; done`;
  await machines.run(3, rules('-I'));
  expect(await statusWith(/node3: no connection passes between node3 and .* 7946/)).not.toContain('4789');
  await machines.run(3, rules('-D'));
  await expectHealthy();
});

it('forwarding that a file switches off', async () => {
  const file = '/etc/sysctl.d/99-cis.conf';
  await machines.run(3, `echo net.ipv4.ip_forward=0 >${file} && sysctl -q -p ${file}`);
  await statusWith(/remove that setting from \/etc\/sysctl.d\/99-cis.conf/);
  await machines.run(3, `rm ${file}`);
  await followFix(/node3: net.ipv4.ip_forward is 0/);
  await expectHealthy();
});

it('deleted configs', async () => {
  await machines.run(1, 'docker config rm $(docker config ls -q)');
  await followFix(/warning: stack shop: .*record/);
  expect(await statusWith(/^production: healthy/)).not.toContain('record');
});

it('without quorum, status and logs show what the machines have', async () => {
  await Promise.all([1, 3].map((node) => machines.disconnect(node)));
  expect(await statusWith(/1 of 3 managers works, 2 are needed/)).toMatch(/^node4 .* shop_db\.1/m);
  expect((await installation.command(['logs', 'shop_db'])).stdout).toMatch(/^node4 1( task \w+)? +ready$/m);
  await Promise.all([1, 3].map((node) => machines.connect(node)));
  await expectHealthy();
});

it('a lost manager of three is removed by one run, without a spare machine', async () => {
  await machines.delete(3);
  await statusWith(/node3: down.*\n.*take it out of Pulumi.production.yaml/);
  set(['nodes'], [machines.node(1, 'manager'), machines.node(2, 'worker'), machines.node(4, 'worker')]);
  expect(await installation.command(['up', '--yes'])).toMatchObject({ status: 0 });
  await expectHealthy();
});

it('a damaged Raft log on the only manager fails a run at once, and the swarm is formed again', async () => {
  await machines.run(1, DAMAGE_RAFT_LOG);
  await statusWith(/its only manager doesn’t work/);
  expect(await release()).toMatchObject({ status: 1, text: expect.stringContaining('pulumi-swarm repair') as string });
  await followFix(/its only manager doesn’t work/);
  await expectHealthy();
});

it('status has always answered within 15 s', () => {
  expect(calls.filter(({ seconds }) => seconds >= 15)).toEqual([]);
});
