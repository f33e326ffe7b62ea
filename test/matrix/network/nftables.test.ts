/**
 * The firewall on a manager that has the program nft, beside Docker's rules and Debian's service nftables.
 * @steps
 */
import { readFileSync } from 'node:fs';
import { changesOf } from '../../support/environment';
import { fetchText } from '../../support/lab';
import { isMarkerSeen } from '../../support/probes/marker';
import { Stranger } from '../../support/probes/stranger';
import { eventually, labSwarm, succeed } from '../../support/story';

const { machines, project } = labSwarm({ workers: 1, ports: [8080] });
const stranger = new Stranger(machines);

const firewall = {
  policy: 'drop',
  publishedPorts: 'closed',
  allow: [{ port: 8080 }, { port: 9100, from: [`${machines.subnet}.0/24`] }, { port: 9200, from: ['members'] }],
};
/** What a computer in the manager's network finds that is no member. 6379 to 8082 are published, and no rule names 9300. */
const PORTS = {
  22: 'open',
  2377: 'dropped',
  6379: 'dropped',
  7946: 'dropped',
  8080: 'open',
  8081: 'dropped',
  8082: 'dropped',
  9100: 'refused',
  9200: 'dropped',
  9300: 'dropped',
};

const ports = (): Promise<object> => stranger.knock(1, Object.keys(PORTS));
const untilServed = (): Promise<string> => eventually(() => fetchText(machines.url(1, 8080)));

beforeAll(async () => {
  await machines.run(1, 'apt-get -qq install nftables >/dev/null 2>&1 && systemctl enable --quiet nftables');
  project.set('cluster.encryptNetworks', true);
  project.set('hosts.firewall', firewall);
  project.setStack('web', readFileSync('test/support/compose/web.yaml', 'utf8'), { variables: { REPLICAS: '1' } });
  project.setStack('closed', readFileSync(`${__dirname}/nftables.compose.yaml`, 'utf8'));
});

describe('the firewall with nft', () => {
  it('lets a stranger reach only SSH and what is allowed, by tables of its own', async () => {
    succeed(await project.pulumi('up --yes --skip-preview'));
    const tables = await machines.run(1, 'nft list tables');
    expect(tables).toContain('table inet pulumi_swarm');
    expect(tables).toContainEqual(expect.stringContaining('table inet pulumi_swarm_ports_'));
    await untilServed();
    expect(await ports()).toEqual(PORTS);
    const ask =
      'for port in 6379 8081 8082; do curl -fsS -o /dev/null -w "%{http_code} " http://127.0.0.1:$port/; done';
    expect(await machines.run(1, ask)).toEqual(['200 200 200']);
    expect(await stranger.scan(1, 6)).toEqual(['22/tcp', '8080/tcp']);
  });

  it('lets encrypted traffic pass between tasks, which nobody on the network can read', async () => {
    const service = 'closed_web';
    expect(await isMarkerSeen(machines, { node: 2, service }, { node: 1, service })).toBe(false);
  });

  it('is in force after a power cut, and a refresh finds no drift', async () => {
    await machines.run(1, 'sync');
    await machines.off(1);
    await machines.boot(1);
    await untilServed();
    expect(await ports()).toEqual(PORTS);
    expect(changesOf(succeed(await project.pulumi('preview --refresh')))).toEqual([]);
  });

  it.each(['reload', 'restart', 'stop'])(
    'is back after a %s of the service nftables, which deletes all rules',
    async (verb) => {
      const untilDone = 'while systemctl list-jobs | grep -q pulumi-swarm; do sleep 1; done';
      await machines.run(1, `systemctl ${verb} nftables && ${untilDone}`);
      expect(await ports()).toEqual(PORTS);
    },
  );
});
