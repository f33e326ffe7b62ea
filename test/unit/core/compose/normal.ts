/**
 * One form for what docker prints of equal compose files: defaults written out, lists without an order sorted, keys that
 * only we translate translated, keys that swarm ignores left out. It knows nothing of the readers that it judges.
 */
type Tree = Record<string, unknown>;

/**
 * A stack as `docker stack config` prints it.
 * @param made by the name of a config or secret that was made beforehand, the file that its content is from
 */
export function normalStack(printed: unknown, made: ReadonlyMap<string, string> = new Map()): unknown {
  const { services, networks, volumes, configs, secrets } = printed as Record<string, Tree | undefined>;
  return {
    services: mapTrees(services, (service) => normalService(service)),
    // The default network is there whether the file says so or not.
    networks: { default: {}, ...mapTrees(networks, bare) },
    volumes: mapTrees(volumes, bare),
    configs: mapTrees(configs, (config) => normalContent(config, made)),
    secrets: mapTrees(secrets, (secret) => normalContent(secret, made)),
  };
}

/** Ignored by swarm, honoured by us in the order of steps, or translated below. */
const LEFT_OUT = ['build', 'depends_on', 'env_file', 'expose', 'links', 'restart'];

function normalService(service: Tree): unknown {
  const { networks, deploy, ports, volumes, configs, secrets, ulimits, healthcheck } = service;
  return bare({
    ...omit(service, [...LEFT_OUT, ...Object.keys(service).filter((key) => key.startsWith('x-'))]),
    networks: mapTrees((networks ?? { default: {} }) as Tree, ({ aliases }) => bare({ aliases: sorted(aliases) })),
    deploy: normalDeploy({ ...restartPolicy(service.restart), ...(deploy as Tree) }),
    ports: sorted((ports as Tree[] | undefined)?.map((port) => ({ mode: 'ingress', protocol: 'tcp', ...port }))),
    volumes: sorted((volumes as Tree[] | undefined)?.map(normalMount)),
    configs: sorted((configs as Tree[] | undefined)?.map(normalReference)),
    secrets: sorted((secrets as Tree[] | undefined)?.map(normalReference)),
    ulimits: Object.fromEntries(
      Object.entries((ulimits ?? {}) as Tree).map(([name, limit]) => [
        name,
        typeof limit === 'object' ? limit : { soft: limit, hard: limit },
      ]),
    ),
    healthcheck: normalHealthcheck(healthcheck as Tree | undefined),
    ...Object.fromEntries(['cap_add', 'cap_drop', 'extra_hosts'].map((key) => [key, sorted(service[key])])),
  });
}

/** What the older key says in the words of deploy.restart_policy. */
function restartPolicy(restart: unknown): Tree {
  if (typeof restart !== 'string') return {};
  const [word = '', attempts] = restart.split(':');
  const condition = { no: 'none', always: 'any', 'unless-stopped': 'any' }[word] ?? word;
  return {
    restart_policy: { condition, ...(attempts === undefined ? {} : { max_attempts: Number(attempts) }) },
  };
}

function normalDeploy(deploy: Tree): unknown {
  const { mode = 'replicated', placement, resources, ...rest } = deploy;
  const { constraints, ...placed } = (placement ?? {}) as Tree;
  const { limits, reservations } = (resources ?? {}) as Tree;
  return {
    ...{ mode, endpoint_mode: 'vip' },
    ...((mode as string).startsWith('global') ? {} : { replicas: 1 }),
    ...rest,
    placement: bare({
      ...omit(placed, placed.max_replicas_per_node === 0 ? ['max_replicas_per_node'] : []),
      constraints: sorted(
        (constraints as string[] | undefined)?.map((text) => text.replaceAll(/\s*([!=]=)\s*/g, '$1')),
      ),
    }),
    resources: bare({ limits: normalResources(limits), reservations: normalResources(reservations) }),
  };
}

function normalResources(section: unknown): unknown {
  const { cpus, generic_resources, ...rest } = (section ?? {}) as Tree;
  return bare({
    ...rest,
    cpus: cpus === undefined ? undefined : Number(cpus),
    generic_resources: sorted(generic_resources),
  });
}

function normalMount(mount: Tree): unknown {
  const target = (mount.target as string).replace(/(.)\/$/, '$1');
  return bare({ ...mount, target, read_only: mount.read_only ?? false });
}

function normalReference(reference: Tree): unknown {
  return { target: reference.source, uid: '0', gid: '0', mode: 0o444, ...reference };
}

function normalHealthcheck(check: Tree | undefined): unknown {
  if (check === undefined) return undefined;
  const isOff = check.disable === true || (check.test as string[] | undefined)?.[0] === 'NONE';
  return isOff ? { disable: true } : bare(omit(check, ['disable']));
}

/** What has content is made beforehand, under a name of ours. */
function normalContent({ external, name, file }: Tree, made: ReadonlyMap<string, string>): unknown {
  if (external !== true) return { file };
  return made.has(name as string) ? { file: made.get(name as string) } : { external, name };
}

/** Without what is empty or undefined, as that says nothing. */
function bare(tree: Tree | null): Tree {
  const isEmpty = (value: unknown): boolean =>
    value === undefined || value === null || (typeof value === 'object' && Object.keys(value).length === 0);
  return Object.fromEntries(
    Object.entries(tree ?? {})
      .map(([key, value]): [string, unknown] => [key, isTree(value) ? bare(value) : value])
      .filter(([, value]) => !isEmpty(value)),
  );
}

function omit(tree: Tree, keys: readonly string[]): Tree {
  return Object.fromEntries(Object.entries(tree).filter(([key]) => !keys.includes(key)));
}

function sorted(list: unknown): unknown {
  const inOrder = (_key: string, value: unknown): unknown =>
    isTree(value) ? Object.fromEntries(Object.entries(value).toSorted()) : value;
  const text = (value: unknown): string => JSON.stringify(value, inOrder);
  return (list as unknown[] | undefined)?.toSorted((one, other) => (text(one) < text(other) ? -1 : 1));
}

function mapTrees(trees: Tree | undefined, map: (tree: Tree) => unknown): Tree {
  return Object.fromEntries(Object.entries(trees ?? {}).map(([key, tree]) => [key, map((tree ?? {}) as Tree)]));
}

function isTree(value: unknown): value is Tree {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}
