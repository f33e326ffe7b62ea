/** Generates the contents of valid compose files, with text that YAML, variables and file names stumble over. */
import * as fc from 'fast-check';

const AWKWARD = [
  ...[
    '$',
    '$$',
    '${HOME}',
    '$a',
    '\\',
    '\\n',
    "'",
    '"',
    '`',
    '#',
    ' #',
    ': ',
    '- ',
    '=',
    ' ',
    '\t',
    '\n',
    '\r',
    '\r\n',
  ],
  ...['yes', 'No', 'on', 'null', '~', '0440', '1e3', '1_000', '0x1f', '.5', '12:30', '2026-01-01', '.inf', '<<', '---'],
  ...[
    '*a',
    '&a',
    '!reset',
    '{{.Node.ID}}',
    '[',
    '|',
    '>',
    '%',
    '@',
    'é',
    '🙂',
    '\u0085',
    '\u2028',
    '\ufeff',
    '\u001b',
    '\u007f',
  ],
  ...['password', 'a', 'B', '../'],
];

const text = fc.oneof(
  fc.array(fc.constantFrom(...AWKWARD), { maxLength: 4 }).map((parts) => parts.join('')),
  fc.string({ maxLength: 8 }),
);
const filled = text.filter((one) => one !== '');
// A key << would be a merge key in the original file too.
const key = filled.filter((one) => !one.includes('=') && !['<<', '__proto__'].includes(one));
const pairs = fc.dictionary(key, text, { maxKeys: 3, noNullPrototype: true });
const words = fc.array(text, { maxLength: 3 });
const some = <Value>(...values: Value[]): fc.Arbitrary<Value[]> => fc.shuffledSubarray(values);
const optional = (shape: Record<string, fc.Arbitrary<unknown>>): fc.Arbitrary<object> =>
  fc.record(shape, { requiredKeys: [], noNullPrototype: true });

const duration = fc.constantFrom('0s', '1ms', '5s', '90s', '1h30m', '1.5s');
const count = fc.nat(3);
const amounts = {
  cpus: fc.constantFrom('0.001', '0.25', '1', '16'),
  memory: fc.constantFrom('4m', '5000001', '1.5g', '2g'),
};
const update = optional({
  parallelism: count,
  delay: duration,
  failure_action: fc.constantFrom('continue', 'pause'),
  monitor: duration,
  max_failure_ratio: fc.constantFrom(0, 0.25, 1),
  order: fc.constantFrom('start-first', 'stop-first'),
});

const inAnyMode = {
  labels: pairs,
  placement: optional({
    constraints: some('node.role==worker', 'node.labels.disk != ssd', 'node.hostname == n1'),
    preferences: some({ spread: 'node.labels.zone' }, { spread: 'node.labels.rack' }),
    max_replicas_per_node: count,
  }),
  resources: optional({
    limits: optional({ ...amounts, pids: fc.constantFrom(0, 100) }),
    reservations: optional({
      ...amounts,
      generic_resources: some({ discrete_resource_spec: { kind: 'gpu', value: 2 } }),
    }),
  }),
  restart_policy: optional({
    condition: fc.constantFrom('none', 'on-failure', 'any'),
    delay: duration,
    max_attempts: count,
    window: duration,
  }),
};
const merged = (...parts: fc.Arbitrary<object>[]): fc.Arbitrary<object> =>
  fc.tuple(...parts).map((all) => Object.assign({}, ...all) as object);
const deploy = merged(
  optional(inAnyMode),
  fc.oneof(
    optional({ replicas: count, update_config: update, rollback_config: update }),
    merged(fc.constant({ mode: 'global' }), optional({ update_config: update })),
    merged(fc.constant({ mode: 'replicated-job' }), optional({ replicas: count })),
    fc.constant({ mode: 'global-job' }),
  ),
);

/** Keys of networks, volumes, configs and secrets, and names in the swarm that compete for them. */
const KEYS = ['default', 'a', 'A', 'b.c', '1'];
const NAMES = ['home_a', 'home_default', 'home_x-y', 'home_..', 'shared', 'a', 'no', '010'];

const mounts = some<object>(
  ...KEYS.map((source) => ({ type: 'volume', source, target: `/volume/${source}` })),
  { type: 'volume', source: 'a', target: '/a:b', read_only: true },
  { type: 'volume', source: 'a', target: '/part', volume: { nocopy: true, subpath: 'in/side' } },
  { type: 'volume', target: '/anonymous' },
  { type: 'bind', source: '/srv/$x y', target: '/bound', read_only: true },
  { type: 'bind', source: '/', target: '/host', bind: { propagation: 'rslave' } },
  { type: 'tmpfs', target: '/tmp' },
  { type: 'tmpfs', target: '/run', tmpfs: { size: 4096, mode: '1777' } },
);
const files = some<unknown>(
  ...KEYS,
  { source: 'a', target: '/etc/$a', uid: '33', gid: '33', mode: '0400' },
  { source: 'a', target: 'other', mode: '0' },
);

