import * as pulumi from '@pulumi/pulumi';
import { resourceName, type ComponentOptions } from '../options';
import { type Limits, type ManagerEndpoint, Scheduler, type ServiceOverrideArgs } from '../resources';

interface ScheduledStack {
  overrides?: Record<string, ServiceOverrideArgs>;
  managers: readonly ManagerEndpoint[];
  limits?: Limits;
}

/** Gives each manager a timer for the stack, if one of its jobs has a schedule. */
export function addSchedulers(
  stack: string,
  { overrides = {}, managers, limits }: ScheduledStack,
  { parent, dependsOn, namePrefix }: ComponentOptions,
): Scheduler[] {
  const jobs = Object.values(overrides).filter(({ schedule }) => schedule !== undefined);
  if (jobs.length === 0) return [];
  const timeZones = pulumi.all(jobs.flatMap(({ timeZone }) => timeZone ?? [])).apply((all) => [...new Set(all)].sort());
  return managers.map(({ name, connection }, index) => {
    const resource = resourceName(`${typeof name === 'string' ? name : index}/${stack}`, { namePrefix });
    return new Scheduler(resource, { name, connection, stack, timeZones, limits }, { parent, dependsOn });
  });
}
