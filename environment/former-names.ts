/**
 * Aliases to the names of releases in which an environment was no component. Its resources had the Pulumi stack as their
 * parent and no prefix. Without these aliases, Pulumi would delete them, created machines included, and create new ones.
 */
import * as pulumi from '@pulumi/pulumi';
import type { ComponentOptions } from '../components/options';

/** Returns the options that let the children of an environment, and theirs, take over the resources of such a state. */
export function withFormerNames(parent: pulumi.Resource, namePrefix: string): ComponentOptions {
  const topLevel = { parent: pulumi.rootStackResource };
  const withoutPrefix: pulumi.ResourceTransformation = ({ name, props, opts }) => {
    if (!name.startsWith(namePrefix)) return undefined;
    const former = { name: name.slice(namePrefix.length) };
    // Each resource needs an alias of its own: once a run has moved its parent, it inherits none, even if that run
    // ended before it.
    const alias = opts.parent === parent ? { ...former, ...topLevel } : former;
    return { props, opts: { ...opts, aliases: [...(opts.aliases ?? []), alias] } };
  };
  return { parent, namePrefix, aliases: [topLevel], transformations: namePrefix === '' ? [] : [withoutPrefix] };
}

/**
 * The providers that served the environment of a file whose machines share a key: the one with that key, and before
 * it the default one. In other programs, further resources may still use them; those environments change their provider,
 * which replaces nothing.
 */
export const FORMER_PROVIDERS: readonly pulumi.Alias[] = [
  { name: 'swarm', parent: pulumi.rootStackResource },
  { name: 'default', parent: pulumi.rootStackResource },
];
