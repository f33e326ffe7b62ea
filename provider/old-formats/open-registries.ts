/**
 * Up to 0.5.0, the port of a registry without a login was open to everybody. Today only the nodes reach it, unless the
 * user has written a firewall rule for it. This wrapper of the resource Preflight refuses the first run that would
 * close such a port, so that the user chooses. Preflight's input `limitedPorts` lists these ports.
 */
import { changeRefusal } from '../../core/errors';
import { ruleFor } from '../../core/hosts/published-ports';
import type { PreflightInputs } from '../../core/settings/values';
import { type AnyResource, type PreviewInputs } from '../protocol/resource';
import { getResolved } from '../run/inputs';

export function withOpenRegistryCheck(resource: AnyResource): AnyResource {
  return Object.assign(Object.create(resource) as AnyResource, {
    verify: async (old, news, context) => {
      if (old.isUnnumbered)
        assertNoPortCloses(old.inputs as unknown as PreflightInputs, news as PreviewInputs<PreflightInputs>);
      await resource.verify?.(old, news, context);
    },
  } satisfies Partial<AnyResource>);
}

/** @throws StepError (`refused`) with the rule that keeps the ports open, and the rule that accepts the change */
export function assertNoPortCloses(old: PreflightInputs, news: PreviewInputs<PreflightInputs>): void {
  // If the stored inputs have `limitedPorts`, an earlier run has passed this check. The format may still be the old
  // one: Pulumi stores new inputs in every run, but only an update stores the number of the format.
  if (old.limitedPorts !== undefined) return;
  const ports = getResolved(news.limitedPorts) ?? [];
  if (ports.length === 0) return;
  const line = (from?: string): string => {
    const rules = ports.map((published) => ruleFor({ published, protocol: 'tcp' }, from));
    return `hosts: { firewall: { allow: [${rules.join(', ')}] } }`;
  };
  throw changeRefusal({
    subject: 'hosts.firewall',
    step: 'upgrading it',
    outcome: 'no machine was changed',
    cause: `anybody reaches the registry on port ${ports.join(', ')}, which has no login; from now on only the nodes would`,
    fix: `to accept that, add \`${line('members')}\`; to keep it open, \`${line()}\``,
  });
}
