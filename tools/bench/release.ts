/** Measures the release of one changed file to three nodes, by `pulumi-swarm up` and by a script, and runs without changes. */
import { readFileSync, writeFileSync } from 'node:fs';
import * as path from 'node:path';
import { type Keys, withValue } from '../../config/file/edit';
import { CONFIG_KEY } from '../../config/file/environment-file';
import { labKeyFile, type LabMachine, Shell } from '../../test/support/lab';
import { labImage } from '../../test/support/labs/stack-trial';
import { MAKE_LARGE_BASE, PORTS, VERSION_FILE, writeApplication } from './applications';
import {
  type Application,
  type ApplicationFigures,
  orderOf,
  type ReleaseFigures,
  type ReleaseSeconds,
  type Way,
} from './figures';
import { bootMachines, devConfig, labSettings, removeLab } from './lab';
import { originNow } from './origin';
import { run, type RunOptions } from './process';
import { type Context } from './ways';

/** The environment that `init` has written in the project. */
const ENVIRONMENT = 'example';
const LIMIT_SECONDS = 600;
const MEMORY_MIB = 1280;
const PUBLISHED = Object.values(PORTS).flatMap(({ pulumi, script }) => [pulumi, script]);

const DELAY_MS = 50;
const FIND_LINK = `set -- $SSH_CLIENT; link=$(ip -o route get $1 | sed 's/.* dev \\([^ ]*\\).*/\\1/')`;

/** Delays what sshd sends. The nodes and the registry stay close to each other. */
const ADD_DELAY = `set -e; ${FIND_LINK}
  tc qdisc add dev $link root handle 1: prio bands 4
  tc qdisc add dev $link parent 1:4 netem delay ${DELAY_MS}ms
  tc filter add dev $link parent 1: protocol ip u32 match ip sport 22 0xffff flowid 1:4`;

/** Lines of output that end the steps of a release; the last one that matches counts. */
const STEP_ENDS: Record<Way, Partial<Record<keyof ReleaseSeconds, RegExp>>> = {
  script: { image: /^done image/, services: /^done services/ },
  // The heading comes with the first step, and the lines of the image when the stack begins.
  pulumi: {
    start: /^\w+: deploying$/,
    image: /^ {2}done +(build|copy) /,
    services: /^ {2}done +\S+: \d+ of \d+ tasks? /,
  },
};

export async function measureRelease(context: Context, rounds: number): Promise<ReleaseFigures> {
  const origin = originNow();
  await removeLab(context.root);
  try {
    context.say('booting three machines');
    const settings = { MACHINE_PORTS: [443, ...PUBLISHED].join(' '), MACHINE_MEMORY: String(MEMORY_MIB) };
    const project = new ReleaseProject(context, await bootMachines(devConfig.nodes.slice(0, 3), 'docker', settings));
    await project.deploy('tiny');
    const tiny = await project.measure('tiny', rounds);
    const far = await project.withDelay(() => project.measure('tiny', rounds));
    const measure = (application: Application): Promise<ApplicationFigures> =>
      project.deploy(application).then(() => project.measure(application, rounds));
    return {
      origin,
      tiny,
      far,
      large: await measure('large'),
      files: await measure('files'),
      shop: await measure('shop'),
    };
  } finally {
    await removeLab(context.root);
  }
}

/** The project as `init` and `add` write it, on the lab's machines. */
class ReleaseProject {
  private version = 1;

  constructor(
    private readonly context: Context,
    private readonly machines: readonly LabMachine[],
  ) {
    const nodes = machines.map(({ name, address, forward, hostKey }, index) => {
      return { name, role: index === 0 ? 'manager' : 'worker', address, host: forward, hostKey };
    });
    this.set(['ssh'], { user: 'root', privateKeyFile: labKeyFile });
    this.set(['nodes'], nodes);
    const allow = PUBLISHED.map((port) => ({ port }));
    this.set(['hosts', 'firewall', 'allow'], allow);
    this.set(['engine'], { daemon: { 'insecure-registries': ['registry.lab:5000'] } });
  }

  async measure(application: Application, rounds: number): Promise<ApplicationFigures> {
    const { say } = this.context;
    const figures: ApplicationFigures = { script: [], pulumi: [], unchanged: [], plainUnchanged: [] };
    for (const way of orderOf(rounds)) {
      const seconds = await this.release(application, way);
      figures[way].push(seconds);
      const steps = Object.entries({ ...seconds }).map(([step, value]) => `${step} ${value.toFixed(1)} s`);
      say(`${application}, ${way}: ${steps.join(', ')}`);
      if (way !== 'pulumi') continue;
      figures.unchanged.push(await this.command(['up', ENVIRONMENT]));
      figures.plainUnchanged.push(await this.plainUp());
    }
    return figures;
  }

