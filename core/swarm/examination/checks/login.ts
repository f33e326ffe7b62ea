/**
 * Does the login over SSH work? If not, the fault depends on why: the machine refuses the login or has another host
 * key; it doesn't answer, and isn't Ready in the swarm either; or it is Ready, and only SSH doesn't answer.
 */
import { commandLine, page } from '../../../command-line';
import type { Check, Evidence, Surroundings } from '../evidence';

export const login: Check = {
  judge(machine, surroundings) {
    const { loginFailure } = machine.answers;
    if (!loginFailure) return undefined;
    const { code, cause, fix = `see ${page('troubleshooting.md#connection')}` } = loginFailure;
    if (code === 'host-key' || code === 'login' || code === 'credentials')
      return { cause: `the login over SSH fails: ${cause}`, fix };
    if (machine.inSwarm !== 'ready')
      return { cause: 'the machine doesn’t answer over SSH', fix: startOrRemove(machine, surroundings) };
    return {
      cause: `is Ready in the swarm, but doesn’t answer over SSH (${cause})`,
      fix:
        'if it has just failed, it will be down within 30 s; otherwise look at its console for a high load, ' +
        'a stopped sshd, a firewall, a changed address, a failed disk or a full conntrack table',
    };
  },
};

function startOrRemove(lost: Evidence, { environment, machines }: Surroundings): string {
  // Without a leader, `up` can't remove a node, so that isn't offered. A separate finding explains the lost quorum.
  if (lost.inSwarm === 'no leader')
    return 'start the machine; if it runs, it may only be overloaded, so try again later';
  const edits = [`take it out of Pulumi.${environment}.yaml`, ...roleChange(lost, machines)].join(', ');
  return `start the machine; if it is lost for good, ${edits}, and run: ${commandLine('up', environment)}`;
}

/**
 * Returns the edit that keeps the number of managers odd when a lost manager is removed: promote a Ready worker, or, if
 * there is none, demote a Ready manager.
 */
function roleChange(lost: Evidence, machines: readonly Evidence[]): string[] {
  if (!lost.isManager) return [];
  const ready = machines.filter(({ inSwarm }) => inSwarm === 'ready');
  const worker = ready.find(({ isManager }) => !isManager);
  if (worker) return [`give ${worker.name} \`role: manager\``];
  return ready.slice(-1).map(({ name }) => `give ${name} \`role: worker\``);
}
