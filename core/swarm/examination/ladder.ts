/**
 * The steps that the command `repair` can take, from the mildest to the most drastic ("the ladder of repairs"), and
 * their wording in the fix of a fault. repair-plan.ts chooses among them.
 */
import { commandLine } from '../../command-line';
import type { NodeStep } from './evidence';

export type RepairStep = NodeStep | 'reform';

const STEPS: Record<RepairStep, string> = {
  start: 'start Docker',
  restart: 'kill and restart Docker, and with it the node’s tasks',
  rejoin: 'discard the node’s swarm state and join again, which keeps its volumes',
  reform: 'form the swarm again, which keeps all volumes',
};

/** Returns the step in words, with the command that takes it. */
export function stepFix(step: RepairStep, environment: string): string {
  return `${STEPS[step]}: ${commandLine('repair', environment)}`;
}
