/** What can be said in a compose file, each with a variable in it. */
import { serviceWith } from './read';

/** Lines of a service with a variable in them, whatever they make of it: values that are taken for right are among these. */
export const LINES: readonly [line: string, values: readonly string[]][] = [
  ['environment: {A: "${X}", B: b}', ['a', '', 'b$c']],
  ['environment: ["A=x${X}", B=b]', ['a', '', 'A=1']],
  ['environment: ["${X}=1", B=b]', ['A', 'B', 'C']],
  ['environment: [X, B=b]', ['a', '']],
  ['environment: {X: "", B: b}', ['a', '']],
  ['env_file: "${X}.env"', ['a', 'b']],
  ['env_file: x.env', ['a', '']],
  ['labels: {a: "${X:-none}"}', ['', 'none', 'x']],
  ['labels: ["${X:+other}"]', ['', 'x']],
  ['deploy: {labels: ["a=${X}"]}', ['1', '2']],
  ['deploy: {replicas: "${X}"}', ['1', '3', '0']],
  ['scale: "${X}"', ['1', '3']],
  ['deploy: {mode: "${X}"}', ['global', 'replicated', 'replicated-job']],
  ['restart: "${X}"', ['no', 'always', 'on-failure:3']],
  ['deploy: {restart_policy: {condition: "${X}"}}', ['any', 'none']],
  ['deploy: {placement: {constraints: ["node.role == ${X}", node.labels.m == b]}}', ['worker', 'manager']],
  ['deploy: {placement: {max_replicas_per_node: "${X}"}}', ['0', '1', '2']],
  ['deploy: {placement: {preferences: [{spread: "node.labels.${X}"}]}}', ['a', 'b']],
  ['deploy: {resources: {limits: {memory: "${X}", cpus: "0.5"}}}', ['50m', '51200k', '1g']],
  ['deploy: {endpoint_mode: "${X}"}', ['vip', 'dnsrr']],
  ['deploy: {update_config: {delay: "${X}", order: start-first}}', ['10s', '0s', '1m']],
  ['ports: ["${X}:80", "53:53/udp"]', ['80', '8080', '1000-1002']],
  ['ports: [{target: 80, published: "${X}"}]', ['0', '80']],
  ['networks: ["${X}"]', ['front', 'default', 'back']],
  ['networks: {front: {aliases: ["${X}", b]}}', ['a', 'b']],
  ['volumes: ["${X}:/data", /cache]', ['data', '/srv']],
  ['volumes: [{type: volume, source: data, target: /data, volume: {nocopy: "${X}"}}]', ['true', 'false']],
  ['tmpfs: "${X}"', ['/run', '/a:size=1m']],
  ['configs: ["${X}"]', ['site', 'motd']],
  ['secrets: [{source: key, target: "${X}"}]', ['a', 'b']],
  ['healthcheck: {test: ["${X}", "true"]}', ['CMD', 'CMD-SHELL', 'NONE']],
  ['healthcheck: {disable: "${X}", interval: 5s}', ['true', 'false']],
  ['healthcheck: {test: "true", interval: "${X}"}', ['5s', '1m']],
  ['logging: {driver: "${X}", options: {a: b}}', ['syslog', 'none']],
  ['logging: {driver: syslog, options: {a: "${X}"}}', ['1', '2']],
  ['hostname: "${X}"', ['a', 'b']],
  ['init: "${X}"', ['true', 'no']],
  ['stop_grace_period: "${X}"', ['10s', '20s']],
  ['command: "run ${X}"', ['', 'a', '"a b" c']],
  ['entrypoint: [run, "${X}"]', ['', 'a']],
  ['dns: "${X}"', ['10.0.0.1', '10.0.0.2']],
  ['extra_hosts: {a: "${X}"}', ['10.0.0.1', '10.0.0.2']],
  ['extra_hosts: ["${X}:10.0.0.1"]', ['a', 'b']],
  ['cap_add: ["${X}", SYS_TIME]', ['NET_ADMIN', 'SYS_TIME']],
  ['sysctls: {a.b: "${X}"}', ['1', '2']],
  ['ulimits: {nofile: {soft: "${X}", hard: 9}}', ['1', '2']],
  ['ulimits: {nofile: "${X}"}', ['1', '2']],
  ['depends_on: {db: {condition: "${X}"}}', ['service_started', 'service_healthy']],
  ['depends_on: {db: {required: "${X}"}}', ['true', 'false']],
  ['depends_on: ["${X}"]', ['db', 'cache']],
  ['user: "${Y:-${X}}"', ['1', '2']],
];

/** The same for what stands beside the services. */
export const BESIDE: readonly [line: string, values: readonly string[]][] = [
  ['networks: {front: {name: "${X}"}, back: {}}', ['a', 'b']],
  ['networks: {front: {external: "${X}"}, back: {}}', ['true', 'false']],
  ['networks: {front: {ipam: {config: [{subnet: "${X}"}]}}, back: {}}', ['10.1.0.0/24', '10.2.0.0/24']],
  ['networks: {front: {driver_opts: {encrypted: "${X}"}}, back: {}}', ['', 'true']],
  ['volumes: {data: {labels: ["${X}"]}}', ['a', 'b=1']],
  ['configs: {site: {content: "${X}"}, motd: {content: m}}', ['a', 'b']],
  ['configs: {site: {file: "${X}"}, motd: {content: m}}', ['a', 'b']],
  ['secrets: {key: {external: {name: "${X}"}}}', ['a', 'b']],
];

const REST: Readonly<Record<string, string>> = {
  networks: 'networks: {front: {}, back: {}}',
  volumes: 'volumes: {data: {}}',
  configs: 'configs: {site: {content: s}, motd: {content: m}}',
  secrets: 'secrets: {key: {external: true}}',
};

/** A file with the service `web`, these lines in it, and these beside the services. */
export function fileWith(lines: readonly string[], beside: readonly string[]): string {
  const sections = new Set(beside.map((line) => line.split(':')[0]));
  const rest = Object.entries(REST).flatMap(([section, line]) => (sections.has(section) ? [] : [line]));
  return [serviceWith(...lines), '  db: {image: db}', '  cache: {image: cache}', ...beside, ...rest].join('\n');
}
