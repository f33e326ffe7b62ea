/**
 * Applies the Cluster's setting `encryptNetworks`. The setting is stored as a label of the swarm. Docker can't change
 * an existing network, so the networks that differ from the setting are replaced, which pauses their services
 * (replace-networks.ts).
 */
import { type ApiNetwork, type SwarmSpec } from '../../../core/docker/types';
import { messageOf, StepError } from '../../../core/errors';
import { isPublicAddress } from '../../../core/ip-addresses';
import { UNKNOWN, type Unknown } from '../../../core/state/values';
import {
  differsFromSetting,
  encryptsNetworks,
  externalNetworkWarning,
  isUnencrypted,
  PAUSE,
  plainTextWarning,
  replacementOf,
  withEncryptionSetting,
} from '../../../core/swarm/encryption';
import { isOfStacks, networksToReplace, recordOf, servicesOn } from '../../../core/swarm/releases/network-change';
import type { SwarmSnapshot } from '../../../core/swarm/snapshot';
import { stackOf } from '../../../core/swarm/specs';
import { assertNoDowntime } from '../../../core/swarm/takeover/encryption';
import { type RunOnManager } from '../../../operations/access/access';
import { withDefaultLimits } from '../../../operations/access/limits';
import { waitForNodeStates } from '../../../operations/access/nodes';
import { readSwarm } from '../../../operations/access/services';
import { guardServices } from '../../../operations/data/guard';
import {
  type Diff,
  type Existing,
  IncompleteError,
  type OperationContext,
  type PreviewInputs,
} from '../../protocol/resource';
import { getResolved, valueDiff } from '../../run/inputs';
import { dataAccess } from '../../run/node-access';
import { type RunParts } from '../../run/run';
import { StoredStacks } from '../stack/state/stored-stacks';
import { type ClusterInputs, type ClusterOutputs } from './properties';
import { findObstacles, NetworkReplacement } from './replace-networks';

type ExistingCluster = Existing<ClusterInputs, ClusterOutputs>;
type Wanted = PreviewInputs<ClusterInputs>['encryptNetworks'];

/** Returns the setting to apply. If `encryptNetworks` isn't declared, the swarm keeps its current setting. */
function settingOf<Given extends Wanted>(declared: Given, { outputs }: ExistingCluster): Given | boolean {
  return declared ?? outputs.encryptNetworks === true;
}

/** Predicts the output `encryptNetworks` for a preview. Like the real output, it is undefined instead of false. */
export function expectedEncryption(
  { encryptNetworks: declared, managers }: PreviewInputs<ClusterInputs>,
  old: ExistingCluster | undefined,
): Exclude<Wanted, false> {
  const wanted = old ? settingOf(declared, old) : (declared ?? expectedDefault(managers));
  return wanted === false ? undefined : wanted;
}

/**
 * Predicts the default for a new swarm: it is encrypted if it has a public address. A preview knows only the addresses
 * of the managers.
 */
function expectedDefault(managers: PreviewInputs<ClusterInputs>['managers']): boolean | Unknown {
  if (managers === UNKNOWN) return UNKNOWN;
  const addresses = managers.map((manager) => (manager === UNKNOWN ? manager : manager.address));
  return addresses.every((address) => typeof address === 'string') ? addresses.some(isPublicAddress) : UNKNOWN;
}

/** Warns if a swarm that was formed without encryption has public addresses, unless the user has chosen that. */
export function warnOfPlainText(
  { environment }: RunParts<'environment'>,
  declared: Wanted,
  { encryptNetworks }: ClusterOutputs,
  { warn }: Pick<OperationContext, 'warn'>,
): void {
  if (declared !== undefined || encryptNetworks) return;
  const warning = plainTextWarning(getResolved(environment.members) ?? []);
  if (warning !== undefined) warn(warning);
}

export function encryptionDiff(old: ExistingCluster, declared: Wanted): Diff['changes'] {
  const { encryptNetworks = false, networksToReplace: differing } = old.outputs;
  return {
    ...(declared !== undefined && valueDiff('encryptNetworks', encryptNetworks, declared)),
    ...(differing && { networksToReplace: { kind: 'delete', input: false } }),
  };
}

