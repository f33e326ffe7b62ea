/** The output `services` of a stack, which tells programs each service's image, mode, number of replicas and ports. */
import { type PortModel, type ServiceModel, type ServiceMode, type StackModel } from '../../../core/compose/model';
import { mapValues } from '../../../core/records';
import { childPath, UNKNOWN, type PropertyPath } from '../../../core/state/values';
import { type WithUnknowns } from '../../protocol/resource';

export interface ServiceSummary {
  image: string;
  mode: ServiceMode;
  /** Absent in the global modes. */
  replicas?: number;
  ports: PortModel[];
}

/** Returns the summary of each service by name, as far as it is known. */
export function summarize(model: WithUnknowns<StackModel>): WithUnknowns<Record<string, ServiceSummary>> {
  if (model === UNKNOWN || model.services === UNKNOWN) return UNKNOWN;
  return mapValues(model.services, summaryOf);
}

function summaryOf(service: WithUnknowns<ServiceModel>): WithUnknowns<ServiceSummary> {
  if (service === UNKNOWN) return UNKNOWN;
  const { image, deploy, ports } = service;
  if (deploy === UNKNOWN) return { image, mode: UNKNOWN, replicas: UNKNOWN, ports };
  return { image, mode: deploy.mode, replicas: deploy.replicas, ports };
}

/**
 * Returns the paths in the output `services` that show the value at a path of the model, so that they can be made
 * secret with it. For example, `services.web.deploy.replicas` is shown at `services.web.replicas`.
 */
export function summaryPlaces(modelPath: readonly (string | number)[]): PropertyPath[] {
  const [section, service, key, deployKey] = modelPath;
  if (section === undefined) return ['services'];
  if (section !== 'services') return [];
  if (service === undefined) return ['services'];
  const at = childPath('services', service);
  if (key === undefined) return [at];
  if (key === 'image' || key === 'ports') return [`${at}.${key}`];
  if (key !== 'deploy') return [];
  return ['mode', 'replicas']
    .filter((field) => deployKey === undefined || deployKey === field)
    .map((field) => `${at}.${field}`);
}
