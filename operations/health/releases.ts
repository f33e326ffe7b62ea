/** Tells of stacks that don't run what their files say. That alone isn't unhealthy. */
import { commandLine } from '../../core/command-line';
import { STACK_LABEL } from '../../core/compose/objects';
import type { ApiSwarmFile } from '../../core/docker/types';
import { grouped } from '../../core/records';
import { currentRelease, historyOf, isOfHistory } from '../../core/swarm/releases/history';

export interface ReleaseNotice {
  stack: string;
  /** `failed`: its last deployment has failed. */
  state: 'rolled back' | 'failed';
  /** Number of its current release; absent if it has none. */
  release?: number;
  commit?: string;
}

/** @param failed names of the stacks whose last deployment has failed */
export function releaseNotices(configs: readonly ApiSwarmFile[], failed: readonly string[]): ReleaseNotice[] {
  const byStack = grouped(configs.filter(isOfHistory), ({ Spec }) => Spec.Labels?.[STACK_LABEL] ?? '');
  return [...new Set([...byStack.keys(), ...failed])].sort().flatMap((stack): ReleaseNotice[] => {
    const history = historyOf(byStack.get(stack) ?? []);
    const isRolledBack = history.rolledBackTo !== undefined;
    if (!isRolledBack && !failed.includes(stack)) return [];
    const { number: release, commit } = currentRelease(history) ?? {};
    return [{ stack, state: isRolledBack ? 'rolled back' : 'failed', release, commit }];
  });
}

export function releaseNoticesText(environment: string, notices: readonly ReleaseNotice[]): string {
  const lines = notices.map(({ stack, state, release, commit }) => {
    const name = `release ${release}${commit === undefined ? '' : ` (${commit})`}`;
    const good = release === undefined ? '' : `; the last good one is ${name}`;
    return state === 'failed'
      ? `stack ${stack}: its last deployment has failed${good}`
      : `stack ${stack} is rolled back to ${name}; ${commandLine('up', environment)} deploys what the files say`;
  });
  return lines.join('\n');
}
