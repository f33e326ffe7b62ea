/** Services that the real docker command has made of a compose file, taken over with the same file. */
import { serviceSpecs } from '../../../../core/compose/swarm-spec';
import type { ServiceSpec } from '../../../../core/docker/types';
import { changeOf, updateFor } from '../../../../core/swarm/releases/change';
import { FakeSwarmEngine } from '../../../support/compose/fake-swarm-engine';
import { NETWORKS, shown } from '../../../unit/core/swarm/shown';
import { modelOf } from '../../../unit/core/compose/fixtures/read';

const STACKS: Record<string, string> = {
  'mounts in another order than that of the alphabet': `
    services:
      db:
        image: postgres:17
        volumes: [data:/var/lib/postgresql/data, /etc/localtime:/etc/localtime:ro]
        deploy: { replicas: 1 }
    volumes: { data: }`,
  'a slash behind a mount': `
    services: { db: { image: 'nginx:1', volumes: ['config:/config/'] } }
    volumes: { config: }`,
  'lists in any order': `
    services:
      db:
        image: nginx
        environment: [B=2, A=1]
        ports: ['443:443', '80:80', '53:53/udp']
        extra_hosts: ['b:10.0.0.2', 'a:10.0.0.1']
        cap_add: [SYS_TIME, NET_ADMIN]
        ulimits: { nproc: 10, nofile: { soft: 1, hard: 2 } }
        deploy: { placement: { constraints: [node.role==worker, 'node.labels.a != b'] } }
        networks: [z, a]
    networks: { z: , a: }`,
};

/** What docker gives to swarm for the service `db`. */
async function madeByDocker(text: string): Promise<ServiceSpec> {
  const engine = new FakeSwarmEngine();
  try {
    await engine.docker(['stack', 'deploy', '--compose-file', '-', 'home'], text);
  } finally {
    engine.close();
  }
  return engine.posted.find(({ path }) => path === '/services/create')?.body as unknown as ServiceSpec;
}

describe('a service that docker stack deploy has made', () => {
  it.each(Object.keys(STACKS))('is unchanged by the same file, and keeps its tasks when scaled: %s', async (name) => {
    const text = STACKS[name] ?? '';
    const running = shown(await madeByDocker(text));
    const { db: wanted } = serviceSpecs(modelOf(text), 'home', { configs: {}, secrets: {} });
    if (!wanted) throw new Error('no service db');
    expect(changeOf(running, wanted, NETWORKS)).toBe('keep');
    const scaled = updateFor(running, { ...wanted, Mode: { Replicated: { Replicas: 2 } } }, NETWORKS);
    expect(scaled.TaskTemplate).toEqual({ ...running.Spec.TaskTemplate, ForceUpdate: 0 });
    expect(scaled.EndpointSpec).toEqual(running.Spec.EndpointSpec);
  });
});
