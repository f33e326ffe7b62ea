/**
 * The component for an image that is pushed to a registry. The official plugin `docker` builds and pushes it, on the
 * engine of a node (builder.ts). Images without a registry are in on-nodes.ts.
 */
import { createHash } from 'node:crypto';
import * as fs from 'node:fs';
import * as path from 'node:path';
import { Image as DockerImage } from '@pulumi/docker/image';
import * as pulumi from '@pulumi/pulumi';
import { DOCKERFILE, dockerfilePath, readRules, stricterRules } from '../../core/docker/build/build-context';
import { withImages } from '../../core/docker/build/dockerfile-images';
import { buildOptionsOf, type ImageSource, tagOfSource } from '../../core/docker/build/image-source';
import { makeStateFolder, STATE_FOLDER } from '../../core/state-folder';
import { messageOf } from '../../core/errors';
import { requireText } from '../../core/read-text';
import { mapValues } from '../../core/records';
import { registryOf } from '../../core/registries';
import { joinScripts } from '../../core/hosts/script';
import { scriptResource } from './script';
import { resourceName, type ComponentOptions } from '../options';
import type { RegistryLoginArgs } from '../resources';
import type { ImageBuilder } from './builder';
import pushIndex from './scripts/push-index.sh';

export interface ImageArgs {
  /** Folder of the build context. */
  context: string;
  /** Relative to the context. Default: Dockerfile. */
  dockerfile?: string;
  /** Registry and name, without a tag: `127.0.0.1:5000/swarm/httpd`. */
  repository: string;
  /** Builders by platform, such as `linux/arm64`; at least one. */
  platforms: Readonly<Record<string, ImageBuilder>>;
  /** Build arguments. Default: none. */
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
  /** Base images to build first, by the name that the Dockerfile has for them. Default: none. */
  builtOn?: Readonly<Record<string, Image>>;
  /** Default: the login that this computer's docker command has stored for the registry, if any. */
  login?: RegistryLoginArgs;
}

/** An image that is built on machines of the swarm, one for each platform, and pushed to a registry. */
export class Image extends pulumi.ComponentResource {
  /** Repository, tag and digest of the pushed image. */
  readonly reference: pulumi.Output<string>;
  /** Repository, and the tag that is made from the content. */
  private readonly imageName: string;
  /** The pushed image of each platform, for the images that are built on this one. */
  private readonly byPlatform = new Map<string, { imageName: string; resource: DockerImage }>();

  /** @throws RunError if the context can't be read */
  constructor(image: string, args: ImageArgs, options?: ComponentOptions) {
    const name = resourceName(image, options);
    // The resources inside get the dependencies. If the component had them, Pulumi could delete a dependency before
    // those resources.
    const { dependsOn, ...rest } = options ?? {};
    super('swarm:images:Image', name, {}, rest);
    const tag = tagOf(image, { ...args, bases: args.builtOn && mapValues(args.builtOn, (base) => base.imageName) });
    this.imageName = `${args.repository}:${tag}`;
    const target = { ...args, imageName: this.imageName };
    const platforms = Object.entries(args.platforms).sort(([one], [other]) => (one < other ? -1 : 1));
    const [only, ...others] = platforms;
    if (only && others.length === 0 && args.tag === undefined) {
      this.reference = this.build(name, target, only, { dependsOn });
    } else {
      // Each platform is pushed under a tag of its own, such as `<tag>-arm64`. An index then gets the final tag.
      const references = platforms.map(([platform, builder]) => {
        const suffix = platform.replace('linux/', '').replaceAll('/', '-');
        const forPlatform = { ...target, imageName: `${target.imageName}-${suffix}` };
        return this.build(`${name}-${suffix}`, forPlatform, [platform, builder], { dependsOn });
      });
      this.reference = this.combine(name, { ...args, imageName: `${args.repository}:${args.tag ?? tag}` }, references);
    }
    // An environment with `build.from` reads `imageName` and `options` from the state, to find the image with the same
    // content. `reference` wouldn't do, as it may have a tag of the user's.
    const built = buildOptionsOf(args, Object.keys(args.platforms));
    this.registerOutputs({ reference: this.reference, imageName: this.imageName, options: built });
  }

  private build(
    name: string,
    { imageName, context, dockerfile = DOCKERFILE, args, target, network, extraHosts, login, builtOn = {} }: Target,
    [platform, { provider, ready }]: [string, ImageBuilder],
    options: pulumi.CustomResourceOptions,
  ): pulumi.Output<string> {
    const bases = mapValues(builtOn, ({ byPlatform, imageName: base }) => {
      const pushedBase = byPlatform.get(platform);
      if (pushedBase) return pushedBase;
      throw new pulumi.RunError(
        `image ${name}: its base ${base} isn’t built for ${platform}; give both the same platform`,
      );
    });
    const dependsOn = [...ready, ...Object.values(bases).map((base) => base.resource)];
    const resource = new DockerImage(
      name,
      {
        imageName,
        build: {
          context,
          dockerfile: dockerfileForPlugin(context, dockerfile, {
            args,
            bases: mapValues(bases, (base) => base.imageName),
          }),
          platform,
          args,
          target,
          network,
          addHosts: extraHosts,
        },
        registry: login && { server: registryOf(imageName), ...login },
      },
      pulumi.mergeOptions({ parent: this, provider, dependsOn }, options),
    );
    this.byPlatform.set(platform, { imageName, resource });
    return resource.repoDigest.apply((pushed) => withDigest(imageName, pushed));
  }

