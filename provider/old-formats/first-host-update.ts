/** Lets the first run on a state of an earlier release succeed while one of its machines is down. */
import { FIREWALL_PACKAGE } from '../../core/hosts/firewalls';
import type { AnyResource, Resource } from '../protocol/resource';
import { OTHER_HOSTS } from '../resources/host/diff';
import type { HostInputs, HostOutputs } from '../resources/host/properties';
import { HOST_NOT_CHECKED } from '../resources/host/resource';
import { UNCHECKED } from '../run/outages/unchecked';
import { isUnreachable } from '../run/outages/unreachable';
import type { Run } from '../run/run';

type HostResource = Resource<HostInputs, HostOutputs>;

export function withFirstHostUpdate(resource: AnyResource, run: Run): AnyResource {
  const host = resource as unknown as HostResource;
  return Object.assign(Object.create(resource) as AnyResource, {
    // Format 1 had no Host, and set machines up with a command. If such a machine is in no swarm yet, its Engine fails.
    create: async (inputs, context) => {
      const { name } = inputs;
      if (run.environment.hasPassedEarlier(name) && (await isUnreachable(run, inputs, HOST_NOT_CHECKED, context)))
        return { id: name, outputs: { name, found: {}, isUnchecked: true } };
      return host.create(inputs, context);
    },
    // Up to 0.5.0, a host had a firewall only on request.
    update: async (old, inputs, context) => {
      if (!old.isOldFormat || !gainsOnlyFirewallPackage(old.inputs, inputs)) return host.update(old, inputs, context);
      const changes = Object.keys(host.diff(old, inputs, context).changes);
      const canWait = changes.every((path) => ['packages', OTHER_HOSTS, UNCHECKED].includes(path));
      if (canWait && (await isUnreachable(run, inputs, HOST_NOT_CHECKED, context)))
        return { ...old.outputs, isUnchecked: true };
      return host.update(old, inputs, context);
    },
  } satisfies Partial<HostResource>);
}

/** Docker has brought that package along anyway. */
function gainsOnlyFirewallPackage(old: HostInputs, { packages = [] }: HostInputs): boolean {
  const added = packages.filter((name) => !old.packages?.includes(name));
  return added.length === 1 && added[0] === FIREWALL_PACKAGE;
}
