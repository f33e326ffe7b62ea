/**
 * Incidents on three managers and a worker: `status` names the true cause within 15 s, and the printed commands lead back
 * to a healthy swarm with its data. unit/core/swarm/examination.test.ts judges the recorded answers of further incidents.
 * @steps
 */
import { type Finding } from '../../../operations/health/findings';
import { type Health } from '../../../operations/health/verdict';
import { Load } from '../../support/probes/load';
import { eventually, labImage, labSwarm, printed, succeed } from '../../support/story';

const { machines, project, swarm } = labSwarm({ managers: 3, workers: 1, ports: [8000] });
const calls: { seconds: number; findings: string[] }[] = [];

const SHOP = {
  services: {
    web: {
      build: '.',
      init: true,
      ports: ['8000:80'],
      healthcheck: { test: ['CMD', 'wget', '-qO-', 'http://127.0.0.1/'], start_period: '30s', start_interval: '1s' },
      deploy: { replicas: 3 },
    },
    db: {
      image: labImage('httpd:1'),
      init: true,
      command: 'sh -c "echo ready; exec sleep 100000"',
      volumes: ['data:/data'],
      deploy: { placement: { constraints: ['node.hostname == node4'] } },
    },
  },
  volumes: { data: {} },
};
const IN_DATABASE = 'docker exec $(docker ps -q -f name=shop_db)';

const STOP_DOCKER = 'systemctl stop docker.socket docker';
/**
 * Overwrites 16 bytes inside the first large record. Docker 29 takes a damaged length of a record for the end of the log,
 * and starts without the rest. Each record begins with 8 bytes, for its size and padding (etcd, wal/encoder.go).
 */
const DAMAGE_RAFT_LOG = `${STOP_DOCKER}
for log in /var/lib/docker/swarm/raft/wal-v3-encrypted/*.wal; do
  perl -e 'open LOG, "+<", shift;
    while (read LOG, $frame, 8) {
      ($size, $padding) = unpack "Vx3C", $frame;
      last if $size > 200;
      seek LOG, $size + $padding % 8, 1;
    }
    seek LOG, 100, 1;
    print LOG "x" x 16' $log
done
systemctl start docker`;

/** Returns a script that overwrites a bbolt database of Docker, except for its two meta pages. */
const damage = (file: string): string => `${STOP_DOCKER}; cp ${file} /root/saved
head -c $(($(stat -c %s ${file}) - 8192)) /dev/zero | tr '\\0' x | dd of=${file} bs=4096 seek=2 conv=notrunc status=none
systemctl start docker || true`;
const freeze = (unit: string): string => `kill -STOP $(systemctl show -p MainPID --value ${unit})`;
const naming = (name: string): string => expect.stringContaining(name) as string;

async function status(): Promise<Health> {
  const begin = performance.now();
  const call = { seconds: 0, findings: [] as string[] };
  try {
    const health = await project.status();
    call.findings = health.findings.map(({ code, cause }) => `${code}: ${cause}`);
    return health;
  } finally {
    calls.push({ ...call, seconds: (performance.now() - begin) / 1000 });
  }
}

/** Waits until `status` has all these findings, as swarm takes its time to notice an incident. */
function statusWith(...wanted: Partial<Finding>[]): Promise<Health> {
  return eventually(async () => {
    const health = await status();
    for (const finding of wanted) expect(health.findings).toContainEqual(expect.objectContaining(finding));
    return health;
  });
}

/** Types the command that ends the fix of a finding. */
async function followFix({ findings }: Health, wanted: (finding: Finding) => boolean): Promise<void> {
  const line = printed(findings.find(wanted)?.fix ?? '', /npx pulumi-swarm .*/);
  succeed(await project.type(line.includes(' repair ') ? `${line} --yes` : line));
}

async function expectHealthy(): Promise<void> {
  await eventually(async () => {
    expect((await status()).findings.filter(({ severity }) => severity === 'problem')).toEqual([]);
  });
  expect(await machines.run(4, `${IN_DATABASE} cat /data/row`)).toEqual(['42']);
}

const pageAt = async (node: number): Promise<string> =>
  (
    await fetch(machines.url(node, 8000), { signal: AbortSignal.timeout(3000), headers: { connection: 'close' } })
  ).text();

beforeAll(async () => {
  project.set('hosts.firewall.allow', [{ port: 8000 }]);
  project.setStack('shop', SHOP);
  project.write('shop/Dockerfile', `FROM ${labImage('httpd:1')}\nCOPY index.html /www/\n`);
  project.write('shop/index.html', 'v1');
  succeed(await project.up());
  await machines.run(4, `${IN_DATABASE} sh -c 'echo 42 >/data/row' && sync`);
  swarm.manager = 3;
});

