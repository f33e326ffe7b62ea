/**
 * Gives `protect` and `retainOnDelete` of an environment to its resources, and not to the components around them. If Pulumi
 * passed them down, no run could delete the empty components that a refused rename leaves. And with the language host that is
 * built from Go modules, no resource could opt out, as that host drops an explicit `false`.
 */
import * as pulumi from '@pulumi/pulumi';

type Protection = Pick<pulumi.ResourceOptions, 'protect' | 'retainOnDelete'>;

/** The components that are named after the environment, or have children that opt out. Their other children keep them. */
const GROUPS =
  /^swarm:(index:(Named)?Environment|index:Application|swarm:Swarm|hosts:Host|stacks:ComposeStack|machines:Aws\w*)$/;

/** Returns a transformation for an environment and all below it. */
export function passProtectionDown(): pulumi.ResourceTransformation {
  const byComponent = new Map<pulumi.Resource | undefined, Protection>();
  return ({ resource, type, props, opts }) => {
    const inherited = byComponent.get(opts.parent) ?? {};
    const { protect = inherited.protect, retainOnDelete = inherited.retainOnDelete, ...others } = opts;
    if (!GROUPS.test(type)) return { props, opts: { ...others, protect, retainOnDelete } };
    byComponent.set(resource, { protect, retainOnDelete });
    return { props, opts: { ...others, protect: onlyFalse(protect), retainOnDelete: onlyFalse(retainOnDelete) } };
  };
}

/**
 * Returns a transformation that lets protected stacks depend on the parts of a load balancer. These can't be protected, as they
 * go with their port, and even a refused destroy deletes all that no protected resource needs.
 * @param hasGuests true if all stacks count as protected, as guests make a destroy fail
 */
export function keepLoadBalancer(hasGuests: boolean): pulumi.ResourceTransformation {
  const parts: pulumi.Resource[] = [];
  return ({ resource, type, props, opts }) => {
    if (type.startsWith('aws:lb/')) parts.push(resource);
    if (type !== 'swarm:index:Stack' || (opts.protect !== true && !hasGuests)) return undefined;
    const { dependsOn } = pulumi.mergeOptions({ dependsOn: opts.dependsOn }, { dependsOn: [...parts] });
    return { props, opts: { ...opts, dependsOn } };
  };
}

/** A component keeps `false`, which overrides the option of the user's own parent. */
function onlyFalse(option: boolean | undefined): false | undefined {
  return option === false ? false : undefined;
}
