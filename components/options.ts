import type * as pulumi from '@pulumi/pulumi';

/** Options of the components of this package, and of functions that declare several of them. */
export interface ComponentOptions extends pulumi.ComponentResourceOptions {
  /**
   * Text before the names of Pulumi resources, so that two environments of a program can have nodes and stacks of the
   * same name. Machines, nodes and stacks keep their own names. Default: none.
   */
  namePrefix?: string;
}

/** Returns the name of the Pulumi resource for a machine, node, stack or other named thing. */
export function resourceName(name: string, { namePrefix = '' }: ComponentOptions = {}): string {
  return namePrefix + name;
}

/**
 * Options of the resources that come and go with a published port or a built image. If they inherited `protect` or
 * `retainOnDelete` from their environment, a changed port would be refused, or stay open.
 */
export const ALWAYS_DELETABLE = { protect: false, retainOnDelete: false } as const;

/**
 * Returns the options for a `KeyPair` whose comment names its environment. Changes of the comment are ignored, as they
 * would replace the key when the environment is renamed.
 */
export function keepingKey(options: ComponentOptions = {}): pulumi.CustomResourceOptions {
  return { ...options, ignoreChanges: [...(options.ignoreChanges ?? []), 'comment'] };
}
