import { knownText } from '../components/deferred';
import { checkDaemonFile } from '../core/engine/daemon-file';
import { checkSource } from '../core/engine/source';
import { type Problem } from '../core/problem';
import { mapValues } from '../core/records';
import { checkRegistries } from '../core/registries';
import { cluster as swarm } from '../core/settings/cluster';
import { checkClusterSettings } from '../core/swarm/cluster-settings';
import { checkNodes } from '../core/swarm/membership/rules';
import { checkpointProblems } from './checkpoints';
import { hostProblems } from './hosts';
import { machineProblems } from './machines';
import type { EnvironmentFile } from './schema';

/** Checks the rules that involve several keys of the file. */
export function ruleProblems(file: EnvironmentFile): Problem[] {
  // The check of `rotateUnlockKey` only refuses an explicit `autolock: false`, so the default is filled in.
  const settings = { ...file.cluster, autolock: file.cluster.autolock ?? false };
  const nodes = file.nodes.map((node) => ({
    ...node,
    address: knownText(node.address),
    // The key of an output can be checked now; the provider checks its value.
    labels: mapValues(node.labels, (value) => knownText(value) ?? ''),
  }));
  return [
    ...checkNodes(nodes),
    ...checkClusterSettings(settings, (setting) => `cluster.${setting}`),
    ...(file.engine.source ? checkSource(file.engine.source, 'engine.source') : []),
    ...checkRegistries(file.registries, insecureRegistries(file), 'registries'),
    ...daemonProblems(file),
    ...checkpointProblems(file),
    ...hostProblems(file),
    ...machineProblems(file),
  ];
}

function daemonProblems({ engine, cluster, nodes }: EnvironmentFile): Problem[] {
  const overlayPools = cluster.defaultAddressPools ?? swarm.echoed.defaultAddressPools.default;
  const addresses = nodes.flatMap(({ address }) => knownText(address) ?? []);
  return engine.daemon ? checkDaemonFile(engine.daemon, 'engine.daemon', { overlayPools, addresses }) : [];
}

function insecureRegistries({ engine }: EnvironmentFile): string[] {
  const listed = engine.daemon?.['insecure-registries'];
  return Array.isArray(listed) ? listed.filter((host) => typeof host === 'string') : [];
}