/** Describes the changes of {@link encryptionDiff}. */
export function encryptionLines(old: ExistingCluster, declared: Wanted): string[] {
  const { encryptNetworks: current = false, networksToReplace: differing } = old.outputs;
  if (declared !== undefined && declared !== current) {
    const [before, after] = [current, declared].map((value) => (typeof value === 'boolean' ? value : '[unknown]'));
    return [`encryptNetworks: ${before} => ${after}; ${PAUSE}`];
  }
  if (!differing) return [];
  const names = differing.join(', ');
  return [`networks to ${current ? 'encrypt' : 'decrypt'}: ${names}; their services pause, and their jobs run again`];
}

export class Encryption {
  constructor(
    private readonly run: RunParts<'access' | 'checked' | 'environment' | 'firstContact' | 'state'>,
    private readonly stored = new StoredStacks(run.state),
  ) {}

  /** Warns in a preview which stacks a change of the setting will pause. */
  async announce(old: ExistingCluster, declared: Wanted, context: OperationContext): Promise<void> {
    if (!('encryptNetworks' in encryptionDiff(old, declared))) return;
    // If the state can't be read, the preview still says that all stacks pause.
    const stacks = await this.stored.namesIn(context.urn, old.outputs.clusterId).catch((): string[] => []);
    if (stacks.length > 0)
      context.warn(`stacks that pause while their networks are replaced: ${stacks.sort().join(', ')}`);
  }

  /**
   * Applies the setting to a swarm that is new to the environment.
   * @throws StepError if that would pause a service
   */
  async create(inputs: ClusterInputs, context: OperationContext): Promise<void> {
    const { onManager, replacement } = this.workOn(inputs, context);
    const { spec, networks } = await readNetworks(onManager, context);
    await replacement.finishInterrupted(spec);
    // Without a declared setting, the swarm's label decides. form.ts has set it if a new swarm is to be encrypted.
    if (inputs.encryptNetworks === undefined && !encryptsNetworks(spec)) return;
    const wanted = inputs.encryptNetworks ?? true;
    const snapshot = await readSwarm(onManager, context);
    const stacks = Object.keys(this.run.firstContact.intent?.stacks ?? {});
    assertNoDowntime({ ...snapshot, networks }, wanted, stacks, inputs.name);
    const change = await this.plan(inputs, wanted, stacks, context);
    await change.apply();
  }

  /** @throws StepError before any change if the networks can't be replaced now */
  async update(old: ExistingCluster, inputs: ClusterInputs, context: OperationContext): Promise<void> {
    const { clusterId } = old.outputs;
    const swarm = { ...inputs, clusterId };
    const { onManager, replacement } = this.workOn(swarm, context);
    const { Spec } = await onManager(({ api }) => api.swarmInspect({ signal: context.signal }));
    await replacement.finishInterrupted(Spec);
    if (Object.keys(encryptionDiff(old, inputs.encryptNetworks)).length === 0) return;
    const wanted = settingOf(inputs.encryptNetworks, old) === true;
    const change = await this.plan(swarm, wanted, await this.stored.namesIn(context.urn, clusterId), context);
    await change.apply().catch((error: unknown) => {
      // The next run has to check the networks, even if the file is changed back.
      const outputs = { ...old.outputs, encryptNetworks: wanted || undefined, networksToReplace: change.networks };
      throw new IncompleteError(clusterId, outputs, error as Error);
    });
  }

  /** Returns the setting of a swarm, and the networks that differ from it or whose replacement was interrupted. */
  async observe(
    { ID, Spec }: { ID: string; Spec: SwarmSpec },
    networks: readonly ApiNetwork[],
    context: OperationContext,
  ): Promise<Pick<ClusterOutputs, 'encryptNetworks' | 'networksToReplace'>> {
    const isOn = encryptsNetworks(Spec);
    // Reading the state takes time, so the state is only read if a stack's network differs from the setting.
    const needsState = networks.some((network) => stackOf(network) !== undefined && differsFromSetting(network, isOn));
    const stacks = !needsState
      ? []
      : await this.stored.namesIn(context.urn, ID).catch((error: unknown) => {
          context.warn(`could not check whether the stacks’ networks match encryptNetworks: ${messageOf(error)}`);
          return [];
        });
    const differing = [...networksToReplace(networks, isOn, stacks), ...(recordOf(Spec)?.networks ?? [])];
    const names = [...new Set(differing.map(({ Name }) => Name))].sort();
    return { encryptNetworks: isOn || undefined, networksToReplace: names.length > 0 ? names : undefined };
  }

