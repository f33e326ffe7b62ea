/**
 * Brings images to machines: every pull, copy and build starts here. A built image is built once for a platform, and
 * only if no machine has it. A promoted image (`build.from`) is copied from another environment instead.
 *
 * Each machine that needs an image calls `provide`, and these calls run at the same time. The first machine of a
 * platform that lacks the image is the "asker": its call finds or builds the image, and the other calls wait for that.
 * A machine's `Stock` is its platform, and whether it has the image.
 */
import { isSamePlatform } from '../../core/docker/platform';
import { isConnectionFailure, messageOf, StepError } from '../../core/errors';
import { SEE_OTHER_NODE } from '../../core/failure-notes';
import { grouped } from '../../core/records';
import { isBuiltOnNodes } from '../../core/registries';
import { type SshConnection } from '../../core/ssh/session';
import { type MachineEndpoint } from '../../core/swarm/endpoints';
import { shortImage, shortName } from '../../core/swarm/missing-images';
import type { Access, ConnectedMachine } from '../access/access';
import { type DownNodes } from '../access/down-nodes';
import { withDefaultLimits } from '../access/limits';
import { authenticationFor, type Logins } from '../access/registry-logins';
import { asSubstep, type StepContext } from '../context';
import { type Failures } from '../failures';
import { type Build, buildImage, buildStep, limitCache, provideBuildKit } from './build';
import { type BuilderCandidate, defaultBuilder, type Stock } from './plan';
import { stockOf, versionsOf } from './stock';
import { Original } from './transfer/copy';
import { ImageStore } from './transfer/store';

/** Machines that are asked for an image at once. The first answers usually end the search. */
const ASKED_AT_ONCE = 16;

export interface WantedImage extends Build {
  /** Names of the machines that build, by platform. Default: see {@link defaultBuilder}. */
  builders?: Readonly<Record<string, string>>;
  /** The version that the machine has got in an earlier run. */
  previous?: string;
  /** Set for a promoted image, which is never built: returns it on a machine of the environment that has released it. */
  findOriginal?: (platform: string, context: StepContext) => Promise<Original>;
}

/** Where the machines of a platform get an image from. */
interface Source {
  original: Original;
  /** Undefined if a machine has the image already. */
  built?: Promise<void>;
  /** Resolves when the builder's cache is within its limit. The copies don't wait for that. */
  pruned?: Promise<void>;
}

export interface ImageMachine extends MachineEndpoint {
  role?: string;
}

/** Returns true if a machine should have an image, and doesn't. */
export function lacks(stock: Stock, { platform }: Pick<Build, 'platform'>): boolean {
  return isSamePlatform(platform ?? stock.platform, stock.platform) && !stock.hasImage;
}

/** The images of one run. */
export class ImageSupply {
  private readonly machines = new Map<string, ImageMachine>();
  /** How each image is built, by its name and tag; undefined while a preview knows only the name. */
  private readonly declared = new Map<string, WantedImage | undefined>();
  private readonly sources = new Map<string, Promise<Source>>();
  private readonly buildKits = new Map<string, Promise<string | undefined>>();

  constructor(
    private readonly access: Access,
    private readonly downNodes: DownNodes,
    private readonly failures: Failures,
  ) {}

  /** Adds machines that may build images, or have them. */
  declare(machines: readonly ImageMachine[]): void {
    for (const machine of machines) this.machines.set(machine.name, { ...this.machines.get(machine.name), ...machine });
  }

  /** Adds an image of the program. Other images may be built on it. */
  declareImage(image: string, wanted: WantedImage | undefined): void {
    this.declared.set(image, wanted ?? this.declared.get(image));
  }

  /** The images that were declared so far. Their stacks may not be deployed yet. */
  get declaredSoFar(): string[] {
    return [...this.declared.keys()];
  }

  /** Makes sure that a machine has an image, unless that is for another platform. @throws StepError */
  async provide(machine: MachineEndpoint, wanted: WantedImage, context: StepContext): Promise<void> {
    const { name, connection } = machine;
    this.declare([{ name, connection }]);
    const ssh = await this.downNodes.logIn(machine, context);
    const step = { subject: name, step: 'looking for the image' };
    const stock = await this.downNodes.unlessDown(step, context, (signal) => stockOf(ssh, wanted.image, signal));
    if (!lacks(stock, wanted)) return;
    const { image, context: folder, dockerfile, args, target } = wanted;
    const key = JSON.stringify([stock.platform, image, folder, dockerfile, args, target]);
    const known = this.sources.get(key);
    if (known) context.status('waiting for the build');
    const found = known ?? this.findOrBuild(this.candidate(name, stock), wanted, context);
    this.sources.set(key, found);
    const { original, built, pruned } = await found;
    try {
      if (original.ssh.machine === name) await built;
      else {
        await Promise.all([built, prepareCopy(original.ssh, ssh, wanted, context)]);
        await asSubstep(context, `copy ${shortName(wanted.image)} to`, name, async () =>
          original.copyTo(await this.access.ssh(machine, context), context),
        );
      }
    } finally {
      await pruned;
    }
  }

