/** The way back from the specs of services to a compose file. */
import * as fc from 'fast-check';
import type { WrittenStack } from '../../../../core/compose/from-swarm';
import type { StackModel } from '../../../../core/compose/model';
import { contentText } from '../../../../core/compose/objects/content';
import { asRead } from '../../../../core/compose/parse';
import { networksOf, serviceSpecs } from '../../../../core/compose/swarm-spec';
import type { ServiceSpec } from '../../../../core/docker/types';
import { mapValues } from '../../../../core/records';
import { fingerprintService } from '../../../../core/swarm/releases/fingerprint';
import { findStacks } from '../../../../core/swarm/takeover/found-stacks';
import type { RunningSwarm } from '../../../../core/swarm/takeover/stacks';
import { withPin } from '../../../../core/swarm/data/volumes/marks';
import { anyStack } from '../../../support/compose/any-stack';
import { aTask } from '../swarm/builders';
import { modelOf } from './fixtures/read';
import { asText, namesOf, swarmOf, swarmWith, WITH_EVERYTHING, written } from './fixtures/running';

function readBack({ compose, variables = '' }: WrittenStack): StackModel {
  return modelOf(compose, {}, { variablesFrom: ['.env'], envFiles: asRead({ '.env': variables }) });
}

/** Returns the fingerprints of the services that the written files result in, and of those that run. */
function bothWays(swarm: RunningSwarm): [unknown, unknown] {
  const model = readBack(written(swarm));
  const names = Object.fromEntries(swarm.networks.map(({ Id, Name }) => [Id, Name]));
  const printsOf = (specs: ServiceSpec[]) =>
    Object.fromEntries(specs.map((spec) => [spec.Name, fingerprintService(spec, names)]));
  return [
    printsOf(Object.values(serviceSpecs(model, 'home', namesOf(model)))),
    printsOf(swarm.services.map(({ Spec }) => Spec)),
  ];
}

describe('the compose file of a running stack', () => {
  it('results in the same services, networks and configs, whatever they are', async () => {
    const property = fc.property(anyStack, (file) => {
      const model = modelOf(asText(file));
      const swarm = swarmWith(model);
      const [again, running] = bothWays(swarm);
      expect(again).toEqual(running);
      const stack = written(swarm);
      const back = readBack(stack);
      const ownNetworks = (one: StackModel) => networksOf(one, 'home').own.sort((a, b) => (a.Name < b.Name ? -1 : 1));
      expect(ownNetworks(back)).toEqual(ownNetworks(model));
      for (const [key, { name }] of Object.entries(namesOf(back).configs))
        expect(stack.configs.get(`configs/${key}`)?.toString('latin1')).toBe(`\xff${name}`);
      for (const file of stack.configs.keys()) expect(file).toMatch(/^configs\/[a-z\d][\w.-]*$/i);
    });
    await fc.assert(property, { seed: 43, numRuns: 40 });
  });

  it('has every key that is honoured', () => {
    const [again, running] = bothWays(swarmOf(WITH_EVERYTHING));
    expect(again).toEqual(running);
  });

  it.each(['-1', '64m', '1g'])('has the memswap_limit %s', (limit) => {
    const swarm = swarmOf(`services: { web: { image: web, mem_limit: 64m, memswap_limit: ${limit} } }`);
    expect(readBack(written(swarm)).services.web?.deploy.resources.limits.swap).toBe(
      swarm.services[0]?.Spec.TaskTemplate.Resources?.SwapBytes ?? 'none',
    );
  });

  it('is as short as one would write it', () => {
    const text = `services:
  db:
    image: mariadb:11
    environment:
      MODE: \${DB_MODE}
    ports:
      - '3306:3306'
    volumes:
      - data:/var/lib/mysql
    configs:
      - source: tuning
        mode: 0440
    deploy:
      replicas: 1
      resources:
        limits:
          memory: '512M'
volumes:
  data:
configs:
  tuning:
    file: ./configs/tuning
`;
    const stack = written(swarmWith(modelOf(text, { DB_MODE: 'a $b' })));
    expect([stack.compose, stack.variables]).toEqual([text, "DB_MODE='a $b'\n"]);
  });

  it.each([
    'environment: { ANY: hunter2 }',
    'command: [redis-server, --requirepass, hunter2]',
    "command: [app, '--db=postgres://app:hunter2@db/app']",
    'entrypoint: [app, --api-key=hunter2]',
    "healthcheck: { test: 'mysqladmin ping -uroot -phunter2' }",
    'healthcheck: { test: [CMD, redis-cli, -a, hunter2, ping] }',
    'environment: { DB_PASSWORD: hunter2 }, command: [login, hunter2]',
    'command: ["app:hunter2@tcp(db:3306)/app"]',
    'command: ["https://hunter2@errors.example.org/1"]',
    'command: ["https://hooks.example.org/services/hunter2"]',
    'healthcheck: { test: "redis-cli -a hunter2 ping" }',
    'deploy: { labels: { traefik.http.middlewares.a.basicauth.users: "ada:hunter2" } }',
    'logging: { driver: splunk, options: { splunk-token: hunter2 } }',
    "volumes: ['share:/share']",
  ])('has a variable for the password in %s', (lines) => {
    const volumes = "volumes: { share: { driver_opts: { o: 'username=ada,password=hunter2' } } }";
    const swarm = swarmOf(`services: { web: { image: web, ${lines} } }\n${volumes}`);
    const { compose, variables } = written(swarm);
    expect([compose.includes('hunter2'), variables?.includes('hunter2')]).toEqual([false, true]);
    const [again, running] = bothWays(swarm);
    expect(again).toEqual(running);
  });

  it('keeps an empty value empty, although a variable could have its name', () => {
    const swarm = swarmOf("services: { db: { image: db, environment: { USER: ada, DB_USER: '' } } }");
    expect(readBack(written(swarm)).services.db?.environment).toEqual({ USER: 'ada', DB_USER: '' });
  });
});

