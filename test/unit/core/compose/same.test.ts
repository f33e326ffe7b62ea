/** A compose file that says the same in other words, or in another order, is the same stack. */
import * as fc from 'fast-check';
import { diffStacks } from '../../../../core/compose/diff';
import { modelOf, serviceWith } from './fixtures/read';

/** Of each key, entries of its list; of each entry, the ways to write it. */
const LISTS: Readonly<Record<string, readonly (readonly string[])[]>> = {
  ports: [
    ['80', '"80/tcp"', '{target: 80}', '{target: 80, published: 0, mode: ingress}'],
    ['443', '{target: "443", protocol: tcp}'],
    ['"8080:8080"', '"0.0.0.0:8080:8080/tcp"', '{target: 8080, published: "8080"}'],
    ['"53:53/udp"', '{target: 53, published: 53, protocol: udp}'],
  ],
  networks: [['front'], ['back']],
  volumes: [
    ['data:/data', 'data:/data/', 'data:/data:rw', '{type: volume, source: data, target: /data}'],
    ['/etc/ssl:/ssl:ro', '{type: bind, source: /etc/ssl, target: /ssl/, read_only: true}'],
    ['/cache', '{type: volume, target: /cache, read_only: false}'],
    ['{type: tmpfs, target: /tmp, tmpfs: {size: 1m}}', '{type: tmpfs, target: /tmp, tmpfs: {size: 1048576}}'],
  ],
  configs: [['site', '{source: site}', '{source: site, target: site, mode: 0444, uid: 0}'], ['motd']],
  secrets: [['key', '{source: key, mode: "0444"}'], ['{source: key, target: a}'], ['cert']],
  environment: [['A=1', '"A=1"'], ['B=x y'], ['C=']],
  labels: [['a=1'], ['b', 'b=']],
  sysctls: [['a.b=1'], ['c.d=2']],
  depends_on: [['db'], ['cache']],
  cap_add: [['NET_ADMIN'], ['SYS_TIME'], ['CHOWN']],
  cap_drop: [['ALL'], ['MKNOD']],
  extra_hosts: [
    ['a:10.0.0.1', 'a=10.0.0.1'],
    ['"b:[fd00::1]"', 'b=fd00::1'],
  ],
  tmpfs: [['/run'], ['/var/tmp:size=1g', '/var/tmp/:size=1024m']],
};

/** The same for what is under `deploy`. */
const DEPLOY: typeof LISTS = {
  constraints: [
    ['node.role==worker', '"node.role == worker"'],
    ['node.labels.a!=b', '"node.labels.a  != b"'],
    ['node.hostname==n'],
  ],
};

/** Values, with the ways to write them. */
const VALUES: readonly (readonly string[])[] = [
  ['command: run --fast "a b"', 'command: [run, --fast, a b]'],
  ['entrypoint: /init', 'entrypoint: [/init]'],
  ['healthcheck: {test: "true", interval: 90s}', 'healthcheck: {test: [CMD-SHELL, "true"], interval: 1m30s}'],
  ['stop_grace_period: 60s', 'stop_grace_period: 1m', 'stop_grace_period: "1m0s"'],
  ['user: 1000', 'user: "1000"'],
  ['init: true', 'init: yes', 'init: "on"'],
  ['ulimits: {nofile: 9}', 'ulimits: {nofile: {soft: 9, hard: 9}}'],
  ['scale: 3', 'scale: "3"'],
  ['restart: always', 'restart: unless-stopped'],
  ['dns: 10.0.0.53', 'dns: [10.0.0.53]'],
];

const REST = `  db: {image: db}
  cache: {image: cache}
networks: {front: {}, back: {}}
volumes: {data: {}}
configs: {site: {}, motd: {}}
secrets: {key: {}, cert: {}}
`;

const shuffled = <Type>(items: readonly Type[]) =>
  fc.shuffledSubarray([...items], { minLength: items.length, maxLength: items.length });

/** A list in any order, each of its entries in any of the ways to write it. */
function written(entries: readonly (readonly string[])[]): fc.Arbitrary<string> {
  const ways = entries.map((entry) => fc.constantFrom(...entry));
  return fc.tuple(...ways).chain((chosen) => shuffled(chosen).map((order) => `[${order.join(', ')}]`));
}

const linesOf = (lists: typeof LISTS): fc.Arbitrary<string[]> =>
  fc.tuple(...Object.entries(lists).map(([key, entries]) => written(entries).map((list) => `${key}: ${list}`)));

const anyWay = fc
  .tuple(linesOf(LISTS), linesOf(DEPLOY), ...VALUES.map((ways) => fc.constantFrom(...ways)))
  .chain(([lists, deploy, ...values]) =>
    shuffled([...lists, ...values, `deploy: {placement: {${deploy.join(', ')}}}`]),
  );

describe('a compose file that is written in another way', () => {
  it('results in no change', async () => {
    await fc.assert(
      fc.property(anyWay, anyWay, (one, other) => {
        const [before, after] = [one, other].map((lines) => modelOf(serviceWith(...lines) + REST));
        expect(after).toEqual(before);
        expect(before && after && diffStacks(before, after)).toEqual([]);
      }),
      { numRuns: 50 },
    );
  });

  it.each([
    ['environment: {A: "1", B: b}', 'environment: [B=b, A=1]'],
    ['labels: {a: "1", b: }', 'labels: [b, a=1]'],
    ['sysctls: {a.b: 1}', 'sysctls: [a.b=1]'],
    ['networks: [front, back]', 'networks: {back: , front: {aliases: []}}'],
    ['networks: {front: {aliases: [b, a]}}', 'networks: {front: {aliases: [a, b]}}'],
    ['depends_on: [db]', 'depends_on: {db: {condition: service_started}}'],
    ['extra_hosts: [a:10.0.0.1]', 'extra_hosts: {a: 10.0.0.1}'],
    ['tmpfs: /run', 'volumes: [{type: tmpfs, target: /run}]'],
    ['ports: ["8000-8001:80-81"]', 'ports: ["8001:81", {target: 80, published: 8000}]'],
    ['scale: 2', 'deploy: {replicas: 2}'],
    ['restart: on-failure:2', 'deploy: {restart_policy: {condition: on-failure, max_attempts: 2}}'],
    [
      'deploy: {resources: {limits: {cpus: "0.50", memory: 1g}}}',
      'deploy: {resources: {limits: {memory: 1024m, cpus: .5}}}',
    ],
    ['networks: ', 'networks: [default]'],
  ])('results in no change as a mapping, a list or under another key: %s', (one, other) => {
    expect(diffStacks(modelOf(serviceWith(one) + REST), modelOf(serviceWith(other) + REST))).toEqual([]);
  });

  it.each([
    ['command: [a, b]', 'command: [b, a]'],
    ['dns: [10.0.0.1, 10.0.0.2]', 'dns: [10.0.0.2, 10.0.0.1]'],
    [
      'deploy: {placement: {preferences: [{spread: node.labels.a}, {spread: node.labels.b}]}}',
      'deploy: {placement: {preferences: [{spread: node.labels.b}, {spread: node.labels.a}]}}',
    ],
  ])('results in a change where order matters: %s', (one, other) => {
    expect(diffStacks(modelOf(serviceWith(one)), modelOf(serviceWith(other)))).toHaveLength(1);
  });
});
