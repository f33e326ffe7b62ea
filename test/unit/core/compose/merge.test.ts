/** Compose files laid over one another; docker's own merging is what they are held against. */
import fc from 'fast-check';
import type { StackModel } from '../../../../core/compose/model';
import { describeDocker, dockerMerges } from '../../../support/docker-cli';
import { layered, web } from './layered';
import { modelOf } from './read';

/** What docker makes of files, read as one file. */
const docker = (...files: readonly unknown[]): StackModel =>
  modelOf(dockerMerges(files.map((file) => JSON.stringify(file))));

/** Everything that a service can say, in one form and in another. */
const ONE = {
  image: 'a:1',
  command: ['a', 'b'],
  entrypoint: ['x'],
  environment: { A: '1', B: '2' },
  labels: ['x=1', 'y=2'],
  ports: ['8080:80', '90', '7000-7002:70-72', '9000-9002:90', { target: 5, mode: 'host', published: 50 }],
  volumes: ['data:/data', '/a:/b:ro'],
  configs: ['c1', { source: 'c2', target: '/x' }],
  secrets: ['s1'],
  dns: '1.1.1.1',
  dns_search: ['a.b'],
  extra_hosts: ['h:1.1.1.1'],
  cap_add: ['A'],
  cap_drop: ['B'],
  sysctls: { 'a.b': '1' },
  ulimits: { nofile: { soft: 1, hard: 2 }, nproc: 5 },
  tty: true,
  user: 'me',
  healthcheck: { test: ['CMD', 'a'], interval: '10s' },
  logging: { driver: 'json-file', options: { a: '1' } },
  networks: { front: { aliases: ['a', 'b'] }, back: null },
  stop_grace_period: '10s',
  deploy: {
    replicas: 2,
    labels: { l: '1' },
    placement: { constraints: ['node.role == manager'], preferences: [{ spread: 'node.labels.a' }] },
    resources: {
      limits: { cpus: '0.5', memory: '50m' },
      reservations: { generic_resources: [{ discrete_resource_spec: { kind: 'gpu', value: 2 } }] },
    },
    update_config: { parallelism: 1, delay: '10s' },
    restart_policy: { condition: 'any', delay: '5s' },
  },
};
const OTHER = {
  command: 'c d',
  environment: ['B=3', 'C=4=5'],
  labels: { y: '3' },
  ports: ['8080:81', '7001:99', '9001:91', { target: 6, mode: 'host', published: 51 }],
  volumes: [{ type: 'bind', source: '/q', target: '/data' }, '/z:/zz'],
  configs: [{ source: 'c1', target: '/new', mode: 0o400 }],
  secrets: [{ source: 's1', target: 'other' }],
  dns: ['2.2.2.2'],
  dns_search: 'c.d',
  extra_hosts: { h: '2.2.2.2' },
  cap_add: ['A', 'C'],
  cap_drop: ['D'],
  sysctls: ['c.d=2'],
  ulimits: { nofile: 7, nproc: { soft: 1, hard: 1 } },
  init: true,
  healthcheck: { interval: '20s', retries: 3 },
  logging: { options: { b: '1' } },
  networks: ['front', 'third'],
  deploy: {
    replicas: 0,
    labels: ['m=1'],
    placement: { constraints: ['node.labels.a == b'], preferences: [{ spread: 'node.labels.b' }] },
    resources: {
      limits: { memory: '60m' },
      reservations: { generic_resources: [{ discrete_resource_spec: { kind: 'ssd', value: 3 } }] },
    },
    update_config: { order: 'start-first' },
    restart_policy: { condition: 'none' },
  },
};
const REST = {
  networks: { front: { driver_opts: { a: '1' }, labels: { x: '1' } }, back: {}, third: {} },
  volumes: { data: { driver: 'local', driver_opts: { type: 'nfs' } } },
  configs: { c1: { external: true, name: 'c1' }, c2: { external: true, name: 'c2' } },
  secrets: { s1: { external: true, name: 's1' } },
};
const OTHER_REST = {
  networks: { front: { driver_opts: { b: '1' } } },
  volumes: { data: { labels: { a: 'b' } } },
  configs: { c1: { external: true, name: 'another' } },
};

