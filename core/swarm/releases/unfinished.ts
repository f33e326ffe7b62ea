/**
 * The record of a deployment that has left something undone. Pulumi's state has no trace of a failed build, or of a node
 * that never joined. The record is a config of the swarm, so that `status` finds it in every checkout.
 */
import type { ApiSwarmFile } from '../../docker/types';

/** Label of the record; its value is the version of the format. */
export const UNFINISHED_LABEL = 'pulumi-swarm.unfinished';
const FORMAT = '1';

/** A resource that isn't as the last deployment has declared it. */
export interface UndoneStep {
  urn: string;
  /** Why its change has failed. Absent if the change was never begun. */
  error?: string;
}

export interface UnfinishedDeployment {
  /** In the format of RFC 3339. */
  time: string;
  /** Empty if the deployment was interrupted between two steps. */
  steps: UndoneStep[];
}

export function unfinishedConfig(deployment: UnfinishedDeployment): {
  name: string;
  data: Buffer;
  labels: Record<string, string>;
} {
  return {
    // A config can't be changed, so each record has a name of its own.
    name: `${UNFINISHED_LABEL}.${Date.now()}`,
    data: Buffer.from(JSON.stringify(deployment)),
    labels: { [UNFINISHED_LABEL]: FORMAT },
  };
}

export function isUnfinishedConfig({ Spec: { Labels = {} } }: Pick<ApiSwarmFile, 'Spec'>): boolean {
  return UNFINISHED_LABEL in Labels;
}

/** Returns the newest record among these configs; undefined if there is none in a known format. */
export function unfinishedAmong(configs: readonly ApiSwarmFile[]): UnfinishedDeployment | undefined {
  const [newest] = configs
    .filter(({ Spec }) => Spec.Labels?.[UNFINISHED_LABEL] === FORMAT)
    .sort((one, other) => other.Version.Index - one.Version.Index);
  return newest && (JSON.parse(Buffer.from(newest.Spec.Data ?? '', 'base64').toString()) as UnfinishedDeployment);
}

/** Returns the record without the step of a resource that is as declared again. */
export function withoutStep(stored: UnfinishedDeployment | undefined, urn: string): UnfinishedDeployment | undefined {
  if (!stored?.steps.some((step) => step.urn === urn)) return stored;
  const steps = stored.steps.filter((step) => step.urn !== urn);
  return steps.length > 0 ? { ...stored, steps } : undefined;
}
