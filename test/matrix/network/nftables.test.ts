/**
 * The firewall on a kernel with nf_tables, which in the lab only the board has, beside Docker's rules and Debian's service
 * nftables. A lab machine is the board's worker. Each test goes on from where the one before has left the board.
 * @steps
 */
import { execFile } from 'node:child_process';
import { changesOf, Environment, succeed } from '../../support/environment';
import { existingEnvironment, LabMachines } from '../../support/existing';
import { fetchText, lab } from '../../support/lab';
import { isMarkerSeen } from '../../support/probes/marker';
import { lasting } from '../../support/reliability';
import { Stranger } from '../../support/probes/stranger';

const [LAB, SUBNET] = ['nft', '10.134.0'];
const firewall = {
  policy: 'drop',
  publishedPorts: 'closed',
  allow: [{ port: 8080 }, { port: 9100, from: [`${SUBNET}.0/24`] }, { port: 9200, from: ['members'] }],
};
/** What a computer in the board's network finds that is no member. 6379 to 8082 are published, and no rule names 9300. */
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
/** By the status of {@link probe}'s command. */
const RESULTS: Partial<Record<string, string>> = { 0: 'open', 1: 'refused', 124: 'dropped' };

/** Only unpacks the packages: apt would take minutes. */
const ADD_NFTABLES = `set -e
  cd /srv/packages/*
  for package in libjansson4 libnftables1 nftables; do dpkg-deb --fsys-tarfile "$package"_*.deb | tar -xhC /; done
  systemctl enable --quiet --no-reload nftables
  # On a busy computer, its start takes longer than preflight waits.
  systemctl start docker`;

/** An emulated processor takes ten times as long as a real one. */
jest.setTimeout(30 * 60_000);

function probe(port: string): Promise<[string, string | undefined]> {
  const connect = ['timeout', '8', 'bash', '-c', `exec 3<>/dev/tcp/${SUBNET}.11/${port}`];
  return new Promise((resolve) => {
    execFile('ip', ['netns', 'exec', `lab-${LAB}`, ...connect], (error) => {
      resolve([port, RESULTS[error?.code ?? 0]]);
    });
  });
}

describe('the firewall on a kernel with nf_tables', () => {
  const machines = LabMachines.withDocker(LAB, SUBNET, '22 8080', 1024);
  let environment: Environment;

  const onBoard = (command: string): Promise<string> => machines.shell.run(machines.get(1), command, 600);
  const ports = async (): Promise<object> => Object.fromEntries(await Promise.all(Object.keys(PORTS).map(probe)));
  const serviceFailures = (): Promise<string[]> =>
    fetchText(`http://${machines.get(1).forward}:8080/`).then(
      () => [],
      (error: unknown) => [String(error)],
    );

  beforeAll(async () => {
    await lab(['prepare', 'board'], {});
    await machines.start();
    await Promise.all([machines.bootBoard(1), machines.boot(2)]);
    await onBoard(ADD_NFTABLES);
    const web = { compose: 'test/support/compose/web.yaml', variables: { REPLICAS: '1' }, convergeTimeoutSeconds: 900 };
    const closed = { compose: 'test/matrix/network/nftables.compose.yaml', convergeTimeoutSeconds: 900 };
    // The board's daemon.json stays, so that Docker isn't restarted.
    const settings = { engine: {}, cluster: { encryptNetworks: true }, hosts: { firewall }, stacks: { web, closed } };
    environment = await Environment.create(
      'e2e-nftables',
      existingEnvironment([machines.node(1, 'manager'), machines.node(2, 'worker')], settings),
    );
  });

  afterAll(async () => {
    await machines.end();
    environment.forget();
  });

  it('lets a stranger reach only SSH and what is allowed, by tables of its own', async () => {
    succeed(await environment.up());
    expect(await onBoard('nft list tables')).toMatch(/^table inet pulumi_swarm$/m);
    expect(await onBoard('nft list tables')).toContain('table inet pulumi_swarm_ports_');
    expect(await lasting(serviceFailures)).toEqual([]);
    expect(await ports()).toEqual(PORTS);
    const ask =
      'for port in 6379 8081 8082; do curl -fsS -o /dev/null -w "%{http_code} " http://127.0.0.1:$port/; done';
    expect(await onBoard(ask)).toBe('200 200 200 ');
    expect(await new Stranger(machines, 8).scan(1, 6)).toEqual(['22/tcp', '8080/tcp']);
  });

  it('lets encrypted traffic pass between tasks, which nobody on the network can read', async () => {
    const service = 'closed_web';
    expect(await isMarkerSeen(machines, { node: 2, service }, { node: 1, service })).toBe(false);
  });

  it('is in force after a power cut, and a refresh finds no drift', async () => {
    await onBoard('sync');
    await machines.off(1);
    await machines.bootBoard(1);
    expect(await lasting(serviceFailures, 900)).toEqual([]);
    expect(await ports()).toEqual(PORTS);
    expect(changesOf(succeed(await environment.preview({ refresh: true })))).toEqual([]);
  });

  it.each(['reload', 'restart', 'stop'])(
    'is back after a %s of the service nftables, which deletes all rules',
    async (verb) => {
      await onBoard(`systemctl ${verb} nftables && while systemctl list-jobs | grep -q pulumi-swarm; do sleep 1; done`);
      expect(await ports()).toEqual(PORTS);
    },
  );
});
