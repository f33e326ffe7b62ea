/** Schedules of jobs. A compose file has no key for them: they come from the overrides. */
import { mapValues, ownValue } from '../../records';
import type { Overrides } from '../merge/overrides';
import type { ServiceModel, StackModel } from '../model';
import { compact, type Cursor } from '../yaml/cursor';

/** Adds the schedules to a model, and reports services that can't have one. */
export function withSchedules(model: StackModel, overrides: Overrides, services: Cursor): StackModel {
  const scheduled = mapValues(model.services, (service, name): ServiceModel => {
    const { schedule, timeZone } = ownValue(overrides, name) ?? {};
    if (schedule === undefined) return service;
    if (!services.source.dependsOnUnknown(['services', name, 'schedule'])) checkJob(name, service, model, services);
    return compact<ServiceModel>({ ...service, schedule, timeZone });
  });
  return { ...model, services: scheduled };
}

function checkJob(name: string, { deploy }: ServiceModel, model: StackModel, services: Cursor): void {
  if (!deploy.mode.endsWith('-job')) {
    const mode = services.at(name).at('deploy').at('mode');
    mode.report(`only jobs can have a schedule: set it to ${deploy.mode}-job, or remove the schedule of ${name}`);
  }
  for (const [other, { depends_on = {} }] of Object.entries(model.services)) {
    if (!Object.hasOwn(depends_on, name)) continue;
    const dependency = services.at(other).at('depends_on');
    dependency.report(`${name} has a schedule, so a deployment doesn't run it; remove the dependency`);
  }
}
