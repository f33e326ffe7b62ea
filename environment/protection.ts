/**
 * Resource transformations for an environment or application with the options `protect` or `retainOnDelete`.
 *
 * These options are moved from the package's components to the resources inside them. Pulumi's own inheritance would
 * have two faults. It would protect the components too, so no run could delete the empty ones that a refused rename
 * leaves. And with Pulumi's language host as built from Go modules, which drops an explicit `false`, no resource could
 * opt out.
 */
import * as pulumi from '@pulumi/pulumi';

type Protection = Pick<pulumi.ResourceOptions, 'protect' | 'retainOnDelete'>;

/**
 * The components that don't keep the options: those that are named after the environment, or have children that opt
 * out. Their protected children still keep them from being deleted.
 */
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
 * Returns a transformation that makes protected stacks depend on the resources of the AWS load balancer. Even a refused
 * destroy deletes every resource that no protected one depends on. And the load balancer's resources can't be protected
 * themselves, as they have to be deleted when their port is removed.
 * @param hasGuests true if all stacks count as protected, as guests make a destroy fail
 */
export function keepLoadBalancer(hasGuests: boolean): pulumi.ResourceTransformation {
  const loadBalancerResources: pulumi.Resource[] = [];
  return ({ resource, type, props, opts }) => {
    if (type.startsWith('aws:lb/')) loadBalancerResources.push(resource);
    if (type !== 'swarm:index:Stack' || (opts.protect !== true && !hasGuests)) return undefined;
    const { dependsOn } = pulumi.mergeOptions({ dependsOn: opts.dependsOn }, { dependsOn: [...loadBalancerResources] });
    return { props, opts: { ...opts, dependsOn } };
  };
}

/** A component keeps `false`, which overrides the option of the user's own parent. */
function onlyFalse(option: boolean | undefined): false | undefined {
  return option === false ? false : undefined;
}
