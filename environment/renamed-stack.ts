/** Keeps the resources of an environment that is named after its Pulumi stack through `pulumi stack rename`. */
import * as pulumi from '@pulumi/pulumi';
import type { Environment } from '../config';
import { ownerToTakeFrom } from '../core/agreements';

/**
 * Returns options with aliases to the stack's former name, which the run after a rename has in `SWARM_TAKE_FROM`. Machines
 * that the program creates are named after the environment too, and no alias would keep them.
 */
export function withFormerStackName(
  { name, nodes }: Pick<Environment, 'name' | 'nodes'>,
  options: pulumi.ComponentResourceOptions,
): pulumi.ComponentResourceOptions {
  const former = ownerToTakeFrom()?.split('/')[1];
  if (former === undefined || former === name || name !== pulumi.getStack()) return options;
  if (nodes.some(({ machine }) => machine.kind !== 'existing')) return options;
  // Each resource needs an alias of its own: it inherits none once a refused run has stored its parent's new name.
  const addAlias: pulumi.ResourceTransformation = ({ name: resource, props, opts }) => {
    if (resource !== name && !resource.startsWith(`${name}-`)) return undefined;
    const alias = { name: former + resource.slice(name.length) };
    return { props, opts: { ...opts, aliases: [...(opts.aliases ?? []), alias] } };
  };
  return { ...options, transformations: [...(options.transformations ?? []), addAlias] };
}
