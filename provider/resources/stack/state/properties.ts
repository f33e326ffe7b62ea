/** Inputs and outputs of the resource Stack. */
import { type StackModel } from '../../../../core/compose/model';
import { type StackInputs as StackSettings } from '../../../../core/settings/values';
import { type PropertyMap } from '../../../../core/state/values';
import { type Fingerprint } from '../../../../core/swarm/releases/fingerprint';
import { type Triggers } from '../../../../core/swarm/releases/rebalance';
import { type Checked } from '../../../run/outages/unchecked';
import { type ServiceSummary } from '../summary';
import { type Replicas } from './replicas';

export interface StackInputs extends StackSettings {
  compose: string | PropertyMap;
  /** Computed by `check` from the compose file, so that a diff can name services and keys. */
  model?: StackModel;
  /** Computed by `check`: secret values of `.env` files, each by itself, so that they are masked in messages and logs. */
  hiddenValues?: string[];
  /** Computed by `check`: the name of the guest that holds the stack. Absent for the owner's stacks. */
  guest?: string;
  /** Computed by `check`: the guest's application that declares the stack. */
  application?: string;
  /** Computed by `check`, and changed by a refresh. Only for Pulumi's diffs: `model` has the declared counts. */
  replicas?: Replicas;
}

export interface StackOutputs extends Checked {
  clusterId: string;
  name: string;
  file: string;
  services: Record<string, ServiceSummary>;
  /** State of the services after the last deployment. */
  deployed: Record<string, Fingerprint>;
  /** Last known state of the services; absent if it equals `deployed`. */
  observed?: Record<string, Fingerprint>;
  /**
   * The networks and volumes that the last refresh has found with other settings than the compose file has, such as
   * `networks.front`. Absent if there are none.
   */
  unapplied?: string[];
  /** Names in the compose file of the services that have failed since the last successful deployment. */
  failedServices?: string[];
  /** True if the last deployment has failed before it could apply a new value of `pull`. */
  isPullPending?: true;
  /** Number of the release that `rollback` has returned to, as of the last refresh. */
  rolledBackTo?: number;
  /** Triggers for rebalancing that were already applied. */
  rebalanced?: Triggers;
  /** The entries of the record of its data, as JSON. */
  data: string;
  /** True if a refresh has found that the swarm no longer has that record. */
  isRecordMissing?: true;
  /**
   * True if the state is from a version of this package that didn't yet look for the stack's data on the nodes, or pin
   * its services there. It is set when that state is read, and never stored.
   */
  needsSurvey?: true;
  /** True if a refresh has found that its swarm is gone. The stack stays in the state for the sake of `data`. */
  isLost?: true;
  /** Key of the hashes in the names of the swarm's secrets. Absent if the stack's first deployment was killed. */
  nameKey?: string;
}

/** True if the last deployment has failed or was interrupted, which leaves `deployed` empty. */
export function hasFailedDeployment({ deployed }: Pick<StackOutputs, 'deployed'>): boolean {
  return Object.keys(deployed).length === 0;
}
