/** Inputs and outputs of the resource Node. */
export type { NodeInputs } from '../../../core/settings/values';

export interface NodeOutputs {
  clusterId: string;
  name: string;
  address: string;
  role: 'manager' | 'worker';
  /** If labels set by hand are kept, only the declared ones. */
  labels: Record<string, string>;
  availability: 'active' | 'pause' | 'drain';
  nodeId: string;
  /** State that the managers see: ready, down, disconnected or unknown. */
  state: string;
  hostname: string;
  engineVersion: string;
}
