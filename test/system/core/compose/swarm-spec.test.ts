/** What is given to the Engine API, beside what the real docker command gives it for the same stack. */
import { platformsOf, withDigest } from '../../../../core/compose/image';
import type { StackModel } from '../../../../core/compose/model';
import { swarmObjects } from '../../../../core/compose/objects';
import { networksOf, serviceSpecs } from '../../../../core/compose/swarm-spec';
import type { ServiceSpec } from '../../../../core/docker/types';
import { renderDeployable } from '../../../support/compose/render';
import { corpus, corpusEnvFiles, CORPUS_VARIABLES } from '../../../support/compose/corpus';
import { FakeSwarmEngine, idOf, type Distribution } from '../../../support/compose/fake-swarm-engine';
import { SHIPPED, shippedCompose, SHIPPED_VARIABLES } from '../../../support/stacks/shipped-stacks';
import { EVERYTHING } from '../../../unit/core/compose/fixtures/everything';
import { modelOf } from '../../../unit/core/compose/fixtures/read';

const STACK = 'home';

/** Contents for every config and secret that wants one. */
const contentsOf = ({ configs, secrets }: StackModel) => ({
  configs: Object.fromEntries(Object.keys(configs).map((key) => [key, `config ${key}`])),
  secrets: Object.fromEntries(Object.keys(secrets).map((key) => [key, `secret ${key}`])),
});

interface Made {
  networks: object[];
  services: object[];
}

/** Docker goes through maps, so that order means nothing; nor does it where one secret is at two places of a service. */
function inOrder(all: Made): Made {
  const by = (nameOf: (item: never) => string) => (one: unknown, other: unknown) =>
    nameOf(one as never) < nameOf(other as never) ? -1 : 1;
  const byName = by(({ Name }: { Name: string }) => Name);
  const byPlace = by(({ File }: { File: { Name: string } }) => File.Name);
  const sortFiles = (key: string, value: unknown): unknown =>
    (key === 'Secrets' || key === 'Configs') && Array.isArray(value) ? value.sort(byPlace) : value;
  const { networks, services } = JSON.parse(JSON.stringify(all), sortFiles) as Made;
  return { networks: networks.sort(byName), services: services.sort(byName) };
}

/** Networks and services that docker makes of what it is given. */
async function madeByDocker(model: StackModel, distributions: Record<string, Distribution>): Promise<Made> {
  const engine = new FakeSwarmEngine({ distributions });
  const { compose } = renderDeployable(model, STACK, contentsOf(model), 'key');
  try {
    await engine.docker(['stack', 'deploy', '--with-registry-auth', '--compose-file', '-', STACK], compose);
  } finally {
    engine.close();
  }
  const bodies = (path: string): object[] => engine.posted.filter((post) => post.path === path).map(({ body }) => body);
  const said = (key: string, value: unknown): unknown => (isUnsaid(key, value) ? undefined : value);
  const networks = JSON.parse(JSON.stringify(bodies('/networks/create'), said)) as object[];
  return inOrder({ networks, services: bodies('/services/create') });
}

/** Of a network, docker also sends what was not said. */
const isUnsaid = (key: string, value: unknown): boolean =>
  value === null || ['Ingress', 'ConfigOnly'].includes(key) || (['Scope', 'Driver'].includes(key) && value === '');

/** The same made by us. */
function made(model: StackModel, distributions: Record<string, Distribution>): Made {
  const objects = swarmObjects(model, STACK, contentsOf(model), 'key');
  const idsOf = (kind: 'config' | 'secret') =>
    Object.fromEntries(
      Object.entries(model[`${kind}s`]).map(([key, object]) => {
        const name = objects.get(`${kind}s.${key}`)?.name ?? object.name ?? key;
        return [key, { id: idOf(name), name }];
      }),
    );
  const specs = serviceSpecs(model, STACK, { configs: idsOf('config'), secrets: idsOf('secret') });
  const services = Object.values(specs).map((spec) => pinned(spec, distributions));
  return inOrder(JSON.parse(JSON.stringify({ networks: networksOf(model, STACK).own, services })) as Made);
}