describeDocker('docker stack config', () => {
  it('merges every key of two layered files as we do', () => {
    const files = [
      { services: { web: ONE, old: { image: 'o' } }, ...REST },
      { services: { web: OTHER, new: { image: 'n' } }, ...OTHER_REST },
    ];
    expect(layered(...files)).toEqual(docker(...files));
  });

  it('keeps or drops the options of a logging driver as we do, when the driver changes', () => {
    for (const logging of [{ options: { b: '1' } }, { driver: 'syslog', options: { b: '1' } }, { driver: 'syslog' }]) {
      const files = [web({ image: 'x', logging: ONE.logging }), web({ logging })];
      expect(layered(...files)).toEqual(docker(...files));
    }
  });

  it('merges random parts of a service, in up to three files, as we do', () => {
    const part = fc.subarray(Object.keys(ONE) as (keyof typeof ONE)[]);
    const pick = (keys: string[], from: object) =>
      Object.fromEntries(Object.entries(from).filter(([key]) => keys.includes(key)));
    fc.assert(
      fc.property(part, part, part, (low, middle, top) => {
        const files = [
          { ...web({ ...pick(low, ONE), image: 'x' }), ...REST },
          web(pick(middle, OTHER)),
          web(pick(top, { ...ONE, ports: ['8080:82'], healthcheck: { retries: 9 } })),
        ];
        expect(layered(...files)).toEqual(docker(...files));
      }),
      { numRuns: 25 },
    );
  });
});

describe('layered compose files', () => {
  const everything = { services: { web: ONE }, ...REST };

  it('are not changed by an empty file at any position', () => {
    const emptiness = fc.constantFrom(
      '',
      '{}',
      'x-note: nothing',
      web({}),
      'services: {web: }',
      web({ environment: [], ports: null, deploy: {}, networks: {} }),
    );
    fc.assert(
      fc.property(fc.subarray(Object.entries({ ...ONE, ...OTHER })), emptiness, (keys, nothing) => {
        const full = { ...web({ ...Object.fromEntries(keys), image: 'x' }), ...REST };
        expect(layered(full, nothing)).toEqual(layered(full));
        expect(layered(nothing, full)).toEqual(layered(full));
      }),
      { numRuns: 30 },
    );
  });

  it('merge in the same way in the short form and in the long one', () => {
    const forms: [object, object][] = [
      [{ environment: ['A=9'] }, { environment: { A: '9' } }],
      [{ ports: ['8080:9/tcp'] }, { ports: [{ published: 8080, target: 9 }] }],
      [{ volumes: ['/q:/data'] }, { volumes: [{ type: 'bind', source: '/q', target: '/data/' }] }],
      [{ configs: ['c1'] }, { configs: [{ source: 'c1' }] }],
      [{ networks: ['third'] }, { networks: { third: {} } }],
      [{ extra_hosts: ['a:1.1.1.1'] }, { extra_hosts: { a: '1.1.1.1' } }],
      [{ dns: '9.9.9.9' }, { dns: ['9.9.9.9'] }],
    ];
    for (const [short, long] of forms) expect(layered(everything, web(short))).toEqual(layered(everything, web(long)));
  });

  const over = (below: object, above: object) => layered(web({ image: 'x', ...below }), web(above)).services.web;

  it('override a value with false or 0s, too', () => {
    expect(over({ init: true, tty: true }, { init: false, tty: false })).toMatchObject({ init: false, tty: false });
    const delays = over(
      { deploy: { update_config: { delay: '10s' } } },
      { deploy: { update_config: { delay: '0s' } } },
    );
    expect(delays?.deploy.update_config).toEqual({ delay: '0s' });
  });

  it('replace the test of a healthcheck', () => {
    const test = over({ healthcheck: { test: ['CMD', 'a'] } }, { healthcheck: { test: 'b' } })?.healthcheck?.test;
    expect(test).toEqual(['CMD-SHELL', 'b']);
  });

  it('keep the same port for another protocol, and several ports without a published number', () => {
    const { ports } = over({ ports: ['53:53/udp', '80'] }, { ports: ['53:53', '81'] }) ?? {};
    expect(ports?.map(({ target, protocol }) => `${target}/${protocol}`)).toEqual([
      '80/tcp',
      '81/tcp',
      '53/tcp',
      '53/udp',
    ]);
  });

  it.each<[string, object, object]>([
    ['restart', { restart: 'always' }, { deploy: { restart_policy: { condition: 'none' } } }],
    ['its long form', { deploy: { restart_policy: { condition: 'any', delay: '9s' } } }, { restart: 'no' }],
  ])('replace %s, whichever key each file uses for it', (_, below, above) => {
    expect(over(below, above)?.deploy.restart_policy).toEqual({ condition: 'none' });
  });

  it('replace the number of replicas, whichever key each file uses for it', () => {
    expect(over({ scale: 2 }, { deploy: { replicas: 3 } })?.deploy.replicas).toBe(3);
    expect(over({ deploy: { replicas: 2 } }, { scale: 3 })?.deploy.replicas).toBe(3);
  });
});
