/**
 * Runs one repair step on one machine. The steps grow in severity, from starting Docker to forming the swarm again
 * (core/swarm/examination/ladder.ts). No step touches a volume.
 */
import dataRootScript from '../../core/engine/data-root.sh';
import leftoverInterfacesScript from '../../core/engine/leftover-interfaces.sh';
import { scriptCall } from '../../core/ssh/script';
import type { SshConnection } from '../../core/ssh/session';
import type { RepairStep } from '../../core/swarm/examination/ladder';
import repairScript from './repair.sh';

/** Needs the variable STEP. */
export const REPAIR_SCRIPT: string = dataRootScript + leftoverInterfacesScript + repairScript;

/**
 * For each step, the script's variable STEP and the text for messages. `rejoin` and `reform` only discard the machine's
 * swarm state here; a run of Pulumi then has to join the node, or form the swarm.
 */
export const MACHINE_STEPS: Record<RepairStep, { STEP: string; doing: string }> = {
  start: { STEP: 'start', doing: 'starting Docker' },
  restart: { STEP: 'restart', doing: 'killing and restarting Docker' },
  rejoin: { STEP: 'discard', doing: 'discarding its swarm state' },
  reform: { STEP: 'discard', doing: 'discarding its swarm state' },
};

/** @throws StepError */
export async function takeStep(
  ssh: SshConnection,
  step: RepairStep,
  timeoutSeconds: number,
  signal: AbortSignal,
): Promise<void> {
  const { STEP, doing } = MACHINE_STEPS[step];
  const { command, stdin } = scriptCall({ shell: 'sh', text: REPAIR_SCRIPT, variables: { STEP } });
  await ssh.run(doing, command, { stdin, timeoutSeconds, signal });
}
