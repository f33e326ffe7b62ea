/** Keeps the resources of a renamed environment. */
import * as pulumi from '@pulumi/pulumi';
import type { ParsedEnvironment } from '../config';
import { traitsOf } from '../config/machines/kinds';
import { Agreements } from '../core/agreements';
import { isRecord } from '../core/records';

/**
 * Returns a transformation that gives each resource an alias for each former name of its environment. Pulumi derives one only
 * if a resource's name begins with its parent's, and no longer once a refused run has stored the parent's new name.
 */
export function followRenames(
  environment: Pick<ParsedEnvironment, 'name' | 'nodes'>,
  { aliases = [] }: pulumi.ComponentResourceOptions,
): pulumi.ResourceTransformation {
  const { name } = environment;
  const names: unknown[] = [
    ...aliases.filter(isRecord).map((alias) => (alias as pulumi.Alias).name),
    formerStackName(environment),
  ];
  const formerNames = names.filter((former) => typeof former === 'string').filter((former) => former !== name);
  return ({ name: resource, props, opts }) => {
    const isNamedAfterIt = resource === name || resource.startsWith(`${name}-`);
    if (!isNamedAfterIt || formerNames.length === 0) return undefined;
    const added = formerNames.map((former) => ({ name: former + resource.slice(name.length) }));
    return { props, opts: { ...opts, aliases: [...(opts.aliases ?? []), ...added] } };
  };
}

/** The run after `pulumi stack rename` has the former name in `SWARM_TAKE_FROM`. */
function formerStackName({ name, nodes }: Pick<ParsedEnvironment, 'name' | 'nodes'>): string | undefined {
  if (name !== pulumi.getStack()) return undefined;
  // Machines that the program creates are named after the environment too, and no alias would keep them.
  if (nodes.some(({ machine }) => traitsOf(machine.kind).isCreated)) return undefined;
  return new Agreements(name, process.env).takeFrom?.split('/')[1];
}
