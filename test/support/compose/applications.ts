/** Compose applications that must be read as docker compose reads them, by what they show. */
import type { Application } from './judge';

const services = (...lines: string[]): string => `services:\n${lines.map((line) => `  ${line}\n`).join('')}`;
const one = (...lines: string[]): Application => ({ files: { 'compose.yaml': services(...lines) } });

const DB = services(
  'db: {image: db, ports: ["5432:5432"], dns: [10.0.0.1], command: [a], environment: {A: a, B: b}, env_file: db.env}',
  'old: {image: old}',
);
const overDb = (...lines: string[]): Application => ({
  files: { 'compose.yaml': DB, 'db.env': 'E=e\n', 'over.yaml': services(...lines) },
  layers: ['over.yaml'],
});

const TAGS: Record<string, Application> = {
  '!reset removes a list': overDb('db: {ports: !reset []}'),
  '!reset ignores its own value': overDb('db: {command: !reset null, dns: !reset [10.0.0.2]}'),
  '!reset removes one variable': overDb('db: {environment: {A: !reset null}}'),
  '!reset removes a service': overDb('old: !reset null'),
  '!reset removes env_file with its variables': overDb('db: {env_file: !reset []}'),
  '!override replaces a list': overDb('db: {ports: !override ["15432:5432"]}'),
  '!override replaces environment, but not env_file': overDb('db: {environment: !override {C: c}}'),
  '!override replaces a service': overDb('db: !override {image: other}'),
  'tags come along with an alias': overDb('db: {ports: &none !reset []}', 'old: {ports: *none}'),
  'tags in a single file leave a value out, or as it is': one(
    'a: {image: a, ports: !reset [80], dns: !override [10.0.0.1]}',
  ),
};

const BASE = `base: {
    image: base, command: [a, b], user: base, ports: ["80:80", "53:53/udp", 9000], dns: [10.0.0.1, 10.0.0.2],
    environment: [A=base, B=base], labels: {a: base}, cap_add: [NET_ADMIN], extra_hosts: ["a:10.0.0.1"], tmpfs: /run,
    volumes: ["/a:/data", "/b:/more:ro"], secrets: [key], configs: [{source: site, target: /site}],
    networks: {front: {aliases: [base]}}, ulimits: {nofile: {soft: 1, hard: 2}}, sysctls: {net.core.somaxconn: 1},
    healthcheck: {test: [CMD, a], retries: 2}, logging: {driver: json-file, options: {max-file: "2"}},
    deploy: {replicas: 2, placement: {constraints: [node.role == worker]}, resources: {limits: {memory: 64m}}}}`;
const OBJECTS = 'networks: {front: }\nsecrets: {key: {file: key}}\nconfigs: {site: {file: site}}\n';
const overBase = (own: string, objects = OBJECTS): Application => ({
  files: { 'compose.yaml': services(BASE, `web: {extends: base, ${own}}`) + objects },
});

