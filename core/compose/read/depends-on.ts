/** Reads and checks the `depends_on` of services. */
import { ownValue } from '../../records';
import type { Profiles } from '../load/profiles';
import type { DependencyCondition, ServiceModel, StackModel } from '../model';
import { findCycle } from '../order';
import { DEPENDS_ON_KEYS } from '../support/parts';
import { type Cursor, sorted } from '../yaml/cursor';

const CONDITIONS: readonly DependencyCondition[] = [
  'service_started',
  'service_healthy',
  'service_completed_successfully',
];

type Dependency = NonNullable<ServiceModel['depends_on']>[string];

/** Reads `depends_on`: a list of services, or a mapping with conditions. Returns undefined if there are none. */
export function readDependsOn(dependsOn: Cursor): ServiceModel['depends_on'] {
  if (!dependsOn.present) return undefined;
  const entries: [string, Dependency][] = Array.isArray(dependsOn.value)
    ? dependsOn.textSet().map((name) => [name, { condition: 'service_started' }])
    : dependsOn.entries().map(([name, dependency]) => {
        dependency.support(DEPENDS_ON_KEYS);
        const condition = dependency.at('condition').oneOf(CONDITIONS) ?? 'service_started';
        const isOptional = dependency.at('required').flag() === false;
        return [name, { condition, ...(isOptional && { required: false as const }) }];
      });
  return entries.length === 0 ? undefined : sorted(Object.fromEntries(entries));
}

/** Returns the names of the services that others wait for until they have completed. */
export function awaitedServices(services: Cursor): Set<string> {
  const dependencies = services.records().flatMap(([, service]) => service.at('depends_on').records());
  const awaited = dependencies.filter(([, at]) => at.at('condition').value === 'service_completed_successfully');
  return new Set(awaited.map(([name]) => name));
}

/**
 * Reports dependencies on services that don't exist or never complete, and cycles.
 * @param off the services that are left out because their profiles are off
 */
export function checkDependencies(services: Cursor, model: StackModel, off: Profiles['off']): void {
  for (const [name, { depends_on = {} }] of Object.entries(model.services)) {
    const at = services.at(name).at('depends_on');
    for (const [need, { condition, required = true }] of Object.entries(depends_on)) {
      const dependencyAt = Array.isArray(at.value) ? at : at.at(need);
      const needed = ownValue(model.services, need);
      if (!needed && required) dependencyAt.report(describeMissing(need, off.get(need)));
      // Only a job can complete.
      if (!needed || condition !== 'service_completed_successfully') continue;
      if (services.source.dependsOnUnknown(services.at(need).at('deploy').at('mode').path)) continue;
      if (!needed.deploy.mode.endsWith('-job'))
        dependencyAt.report(
          `${need} never completes: set its deploy.mode to replicated-job, or use the condition service_healthy`,
        );
    }
  }
  const cycle = findCycle(model.services);
  const [first = '', second = ''] = cycle ?? [];
  if (!cycle) return;
  const at = services.at(first).at('depends_on');
  const dependencyAt = Array.isArray(at.value) ? at : at.at(second);
  dependencyAt.report(
    `the services depend on each other in a cycle: ${cycle.join(' → ')}; remove one of these dependencies`,
  );
}

function describeMissing(service: string, profiles: readonly string[] | undefined): string {
  if (!profiles) return `there is no service ${service} in this file`;
  return `${service} is off; add ${profiles.join(' or ')} to profiles of the stack, or set required: false`;
}
