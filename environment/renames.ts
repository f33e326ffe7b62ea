/** Lets an environment keep its resources when it is renamed, by an alias of its component or `pulumi stack rename`. */
import * as pulumi from '@pulumi/pulumi';
import type { ParsedEnvironment } from '../config';
import { traitsOf } from '../config/machines/kinds';
import { Agreements } from '../core/agreements';
import { isRecord } from '../core/records';

/**
 * Returns a transformation that adds aliases to the resources that are named after the environment. After a rename from
 * `staging` to `test`, the resource `test-swarm` gets the alias `staging-swarm`. Pulumi derives such an alias only if a
 * resource's name begins with its parent's, and not at all once a refused run has stored the parent's new name.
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

/** Returns the name from before `pulumi stack rename`, which the user passes as `SWARM_TAKE_FROM=project/name`. */
function formerStackName({ name, nodes }: Pick<ParsedEnvironment, 'name' | 'nodes'>): string | undefined {
  if (name !== pulumi.getStack()) return undefined;
  // Machines that the program creates are named after the environment too, and no alias would keep them.
  if (nodes.some(({ machine }) => traitsOf(machine.kind).isCreated)) return undefined;
  return new Agreements(name, process.env).takeFrom?.split('/')[1];
}