  /**
   * Finds the networks to replace, and warns of unencrypted networks that the stacks use but don't own. Changes
   * nothing.
   * @param stacks names of the environment's stacks
   * @returns the names of the networks to replace, and the function that applies the change
   * @throws StepError if they can't be replaced now
   */
  private async plan(
    swarm: ClusterInputs,
    isOn: boolean,
    stacks: readonly string[],
    context: OperationContext,
  ): Promise<{ networks: string[]; apply: () => Promise<void> }> {
    const { onManager, replacement } = this.workOn(swarm, context);
    const { spec, networks } = await readNetworks(onManager, context);
    const old = networksToReplace(networks, isOn, stacks);
    if (old.length > 0) await waitForNodeStates(onManager, swarm, context);
    const snapshot = await readSwarm(onManager, context);
    const withSetting = (current: SwarmSpec): SwarmSpec => withEncryptionSetting(current, isOn);
    if (old.length > 0) await assertReplaceable(swarm.name, old, { snapshot, stacks }, onManager, context);
    const ownServices = snapshot.services.filter(({ Spec }) => isOfStacks(Spec, stacks));
    const external = networks.filter(
      (network) => !old.includes(network) && isUnencrypted(network) && servicesOn([network], ownServices).length > 0,
    );
    if (isOn) for (const network of external) context.warn(externalNetworkWarning(network));
    const apply = async (): Promise<void> => {
      const successors = old.map((network) => replacementOf(network, isOn));
      if (old.length > 0) {
        await guardServices(
          (service) => servicesOn(old, [service]).length > 0,
          dataAccess(this.run, swarm, context),
          context,
        );
        const now = await readSwarm(onManager, context);
        const services = servicesOn(old, now.services);
        await replacement.replace({ old, networks: successors, services, changeSwarm: withSetting }, now);
      } else if (encryptsNetworks(spec) !== isOn) await replacement.changeSwarm(withSetting);
    };
    return { networks: old.map(({ Name }) => Name).sort(), apply };
  }

  private workOn(
    swarm: ClusterInputs,
    context: OperationContext,
  ): { onManager: RunOnManager; replacement: NetworkReplacement } {
    const onManager: RunOnManager = (work) => this.run.access.onManager(swarm, context, work);
    const limitSeconds = withDefaultLimits(swarm.limits).readySeconds;
    return { onManager, replacement: new NetworkReplacement(onManager, { name: swarm.name, limitSeconds }, context) };
  }
}

function readNetworks(
  onManager: RunOnManager,
  { signal }: OperationContext,
): Promise<{ spec: SwarmSpec; networks: ApiNetwork[] }> {
  return onManager(async ({ api }) => {
    const [{ Spec }, networks] = await Promise.all([
      api.swarmInspect({ signal }),
      api.networks({ scope: ['swarm'] }, { signal }),
    ]);
    return { spec: Spec, networks };
  });
}

async function assertReplaceable(
  swarm: string,
  networks: readonly ApiNetwork[],
  { snapshot, stacks }: { snapshot: SwarmSnapshot; stacks: readonly string[] },
  onManager: RunOnManager,
  { signal }: OperationContext,
): Promise<void> {
  const obstacles = await findObstacles({ networks }, snapshot, stacks, onManager, signal);
  if (obstacles.length === 0) return;
  throw new StepError({
    subject: swarm,
    step: 'replacing networks for encryptNetworks',
    outcome: 'none was changed',
    cause: obstacles.map(({ cause }) => cause).join('\n'),
    fix: [...obstacles.map(({ fix }) => fix), 'then run it again'].join('\n'),
  });
}
