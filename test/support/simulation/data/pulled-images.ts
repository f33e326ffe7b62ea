/** The images that a simulated machine has from registries, and what images declare. */
import { repositoryOf } from '../../../../core/compose/image';
import { isBuiltOnNodes } from '../../../../core/registries';

/** `Config` of an image in the Engine API. */
export interface ImageConfig {
  Volumes?: Record<string, object>;
  Env?: string[];
  /** No part of the API: paths of files in the image, which Docker copies to an empty volume. */
  files?: string[];
  /** No part of the API: the owners of folders in the image, which Docker copies too. */
  owners?: Record<string, string>;
  /** No part of `Config`: the `RepoDigests` of the pulled image. */
  digests?: string[];
  [more: string]: unknown;
}

export class PulledImages {
  /** The names by which they were pulled. */
  private readonly names = new Map<string, string>();

  constructor(private readonly configs: ReadonlyMap<string, ImageConfig>) {}

  /** Ignores an image that is built on the nodes, as no registry has it. */
  add(image: string): void {
    if (!isBuiltOnNodes(image)) this.names.set(keyOf(image), image);
  }

  has(image: string): boolean {
    return this.names.has(keyOf(image));
  }

  delete(image: string): void {
    this.names.delete(keyOf(image));
  }

  clear(): void {
    this.names.clear();
  }

  /** Looks for the whole name, then for the name without its digest, then for the repository. */
  configOf(image: string): ImageConfig {
    const name = this.names.get(keyOf(image)) ?? image;
    return [name, name.replace(/@.*/, ''), repositoryOf(name)].map((key) => this.configs.get(key)).find(Boolean) ?? {};
  }
}

/** An engine ignores the tag of a name with a digest. */
function keyOf(image: string): string {
  return image.replace(/:[^:/]+(?=@)/, '');
}
