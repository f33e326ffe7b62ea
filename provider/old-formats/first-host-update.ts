/**
 * Wraps the resource Host, so that the first run on the state of an earlier release succeeds while a machine is down.
 * If only the upgrade makes Pulumi create or update the Host, an unreachable machine is marked as unchecked, and a
 * later run sets it up.
 */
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
    // State format 1 had no Host: a command set the machines up. So a new Host may wait if its machine has passed
    // preflight in an earlier run. If that machine is in no swarm yet, its Engine fails the run.
    create: async (inputs, context) => {
      const { name } = inputs;
      if (run.environment.hasPassedEarlier(name) && (await isUnreachable(run, inputs, HOST_NOT_CHECKED, context)))
        return { id: name, outputs: { name, found: {}, isUnchecked: true } };
      return host.create(inputs, context);
    },
    // Up to 0.5.0, a host had a firewall only on request, so the upgrade adds the firewall's package to its inputs.
    // That change may wait, like news about the other hosts and a check that is still due.
    update: async (old, inputs, context) => {
      if (!old.isUnnumbered || !gainsOnlyFirewallPackage(old.inputs, inputs)) return host.update(old, inputs, context);
      const changes = Object.keys(host.diff(old, inputs, context).changes);
      const canWait = changes.every((path) => ['packages', OTHER_HOSTS, UNCHECKED].includes(path));
      if (canWait && (await isUnreachable(run, inputs, HOST_NOT_CHECKED, context)))
        return { ...old.outputs, isUnchecked: true };
      return host.update(old, inputs, context);
    },
  } satisfies Partial<HostResource>);
}

/** True if the firewall's package is the only new one. The machine has it already, as Docker has installed it. */
function gainsOnlyFirewallPackage(old: HostInputs, { packages = [] }: HostInputs): boolean {
  const added = packages.filter((name) => !old.packages?.includes(name));
  return added.length === 1 && added[0] === FIREWALL_PACKAGE;
}