describe('a stack that is found', () => {
  /** @param change edits the spec of the only service */
  const found = (text: string, change: (spec: ServiceSpec) => void = () => undefined) => {
    const swarm = swarmOf(text);
    for (const { Spec } of swarm.services) change(Spec);
    const [stack] = findStacks(swarm, {});
    if (!stack) throw new Error('no stack');
    return stack;
  };
  const WEB = "services: { web: { image: 'web:1', configs: [site] } }\nconfigs: { site: { file: site } }";
  const container = (spec: ServiceSpec, more: object): void =>
    void Object.assign(spec.TaskTemplate.ContainerSpec ?? {}, more);
  const DIGEST = `@sha256:${'0'.repeat(64)}`;

  it.each([
    ['that swarm has pinned', 'web:1', `web:1${DIGEST}`, 'web:1'],
    ['that its file has pinned', `web:1${DIGEST}`, `web:1${DIGEST}`, `web:1${DIGEST}`],
    ['without a tag', 'web:1', `web${DIGEST}`, `web${DIGEST}`],
    ['that was updated by hand', 'web:1', `web:2${DIGEST}`, 'web:2'],
  ])('is taken over with an image %s', (_, declared, Image, expected) => {
    const stack = found(WEB.replace('web:1', declared), (spec) => {
      container(spec, { Image });
    });
    expect([stack.obstacles, readBack(stack).services.web?.image]).toEqual([[], expected]);
  });

  it.each([
    ['web.task{{.Task.Slot}}', undefined],
    ['web', 'web'],
  ])('with the host name %s is written with the host name %s', (Hostname, expected) => {
    const stack = found(WEB, (spec) => {
      container(spec, { Hostname });
    });
    expect([stack.obstacles, readBack(stack).services.web?.hostname]).toEqual([[], expected]);
  });

  it('has the content of its config, also of one with a hash in its name', () => {
    const stack = found(WEB.replace('{ file: site }', '{ file: site, name: home_site-0123456789ab }'));
    expect([stack.obstacles, mapValues(Object.fromEntries(stack.configs), contentText)]).toEqual([
      [],
      { 'configs/site': `data:;base64,${btoa('\xffhome_site-0123456789ab')}` },
    ]);
  });

  it.each([
    [
      { Privileges: { CredentialSpec: { File: 'hunter2' } } },
      'TaskTemplate.ContainerSpec.Privileges.CredentialSpec.File',
    ],
    [{ Env: ['REMOVED'] }, 'environment.REMOVED'],
    [{ Image: 'docker.io/library/web:1' }, 'image'],
  ])('has an obstacle, without the value, for %j', (more, place) => {
    const { obstacles } = found(WEB, (spec) => {
      container(spec, more);
    });
    expect(obstacles).toEqual([`home_web has settings that a compose file cannot express: ${place}`]);
  });

  it('has an obstacle for a service that only has its label', () => {
    const { obstacles } = found(WEB, (spec) => void (spec.Name = 'notes'));
    expect(obstacles).toEqual([expect.stringMatching(/^notes has the label of the stack/)]);
  });

  it('has an obstacle for a service that has ended for good', () => {
    const swarm = swarmOf('services: { once: { image: web, deploy: { restart_policy: { condition: none } } } }');
    const tasks = swarm.services.map((one) => ({
      ...aTask(one, { slot: 1, node: 'n1', state: 'complete', wanted: 'shutdown' }),
      Spec: one.Spec.TaskTemplate,
    }));
    expect(findStacks({ ...swarm, tasks }, {})[0]?.obstacles).toEqual([
      expect.stringContaining('would start it again'),
    ]);
  });

  it('is written without the marks of an environment, and with its schedules', () => {
    const overrides = { report: { schedule: '0 3 * * *', timeZone: 'Europe/Berlin' } };
    const text =
      "services: { report: { image: web, volumes: ['v:/v'], deploy: { mode: replicated-job } } }\nvolumes: { v: }";
    const swarm = swarmWith(modelOf(text, {}, { overrides }));
    for (const one of swarm.services) one.Spec = withPin(one.Spec, { kind: 'pinned', hostnames: ['n1'] }, ['home_v']);
    const [stack] = findStacks(swarm, {});
    expect(stack).toMatchObject({ obstacles: [], overrides });
    expect(stack?.compose).not.toMatch(/pulumi-swarm|constraints/);
  });

  it.each([
    ['10.0.3.0/24', false],
    ['10.0.3.0/26', true],
    ['172.30.0.0/24', true],
  ])('has the subnet %s only if swarm can’t have assigned it', (subnet, isWritten) => {
    const { compose } = found(`${WEB}\nnetworks: { default: { ipam: { config: [{ subnet: ${subnet} }] } } }`);
    expect(compose.includes(subnet)).toBe(isWritten);
  });
});