function pinned(spec: ServiceSpec, distributions: Record<string, Distribution>): ServiceSpec {
  const { ContainerSpec, Placement } = spec.TaskTemplate;
  const known = distributions[ContainerSpec?.Image ?? ''];
  if (!ContainerSpec || !known) return spec;
  const image = withDigest(ContainerSpec.Image, known.Descriptor.digest);
  const Platforms = platformsOf(known.Platforms ?? []);
  const placement = Platforms.length > 0 ? { ...Placement, Platforms } : Placement;
  const template = { ...spec.TaskTemplate, ContainerSpec: { ...ContainerSpec, Image: image }, Placement: placement };
  return { ...spec, TaskTemplate: template };
}

const variables = { ...SHIPPED_VARIABLES, ...CORPUS_VARIABLES };

const STACKS: Record<string, string> = {
  ...Object.fromEntries(SHIPPED.map((name) => [name, shippedCompose(name)])),
  ...corpus,
  'with all keys': JSON.stringify({
    services: { web: EVERYTHING },
    networks: {
      back: { driver_opts: { encrypted: '' }, internal: true, ipam: { config: [{ subnet: '10.9.0.0/24' }] } },
      front: { attachable: true, labels: { a: 'b' }, name: 'a-name-of-its-own' },
    },
    volumes: { data: { driver: 'local', driver_opts: { type: 'nfs' }, labels: { a: 'b' } } },
    configs: { site: { content: 'x' } },
    secrets: { key: { external: true, name: 'site-key' } },
  }).replaceAll('$', '$$$$'),
  'with modes, short forms and things made elsewhere': `
    services:
      everywhere: { image: docker.io/library/agent, deploy: { mode: global }, networks: { host: {} }, restart: unless-stopped }
      once: { image: 'registry.lan:5000/tool', deploy: { mode: replicated-job, replicas: 3 }, networks: [shared] }
      clean: { image: 'docker.io/some/tool:2', deploy: { mode: global-job } }
      data:
        image: db@sha256:${'b'.repeat(64)}
        ports: ['70-72:70-72', '53:53/udp', '9000']
        volumes: [files:/f, 'made:/m:ro', /anonymous, '/bind:/b:rshared', nothing:/n]
        tmpfs: [/run, '/tmp:size=1m']
        healthcheck: { disable: true }
        cap_add: [net_admin, CAP_SYS_TIME]
        cap_drop: [ALL]
        secrets: [z, a]
        deploy: { update_config: {}, restart_policy: { delay: 0s }, resources: { limits: { pids: 5 } } }
      hidden: { image: x, deploy: { endpoint_mode: dnsrr } }
    networks: { shared: { external: true }, host: { external: true, name: host } }
    volumes: { files: { name: my-files }, made: { external: true, name: elsewhere }, nothing: }
    secrets: { z: {}, a: {} }
  `,
};

describe('a stack given to the Engine API', () => {
  const distributions: Record<string, Distribution> = {
    'web:1': {
      Descriptor: { digest: `sha256:${'a'.repeat(64)}` },
      Platforms: [
        { architecture: 'amd64', os: 'linux' },
        { architecture: 'arm', os: 'linux' },
        { architecture: 'arm', os: 'linux' },
      ],
    },
    'registry.lan:5000/tool:latest': { Descriptor: { digest: `sha256:${'c'.repeat(64)}` } },
  };

  it.each(Object.keys(STACKS))('equals what docker stack deploy sends to the engine: %s', async (name) => {
    const text = STACKS[name] ?? '';
    const model = modelOf(text, variables, { envFiles: corpusEnvFiles(text), builds: true });
    expect(made(model, distributions)).toEqual(await madeByDocker(model, distributions));
  });
});
