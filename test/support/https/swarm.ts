/** Three machines of the lab with a current Caddy, an ACME server whose DNS points at only one of them, and a browser. */
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import * as path from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { Environment, succeed } from '../environment';
import { existingEnvironment, LabMachines } from '../existing';
import type { Outcome } from '../pulumi/outcome';
import { labImage } from '../labs/stack-trial';
import { type Answer, Browser, type Request } from './browser';
import { selfSigned } from './certificates';
import { type AcmeServer, Pebble } from './pebble';
import { providedBy } from '../tools';

const LAB = 'https';
const SUBNET = '10.132.0';
const DAYS_90 = 90 * 24 * 3600;
export const CLIENT = `${SUBNET}.1`;
export const [NODE1, NODE2, NODE3] = [`${SUBNET}.11`, `${SUBNET}.12`, `${SUBNET}.13`];
export const ALL = [NODE1, NODE2, NODE3];

export class HttpsSwarm {
  readonly machines = LabMachines.withDocker(LAB, SUBNET, '22', 640);
  /** `stacks` in the environment file. Tests can change it. */
  readonly stacks: Record<string, object> = { shop: stackOf('shop', { REPLICAS: '2' }) };
  /** `https` in the environment file. Tests can change it. */
  readonly https = {
    email: 'ops@example.org',
    image: labImage('caddy:2'),
    acme: {},
    nodes: undefined as string[] | undefined,
    sites: { 'shop.test': 'shop_web:8080' } as Record<string, unknown>,
  };
  private readonly folder = mkdtempSync(path.join(tmpdir(), 'https-'));
  /** A certificate for `*.own.test`, which the browser trusts. */
  readonly own = selfSigned(this.folder, 'own', 'DNS:*.own.test');
  environment!: Environment;
  pebble!: Pebble;
  acme!: AcmeServer;
  browser!: Browser;

  async begin(): Promise<void> {
    const { machines } = this;
    const programs = httpsPrograms();
    await machines.start();
    await machines.boot(1, 2, 3);
    await pushCurrentCaddy(machines);
    this.browser = new Browser(LAB);
    this.browser.roots.push(this.own.certificate);
    this.pebble = new Pebble(LAB, programs, CLIENT, this.folder);
    this.pebble.startDns(NODE3);
    await this.useNewAcmeServer(DAYS_90);
    this.environment = await Environment.create('e2e-https', this.config());
  }

  async end(): Promise<void> {
    await this.machines.end();
    this.pebble.stop();
    this.browser.close();
    this.environment.forget();
    rmSync(this.folder, { recursive: true });
  }

  /** Starts an ACME server for the next deployment, and lets the browser trust it. @param seconds lifetime of certificates */
  async useNewAcmeServer(seconds: number): Promise<void> {
    this.acme = await this.pebble.startServer(seconds);
    this.https.acme = this.acme.settings;
    this.browser.roots.push(this.acme.root);
  }

  /** Builds an image like the current one, whose Caddy starts `seconds` late. @returns its name */
  async buildSlowImage(seconds: number): Promise<string> {
    const { machines, https } = this;
    const slow = `#!/bin/sh\n[ "$1" != start ] || sleep ${seconds}\nexec /usr/bin/caddy "$@"\n`;
    const image = labImage('caddy:slow');
    const write = `docker run -i --name slow ${https.image} sh -c 'busybox mkdir /slow && cat >/slow/caddy && busybox chmod +x /slow/caddy'`;
    const commit = `docker commit --change 'ENV PATH=/slow:/usr/bin:/bin' slow ${image} && docker push -q ${image}`;
    await machines.shell.run(machines.get(1), `${write} && ${commit}`, 600, Buffer.from(slow));
    return image;
  }

  /** Writes the environment file and runs `pulumi up`. */
  tryUp(): Promise<Outcome> {
    this.environment.configure(this.config());
    return this.environment.up();
  }

  async up(): Promise<Outcome> {
    return succeed(await this.tryUp());
  }

  status(): Promise<string> {
    return this.environment.commandOrFail('status');
  }

  proxyTasks(): Promise<string[]> {
    return this.machines.run(1, 'docker service ps -q -f desired-state=running https_tls-proxy | sort');
  }

  ask(url: string, more: Partial<Request> = {}): Promise<Answer> {
    return this.browser.ask({ url, addresses: ALL, ...more });
  }

  askEach(url: string, addresses = ALL): Promise<Answer[]> {
    return Promise.all(addresses.map((address) => this.ask(url, { addresses: [address] })));
  }

  untilServed(url: string, addresses = ALL): Promise<void> {
    return until(`${addresses.length} proxies serve ${url}`, 60, async () =>
      (await this.askEach(url, addresses)).every(({ status }) => status === 200),
    );
  }

  /** Runs `work` under load, and expects every request to succeed. */
  async withoutFailures(
    what: string,
    work: (answers: readonly Answer[]) => Promise<unknown>,
    addresses = ALL,
  ): Promise<Answer[]> {
    const answers = await this.browser.during({ url: 'https://shop.test/', addresses }, work);
    const failed = answers.filter(({ status, text }) => status !== 200 || !text?.startsWith('shop '));
    const detours = answers.filter((answer) => answer.detours > 0).length;
    report(`${what}: ${answers.length} requests, ${failed.length} failed, ${detours} took another address`);
    expect(failed).toEqual([]);
    expect(answers.length).toBeGreaterThan(20);
    return answers;
  }

  private config(): object {
    const { machines, stacks, https } = this;
    const nodes = [machines.node(1, 'manager'), machines.node(2, 'worker'), machines.node(3, 'worker')];
    const backup = { repository: '/var/backups/swarm', password: 'of the backups' };
    return existingEnvironment(nodes, { hosts: { firewall: { policy: 'drop' } }, backup, stacks, https });
  }
}

function httpsPrograms(): string {
  return providedBy('https-programs');
}

/** Puts an image with a current Caddy into the lab's registry. @returns its name */
export async function pushCurrentCaddy(machines: LabMachines): Promise<string> {
  const image = labImage('caddy:2');
  const commit = `docker create --name base ${labImage('caddy:1')} && docker cp - base:/ && docker commit base ${image}`;
  const caddy = readFileSync(path.join(httpsPrograms(), 'caddy.tar'));
  await machines.shell.run(machines.get(1), `${commit} && docker push -q ${image}`, 600, caddy);
  return image;
}

/** Returns a stack with the service `web`, on the machine that never loses power. */
export function stackOf(NAME: string, variables = {}): object {
  return {
    compose: 'test/matrix/network/https.compose.yaml',
    variables: { NAME, ...variables },
    services: { web: { constraints: ['node.hostname == node1'] } },
  };
}

/** Waits for a condition, and reports how long that took. */
export async function until(what: string, seconds: number, isDone: () => Promise<boolean> | boolean): Promise<void> {
  const begin = Date.now();
  while (!(await isDone())) {
    if (Date.now() - begin > seconds * 1000) throw new Error(`not within ${seconds} s: ${what}`);
    await sleep(250);
  }
  report(`${what} after ${((Date.now() - begin) / 1000).toFixed(1)} s`);
}

function report(line: string): void {
  process.stderr.write(`  https: ${line}\n`);
}
