/** Reports encrypted networks that the nodes' versions of Docker have split. All nodes and tasks look healthy then. */
import { nameOf } from '../../../core/swarm/membership/nodes';
import { type SwarmSnapshot } from '../../../core/swarm/services/replicas';
import { encryptedServices, engineVersionOf, SAME_VERSION_FIX, splitAmong } from '../../../core/swarm/split-encryption';
import { type SwarmAccess } from '../../access/access';
import { type Finding } from '../findings';
import { type Health } from '../verdict';

export async function readSplitFindings(
  snapshot: SwarmSnapshot,
  { onManager, signal }: Pick<SwarmAccess, 'onManager' | 'signal'>,
): Promise<Finding[]> {
  const sides = splitAmong(snapshot.nodes)?.map((node) => `${engineVersionOf(node)} (${nameOf(node)})`);
  if (!sides) return [];
  const networks = await onManager(({ api }) => api.networks({}, { signal }));
  const services = encryptedServices(snapshot.services, networks).map(({ Spec }) => Spec.Name);
  if (services.length === 0) return [];
  const message = `encrypted networks pass no traffic between Docker ${sides.sort().join(' and ')}`;
  const fix = `${SAME_VERSION_FIX}; if the environment file has these settings already, run up with --refresh`;
  return [{ severity: 'problem', kind: 'machine', services, message, fix }];
}

/** Puts a split first, in place of the findings about ports and sites that it explains: they would blame a firewall. */
export function withSplit(health: Health, splits: readonly Finding[]): Health {
  if (splits.length === 0) return health;
  const cutOff = splits.flatMap(({ services = [] }) => services);
  const isExplained = ({ kind, services = [] }: Finding): boolean =>
    ['port', 'site'].includes(kind) && services.some((name) => cutOff.includes(name));
  return {
    ...health,
    isHealthy: false,
    findings: [...splits, ...health.findings.filter((finding) => !isExplained(finding))],
  };
}
