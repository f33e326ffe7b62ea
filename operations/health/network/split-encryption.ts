/**
 * Reports a "split": two nodes run versions of Docker that can't exchange traffic over encrypted overlay networks. It
 * needs a check of its own, as all nodes and tasks look healthy then.
 */
import { commandLine } from '../../../core/command-line';
import type { ApiNode } from '../../../core/docker/types';
import { OVERLAY_FIX } from '../../../core/swarm/causes/route';
import { nameOf } from '../../../core/swarm/nodes';
import type { SwarmSnapshot } from '../../../core/swarm/snapshot';
import { encryptedServices, engineVersionOf, sameVersionFix, splitAmong } from '../../../core/swarm/split-encryption';
import type { SwarmAccess } from '../../access/access';
import { type Investigation, onNode } from '../../access/on-node';
import type { Finding } from '../findings';

export async function readSplitFindings(
  snapshot: SwarmSnapshot,
  { onManager, machineOf, environment, signal }: Pick<SwarmAccess, 'onManager'> & Investigation,
): Promise<Finding[]> {
  const split = splitAmong(snapshot.nodes);
  if (!split) return [];
  const networks = await onManager(({ api }) => api.networks({}, { signal }));
  const services = encryptedServices(snapshot.services, networks).map(({ Spec }) => Spec.Name);
  if (services.length === 0) return [];
  const sides = split.map((node) => `${engineVersionOf(node)} (${nameOf(node)})`);
  const systemOf = (node: ApiNode): Promise<string> =>
    onNode(node, { machineOf, signal }, async ({ api }, limit) => (await api.info({ signal: limit })).OperatingSystem);
  const systems = await Promise.all(split.map((node) => systemOf(node).catch(() => '')));
  const cause = `encrypted networks pass no traffic between Docker ${sides.sort().join(' and ')}`;
  const fix = `${sameVersionFix(systems)}; if the environment file has these settings already, run: ${commandLine('up', environment, '--refresh')}`;
  return [{ severity: 'problem', code: 'split-encryption', services, cause, fix }];
}

/** Puts the findings of a split first, and drops the findings that blame a firewall for the services it cuts off. */
export function withSplit(findings: readonly Finding[], splits: readonly Finding[]): Finding[] {
  const cutOff = splits.flatMap(({ services = [] }) => services);
  const isExplained = ({ fix, services = [] }: Finding): boolean =>
    fix === OVERLAY_FIX && services.some((name) => cutOff.includes(name));
  return [...splits, ...findings.filter((finding) => !isExplained(finding))];
}
