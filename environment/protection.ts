/**
 * Gives `protect` and `retainOnDelete` of an environment to its resources, and not to the components around them. If Pulumi
 * passed them down, no run could delete the empty components that a refused rename leaves. And with the language host that is
 * built from Go modules, no resource could opt out, as that host drops an explicit `false`.
 */
import * as pulumi from '@pulumi/pulumi';

type Protection = Pick<pulumi.ResourceOptions, 'protect' | 'retainOnDelete'>;

/** Returns a transformation for an environment and all below it. */
export function passProtectionDown(): pulumi.ResourceTransformation {
  const byComponent = new Map<pulumi.Resource | undefined, Protection>();
  return ({ resource, type, props, opts }) => {
    const inherited = byComponent.get(opts.parent) ?? {};
    const { protect = inherited.protect, retainOnDelete = inherited.retainOnDelete, ...others } = opts;
    const isOwnComponent = type.startsWith('swarm:') && resource instanceof pulumi.ComponentResource;
    if (!isOwnComponent) return { props, opts: { ...others, protect, retainOnDelete } };
    byComponent.set(resource, { protect, retainOnDelete });
    return { props, opts: { ...others, protect: onlyFalse(protect), retainOnDelete: onlyFalse(retainOnDelete) } };
  };
}

/** A component keeps `false`, which overrides the option of the user's own parent. */
function onlyFalse(option: boolean | undefined): false | undefined {
  return option === false ? false : undefined;
}
