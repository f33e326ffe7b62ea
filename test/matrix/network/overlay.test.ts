/**
 * The overlay networks of a running swarm: their MTU, subnets and encryption. The interfaces of its two machines say 1500,
 * on a link that drops packets over 1400 bytes without a word.
 * @steps
 */
import { readFileSync } from 'node:fs';
import { changesOf } from '../../support/environment';
import { isMarkerSeen, isSeenOnBridge } from '../../support/probes/marker';
import { Stranger } from '../../support/probes/stranger';
import { eventually, fail, labImage, labSwarm, type Run, succeed } from '../../support/story';

const { machines, project, swarm } = labSwarm({ workers: 1 });
const stranger = new Stranger(machines);

const DEMO = labImage('demo:1');
const CURL = 'curl -fsS --max-time 30 --retry 10 --retry-all-errors --retry-delay 1';
/** The address of node1 in its second network, in the first pool that avoids the lab's own. */
const SECOND_ADDRESS = '10.176.0.5';
const COMPLETE = { plain: 10_000_000, encrypted: 10_000_000, throughMesh: 10_000_000 };

const CLIENT = '$(docker ps -qf name=shop_client)';
const inClient = (command: string): Promise<string[]> => machines.run(1, `docker exec ${CLIENT} ${command}`);
const onBoth = async (command: string): Promise<string[]> =>
  (await Promise.all([1, 2].map((number) => machines.run(number, command)))).flat();
const up = (options = ''): Promise<Run> => project.pulumi(`up --yes --skip-preview ${options}`);

async function setLink(mtu: number): Promise<void> {
  // With netfilter, the lab's bridge would fragment large packets. Without, it allows 4 more bytes for a VLAN tag.
  await stranger.run('sysctl', '-qe', 'net.bridge.bridge-nf-call-iptables=0');
  for (const tap of ['tap11', 'tap12']) await stranger.run('ip', 'link', 'set', tap, 'mtu', String(mtu - 4));
}

/** Returns the bytes that arrive on node1 from the task on node2 in some seconds. */
async function transfers(seconds: number): Promise<Record<string, number>> {
  // The server writes its file first, and its names reach the other node by gossip.
  for (const name of ['plain', 'encrypted']) await eventually(() => inClient(`wget -q --spider http://${name}/large`));
  const bytes = async (command: string): Promise<number> =>
    Number(await machines.run(1, `timeout ${seconds} ${command} | wc -c`));
  return {
    plain: await bytes(`docker exec ${CLIENT} wget -qO- http://plain/large`),
    encrypted: await bytes(`docker exec ${CLIENT} wget -qO- http://encrypted/large`),
    throughMesh: await bytes(`curl -sN http://${machines.get(1).address}:8080/large`),
  };
}

/** Expects that a marker can be read on the lab's bridge for every kind of network, or for none. Each has to arrive. */
async function expectReadable(isSeen: boolean): Promise<void> {
  const web = { node: 2, service: 'shop_web' };
  const agent = (node: number) => ({ node, service: 'watch_agent' });
  const throughMesh = (marker: string) =>
    machines.run(1, `${CURL} -I -H 'Marker: ${marker}' ${machines.get(1).address}:8080/large`);
  expect({
    stack: await isMarkerSeen(machines, agent(1), agent(2), 'watch_default'),
    shared: await isMarkerSeen(machines, agent(1), web),
    proxy: await isMarkerSeen(machines, { node: 1, service: 'https_gateway-shared' }, web),
    mesh: await isSeenOnBridge(machines, throughMesh),
  }).toEqual({ stack: isSeen, shared: isSeen, proxy: isSeen, mesh: isSeen });
}

/** Returns the statuses that a client outside the swarm gets on each node from the server for private addresses. */
function statusesOfStranger(): Promise<string[]> {
  const curl = 'curl -s -o /dev/null -w %{http_code} --noproxy * --max-time 10 --retry 10 --retry-connrefused';
  return Promise.all([1, 2].map((number) => stranger.run(...curl.split(' '), `${machines.get(number).address}:8081`)));
}

