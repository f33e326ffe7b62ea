/**
 * Aliases for states that early versions of this package have written. There, an environment was no component: its
 * resources were children of Pulumi's root resource, and had no prefix in their names. Without these aliases, Pulumi
 * would delete those resources, created machines included, and create new ones.
 */
import * as pulumi from '@pulumi/pulumi';
import type { ComponentOptions } from '../components/options';

/** Returns the options that let the children of an environment, and theirs, take over the resources of such a state. */
export function withFormerNames(parent: pulumi.Resource, namePrefix: string): ComponentOptions {
  const topLevel = { parent: pulumi.rootStackResource };
  const withoutPrefix: pulumi.ResourceTransformation = ({ name, props, opts }) => {
    if (!name.startsWith(namePrefix)) return undefined;
    const former = { name: name.slice(namePrefix.length) };
    // Each resource gets an alias of its own. Pulumi only derives one from the parent's alias until a run has stored
    // the parent under its new URN, and that run may end before it gets to the child.
    const alias = opts.parent === parent ? { ...former, ...topLevel } : former;
    return { props, opts: { ...opts, aliases: [...(opts.aliases ?? []), alias] } };
  };
  return { parent, namePrefix, aliases: [topLevel], transformations: namePrefix === '' ? [] : [withoutPrefix] };
}

/**
 * Aliases for the provider of an environment file whose machines share an SSH key. Earlier versions used a top-level
 * provider `swarm` with that key, and before that the default provider. An environment that a user's program declares
 * gets no such aliases, as other resources may still use those providers. It changes its provider instead, which
 * replaces nothing.
 */
export const FORMER_PROVIDERS: readonly pulumi.Alias[] = [
  { name: 'swarm', parent: pulumi.rootStackResource },
  { name: 'default', parent: pulumi.rootStackResource },
];