  async withDelay<T>(work: () => Promise<T>): Promise<T> {
    this.context.say(`with a delay of ${DELAY_MS} ms`);
    await this.runOn(this.machines, ADD_DELAY);
    return work().finally(() => this.runOn(this.machines, `${FIND_LINK}; tc qdisc del dev $link root`));
  }

  /** Makes the application the only stack of the environment, and deploys it in both ways. */
  async deploy(application: Application): Promise<void> {
    const { root, project, say } = this.context;
    say(`${application}: first deployment`);
    if (application === 'large') await this.runOn(this.machines.slice(0, 1), MAKE_LARGE_BASE);
    writeApplication(application, root, path.join(project, application));
    this.set(['stacks'], {});
    await this.command(['add', `./${application}/compose.yaml`, ENVIRONMENT, '--name', application]);
    const files = ['compose.yaml', 'compose.production.yaml'].map((file) => `${application}/${file}`);
    this.set(['stacks', application, 'compose'], files);
    if (application === 'shop') {
      const sites = { 'shop.home.arpa': 'shop_web:80' };
      this.set(['https'], { issuer: 'internal', image: labImage('caddy:1'), sites });
    }
    await this.command(['up', ENVIRONMENT, '--yes']);
    await this.byHand('first', application);
  }

  private async release(application: Application, way: Way): Promise<ReleaseSeconds> {
    const version = `v${++this.version}`;
    writeFileSync(path.join(this.context.project, application, VERSION_FILE), `${version}\n`);
    const begin = performance.now();
    const ends: Partial<ReleaseSeconds> = {};
    const onLine = (line: string): void => {
      const seconds = (performance.now() - begin) / 1000;
      if (process.env.E2E_VERBOSE) this.context.say(`${seconds.toFixed(1)} ${line}`);
      for (const [step, pattern] of Object.entries(STEP_ENDS[way]))
        if (pattern.test(line)) ends[step as keyof ReleaseSeconds] = seconds;
    };
    const end = await (way === 'script'
      ? this.byHand('next', application, onLine)
      : this.command(['up', ENVIRONMENT], onLine));
    const { start = 0, image, services } = ends;
    if (image === undefined || services === undefined) throw new Error(`${way} has reported no image or no services`);
    const response = await fetch(`http://${this.machines[0]?.forward}:${PORTS[application][way]}/version.txt`);
    const answer = (await response.text()).trim();
    if (answer !== version) throw new Error(`after the release of ${version} by ${way}, ${answer} answers`);
    return { start, image, services, end };
  }

  private async runOn(machines: readonly LabMachine[], command: string): Promise<void> {
    const shell = new Shell();
    await Promise.all(machines.map((machine) => shell.run(machine, command, LIMIT_SECONDS))).finally(() =>
      shell.close(),
    );
  }

  private async command(words: string[], onLine?: RunOptions['onLine']): Promise<number> {
    const { project: cwd, signal } = this.context;
    // The state is in the project's folder, as `init` has it.
    const env = { PULUMI_BACKEND_URL: undefined, PULUMI_CONFIG_PASSPHRASE_FILE: undefined };
    const options = { title: `pulumi-swarm ${words[0]}`, cwd, env, limitSeconds: LIMIT_SECONDS, signal, onLine };
    return run('node_modules/.bin/pulumi-swarm', words, { ...options, endWith: 'SIGINT', graceSeconds: 20 });
  }

  /** Leaves out the time for the settings, which a user's shell has already. */
  private async plainUp(): Promise<number> {
    const { project: cwd, signal } = this.context;
    const lines: string[] = [];
    await this.command(['env'], (line) => lines.push(line));
    const script = `${lines.join('\n')}\nexec pulumi up --stack ${ENVIRONMENT} --yes --skip-preview`;
    return run('sh', ['-c', script], { title: 'pulumi up', cwd, limitSeconds: LIMIT_SECONDS, signal });
  }

  private async byHand(which: string, application: Application, onLine?: RunOptions['onLine']): Promise<number> {
    const { root: cwd, project, signal } = this.context;
    const args = [which, path.join(project, application), `hand-${application}`, `v${this.version}`];
    const options = { title: 'the script', cwd, env: labSettings, limitSeconds: LIMIT_SECONDS, signal, onLine };
    return run('tools/bench/scripts/release-by-hand', args, options);
  }

  private set(keys: Keys, value: unknown): void {
    const file = path.join(this.context.project, `Pulumi.${ENVIRONMENT}.yaml`);
    writeFileSync(file, withValue(readFileSync(file, 'utf8'), ['config', CONFIG_KEY, ...keys], value));
  }
}
