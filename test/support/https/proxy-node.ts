/**
 * Runs the services of the generated stack `https` without Docker: each in its own root folder, all in one network namespace.
 * The browser has another namespace, as the proxy only holds back connections that come from outside.
 */
import { type ChildProcess, type ChildProcessWithoutNullStreams, execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import * as path from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { proxyCompose } from '../../../core/https/compose';
import { FILES, PROXY_SERVICE, ROUTES_SERVICE, type Site } from '../../../core/https/sites';
import { needs } from '../needs';
import { providedBy } from '../tools';
import { Browser } from './browser';
import { selfSigned } from './certificates';

needs('namespaces', 'ip', 'chroot', 'setpriv', 'openssl');

export const PROXY = '10.0.2.2';
export const CLIENT = '10.0.2.1';

/** Mounts this computer's programs and the volumes (pairs of source and target), and starts the command after `--`. */
const CONTAINER = `set -e; root=$1; shift
  for folder in usr proc dev/shm; do mkdir -p "$root/$folder"; done
  for link in bin sbin lib lib64; do ln -s "usr/$link" "$root/$link"; done
  for device in null urandom; do touch "$root/dev/$device" && mount --bind "/dev/$device" "$root/dev/$device"; done
  mount --rbind -o ro /usr "$root/usr" && mount -t proc proc "$root/proc"
  while [ "$1" != -- ]; do mkdir -p "$root$2" && mount --bind "$1" "$root$2" && shift 2; done
  shift && exec chroot "$root" "$@"`;

type File = string | { source: string; target?: string; mode?: number };
interface Service {
  entrypoint: string[];
  command?: string[];
  cap_add: string[];
  configs?: File[];
  secrets?: File[];
  volumes: unknown[];
}

/** Returns a site whose server listens on 10.0.1.2, as a gateway dials `<service>.<network>`. */
export function siteOf(name: string, port: number, more: Partial<Site> = {}): Site {
  const routes = [{ path: '/', service: '10.0', network: '1.2', port }];
  const options = { compress: false, headers: {}, redirects: [], users: [], allow: [] };
  return { names: [name], routes, issuer: 'internal', ...options, ...more };
}

export class ProxyNode {
  readonly folder = mkdtempSync(path.join(tmpdir(), 'proxy-'));
  readonly programs = path.join(providedBy('https-programs'), 'bin');
  readonly browser: Browser;
  /** Contents by name. Tests can change them. */
  readonly secrets: Record<string, string> = {};
  private readonly namespaces: [string, string];
  private readonly children: ChildProcess[] = [];
  private readonly containers = new Map<string, ChildProcess>();
  private readonly starters = new Map<string, () => Promise<void>>();

  constructor(name: string) {
    const [client, node] = (this.namespaces = [`lab-${name}`, `lab-${name}-node`]);
    const commands = [
      `netns add ${client}`,
      `netns add ${node}`,
      `-n ${client} link add eth0 type veth peer name eth0 netns ${node}`,
      `-n ${client} address add ${CLIENT}/24 dev eth0`,
      `-n ${node} address add ${PROXY}/24 dev eth0`,
      `-n ${node} address add 10.0.1.2 dev lo`,
      `-n ${client} link set eth0 up`,
      ...['eth0', 'lo'].map((link) => `-n ${node} link set ${link} up`),
      `-n ${node} route add default via ${CLIENT}`,
    ];
    for (const command of commands) execFileSync('ip', command.split(' '));
    this.browser = new Browser(name);
    this.useNewAuthority();
  }

  /** Gives the next deployment another internal authority, and lets the browser trust only that. */
  useNewAuthority(): void {
    const { certificate, privateKey } = selfSigned(this.folder, 'root', 'DNS:root.test');
    Object.assign(this.secrets, { [FILES.rootCertificate]: certificate, [FILES.rootKey]: privateKey });
    this.browser.roots.splice(0, 1, certificate);
  }

  /** Starts a program in the node's network. */
  start(...command: string[]): ChildProcessWithoutNullStreams {
    const env = { PATH: `${this.programs}:${process.env.PATH}`, HOME: this.folder };
    const child = spawn('ip', ['netns', 'exec', this.namespaces[1], ...command], { env });
    for (const stream of [child.stdout, child.stderr]) stream.resume();
    this.children.push(child);
    return child;
  }

  /** Replaces the container of `routes`, and starts those that don't run. @throws Error with the log of one that ends */
  async deploy(sites: readonly Site[]): Promise<void> {
    const proxies = { sites, image: '', areSeveral: false, http: true, trustedProxies: [], acme: { directory: '' } };
    const { services, configs } = JSON.parse(proxyCompose(proxies).replaceAll('$$', '$')) as {
      services: Record<string, Service>;
      configs: Record<string, { content: string }>;
    };
    await this.kill(ROUTES_SERVICE);
    for (const [name, service] of Object.entries(services)) {
      if (!this.containers.has(name)) await this.run(name, service, (source) => configs[source]?.content);
    }
  }

  private async kill(service: string): Promise<void> {
    const child = this.containers.get(service);
    this.containers.delete(service);
    if (child?.exitCode === null && child.kill('SIGKILL')) await once(child, 'close');
  }

  /** Ends the proxy as a crash would, and starts it again. */
  async restartProxy(): Promise<void> {
    const begin = this.starters.get(PROXY_SERVICE);
    await this.kill(PROXY_SERVICE);
    await begin?.();
  }

  end(): void {
    this.browser.close();
    for (const child of this.children) child.kill('SIGKILL');
    for (const namespace of this.namespaces) execFileSync('ip', ['netns', 'delete', namespace]);
    rmSync(this.folder, { recursive: true, maxRetries: 5 });
  }

  private async run(name: string, service: Service, configOf: (source: string) => string | undefined): Promise<void> {
    this.starters.set(name, () => this.run(name, service, configOf));
    const root = mkdtempSync(path.join(this.folder, 'root-'));
    const put = (file: File, folder: string, contentOf: typeof configOf): void => {
      const {
        source,
        target = `${folder}/${source}`,
        mode = 0o444,
      } = typeof file === 'string' ? { source: file } : file;
      mkdirSync(path.dirname(root + target), { recursive: true });
      writeFileSync(root + target, contentOf(source) ?? '', { mode });
    };
    for (const file of service.configs ?? []) put(file, '', configOf);
    for (const file of service.secrets ?? []) put(file, '/run/secrets', (source) => this.secrets[source]);
    const mounts = service.volumes.flatMap((mount) => {
      if (typeof mount !== 'string') return [];
      const [volume = '', target = ''] = mount.split(':');
      mkdirSync(path.join(this.folder, volume), { recursive: true });
      return [path.join(this.folder, volume), target];
    });
    const capabilities = ['-all', ...service.cap_add.map((one) => `+${one.toLowerCase()}`)].join();
    const command = ['setpriv', `--bounding-set=${capabilities}`, ...service.entrypoint, ...(service.command ?? [])];
    const isolated = ['unshare', '--mount', '--pid', '--kill-child', 'sh', '-c', CONTAINER, name, root];
    const child = this.start(...isolated, this.programs, this.programs, ...mounts, '--', ...command);
    this.containers.set(name, child);
    let log = '';
    child.stderr.on('data', (chunk) => (log += String(chunk)));
    while (!existsSync(`${root}/dev/shm/serving`)) {
      if (child.exitCode !== null) throw new Error(`${name} has ended: ${log}`);
      await sleep(50);
    }
  }
}
