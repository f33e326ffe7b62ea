/** Refuses a release whose settings would lose or damage data. A service is only judged when it changes. */
import type { ServiceSpec } from '../../docker/types';
import { type Cause, joinCauses } from '../cause';
import { type Inventory, workloadOf } from '../data/inventory';
import type { Ruling, StackData } from '../data/refusals';
import { describeChangingHostname, describeSecondWriter, describeUnmountedRows } from '../data/risks';
import { describeHiddenFiles, describeUnsharedFiles } from '../data/undecided';
import { defaultHostname, hostnameOf } from '../services/hostnames';
import type { WantedRelease } from './wanted';

export function ruleOnRisks(
  { purpose, attempted }: WantedRelease,
  touched: ReadonlySet<string>,
  { plan, inventory, hiddenFiles = [] }: StackData,
): Ruling {
  const changing = plan.specs.filter(({ Name }) => touched.has(Name));
  const risks = changing.flatMap((spec) => risksOf(spec, inventory));
  // The answers to these are in the user's files, which only a deployment reads.
  if (purpose.kind === 'deployment') {
    risks.push(...changing.flatMap((spec) => describeUnsharedFiles(spec, inventory)));
    risks.push(...hiddenFiles.map((volume) => describeHiddenFiles(volume, inventory.record.stack)));
  }
  return { refusal: risks.length > 0 ? { ...attempted, ...joinCauses(risks) } : undefined, notices: [] };
}

function risksOf(spec: ServiceSpec, inventory: Inventory): Cause[] {
  const workload = workloadOf(spec, inventory);
  const hostname = hostnameOf(spec);
  return [
    describeSecondWriter(workload, inventory.record.policies),
    describeUnmountedRows(workload, inventory),
    // Whoever writes a host name has chosen the folder.
    hostname === defaultHostname(spec) ? describeChangingHostname(spec.Name, hostname, inventory) : undefined,
  ].filter((risk) => risk !== undefined);
}