  /**
   * Pushes an index of the images of all platforms, by a script on a builder. The plugin can't do that: it builds one
   * platform at a time, and detects changes by the tag.
   */
  private combine(
    name: string,
    { imageName, platforms, login }: Target,
    references: pulumi.Output<string>[],
  ): pulumi.Output<string> {
    const [builder] = Object.values(platforms);
    if (!builder) throw new pulumi.RunError(`image ${name}: no platform is set; add one to platforms`);
    const { connection, name: machine } = builder.host.machine;
    const script = pulumi
      .all([pulumi.all(references), login?.username, login?.password])
      .apply(([images, username, password]) => {
        const variables = { REFERENCE: imageName, IMAGES: images.join('\n') };
        const loginVariables = { USERNAME: username ?? '', PASSWORD: password ?? '' };
        return joinScripts(machine, [{ script: pushIndex, variables: { ...variables, ...loginVariables } }]);
      });
    const { stdout } = scriptResource(name, { name: machine, connection, script }, { parent: this });
    // A command with a secret input has a secret output, but the digest isn't secret.
    return pulumi.unsecret(stdout).apply((digest?: string) => withDigest(imageName, digest && `@${digest.trim()}`));
  }
}

type Target = ImageArgs & { imageName: string };

/** Returns the tag for the content of an image. @throws RunError if the context can't be read */
export function tagOf(name: string, image: ImageSource & { platforms?: object }): string {
  try {
    return tagOfSource(image, Object.keys(image.platforms ?? {}));
  } catch (error) {
    throw new pulumi.RunError(`image ${name}: context ${image.context}: ${messageOf(error)}`);
  }
}

/**
 * Returns `repository:tag@sha256:…`.
 * @param pushed text that ends with `@sha256:…`. It is undefined for a new image that the run excludes together with
 * its stacks; the name then gets no digest.
 */
function withDigest(imageName: string, pushed: string | undefined): string {
  if (pushed === undefined) return imageName;
  const digest = /@sha256:[0-9a-f]{64}$/.exec(pushed)?.[0];
  if (digest === undefined)
    throw new pulumi.RunError(`${imageName} was pushed, but the registry returned no digest: ${pushed}`);
  return imageName + digest;
}

/**
 * Returns the path of the Dockerfile to give to the plugin `docker`. Usually that is the original, with two exceptions
 * in `.state/dockerfiles`:
 * - The plugin hashes and packs the context by itself. If it would include files that no build may get, such as the
 *   state, the path is a link to the Dockerfile, with a stricter ignore file beside it. The plugin prefers
 *   `<path>.dockerignore`, and then follows the link.
 * - If the image is built on other built images, the path is a copy of the Dockerfile that has their full names.
 * Sources: pulumi/pulumi-docker, provider/image.go; docker/cli, getDockerfileRelPath.
 */
export function dockerfileForPlugin(
  context: string,
  dockerfile: string,
  { args = {}, bases = {} }: Pick<ImageSource, 'args' | 'bases'> = {},
): string {
  const original = dockerfilePath(context, dockerfile);
  const rewritten = Object.keys(bases).length === 0 ? undefined : withImages(requireText(original), args, bases);
  // A copy needs an ignore file beside it in any case, so it gets the context's rules if no stricter ones are needed.
  const rules = stricterRules(context, dockerfile) ?? (rewritten && readRules(context, dockerfile));
  if (rules === undefined) return original;
  // The path is an input of the image, so it has to be the same in every checkout.
  const name = createHash('sha256')
    .update(`${context}\0${dockerfile}${rewritten ?? ''}`)
    .digest('hex')
    .slice(0, 12);
  const relativePath = path.posix.join(STATE_FOLDER, 'dockerfiles', name);
  const absolutePath = path.resolve(process.cwd(), relativePath);
  makeStateFolder(process.cwd());
  fs.mkdirSync(path.dirname(absolutePath), { recursive: true, mode: 0o700 });
  // Another run may be reading both files. So each is written atomically, and the ignore file comes first.
  const temporary = `${absolutePath}.${process.pid}`;
  fs.writeFileSync(temporary, rules);
  fs.renameSync(temporary, `${absolutePath}.dockerignore`);
  if (rewritten === undefined) fs.symlinkSync(path.resolve(process.cwd(), original), temporary);
  else fs.writeFileSync(temporary, rewritten);
  fs.renameSync(temporary, absolutePath);
  return relativePath;
}
