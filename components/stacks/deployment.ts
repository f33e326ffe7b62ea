/**
 * Declares the Pulumi resources for the stacks of an environment or an application, and for the images that they push
 * to registries. A stack may need an image, and an image a stack (its registry), so each is declared when it is first
 * needed.
 */
import * as pulumi from '@pulumi/pulumi';
import { HTTPS_STACK, isHttpsStack } from '../../core/https/sites';
import { mapValues } from '../../core/records';
import { registryOf } from '../../core/registries';
import { Image, ImageBuilder, type ImageOrigin, type OnNodesSettings, type Promotion, type ImageHost } from '../images';
import type { ComponentOptions } from '../options';
import { ListSender } from '../swarm/list-sender';
import { ComposeStack, type ComposeStackArgs } from './stack';

/** Arguments that are the same for all stacks. */
type SharedArgs =
  'clusterId' | 'registries' | 'managers' | 'endpoints' | 'limits' | 'volumes' | 'portRules' | 'startFirst' | 'list';

/** A compose application of an environment, with the names of what it depends on. */
export interface StackDeclaration extends Omit<ComposeStackArgs, SharedArgs | 'rebalance'> {
  name: string;
  /** `whenNodesJoin`, or any text; changing the text rebalances the tasks. Default: tasks stay where they are. */
  rebalance?: string;
  variables: Record<string, pulumi.Input<string>>;
  /** Images by the variable of the compose file that refers to them. */
  images: Readonly<Record<string, string>>;
  /** Images by the service that runs them instead of the image in the compose file. */
  serviceImages: Readonly<Record<string, string>>;
  /** Names of stacks that must run before this one is deployed. */
  dependsOn: readonly string[];
}

/** An image to build. */
export interface ImageDeclaration extends OnNodesSettings {
  name: string;
  context: string;
  dockerfile?: string;
  repository: string;
  /** Names of the building machines, by platform. */
  platforms: Readonly<Record<string, string>>;
  args?: Record<string, string>;
  /** Additional tag; the image always has one made from its content. Default: none. */
  tag?: string;
  /** Target stage of the Dockerfile. Default: the last. */
  target?: string;
  /** Network for RUN instructions. Default: the engine's default. */
  network?: string;
  /** Additional hosts for RUN instructions, as `name:address`. Default: none. */
  extraHosts?: string[];
  /** Any text; with another one, the image is built again. Default: none. */
  rebuild?: string;
  /** Its bases among the declared images: the name in the Dockerfile, and the declared name. Default: none. */
  builtOn?: Readonly<Record<string, string>>;
  /** Names of stacks that must run before the image is pushed. */
  dependsOn: readonly string[];
  /** The environment to take the image from (`build.from`). Default: this environment builds it. */
  from?: ImageOrigin;
}

/** Lists the names of the declared images that a stack runs. */
export function imagesRunBy({ images, serviceImages }: Pick<StackDeclaration, 'images' | 'serviceImages'>): string[] {
  return [...Object.values(images), ...Object.values(serviceImages)];
}

export interface DeploymentArgs extends Omit<Pick<ComposeStackArgs, SharedArgs>, 'list'> {
  stacks: readonly StackDeclaration[];
  images: readonly ImageDeclaration[];
  /** References of the images that the nodes have without a registry, by name. Default: none. */
  onNodes?: ReadonlyMap<string, string>;
  /** The images that are taken from another environment, by name. Default: none. */
  promotions?: ReadonlyMap<string, Promotion>;
  /** Ids of the active nodes, by name. */
  nodes: Readonly<Record<string, pulumi.Input<string>>>;
  /** All hosts that build images. */
  hosts: readonly ImageHost[];
  /** Folder for the builders' temporary files; see {@link ImageBuilder}. */
  buildersFolder: string;
  /** The generated stack with an application's HTTPS routes, and the proxies that it waits for. Default: none. */
  routes?: { stack: string; after: readonly pulumi.Resource[] };
}

/** Deploys the stacks of an environment or an application, and builds their images, each after its dependencies. */
export class StackDeployer {
  private readonly stacks = new Map<string, ComposeStack>();
  private readonly images = new Map<string, Image>();
  private readonly builders = new Map<string, ImageBuilder>();
  /** The list of all stacks for the provider. The promise resolves after the constructor has declared them. */
  private readonly list = new ListSender(
    Promise.resolve().then(() => ({
      outlines: Object.fromEntries([...this.stacks].map(([name, { outline }]) => [name, outline])),
      dependencies: this.stackDependencies(),
    })),
  );

  /** @param options of every stack and image; only stacks wait for `dependsOn` */
  constructor(
    private readonly args: DeploymentArgs,
    private readonly options: Omit<ComponentOptions, 'dependsOn'> & {
      dependsOn: readonly pulumi.Input<pulumi.Resource>[];
    },
  ) {
    for (const { name, from } of args.images) if (!from) this.reference(name);
    for (const { name } of args.stacks) this.stack(name);
    // Remove the builders' SSH keys as soon as all images are pushed: an inline program's process outlives the run.
    pulumi.all([...this.images.values()].map(({ reference }) => reference)).apply(() => {
      for (const { files } of this.builders.values()) files.remove();
    });
  }