describe('the builder’s Docker fails over its database of networks', () => {
  const file = '/var/lib/docker/network/files/local-kv.db';

  it('is quoted, and no swarm state is discarded for it', async () => {
    await machines.run(1, damage(file));
    await statusWith({ subject: 'node1', code: 'node-down', cause: naming('libnetwork'), step: 'start' });
  });

  it('blocks no release, which costs no request', async () => {
    await eventually(async () => {
      const tasks = await swarm.tasks('shop_web');
      expect(tasks.filter(({ node }) => node !== 'node1')).toHaveLength(3);
    });
    project.write('shop/index.html', 'v2');
    const load = new Load([machines.url(2, 8000)], 250);
    const release = await project.up();
    const { failures } = await load.stop();
    succeed(release);
    expect([failures, await pageAt(2)]).toEqual([[], 'v2']);
  });

  it('comes back by repair, and gets the missed image from an up that restarts no task', async () => {
    await machines.run(1, `cp /root/saved ${file}`);
    succeed(await project.swarm('repair'));
    const tasks = await swarm.taskIds();
    const health = await statusWith({ code: 'change-pending', cause: naming('shop-web:') });
    await followFix(health, ({ code }) => code === 'change-pending');
    expect(await swarm.taskIds()).toEqual(tasks);
    await expectHealthy();
  });
});

it('a containerd and a Docker that hang are restarted, and keep no log back', async () => {
  await machines.run(4, freeze('containerd'));
  expect(succeed(await project.swarm('logs shop_db')).stdout).toMatch(/^node4 .* ready$/m);
  await machines.run(2, freeze('docker'));
  const health = await statusWith(
    { subject: 'node2', code: 'node-down', step: 'restart' },
    // With the containerd image store, Docker doesn't even list its containers then.
    { subject: 'node4', step: 'restart' },
  );
  await followFix(health, ({ subject }) => subject === 'node4');
  await expectHealthy();
});

it('a manager with a damaged Raft log and a worker with a damaged database of tasks join again', async () => {
  await Promise.all([
    machines.run(2, DAMAGE_RAFT_LOG),
    machines.run(4, damage('/var/lib/docker/swarm/worker/tasks.db')),
  ]);
  const health = await statusWith({ subject: 'node2', step: 'rejoin' }, { subject: 'node4', step: 'rejoin' });
  await followFix(health, ({ subject }) => subject === 'node2');
  await expectHealthy();
});

it('a closed port for gossip, and a file that switches forwarding off, are named', async () => {
  const file = '/etc/sysctl.d/99-cis.conf';
  const rules = (action: string): string =>
    `for protocol in tcp udp; do for chain in INPUT OUTPUT; do
      iptables ${action} $chain -p $protocol --dport 7946 -j DROP
    done; done`;
  await machines.run(3, rules('-I'));
  await machines.run(1, `echo net.ipv4.ip_forward=0 >${file} && sysctl -q -p ${file}`);
  const health = await statusWith({ subject: 'node3', cause: naming('7946') }, { subject: 'node1', fix: naming(file) });
  expect(JSON.stringify(health.findings)).not.toContain('4789');
  await machines.run(3, rules('-D'));
  await machines.run(1, `rm ${file}`);
  await followFix(health, ({ subject }) => subject === 'node1');
  await expectHealthy();
});

it('without quorum, status and logs show what the machines have', async () => {
  await Promise.all([1, 3].map((node) => machines.disconnect(node)));
  expect(await statusWith({ code: 'no-quorum' })).toMatchObject({
    managers: { total: 3, reachable: 1 },
    machines: expect.arrayContaining([
      expect.objectContaining({ name: 'node4', tasks: expect.arrayContaining(['shop_db.1']) as unknown }),
    ]) as unknown,
  });
  expect((await project.swarm('logs shop_db')).stdout).toMatch(/^node4 .* ready$/m);
  await Promise.all([1, 3].map((node) => machines.connect(node)));
  await expectHealthy();
});

it('damaged Raft logs on two managers of three take a new swarm, in which the data stays', async () => {
  await Promise.all([1, 2].map((node) => machines.run(node, DAMAGE_RAFT_LOG)));
  // For the next step.
  project.set('cluster.autolock', true);
  await followFix(await statusWith({ code: 'no-quorum', step: 'reform' }), ({ code }) => code === 'no-quorum');
  await expectHealthy();
});

it('with autolock, the worker replaces the dead manager that it has joined through, and turns to at its promotion', async () => {
  const [joined = ''] = await machines.run(4, 'cat /var/lib/docker/swarm/docker-state.json');
  const dead = Number(/"RemoteAddr":"[\d.]+(\d):/.exec(joined)?.[1]);
  const left = [1, 2, 3, 4].filter((number) => number !== dead);
  await machines.off(dead);
  await statusWith({ subject: `node${dead}`, code: 'node-down', fix: naming('node4') });
  project.set(
    'nodes',
    left.map((number) => machines.node(number, 'manager')),
  );
  succeed(await project.up());
  await expectHealthy();
  swarm.manager = 4;
  expect(await swarm.nodes()).toEqual(left.map((number) => `node${number} manager ready active`));
  // The routing mesh takes the three tasks in turn.
  await eventually(async () => {
    for (const node of left) for (let request = 0; request < 6; request++) expect(await pageAt(node)).toBe('v2');
  }, 30);
});

it('status has always answered within 15 s', () => {
  expect(calls.filter(({ seconds }) => seconds >= 15)).toEqual([]);
});
