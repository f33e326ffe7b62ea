/**
 * Finds the networks and volumes whose settings differ from the compose file, before a deployment replaces them
 * (replace.ts): in the swarm for a refresh, and in the state for a preview.
 */
import { uses } from '../../../core/compose/diff/describe';
import type { StackModel } from '../../../core/compose/model';
import { networkName } from '../../../core/compose/swarm-spec';
import { StepError } from '../../../core/errors';
import { ownValue } from '../../../core/records';
import { joinCauses } from '../../../core/swarm/cause';
import type { DataEntry } from '../../../core/swarm/data/record';
import { mountsIn, policyOf } from '../../../core/swarm/data/volumes/local';
import {
  declaredVolumes,
  describeOwnFiles,
  findOutdatedCopies,
  hasOptions,
} from '../../../core/swarm/data/volumes/options';
import { changedNetworks, differsFromFile } from '../../../core/swarm/releases/network-settings';
import { MASK } from '../../../core/text/mask';
import type { ConnectedMachine } from '../../../operations/access/access';
import { stackFilter, viewStack } from '../../../operations/access/services';
import { NodeReader } from '../../../operations/data/reader';
import type { Existing, OperationContext, PreviewInputs } from '../../protocol/resource';
import { getResolved, isResolved, withUnknownTexts } from '../../run/inputs';
import { machinesInRefresh } from '../../run/node-access';
import type { RunParts } from '../../run/run';
import { knownModel } from './downtime';
import { networkKey } from './state/observe';
import type { StackInputs, StackOutputs } from './state/properties';

export type RefreshingRun = RunParts<'access' | 'checked' | 'environment' | 'storedNodes'>;

type ExistingStack = Existing<StackInputs, StackOutputs>;

/**
 * Returns paths in the compose file, such as `networks.front` and `volumes.data`. Volumes are compared on the nodes that
 * have tasks with them.
 */
export async function findUnapplied(
  name: string,
  inputs: StackInputs,
  { api }: ConnectedMachine,
  run: RefreshingRun,
  context: OperationContext,
): Promise<string[]> {
  const { model } = inputs;
  if (!model) return [];
  const { signal } = context;
  const changed = changedNetworks({ name, model }, await api.networks(stackFilter(name), { signal }));
  const networks = networksByKey(name, model).filter(([, network]) => changed.some(({ Name }) => Name === network));
  const paths = networks.map(([key]) => `networks.${key}`);
  const declared = declaredVolumes(name, model);
  if (declared.length === 0) return paths;
  const { nodes, tasks } = await viewStack(api, name, signal);
  const withVolumes = tasks.filter(({ Spec }) =>
    mountsIn({ TaskTemplate: Spec }).some(({ Source }) => declared.some((one) => one.name === Source)),
  );
  const reader = new NodeReader(machinesInRefresh(run, inputs, context), signal);
  await reader.readDisks(
    nodes.filter(({ ID }) => withVolumes.some(({ NodeID }) => NodeID === ID)),
    [],
  );
  const outdated = findOutdatedCopies(declared, nodes, reader.disks);
  return [...paths, ...new Set(outdated.map(({ declared: { key } }) => `volumes.${key}`))];
}

/** Returns the lines of a preview for the networks that get replaced, and for what a refresh has found. */
export function replacementLines(
  news: PreviewInputs<StackInputs>,
  old: ExistingStack,
  isSecret: (keys: readonly string[]) => boolean,
): string[] {
  const model = knownModel(news, old);
  if (!model) return [];
  const { name, deployed, observed = deployed, unapplied = [] } = old.outputs;
  const sites = withUnknownTexts(news.sites) ?? {};
  const lineFor = (section: 'networks' | 'volumes', key: string): string => {
    const subject = `the ${section.slice(0, -1)} ${isSecret([section, key]) ? MASK : key}`;
    const users = Object.keys(model.services).filter((service) => uses(model.services[service], section, key));
    const urls = users.flatMap((service) => ownValue(sites, service) ?? []);
    const paused = users.some((service) => isSecret(['services', service, section])) ? [MASK] : [...urls, ...users];
    return `pauses ${paused.join(', ')} and any other service with ${subject}, which differs from the compose file and is replaced`;
  };
  const networks = networksByKey(name, model).filter(([key, network]) => {
    const found = ownValue(observed, networkKey({ Name: network }));
    if (!found) return unapplied.includes(`networks.${key}`);
    return differsFromFile(network, found, { name, model, previous: old.inputs.model });
  });
  const volumes = unapplied.filter((path) => path.startsWith('volumes.')).map((path) => path.slice('volumes.'.length));
  return [...networks.map(([key]) => lineFor('networks', key)), ...volumes.map((key) => lineFor('volumes', key))];
}

/** @throws StepError if a plain volume that had files at the last deployment gets a driver or options */
export function assertVolumesReplaceable(news: PreviewInputs<StackInputs>, old: ExistingStack): void {
  const [before, after] = [old.inputs.model, knownModel(news, old)];
  if (!before || !after || !isResolved(news.volumes)) return;
  const { name: stack, data } = old.outputs;
  const plain = declaredVolumes(stack, before).filter(({ mount }) => !hasOptions(mount));
  const causes = declaredVolumes(stack, after).flatMap((declared) => {
    const { name, mount } = declared;
    const getsOptions = hasOptions(mount) && plain.some((one) => one.name === name);
    if (!getsOptions || policyOf(name, getResolved(news.volumes)) === 'disposable') return [];
    // Only a local volume gets a marker.
    const entry = (JSON.parse(data) as DataEntry[]).find((one) => one.source === name && one.isMarked && one.hadFiles);
    if (!entry) return [];
    return describeOwnFiles(`the volume ${name} on ${entry.nodes.map((node) => node.name).join(', ')}`, declared);
  });
  if (causes.length > 0) throw new StepError({ subject: `stack ${stack}`, step: 'checking it', ...joinCauses(causes) });
}

/** Lists the key of each network in the compose file, with its name in the swarm. */
function networksByKey(stack: string, { networks = {} }: Partial<StackModel>): [key: string, name: string][] {
  return Object.entries(networks).map(([key, network]) => [key, networkName(stack, key, network)]);
}