  /** URLs of published ports and of sites, by stack and service. */
  get endpoints(): pulumi.Output<Record<string, Record<string, string[]>>> {
    // The generated stack with an application's routes has no address of its own.
    const listed = [...this.stacks].filter(([name]) => name === HTTPS_STACK || !isHttpsStack(name));
    return pulumi.all(Object.fromEntries(listed.map(([name, { endpoints }]) => [name, endpoints])));
  }

  /** Returns the component of a declared stack. */
  stack(name: string): ComposeStack {
    return once(this.stacks, name, () => {
      const { clusterId, registries, managers, endpoints, limits, volumes, portRules, startFirst } = this.args;
      const { images, serviceImages, dependsOn, variables, overrides, rebalance, ...declared } = find(
        this.args.stacks,
        name,
      );
      // The stack depends on its pushed and promoted images. Images on the nodes have no resource in this class.
      const imageResources = imagesRunBy({ images, serviceImages })
        .filter((image) => !this.args.onNodes?.has(image))
        .map((image) => this.args.promotions?.get(image)?.resource ?? this.image(image));
      const references = Object.entries(images).map(([variable, image]) => [variable, this.reference(image)]);
      const imageOverrides = Object.entries(serviceImages).map(([service, image]) => {
        return [service, { ...overrides?.[service], image: this.reference(image) }] as const;
      });
      return new ComposeStack(
        name,
        {
          ...declared,
          variables: { ...variables, ...(Object.fromEntries(references) as Record<string, pulumi.Input<string>>) },
          overrides: { ...overrides, ...Object.fromEntries(imageOverrides) },
          rebalance: this.rebalanceTriggers(rebalance),
          clusterId,
          registries,
          managers,
          endpoints,
          limits,
          volumes,
          portRules,
          startFirst,
          list: this.list,
        },
        // The images are dependencies, so that another stack only gives up a port or volume for this one once they are
        // pushed.
        {
          ...this.options,
          dependsOn: [
            ...this.options.dependsOn,
            ...(name === this.args.routes?.stack ? this.args.routes.after : []),
            ...dependsOn.map((other) => this.stack(other)),
            ...imageResources,
          ],
        },
      );
    });
  }

  /** Returns the dependencies between stacks, including those of their images. */
  private stackDependencies(): Record<string, string[]> {
    const dependencies = (stack: StackDeclaration): string[] => [
      ...stack.dependsOn,
      ...imagesRunBy(stack).flatMap((image) => find(this.args.images, image).dependsOn),
    ];
    return Object.fromEntries(this.args.stacks.map((stack) => [stack.name, [...new Set(dependencies(stack))]]));
  }

  /** Returns the values whose change rebalances a stack: the ids of the active nodes, or the user's text. */
  private rebalanceTriggers(rebalance: string | undefined): ComposeStackArgs['rebalance'] {
    if (rebalance === undefined) return undefined;
    return rebalance === 'whenNodesJoin' ? { ...this.args.nodes } : { asked: rebalance };
  }

  /**
   * Returns the name under which services run an image. For a pushed image, this declares its resource if necessary.
   */
  private reference(image: string): string | pulumi.Output<string> {
    const { onNodes, promotions } = this.args;
    return promotions?.get(image)?.reference ?? onNodes?.get(image) ?? this.image(image).reference;
  }

  private image(name: string): Image {
    return once(this.images, name, () => {
      const { dependsOn, platforms, builtOn, ...declared } = find(this.args.images, name);
      const builders = Object.entries(platforms).map(([platform, host]) => [platform, this.builder(host)]);
      return new Image(
        name,
        {
          ...declared,
          builtOn: builtOn && mapValues(builtOn, (base) => this.image(base)),
          platforms: Object.fromEntries(builders) as Record<string, ImageBuilder>,
          login: this.args.registries?.[registryOf(declared.repository)],
        },
        { ...this.options, dependsOn: dependsOn.map((stack) => this.stack(stack)) },
      );
    });
  }

  private builder(name: string): ImageBuilder {
    return once(this.builders, name, () => {
      const host = this.args.hosts.find(({ machine }) => machine.name === name);
      if (!host) throw new pulumi.RunError(`there is no host ${name} to build images`);
      return new ImageBuilder(
        name,
        { host, folder: `${this.args.buildersFolder}/${name}` },
        { ...this.options, dependsOn: [] },
      );
    });
  }
}

/** Returns the value with this name, and makes it at the first call. */
function once<Value>(made: Map<string, Value>, name: string, make: () => Value): Value {
  const value = made.get(name) ?? make();
  made.set(name, value);
  return value;
}

function find<Declared extends { name: string }>(declared: readonly Declared[], name: string): Declared {
  const found = declared.find((one) => one.name === name);
  if (!found) throw new pulumi.RunError(`${name} is not declared`);
  return found;
}
