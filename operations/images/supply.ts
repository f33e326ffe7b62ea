/** Brings images to machines: each is built once for a platform, and only if no machine has it. */
import { isSamePlatform } from '../../core/docker/platform';
import { isConnectionFailure, StepError } from '../../core/errors';
import { isBuiltOnNodes } from '../../core/registries';
import { type SshConnection } from '../../core/ssh/session';
import { type MachineEndpoint } from '../../core/swarm/endpoints';
import { type Access } from '../access/access';
import { type DownNodes } from '../access/down-nodes';
import { type StepContext } from '../context';
import { type Build, buildImage, provideBuildKit } from './build';
import { Original } from './copy';
import { type Candidate, defaultBuilder, type Stock } from './plan';
import { stockOf } from './stock';

/** Machines that are asked for an image at once. The first answers usually end the search. */
const ASKED_AT_ONCE = 16;

export interface WantedImage extends Build {
  /** Names of the machines that build, by platform. Default: see {@link defaultBuilder}. */
  builders?: Readonly<Record<string, string>>;
}

export interface Machine extends MachineEndpoint {
  role?: string;
}

/** Returns true if a machine should have an image, and doesn't. */
export function lacks(stock: Stock, { image, platform }: Pick<Build, 'image' | 'platform'>): boolean {
  return isSamePlatform(platform ?? stock.platform, stock.platform) && !stock.versions.includes(image);
}

/** The images of one run. */
export class ImageSupply {
  private readonly machines = new Map<string, Machine>();
  private readonly originals = new Map<string, Promise<Original>>();
  /** What machines have answered, by machine and image. */
  private readonly stocks = new Map<string, Promise<Stock>>();
  private readonly buildKits = new Map<string, Promise<string | undefined>>();

  constructor(
    private readonly access: Access,
    private readonly downNodes: DownNodes,
  ) {}

  /** Adds machines that may build images, or have them. */
  declare(machines: readonly Machine[]): void {
    for (const machine of machines) this.machines.set(machine.name, { ...this.machines.get(machine.name), ...machine });
  }

  /** Makes sure that a machine has an image, unless that is for another platform. @throws StepError */
  async provide(machine: MachineEndpoint, wanted: WantedImage, context: StepContext): Promise<void> {
    const { name, connection } = machine;
    this.declare([{ name, connection }]);
    // Another machine may have asked before this one's engine was set up.
    this.stocks.delete(`${name} ${wanted.image}`);
    const stock = await this.stock(await this.downNodes.logIn(machine, context), wanted.image, context.signal);
    if (!lacks(stock, wanted)) return;
    const { image, context: folder, dockerfile, args, target } = wanted;
    const key = JSON.stringify([stock.platform, image, folder, dockerfile, args, target]);
    const known = this.originals.get(key);
    if (known) context.status('waiting for the build');
    const found = known ?? this.findOrBuild(this.candidate(name, stock), wanted, context);
    this.originals.set(key, found);
    const original = await found;
    if (original.ssh.machine !== name) await original.copyTo(await this.access.ssh(machine, context), context);
  }

  async close(): Promise<void> {
    await Promise.allSettled([...this.originals.values()].map(async (original) => (await original).close()));
  }

  private async findOrBuild(asker: Candidate, wanted: WantedImage, context: StepContext): Promise<Original> {
    const { image, seconds, builders = {} } = wanted;
    // Only a tag that is made from the content is known to stand for the same image on another machine.
    const others = isBuiltOnNodes(image) ? await this.survey(asker, image, context) : [];
    const holder = others.find(({ versions }) => versions.includes(image));
    if (holder) return new Original(await this.logIn(holder.name, context), image, seconds);
    const chosen = Object.entries(builders).find(([platform]) => isSamePlatform(platform, asker.platform))?.[1];
    const own = chosen === undefined ? undefined : await this.logInToBuilder(chosen, context);
    if (own) assertBuildsFor(own.machine, await this.stock(own, image, context.signal), asker.platform);
    const ssh = own ?? (await this.logIn(defaultBuilder(asker, others).name, context));
    // Builds at the same time could exhaust a small machine, and each would prune the cache of the others.
    await this.access.mutexes.get(`builds on ${ssh.machine}`).run(context.signal, async () => {
      const buildKit = this.buildKits.get(ssh.machine) ?? provideBuildKit(ssh, seconds, context);
      this.buildKits.set(ssh.machine, buildKit);
      await buildImage(ssh, wanted, await buildKit, context);
    });
    return new Original(ssh, image, seconds);
  }

  /** Logs in to the builder that the user has chosen. @returns undefined, after a warning, if its node is Down */
  private async logInToBuilder(name: string, context: StepContext): Promise<SshConnection | undefined> {
    const isDown = (): Promise<boolean> => this.downNodes.isDown(name, context);
    try {
      if (!(await isDown())) return await this.logIn(name, context);
    } catch (error) {
      if (!isConnectionFailure(error) || !(await isDown())) throw error;
    }
    context.warn(`the builder ${name} is Down, so another node builds`);
    return undefined;
  }

  /** Lists the other machines with the asker's platform that answer, until one of them has the image. */
  private async survey(asker: Candidate, image: string, context: StepContext): Promise<Candidate[]> {
    const waiting = [...this.machines.values()].filter(({ name }) => name !== asker.name);
    const found: Candidate[] = [];
    const ask = async (machine: Machine): Promise<Candidate[]> => {
      if (await this.downNodes.isDown(machine.name, context)) return [];
      const ssh = await this.access.ssh(machine, { signal: context.signal, status: () => undefined, mayBeDown: true });
      const stock = await this.stock(ssh, image, context.signal);
      return stock.platform === asker.platform ? [this.candidate(machine.name, stock)] : [];
    };
    const hasImage = ({ versions }: Candidate): boolean => versions.includes(image);
    while (waiting.length > 0 && !found.some(hasImage)) {
      // A machine may be off, or have no Docker yet.
      const answers = waiting.splice(0, ASKED_AT_ONCE).map((machine) => ask(machine).catch((): Candidate[] => []));
      const first = answers.map(async (answer) =>
        (await answer).some(hasImage) ? answer : Promise.reject(new Error('not there')),
      );
      found.push(...(await Promise.any(first).catch(async () => (await Promise.all(answers)).flat())));
      context.signal.throwIfAborted();
    }
    return found;
  }

  private stock(ssh: SshConnection, image: string, signal: AbortSignal): Promise<Stock> {
    const key = `${ssh.machine} ${image}`;
    const stock = this.stocks.get(key) ?? stockOf(ssh, image, signal);
    this.stocks.set(key, stock);
    return stock;
  }

  private candidate(name: string, stock: Stock): Candidate {
    return { ...stock, name, isManager: this.machines.get(name)?.role === 'manager' };
  }

  private async logIn(name: string, context: StepContext): Promise<SshConnection> {
    const machine = this.machines.get(name);
    if (machine) return this.downNodes.logIn(machine, context);
    const fix = 'add it to the machines of Preflight, and run it again without --target';
    throw new StepError({ machine: name, step: 'building', cause: 'the machine is not part of this run', fix });
  }
}

function assertBuildsFor(machine: string, { platform }: Stock, wanted: string): void {
  if (platform === wanted) return;
  throw new StepError({
    machine,
    step: `building for ${wanted}`,
    cause: `the machine is ${platform}, and without a registry it only builds for that`,
    fix: `name a machine that is ${wanted} under platforms, or remove the entry`,
  });
}
