/** Tells the owner, the guest and the preview apart, which share one swarm. */
import { isDeepStrictEqual } from 'node:util';
import { type ApiService } from '../../../core/docker/types';
import { GUEST_PORT, holderOf, PREVIEW, type Stack } from './files';
import { type CommandResult, type RunOptions } from './project';
import { type Situation } from './steps';
import { type Observation } from './world';

/** Runs a command with these stacks in the file of the guest or the preview, and looks at what it has done. */
export type Run = (stacks: Stack[], command: string, options: string[], how?: RunOptions) => Promise<CommandResult>;

/** Leaves the services of the two others out of an observation. */
export function partOf(holder: ReturnType<typeof holderOf>, observation: Observation): Observation {
  const { swarm, containers, answers } = observation;
  const services = swarm?.services.filter(({ Spec }) => holderOf(Spec.Name) === holder) ?? [];
  return {
    ...observation,
    swarm: swarm && { ...swarm, services },
    containers: containers.filter(({ service }) => holderOf(service) === holder),
    answers: answers.filter(({ port }) => (port === GUEST_PORT ? 'guest' : 'owner') === holder),
  };
}

/** Lists the services that have come, gone or changed. @param compared default: all of the spec */
export function changedServices(
  { swarm: before }: Observation,
  { swarm: after }: Observation,
  compared = ({ Spec }: ApiService): unknown => Spec,
): string[] {
  if (!before || !after) return [];
  const isIn = ({ services }: typeof after, one: ApiService): boolean =>
    services.some((other) => other.ID === one.ID && isDeepStrictEqual(compared(other), compared(one)));
  return [...before.services, ...after.services]
    .filter((service) => !isIn(before, service) || !isIn(after, service))
    .map(({ Spec }) => Spec.Name);
}

/** True if the owner or the guest was refused a stack or a volume that the preview holds. */
export function isRefusedForPreview(text: string, { hasHadPreview }: Situation): boolean {
  return hasHadPreview && new RegExp(`belongs to (the temporary guest |the guest )?\\S+/${PREVIEW}\\b`).test(text);
}
