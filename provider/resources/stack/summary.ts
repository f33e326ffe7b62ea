/** Summaries of services for programs: image, mode, number of replicas and ports. */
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

/** Returns the paths in the outputs that show a place of the model. */
export function summaryPlaces(place: readonly (string | number)[]): PropertyPath[] {
  const [section, service, key, part] = place;
  if (section === undefined) return ['services'];
  if (section !== 'services') return [];
  if (service === undefined) return ['services'];
  const at = childPath('services', service);
  if (key === undefined) return [at];
  if (key === 'image' || key === 'ports') return [`${at}.${key}`];
  if (key !== 'deploy') return [];
  return ['mode', 'replicas'].filter((each) => part === undefined || part === each).map((each) => `${at}.${each}`);
}
