/** Takes a step of the ladder of repairs (core/swarm/examination/ladder.ts) on one machine. No step touches a volume. */
import dataRootScript from '../../core/engine/data-root.sh';
import leftoverInterfacesScript from '../../core/engine/leftover-interfaces.sh';
import { scriptCall } from '../../core/ssh/script';
import type { SshConnection } from '../../core/ssh/session';
import type { RepairStep } from '../../core/swarm/examination/ladder';
import repairScript from './repair.sh';

/** Needs the variable STEP. */
export const REPAIR_SCRIPT: string = dataRootScript + leftoverInterfacesScript + repairScript;

/** After `rejoin` and `reform`, a run of Pulumi has to do the rest. */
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
