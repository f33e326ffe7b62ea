/** `cluster.encryptNetworks` on a running swarm of two machines, judged by what can be read on the lab's bridge. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import * as path from 'node:path';
import { changesOf, Environment, messageIn, succeed } from '../../support/environment';
import { existingEnvironment, LabMachines } from '../../support/existing';
import { isMarkerSeen, isSeenOnBridge } from '../../support/probes/marker';

const IMAGE = 'registry.lab:5000/swarm/demo:1';
const SIZE = 3_000_000;

const SHOP = `
x-demo: &demo
  image: ${IMAGE}
  stop_grace_period: 1s
services:
  web:
    <<: *demo
    command: [sh, -c, 'head -c ${SIZE} /dev/urandom >/tmp/large && exec httpd -f -p 80 -h /tmp']
    # It ignores SIGTERM, so its container holds the ingress network for that long.
    stop_grace_period: 10s
    ports: ['8080:80']
    networks: [default, shared]
    deploy: { placement: { constraints: [node.hostname == node2] } }
  store:
    <<: *demo
    command: [sh, -c, 'echo start >>/data/starts; exec sleep infinity']
    volumes: ['data:/data']
  migrate:
    <<: *demo
    command: [sh, -c, 'exit 0']
    deploy: { mode: replicated-job }
  nightly:
    <<: *demo
    command: [sh, -c, 'exit 0']
    deploy: { mode: replicated-job }
networks:
  shared: { name: shared, attachable: true }
volumes:
  data: {}
`;

const AGENT = `
services:
  agent:
    image: ${IMAGE}
    stop_grace_period: 1s
    command: [sleep, infinity]
    networks: [default, shared]
    deploy: { mode: global }
networks:
  shared: { external: true }
`;

describe('the encryption of a running swarm', () => {
  const machines = LabMachines.withDocker('encryption', '10.164.0', '22', 640);
  const folder = mkdtempSync(path.join(tmpdir(), 'encryption-'));
  let environment: Environment;
  let running: string[];

  const config = (encryptNetworks?: boolean): object =>
    existingEnvironment([machines.node(1, 'manager'), machines.node(2, 'worker')], {
      cluster: { encryptNetworks },
      hosts: { firewall: { policy: 'drop' } },
      https: {
        issuer: 'internal',
        image: 'registry.lab:5000/swarm/caddy:1',
        sites: { 'shop.home.arpa': 'shop_web:80' },
      },
      stacks: {
        shop: { compose: path.join(folder, 'shop.yaml'), services: { nightly: { schedule: '0 0 29 2 *' } } },
        watch: { compose: path.join(folder, 'agent.yaml'), dependsOn: ['shop'] },
      },
    });
  const meshUrl = (): string => `http://${machines.get(1).address}:8080/large`;
  const CURL = 'curl -fsS --max-time 30 --retry 10 --retry-all-errors --retry-delay 1';
  /** Returns where a marker can be read. Each has to arrive. */
  const readable = async (): Promise<Record<string, boolean>> => {
    const web = { node: 2, service: 'shop_web' };
    const agent = (node: number) => ({ node, service: 'watch_agent' });
    return {
      stack: await isMarkerSeen(machines, agent(1), agent(2), 'watch_default'),
      shared: await isMarkerSeen(machines, agent(1), web),
      proxy: await isMarkerSeen(machines, { node: 1, service: 'https_gateway-shared' }, web),
      mesh: await isSeenOnBridge(machines, (marker) =>
        machines.run(1, `${CURL} -I -H 'Marker: ${marker}' ${meshUrl()}`),
      ),
    };
  };
  const everywhere = (isSeen: boolean) => ({ stack: isSeen, shared: isSeen, proxy: isSeen, mesh: isSeen });
  const taskIds = (): Promise<string[]> => machines.run(1, 'docker service ps -q shop_web shop_store watch_agent');
  const lasting = async (): Promise<string[]> =>
    (await machines.services(1)).filter((line) => /web|store|agent|proxy/.test(line));
  /** Returns how often the service with the volume has started, on each machine that has the volume. */
  const starts = async (): Promise<string[]> => {
    const count = 'find /var/lib/docker/volumes -name starts -exec grep -c start {} +';
    return (await Promise.all([1, 2].map((number) => machines.run(number, count)))).flat();
  };

  beforeAll(async () => {
    writeFileSync(path.join(folder, 'shop.yaml'), SHOP);
    writeFileSync(path.join(folder, 'agent.yaml'), AGENT);
    await machines.start();
    await machines.boot(1, 2);
    environment = await Environment.create('e2e-encryption', config());
    succeed(await environment.up());
    running = await lasting();
  });

  afterAll(async () => {
    await machines.end();
    environment.forget();
    rmSync(folder, { recursive: true });
  });

  it('is off without the key: markers are seen on every network', async () => {
    expect(await readable()).toEqual(everywhere(true));
  });

  it('names the pause in a preview', async () => {
    environment.configure(config(true));
    const { text } = succeed(await environment.preview());
    expect(text).toContain('encryptNetworks: false => true; the services on the ingress network');
    expect(text).toContain('stacks that pause while their networks are replaced: https, shop, watch');
  });

  it('is refused, and stops nothing, while a service and a container that were made by hand use the networks', async () => {
    await machines.run(1, `docker service create -qd --name notes -p 8081:8080 --stop-grace-period 1s ${IMAGE}`);
    await machines.run(2, `docker run -d --name visitor --network shared ${IMAGE} sleep infinity`);
    const before = await taskIds();
    const { succeeded, text } = await environment.up();
    expect(succeeded).toBe(false);
    expect(text).toContain('the service notes uses the network ingress');
    expect(text).toContain('a container on node2 is attached to the network shared');
    expect(await taskIds()).toEqual(before);
    await machines.run(2, 'docker rm -f visitor');
    await machines.run(1, 'docker service update -q --publish-rm 8080 notes');
  });

  it('hides all markers once it is on, and the mesh carries large answers on both nodes', async () => {
    const outcome = succeed(await environment.up());
    expect(outcome.text).toContain('pausing https_gateway-shared, https_routes, https_tls-proxy');
    expect(await lasting()).toEqual(running);
    expect(await readable()).toEqual(everywhere(false));
    for (const number of [1, 2]) {
      const url = `http://${machines.get(number).address}:8080/large`;
      expect(await machines.run(number, `${CURL} ${url} | wc -c`)).toEqual([String(SIZE)]);
    }
    expect(await starts()).toEqual(['2']);
  });

  it('leaves no drift', async () => {
    expect(changesOf(succeed(await environment.up({ refresh: true })))).toEqual([]);
  });

  it('is turned off by the next run after one was interrupted during the pause', async () => {
    environment.configure(config(false));
    await environment.up({ interruptWhen: (event) => messageIn(event).includes('its containers to end') });
    expect(await lasting()).toContain('shop_web 0/0');
    expect(succeed(await environment.up()).text).toContain('finishing the replacement of networks');
    expect(await lasting()).toEqual(running);
    expect(await readable()).toEqual(everywhere(true));
    expect(await starts()).toHaveLength(1);
    expect(changesOf(succeed(await environment.up({ refresh: true })))).toEqual([]);
  });
});