const placesOfTasks = async (): Promise<string[]> =>
  (await swarm.tasks()).map(({ service, node }) => `${service} ${node}`).sort();

/** Returns how often the service with the volume has started, on each machine that has the volume. */
const starts = (): Promise<string[]> => onBoth('find /var/lib/docker/volumes -name starts -exec grep -c start {} +');

let places: string[];

beforeAll(async () => {
  // The lab's bridge would pass on any packet that a machine leaves to its network card to split.
  await onBoth('ip link set vec0 gso_max_segs 1');
  await setLink(1400);
  await machines.run(1, `ip link add second up type bridge && ip address add ${SECOND_ADDRESS}/24 dev second`);
  project.set('hosts.firewall.policy', 'drop');
  project.setStack('shop', readFileSync(`${__dirname}/overlay.compose.yaml`, 'utf8'), {
    services: { nightly: { schedule: '0 0 29 2 *' } },
  });
  const idle = { image: DEMO, command: ['sleep', 'infinity'], stop_grace_period: '1s' };
  const agent = { ...idle, networks: ['default', 'shared'], deploy: { mode: 'global' } };
  project.setStack('watch', { services: { agent }, networks: { shared: { external: true } } }, { dependsOn: ['shop'] });
  const sites = { 'shop.localhost': 'shop_web:80' };
  project.set('https', { issuer: 'internal', image: labImage('caddy:1'), nodes: ['node1'], sites });
  succeed(await up());
  places = await placesOfTasks();
});

describe('a new swarm', () => {
  it('gets the MTU of its link, and carries 10 MB between tasks, encrypted too, and through the mesh', async () => {
    const option = `'{{index .Options "com.docker.network.driver.mtu"}}'`;
    expect(await machines.run(1, `docker network inspect ingress --format ${option}`)).toEqual(['1400']);
    expect(await onBoth('cat /sys/class/net/docker_gwbridge/mtu')).toEqual(['1400', '1400']);
    expect(await transfers(100)).toEqual(COMPLETE);
  });

  it('gives its tasks private addresses, but not the clients of its mesh', async () => {
    expect(await statusesOfStranger()).toEqual(['403', '403']);
    expect(await inClient('wget -qO- http://plain:81')).toEqual(['secret']);
  });

  it('lets a task reach the second network of its server', async () => {
    expect((await inClient(`nc -w 3 ${SECOND_ADDRESS} 22`))[0]).toMatch(/^SSH-/);
  });

  it('sends a keepalive before its load balancer forgets an idle connection, which starts that time again', async () => {
    const format = '{{range .Endpoint.VirtualIPs}}{{println .NetworkID .Addr}}{{end}}';
    const network = '$(docker network inspect shop_default -f {{.Id}})';
    const [line = ''] = await machines.run(1, `docker service inspect shop_web -f '${format}' | grep ${network}`);
    const [id = '', address] = line.split(/[ /]/);
    // Prints the container's time until a keepalive. Then it lets them come each second, and prints the balancer's entry.
    const client = String.raw`use Socket qw(:all); $| = 1; socket S, AF_INET, SOCK_STREAM, 0;
      connect S, pack_sockaddr_in 80, inet_aton "${address}" or die $!;
      print unpack("i", getsockopt S, IPPROTO_TCP, TCP_KEEPIDLE), "\n";
      setsockopt S, IPPROTO_TCP, $_, 1 for TCP_KEEPIDLE, TCP_KEEPINTVL; setsockopt S, SOL_SOCKET, SO_KEEPALIVE, 1;
      sleep 10; system "nsenter --net=/run/docker/netns/lb_${id.slice(0, 9)} grep ESTABLISHED /proc/net/ip_vs_conn"`;
    const pid = `$(docker inspect -f '{{.State.Pid}}' ${CLIENT})`;
    const [keepalive, ...entries] = await machines.run(1, `nsenter -t ${pid} -n perl -e '${client}'`);
    expect([keepalive, entries.length]).toEqual(['587', 1]);
    // Of 900 s, an entry that isn't renewed would have 890 left.
    expect(Number(/ESTABLISHED +(\d+)/.exec(entries.join())?.[1])).toBeGreaterThan(890);
  });

  it('is not encrypted on private addresses', () => expectReadable(true));
});