  /** Builds or promotes an image of the program that all machines have lost. Does nothing for any other image. */
  async rebuild(name: string, image: string, context: StepContext): Promise<void> {
    const machine = this.machines.get(name);
    const wanted = this.declared.get(image);
    if (machine && wanted) await this.provide(machine, wanted, context);
  }

  async close(): Promise<void> {
    await Promise.allSettled([...this.sources.values()].map(async (source) => (await source).original.close()));
  }

  private async findOrBuild(asker: BuilderCandidate, wanted: WantedImage, context: StepContext): Promise<Source> {
    const { image, seconds, builders = {} } = wanted;
    // Other machines are only searched for a tag that is made from the content. Any other tag may stand for a different
    // image there.
    const others = isBuiltOnNodes(image) ? await this.survey(asker, image, context) : [];
    const holder = others.find(({ hasImage }) => hasImage);
    if (holder) return { original: new Original(await this.logIn(holder.name, context), image, seconds) };
    if (wanted.findOriginal) return { original: await wanted.findOriginal(asker.platform, context) };
    const chosen = Object.entries(builders).find(([platform]) => isSamePlatform(platform, asker.platform))?.[1];
    const userBuilder = chosen === undefined ? undefined : await this.logInToBuilder(chosen, context);
    if (userBuilder)
      assertBuildsFor(userBuilder.machine, await stockOf(userBuilder, image, context.signal), asker.platform);
    const ssh = userBuilder ?? (await this.logInToDefaultBuilder([asker, ...others], image, context));
    await this.provideBases(ssh, wanted, context);
    return this.build(ssh, wanted, context);
  }

  /**
   * Brings the base images that this project builds to the builder. It may lack one because the copy is still on the
   * way, or after a prune, as no task uses a base.
   */
  private async provideBases(builder: SshConnection, { bases = {} }: WantedImage, context: StepContext): Promise<void> {
    const machine = this.machines.get(builder.machine);
    for (const [name, image] of Object.entries(bases)) {
      const base = this.declared.get(image);
      if (machine && base) await this.provide(machine, base, context);
      const { hasImage, platform } = await stockOf(builder, image, context.signal);
      if (!hasImage) throw missingBase(builder.machine, name, platform);
    }
  }

  private build(ssh: SshConnection, wanted: WantedImage, context: StepContext): Source {
    const provide = (): Promise<string | undefined> => {
      const buildKit = this.buildKits.get(ssh.machine) ?? provideBuildKit(ssh, wanted.seconds, context);
      this.buildKits.set(ssh.machine, buildKit);
      return buildKit;
    };
    const name = `${wanted.image} on ${ssh.machine}`;
    // A build that has failed in this run isn't repeated. After a failure, `up` starts Pulumi again for the remaining
    // resources, and the other nodes that need this image would otherwise build it once more.
    if (this.failures.names('build').includes(name))
      throw new StepError({ subject: ssh.machine, step: buildStep(wanted), code: 'repeated', cause: SEE_OTHER_NODE });
    const build = (): Promise<void> =>
      buildImage(ssh, wanted, provide, context).catch((error: unknown) => {
        if (!isConnectionFailure(error)) this.failures.record('build', name);
        throw error;
      });
    // A machine runs one build at a time. Several could exhaust a small machine, and would prune each other's cache.
    const mutex = this.access.mutexes.get(`builds on ${ssh.machine}`);
    return {
      original: new Original(ssh, wanted.image, wanted.seconds),
      built: mutex.run(context.signal, () =>
        asSubstep(context, `build ${shortName(wanted.image)} on`, ssh.machine, build),
      ),
      // The pruning only fails if the run is cancelled, which the build or the copy reports.
      pruned: mutex.run(context.signal, () => limitCache(ssh, wanted, context)).catch(() => undefined),
    };
  }

