/** Stacks with a correct compose file, and another one with an error that only a running swarm can detect. */
import * as fs from 'node:fs';
import * as os from 'node:os';
import * as path from 'node:path';

/** The lab's web server, which ignores SIGTERM. */
const APP = (image = 'swarm/httpd:1') => [
  '  app:',
  `    image: registry.lab:5000/${image}`,
  '    stop_grace_period: 1s',
];
const CRASH = `    command: [sh, -c, 'echo "it looks around"; echo "it can not go on"; exit 3']`;
const NO_DELAY = 'restart_policy: {delay: 0s}';

const plain = ['services:', ...APP()];

/** Creates another stack, a service and a network manually that conflict with the stack `refused`. */
export const IN_THE_WAY = `
  set -e
  docker network create --driver overlay --subnet 10.210.1.0/24 byhand
  docker service create --quiet --detach --name byhand --publish 8082:80 registry.lab:5000/swarm/httpd:1
  docker stack deploy --detach=true --compose-file - other <<'END'
services: {web: {image: "registry.lab:5000/swarm/httpd:1", ports: ["8081:80"]}}
END
  docker node update --label-rm disk node3`;

/**
 * The correct and the faulty compose file of each stack. Without a correct one, the stack is created with the fault.
 */
const files: Record<string, { good?: string[]; bad: string[] }> = {
  back: {
    good: [...plain, '    deploy: {replicas: 2, update_config: {failure_action: rollback}}'],
    bad: [...plain, CRASH, '    deploy: {replicas: 2, update_config: {failure_action: rollback}}'],
  },
  loop: { bad: [...plain, CRASH, `    deploy: {${NO_DELAY}}`] },
  // Its tasks fail at different times, after 11, 21 and 31 s, so one of them is always at work.
  loopjob: {
    bad: [
      ...plain,
      `    command: [sh, -c, 'sleep $\${NODE#node}1; exit 3']`,
      "    environment: {NODE: '{{.Node.Hostname}}'}",
      '    deploy: {mode: global-job}',
    ],
  },
  image: { good: [...plain, `    deploy: {${NO_DELAY}}`], bad: ['services:', ...APP('swarm/nothing:1')] },
  silent: {
    good: [...plain, `    deploy: {${NO_DELAY}}`],
    bad: ['services:', '  app:', '    image: 10.94.0.99:5000/silent:1', `    deploy: {${NO_DELAY}}`],
  },
  bind: { good: [...plain], bad: [...plain, "    volumes: ['/nowhere/data:/data']", `    deploy: {${NO_DELAY}}`] },
  refused: {
    good: plain,
    bad: [
      ...plain,
      "    ports: ['8081:80']",
      '    networks: [lent, own]',
      '    configs: [site]',
      '    secrets: [key]',
      '    deploy: {placement: {constraints: [node.labels.disk == ssd]}}',
      '  other:',
      '    image: registry.lab:5000/swarm/httpd:1',
      "    ports: ['8082:80']",
      'networks:',
      '  lent: {external: true}',
      '  own: {ipam: {config: [{subnet: 10.210.1.0/25}]}}',
      'configs: {site: {external: true}}',
      'secrets: {key: {external: true}}',
    ],
  },
};

/** The faults of the stack `refused`, and the error messages with their place and cause. */
export const REFUSALS: [string, RegExp][] = [
  [
    'a port of another stack',
    /refused\.yaml:5: services\.app\.ports: 8081\/tcp is already published by the service other_web of the stack other; publish another/,
  ],
  [
    'a port of a service made by hand',
    /refused\.yaml:12: services\.other\.ports: 8082\/tcp is already published by the service byhand; publish another/,
  ],
  [
    'a constraint that no node meets any more',
    /refused\.yaml:9: services\.app\.deploy\.placement\.constraints: no node that is Ready and active matches node\.labels\.disk == ssd; label or add one/,
  ],
  ['a network that isn’t there', /refused\.yaml:14: networks\.lent: there is no network lent; create it/],
  [
    'a network that overlaps another',
    /refused\.yaml:15: networks\.own\.ipam: 10\.210\.1\.0\/25 overlaps the network byhand; use another subnet/,
  ],
  ['a config that isn’t there', /refused\.yaml:16: configs\.site: there is no config site; create it first/],
  ['a secret that isn’t there', /refused\.yaml:17: secrets\.key: there is no secret key; create it first/],
];

/** The other stacks with their faults, and the error messages with their place and cause. */
export const FAILURES: [string, string, RegExp][] = [
  [
    'image',
    'an image that its registry has not',
    /image\.yaml:2: services\.app: .*can’t start: cannot pull registry\.lab:5000\/swarm\/nothing:1 from registry\.lab:5000/,
  ],
  [
    'silent',
    'a registry that does not answer',
    /silent\.yaml:2: services\.app: .*cannot pull 10\.94\.0\.99:5000\/silent:1.*10\.94\.0\.99:5000/s,
  ],
  [
    'bind',
    'a folder to mount that isn’t there',
    /bind\.yaml:2: services\.app: .*it mounts \/nowhere\/data, which does not exist/,
  ],
  [
    'loop',
    'a new service that crashes again and again',
    /loop\.yaml:2: services\.app: .*replica 1 failed \d+ times.*last log lines:\n.*it looks around\n.*it can not go on/s,
  ],
  [
    'back',
    'an update that swarm has taken back',
    /back\.yaml:2: services\.app: (?=.*rolled back).*task: non-zero exit \(3\)/s,
  ],
];

/** A web server that serves its config and secret as files. Its variable OWNER shows who deployed it. */
const WEB = [
  ...plain,
  "    ports: ['8080:80']",
  '    environment: {OWNER: "${OWNER}"}',
  '    configs: [{source: page, target: /www/page.txt}]',
  '    secrets: [{source: word, target: /www/word.txt}]',
  '    deploy: {replicas: 2, update_config: {order: start-first}}',
  'configs: {page: {content: "${PAGE}"}}',
  'secrets: {word: {}}',
];

/** A stack with a network, which must be deleted before it can be created again. */
const AGAIN = [...plain, '    networks: [front]', 'networks: {front: {}}'];

/** Entries for `stacks` in an environment file, with their compose files in a temporary folder. */
export class FaultyStacks {
  readonly folder = fs.mkdtempSync(path.join(os.tmpdir(), 'stacks-'));

  /** Returns the stack that has no fault. @param page content of its config and its secret */
  web(owner: string, page: string): object {
    return {
      web: { compose: this.file('web', WEB), variables: { OWNER: owner, PAGE: page }, secrets: { word: page } },
    };
  }

  others(state: 'good' | 'bad'): object {
    const entries = Object.entries(files).flatMap(([name, { [state]: lines }]): [string, object][] =>
      lines ? [[name, { compose: this.file(name, lines) }]] : [],
    );
    return { ...Object.fromEntries(entries), again: { compose: this.file('again', AGAIN) } };
  }

  /** The names of the stacks that were running before they got a fault. */
  get running(): string[] {
    return Object.keys(files).filter((name) => files[name]?.good);
  }

  end(): void {
    fs.rmSync(this.folder, { recursive: true });
  }

  private file(name: string, lines: string[]): string {
    const file = path.join(this.folder, `${name}.yaml`);
    fs.writeFileSync(file, `${lines.join('\n')}\n`);
    return file;
  }
}
