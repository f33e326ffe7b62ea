/**
 * Finds exclusions with which Pulumi 3.259 can write a state that it then refuses to read. For an excluded resource, it keeps
 * the former dependencies as they are, even if the program is about to change them. That happens if the resource no longer
 * waits for one of them: after the demotion of a manager, the swarm doesn't wait for that manager's engine.
 */
import { type Planned } from '../project/pulumi/steps';

/**
 * True if a failed resource, or one that depends on it, has dropped a dependency that stays in the program.
 * @param resources of a whole run, with those that change nothing
 * @param failed URNs
 */
export function isUnsafeToExclude(resources: readonly Planned[], failed: ReadonlySet<string>): boolean {
  const declared = resources.filter(({ after }) => after);
  const dependencies = new Map(declared.map(({ urn, after }) => [urn, new Set(after?.dependencies)]));
  return declared.some(({ urn, before }) => {
    const dropped = before?.dependencies?.filter((one) => dependencies.has(one) && !dependencies.get(urn)?.has(one));
    if (!dropped?.length) return false;
    const awaited = new Set([urn]);
    // The loop also visits the URNs that it adds.
    for (const one of awaited) for (const next of dependencies.get(one) ?? []) awaited.add(next);
    return [...failed].some((one) => awaited.has(one)) && dropped.some((one) => !awaited.has(one));
  });
}