const EXTENDS: Record<string, Application> = {
  'extends inherits everything': overBase(''),
  'extends replaces single values and commands': overBase('image: web, command: c, healthcheck: {test: [CMD, c]}'),
  'extends merges mappings in both forms': overBase(
    'environment: {B: web, C: web}, labels: [b=web], ulimits: {nofile: 9}, deploy: {resources: {limits: {cpus: "1"}}}',
  ),
  'extends joins lists without duplicates': overBase(
    'dns: [10.0.0.3, 10.0.0.1], cap_add: [NET_ADMIN, SYS_TIME], extra_hosts: ["a:10.0.0.1", "b:10.0.0.2"], ' +
      'tmpfs: [/run, /tmp], networks: {front: {aliases: [web]}}, deploy: {placement: {constraints: [node.labels.a == b]}}',
  ),
  'extends tells ports apart by both numbers': overBase(
    'ports: ["8080:80", "53:53", {target: 80, published: "80", mode: host}]',
  ),
  'extends tells mounts and configs apart by their target': overBase(
    'volumes: ["/c:/data"], configs: [{source: other, target: /site}, {source: site, target: /second}]',
    OBJECTS.replace('configs: {', 'configs: {other: {file: other}, '),
  ),
  'extends drops logging options with their driver': overBase('logging: {driver: local}'),
  'extends takes an empty command for none': overBase('command: '),
  'extends obeys !reset and !override': overBase(
    'ports: !reset [], dns: !override [10.0.0.9], labels: {a: !reset null}',
  ),
  'extends follows a chain in any order': one(
    'c: {extends: b, environment: {C: c}}',
    'b: {extends: {service: a}, environment: {B: b, C: b}}',
    'a: {image: a, environment: {A: a, B: a}}',
  ),
  'extends starts paths at the folder of each file': {
    files: {
      'compose.yaml': services('web: {extends: {file: lib/web.yaml, service: web}, env_file: own.env}'),
      'own.env': 'OWN=own\nBOTH=own\nSET=own\n',
      'lib/web.yaml': services('web: {extends: {file: deep/base.yaml, service: base}, env_file: [lib.env]}', 'b: {}'),
      'lib/lib.env': 'LIB=lib\nBOTH=lib\n',
      'lib/deep/base.yaml': services('base: {build: ../app, env_file: ./lib.env, environment: {SET: "${TAG}"}}'),
      'lib/deep/lib.env': 'DEEP=deep\n',
    },
    variables: { TAG: '1' },
  },
  'extends leaves the default context of a build to the extending file': {
    files: {
      'compose.yaml': services('web: {extends: {file: lib/web.yaml, service: web}}'),
      'lib/web.yaml': services('web: {build: {target: web}}'),
    },
  },
  'extends refuses a cycle': one('a: {extends: b}', 'b: {extends: a, image: b}'),
  'extends refuses a missing service': one('a: {extends: b, image: a}'),
  'extends refuses a missing file': one('a: {extends: {file: none.yaml, service: b}, image: a}'),
};

const SHOP = {
  'db/compose.yaml':
    services('db: {image: "db:${TAG:-0}", environment: [USER, "AT=${AT:-}"], env_file: db.env, secrets: [key]}') +
    'name: db\nsecrets: {key: {file: ./key}}\n',
  'db/db.env': 'E=e\n',
  'db/.env': 'TAG=1\nUSER=db\n',
};
const including = (entry: string, rest = '', more = {}): Application => ({
  files: { 'compose.yaml': `include: [${entry}]\n${rest}`, ...SHOP, ...more },
});

const INCLUDE: Record<string, Application> = {
  'include adds services with their own folder and .env': including(
    'db/compose.yaml',
    services('web: {image: "web:${TAG:-0}", depends_on: [db]}'),
  ),
  'include prefers the variables of the stack': { ...including('db/compose.yaml'), variables: { TAG: '2' } },
  'include takes other variables by env_file': including('{path: db/compose.yaml, env_file: [a.env, b.env]}', '', {
    'a.env': 'USER=a\nAT=a\n',
    'b.env': 'AT=b\n',
  }),
  'include takes another folder by project_directory': including(
    '{path: db/compose.yaml, project_directory: site}',
    '',
    {
      'site/db.env': 'E=site\n',
      'site/.env': 'USER=site\n',
    },
  ),
  'include merges a list of files': including('{path: [db/compose.yaml, over.yaml]}', '', {
    'over.yaml': services('db: {secrets: !override [key], env_file: [more.env], ports: [80]}'),
    'db/more.env': 'M=m\n',
  }),
  'include lets the including file change a service': including(
    'db/compose.yaml',
    services('db: {user: me, env_file: !reset []}'),
  ),
  'include lets a service extend an included one': including('db/compose.yaml', services('second: {extends: db}')),
  'include nests, and reads a file twice without harm': including('a/a.yaml, db/compose.yaml', '', {
    'a/a.yaml': `include: [../db/compose.yaml]\n${services('a: {image: a, configs: [c]}')}configs: {c: {file: c}}\n`,
  }),
  'include merges earlier entries over later ones': including('a.yaml, b.yaml', '', {
    'a.yaml': `${services('x: {image: a, networks: [n]}')}networks: {n: {labels: {a: a}}}\n`,
    'b.yaml': `${services('x: {image: b, user: b}')}networks: {n: {labels: [b=b], attachable: true}}\n`,
  }),
  'include builds in the folder of the included file': including('a/a.yaml', services('b: {build: {args: {B: b}}}'), {
    'a/a.yaml': services('a: {build: .}', 'b: {build: {target: b}}', 'c: {extends: {file: ../lib/c.yaml, service: c}}'),
    'lib/c.yaml': services('c: {build: {target: c}}'),
  }),
  'include refuses a cycle': including('a.yaml', '', { 'a.yaml': 'include: [compose.yaml]\n' }),
  'include refuses a missing file': including('none.yaml'),
  'include refuses a missing env_file': including('{path: db/compose.yaml, env_file: none.env}'),
};