  private async logInToDefaultBuilder(
    candidates: readonly [asker: BuilderCandidate, ...others: BuilderCandidate[]],
    image: string,
    context: StepContext,
  ): Promise<SshConnection> {
    const ask = async (candidate: BuilderCandidate): Promise<void> => {
      const versions = await versionsOf(await this.logIn(candidate.name, context), image, context.signal);
      candidate.hasEarlierVersion = versions.length > 0;
    };
    if (!candidates.some(({ isManager }) => isManager)) await Promise.allSettled(candidates.map(ask));
    const [asker, ...others] = candidates;
    return this.logIn(defaultBuilder(asker, others).name, context);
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
  private async survey(asker: BuilderCandidate, image: string, context: StepContext): Promise<BuilderCandidate[]> {
    const waiting = [...this.machines.values()].filter(({ name }) => name !== asker.name);
    const found: BuilderCandidate[] = [];
    const ask = async (machine: ImageMachine): Promise<BuilderCandidate[]> => {
      if (await this.downNodes.isDown(machine.name, context)) return [];
      const ssh = await this.access.ssh(machine, { signal: context.signal, status: () => undefined, mayBeDown: true });
      const stock = await stockOf(ssh, image, context.signal);
      return stock.platform === asker.platform ? [this.candidate(machine.name, stock)] : [];
    };
    const hasImage = (candidate: BuilderCandidate): boolean => candidate.hasImage;
    while (waiting.length > 0 && !found.some(hasImage)) {
      // A machine may be off, or have no Docker yet.
      const answers = waiting
        .splice(0, ASKED_AT_ONCE)
        .map((machine) => ask(machine).catch((): BuilderCandidate[] => []));
      // Takes the first answer with the image, without waiting for the others. If none has the image, takes all.
      const withImage = answers.map(async (answer) =>
        (await answer).some(hasImage) ? answer : Promise.reject(new Error('not there')),
      );
      found.push(...(await Promise.any(withImage).catch(async () => (await Promise.all(answers)).flat())));
      context.signal.throwIfAborted();
    }
    return found;
  }

  private candidate(name: string, stock: Stock): BuilderCandidate {
    return { ...stock, name, isManager: this.machines.get(name)?.role === 'manager' };
  }

  private async logIn(name: string, context: StepContext): Promise<SshConnection> {
    const machine = this.machines.get(name);
    if (machine) return this.downNodes.logIn(machine, context);
    const fix = 'add the machine to the machines of Preflight, and run the command again without --target';
    throw new StepError({ subject: name, step: 'building', cause: 'the machine is not part of this run', fix });
  }
}

/**
 * Opens the source's port for the copy, and reads the layers that the target has. Runs during the build, to save time.
 * Errors are ignored, as the copy makes the same requests again.
 */
async function prepareCopy(
  source: SshConnection,
  target: SshConnection,
  wanted: WantedImage,
  { signal }: StepContext,
): Promise<void> {
  const relatives = [wanted.previous ?? [], Object.values(wanted.bases ?? {})].flat();
  const limits = { signal, timeoutSeconds: wanted.seconds };
  await Promise.allSettled([
    ImageStore.of(source).preparePush(signal),
    ...relatives.map((image) => ImageStore.of(target).remember(image, limits)),
  ]);
}

function assertBuildsFor(machine: string, { platform }: Stock, wanted: string): void {
  if (platform === wanted) return;
  throw new StepError({
    subject: machine,
    step: `building for ${wanted}`,
    cause: `the machine is ${platform}, and without a registry it only builds for that platform`,
    fix: `name a machine that is ${wanted} under platforms, or remove the entry`,
  });
}

function missingBase(machine: string, base: string, platform: string): StepError {
  return new StepError({
    subject: machine,
    step: `finding the built image ${base}`,
    cause: `this run doesn’t build it for ${platform}`,
    fix: 'give both services the same platform, or run it again without --target',
  });
}

/** A machine that has answered. */
export interface MachineStock extends Stock {
  machine: ConnectedMachine;
}

/**
 * Brings a built image to the machines that have lost it, as by `docker system prune`, and updates their stocks. A failure
 * is only a warning, as no task may need that machine.
 * @param supply builds the image for a platform that has no copy left; undefined if nothing is to be built
 */
export async function restock(
  image: string,
  stocks: readonly MachineStock[],
  supply: ImageSupply | undefined,
  context: StepContext,
): Promise<void> {
  const platforms = [...grouped(stocks, ({ platform }) => platform).values()].map(async (alike) => {
    const holder = alike.find(({ hasImage }) => hasImage);
    const lacking = alike.filter(({ hasImage }) => !hasImage);
    if (holder) await copyFrom(holder.machine, image, lacking, context);
    else if (supply) await rebuildFor(lacking, image, supply, context);
  });
  await Promise.all(platforms);
}

async function copyFrom(
  { ssh, limits }: ConnectedMachine,
  image: string,
  lacking: readonly MachineStock[],
  context: StepContext,
): Promise<void> {
  const original = new Original(ssh, image, withDefaultLimits(limits).installSeconds);
  const copies = lacking.map(async (stock) => {
    context.info(`${stock.machine.name} lacks the image ${shortImage(image)}`);
    try {
      await original.copyTo(stock.machine.ssh, context);
      stock.hasImage = true;
    } catch (error) {
      context.warn(messageOf(error));
    }
  });
  await Promise.all(copies).finally(() => original.close());
}

async function rebuildFor(
  lacking: readonly MachineStock[],
  image: string,
  supply: ImageSupply,
  context: StepContext,
): Promise<void> {
  const results = await Promise.allSettled(
    lacking.map(async (stock) => {
      await supply.rebuild(stock.machine.name, image, context);
      stock.hasImage = (await stockOf(stock.machine.ssh, image, context.signal)).hasImage;
    }),
  );
  const failure = results.find((result) => result.status === 'rejected');
  if (failure) context.warn(messageOf(failure.reason));
}

export async function pullImage(
  { name, api, limits }: ConnectedMachine,
  image: string,
  logins: Logins,
  context: StepContext,
): Promise<void> {
  context.status(`pulling ${image.replace(/@.*/, '')} on ${name}`);
  const options = { signal: context.signal, timeoutSeconds: withDefaultLimits(limits).installSeconds };
  await api.imagePull(image, authenticationFor(image, logins), options);
}
