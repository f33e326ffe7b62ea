/** Keeps the resources of an environment that is named after its Pulumi stack through `pulumi stack rename`. */
import * as pulumi from '@pulumi/pulumi';
import type { Environment } from '../config';
import { ownerToTakeFrom } from '../core/agreements';

/**
 * Returns a transformation that adds aliases to the stack's former name, which the run after a rename has in `SWARM_TAKE_FROM`.
 * Each resource needs an alias of its own: it inherits none once a refused run has stored its parent's new name.
 */
export function aliasFormerStackName({
  name,
  nodes,
}: Pick<Environment, 'name' | 'nodes'>): pulumi.ResourceTransformation {
  const former = ownerToTakeFrom()?.split('/')[1] ?? name;
  const isRenamed = name === pulumi.getStack() && former !== name;
  // Machines that the program creates are named after the environment too, and no alias would keep them.
  const keepsMachines = nodes.every(({ machine }) => machine.kind === 'existing');
  return ({ name: resource, props, opts }) => {
    if (!isRenamed || !keepsMachines) return undefined;
    if (resource !== name && !resource.startsWith(`${name}-`)) return undefined;
    const alias = { name: former + resource.slice(name.length) };
    return { props, opts: { ...opts, aliases: [...(opts.aliases ?? []), alias] } };
  };
}
