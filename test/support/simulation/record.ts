/** Records all requested changes of a swarm, and detects those that are dangerous. */
import { type NodeSpec } from '../../../core/docker/types';
import { type SimulatedMachine } from './machines/machine';
import { type Member } from './docker/member';
import { type SimulatedSwarm } from './docker/swarm';

/** A request that changes the nodes of a swarm or their specs, whether it succeeds or not. */
export type Step =
  | { kind: 'init'; machine: SimulatedMachine }
  | { kind: 'join'; machine: SimulatedMachine; swarm: SimulatedSwarm; spec: NodeSpec }
  | { kind: 'leave'; machine: SimulatedMachine; swarm: SimulatedSwarm; member: Member; force: boolean }
  | { kind: 'change'; swarm: SimulatedSwarm; member: Member; to: NodeSpec }
  | { kind: 'remove'; swarm: SimulatedSwarm; member: Member; force: boolean };

export class StepRecord {
  /** All steps, such as `join n3 as worker` or `demote n1`. */
  readonly steps: string[] = [];
  /** Steps that must never be requested, with the reason. */
  readonly violations: string[] = [];

  /** @param swarms that exist before the step */
  note(step: Step, swarms: readonly SimulatedSwarm[]): void {
    const text = describe(step);
    this.steps.push(text);
    for (const wrong of judge(step, swarms)) this.violations.push(`${text}: ${wrong}`);
  }

  /** Returns the steps whose text begins with this one. */
  of(beginning: string): string[] {
    return this.steps.filter((text) => text.startsWith(beginning));
  }
}

function describe(step: Step): string {
  switch (step.kind) {
    case 'init':
      return `init on ${step.machine.name}`;
    case 'join':
      return `join ${step.machine.name} as ${step.spec.Role}`;
    case 'leave':
      return `leave ${step.machine.name}${step.force ? ' by force' : ''}`;
    case 'remove':
      return `remove ${step.member.machine.name}${step.force ? ' by force' : ''}`;
    case 'change':
      return describeChange(step.member, step.to);
  }
}

function describeChange({ spec, machine: { name } }: Member, to: NodeSpec): string {
  if (to.Role !== spec.Role) return `${to.Role === 'manager' ? 'promote' : 'demote'} ${name}`;
  if (to.Availability === spec.Availability) return `label ${name}`;
  const relabelled = JSON.stringify(to.Labels ?? {}) !== JSON.stringify(spec.Labels ?? {});
  return relabelled ? `label ${name} and set it to ${to.Availability}` : `set ${name} to ${to.Availability}`;
}

/** Returns the problems of a step for the current state of the swarm. Doesn't use the project's own rules. */
function judge(step: Step, swarms: readonly SimulatedSwarm[]): string[] {
  switch (step.kind) {
    case 'init':
      return swarms.some(({ isAlive }) => isAlive) ? ['there is a swarm already'] : [];
    case 'join':
      return [
        ...(step.spec.Availability === 'drain' ? [] : ['tasks can land before it has its labels']),
        ...(step.spec.Role === 'manager' ? othersOnTheirWay(step.swarm) : []),
      ];
    case 'leave':
      return [...busy(step.swarm, step.member), ...(step.member.isManager ? judgeLeaving(step) : [])];
    case 'remove':
      return step.member.state === 'down' ? [] : busy(step.swarm, step.member);
    case 'change':
      return judgeRole(step.swarm, step.member, step.to);
  }
}

function judgeLeaving({ swarm, member }: { swarm: SimulatedSwarm; member: Member }): string[] {
  const alone = swarm.managers.length === 1;
  const living = swarm.members.filter((other) => other !== member && other.state !== 'down');
  if (alone) return living.length === 0 ? [] : [`${living.length} nodes would be left without a manager`];
  // A manager that leaves without being demoted first stays in the Raft group (moby issue 30847).
  const reachable = swarm.managers.filter((other) => other !== member && other.isReachable).length;
  return reachable * 2 > swarm.managers.length
    ? []
    : [`${reachable} of ${swarm.managers.length} managers would be left`];
}

function judgeRole(swarm: SimulatedSwarm, member: Member, to: NodeSpec): string[] {
  if (to.Role === member.spec.Role) return [];
  if (to.Role === 'worker') {
    if (swarm.managers.length === 1 && member.isManager) return ['it is the last manager'];
    return swarm.keepsQuorumWithout(member) ? [] : ['the others would have no quorum'];
  }
  return [...(member.state === 'ready' ? [] : [`it is ${member.state}`]), ...othersOnTheirWay(swarm)];
}

/** Returns a problem for each promoted node that isn't a manager yet: it counts for the quorum, but can't vote. */
function othersOnTheirWay(swarm: SimulatedSwarm): string[] {
  return swarm.members
    .filter(({ isBecomingManager }) => isBecomingManager)
    .map(({ machine: { name } }) => `${name} is on its way to be a manager`);
}

function busy(swarm: SimulatedSwarm, member: Member): string[] {
  const tasks = swarm.workload.runningOn(member);
  return tasks === 0 ? [] : [`${tasks} tasks run there`];
}