const service = merged(
  fc.record({
    image: fc.constantFrom(
      'web',
      'web:1',
      'docker.io/library/web:1.0',
      `registry.lab:5000/a/b@sha256:${'1'.repeat(64)}`,
    ),
  }),
  optional({
    command: words,
    entrypoint: words,
    environment: pairs,
    labels: pairs,
    deploy,
    ports: some<unknown>(
      '80',
      '8080:80',
      '22:22',
      '53:53/udp',
      '9:9/sctp',
      { target: 443, published: 443, mode: 'host' },
      { target: 81, mode: 'host' },
    ),
    networks: fc.dictionary(
      fc.constantFrom(...KEYS),
      optional({ aliases: some('www', 'web', 'yes'), driver_opts: pairs }),
      { noNullPrototype: true },
    ),
    volumes: mounts,
    configs: files,
    secrets: files,
    healthcheck: fc.oneof(
      fc.constant({ disable: true }),
      optional({
        test: fc.oneof(
          filled,
          words.map((all) => ['CMD', ...all]),
        ),
        interval: duration,
        timeout: duration,
        retries: count,
        start_period: duration,
        start_interval: duration,
      }),
    ),
    logging: optional({ driver: fc.constantFrom('json-file', 'none'), options: pairs }),
    hostname: text,
    user: fc.constantFrom('0', '1000:1000', '010', 'www-data'),
    working_dir: text,
    stop_grace_period: duration,
    stop_signal: fc.constantFrom('SIGINT', '9'),
    init: fc.boolean(),
    read_only: fc.boolean(),
    tty: fc.boolean(),
    stdin_open: fc.boolean(),
    oom_score_adj: fc.constantFrom(-500, 0, 1000),
    dns: some('192.0.2.53', '2001:db8::53'),
    dns_search: some('home.arpa', '.'),
    dns_opt: some('ndots:2', 'rotate'),
    group_add: some('010', 'audio'),
    security_opt: some(
      'no-new-privileges',
      'seccomp:unconfined',
      'apparmor=unconfined',
      'label:disable',
      'label:level:s0:c1,c2',
    ),
    tmpfs: some('/build:exec,size=1m,mode=700,ro', '/scratch:exec'),
    shm_size: fc.constant('1g'),
    container_name: fc.constant('named'),
    platform: fc.constant('linux/arm64'),
    extra_hosts: some('db:192.0.2.9', 'db:2001:db8::9', 'gateway:host-gateway'),
    cap_add: some('NET_ADMIN', 'CAP_SYS_TIME'),
    cap_drop: some('ALL', 'chown'),
    sysctls: pairs,
    ulimits: optional({ nofile: fc.constantFrom<unknown>(1024, { soft: 1, hard: 2 }), memlock: fc.constant(-1) }),
  }),
);

/** Declares all keys. Some have a name of their own, and no two the same. */
function declared(own: fc.Arbitrary<object>): fc.Arbitrary<object> {
  const entry = fc.tuple(fc.boolean(), fc.oneof(fc.constant({ external: true }), own));
  const entries = fc.array(entry, { minLength: KEYS.length, maxLength: KEYS.length });
  const names = fc.shuffledSubarray(NAMES, { minLength: KEYS.length });
  return fc
    .tuple(entries, names)
    .map(([all, chosen]) =>
      all.map(([isNamed, rest], index) => ({ ...rest, name: isNamed ? chosen[index] : undefined })),
    )
    .filter((all) => {
      const inSwarm = all.map((one, index) => one.name ?? `${'external' in one ? '' : 'home_'}${KEYS[index] ?? ''}`);
      // Docker takes the name `default` for a network of its own.
      return new Set(inSwarm).size === all.length && !inSwarm.includes('default');
    })
    .map((all) => Object.fromEntries(KEYS.map((name, index) => [name, all[index]])));
}

/** For a stack named `home`. Dollar signs are text, and have to be doubled in a file. */
export const anyStack = fc.record({
  services: fc.dictionary(fc.constantFrom('web', 'db-1', 'db_1', '7', 'no'), service, { minKeys: 1, maxKeys: 3 }),
  networks: declared(
    optional({
      driver_opts: pairs,
      labels: pairs,
      attachable: fc.boolean(),
      internal: fc.boolean(),
      ipam: fc.constant({ config: [{ subnet: '172.30.0.0/24' }] }),
    }),
  ),
  volumes: declared(optional({ driver: fc.constant('local'), driver_opts: pairs, labels: pairs })),
  configs: declared(fc.constant({ file: 'content' })),
  secrets: declared(fc.constant({ file: 'content' })),
});