describe('a change of `encryptNetworks` and `ingressSubnet`', () => {
  it('is refused, and stops nothing, while a service and a container that were made by hand use the networks', async () => {
    await machines.run(1, `docker service create -qd --name notes -p 8082:8080 --stop-grace-period 1s ${DEMO}`);
    await machines.run(2, `docker run -d --name visitor --network shared ${DEMO} sleep infinity`);
    const taskIds = () => Promise.all(['shop', 'watch', 'https'].map((stack) => swarm.taskIds(stack)));
    const before = await taskIds();
    project.set('cluster', { encryptNetworks: true, ingressSubnet: '10.0.0.0/24' });
    const { text } = fail(await up());
    expect(text).toContain('docker service update --publish-rm <target port> notes');
    expect(text).toContain('node2: docker ps --filter network=shared');
    expect(await taskIds()).toEqual(before);
    await machines.run(2, 'docker rm -f visitor');
    await machines.run(1, 'docker service rm notes');
  });

  it('hides all markers, and brings each task back to its node and its data', async () => {
    succeed(await up());
    expect(await placesOfTasks()).toEqual(places);
    expect(await starts()).toEqual(['2']);
    await expectReadable(false);
  });

  it('leaves a mesh that carries large answers on both nodes, to clients from the new subnet', async () => {
    for (const number of [1, 2]) {
      const bytes = await machines.run(number, `${CURL} ${machines.get(number).address}:8080/large | wc -c`);
      expect(Number(bytes)).toBe(COMPLETE.throughMesh);
    }
    expect(await statusesOfStranger()).toEqual(['200', '200']);
  });

  it('leaves no drift', async () => {
    expect(changesOf(succeed(await up('--refresh')))).toEqual([]);
  });

  it('is undone by the next run after one was interrupted during the pause', async () => {
    project.set('cluster', { encryptNetworks: false, ingressSubnet: '192.88.99.0/24' });
    const interrupted = project.start(['up', 'production', '--yes']);
    await eventually(async () => {
      expect(await swarm.tasks('shop_web')).toEqual([]);
    });
    interrupted.child.kill('SIGINT');
    await interrupted.status;
    expect(await machines.run(1, "docker service ls --filter name=shop_web --format '{{.Replicas}}'")).toEqual(['0/0']);
    succeed(await up());
    expect(await placesOfTasks()).toEqual(places);
    expect(await starts()).toHaveLength(1);
    await expectReadable(true);
    expect(await statusesOfStranger()).toEqual(['403', '403']);
  });
});

describe('once the link takes only 1300 bytes', () => {
  it('transfers are lost, and a refresh changes nothing, but names the setting', async () => {
    await setLink(1300);
    expect(Object.entries(await transfers(10)).filter(([, bytes]) => bytes > 10_000)).toEqual([]);
    const run = succeed(await up('--refresh'));
    expect(changesOf(run)).toEqual([]);
    expect(run.text).toContain('mtu: 1300');
  });

  it('a swarm with that setting carries 10 MB again', async () => {
    project.set('cluster', { mtu: 1300, protect: false });
    succeed(await up());
    expect(await onBoth('cat /sys/class/net/docker_gwbridge/mtu')).toEqual(['1300', '1300']);
    expect(await transfers(100)).toEqual(COMPLETE);
  });
});