const TOOLS = {
  'compose.yaml':
    services(
      'web: {image: web}',
      'debug: {image: debug, profiles: [debug, all], secrets: [key], env_file: debug.env}',
      'seed: {extends: debug, profiles: !override [seed], secrets: !reset []}',
    ) + 'secrets: {key: {file: key}}\n',
  'debug.env': 'A=a\n',
  'on.env': 'COMPOSE_PROFILES=seed,other\n',
};

const PROFILES: Record<string, Application> = {
  'profiles are off by default': { files: TOOLS },
  'profiles turn on a service by any of its names': { files: TOOLS, profiles: ['all'] },
  'profiles are all on with *': { files: TOOLS, profiles: ['*'] },
  'profiles come from COMPOSE_PROFILES': { files: TOOLS, variablesFrom: ['on.env'] },
  'profiles that are given replace COMPOSE_PROFILES': { files: TOOLS, variablesFrom: ['on.env'], profiles: ['debug'] },
  'profiles are inherited': one('a: {image: a, profiles: [x]}', 'b: {extends: a}', 'c: {image: c}'),
  'profiles refuse a dependency that is off': one('a: {image: a, profiles: [x]}', 'b: {image: b, depends_on: [a]}'),
};

/** Returns an application that shows the variables A to H of `.env` files. */
export function showing(...texts: string[]): Application {
  const shown = ['A', 'B', 'C', 'D', 'E', 'F', 'G', 'H'].map((name) => `${name}: "<\${${name}-unset}>"`);
  const files = Object.fromEntries(texts.map((text, index) => [`${index}.env`, text]));
  const compose = services(`web: {image: web, labels: {${shown.join(', ')}}}`);
  return { files: { 'compose.yaml': compose, ...files }, variablesFrom: Object.keys(files), variables: { H: 'stack' } };
}

const DOTENV: Record<string, Application> = {
  '.env has comments, spaces, export and colons': showing(
    '# A=no\n\n  A = a b \nexport B=b # why\nC: c#d\nD=\nE\nH=file',
  ),
  '.env has quotes': showing(`A="a # \\"b\\"\\n\\t\\\\ \\$H"\nB='$H \\n \\'b'\nC="one\ntwo" # why\nD=it's\nE=""\n`),
  '.env has variables': showing('A=a\nB=${A}-$H\nC="${NONE:-c}"\nD=5$ $$H $1\n'),
  '.env may come from Windows': showing('\ufeffA=a\r\nB="b"\r\n'),
  '.env files take precedence by their order': showing('A=1\nB=1\n', 'B=2\nC=$A\n'),
  '.env refuses an open quote': showing('A="a\nB=b\n'),
  '.env refuses a name with a space': showing('A B=a\n'),
};

export const APPLICATIONS: Readonly<Record<string, Application>> = {
  ...TAGS,
  ...EXTENDS,
  ...INCLUDE,
  ...PROFILES,
  ...DOTENV,
  'a carriage return ends a line of YAML': { files: { 'compose.yaml': '# why\rservices:\r  web:\r    image: web\r' } },
};
