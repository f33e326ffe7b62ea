/**
 * Stores the properties of a Stack resource in Pulumi's state as fewer values, which makes runs faster. In the input
 * `model`, each setting of a service becomes one value: `ports` is one JSON text instead of a list of objects. In the
 * output `deployed`, the fingerprint of each service is one JSON text too. Pulumi shows JSON in a readable form.
 *
 * A setting that contains a secret or unknown value stays as it is, as Pulumi can't mark a piece of a text.
 */
import { type ServiceModel } from '../compose/model';
import { isRecord, isRecordOrList, mapValues } from '../records';
import {
  containsUnknown,
  type PropertyMap,
  type Value,
  type StateEncoding,
  pathSegments,
  type PropertyPath,
} from './values';

/** Settings of which each key is stored as a separate value, as single keys often change, are secret or are unknown. */
const SPLIT_SETTINGS = ['environment', 'deploy'];

/** Defaults of services, which are not stored. */
const DEFAULTS = {
  environment: {},
  labels: {},
  sysctls: {},
  ulimits: {},
  ports: [],
  volumes: [],
  configs: [],
  secrets: [],
  dns: [],
  dns_search: [],
  extra_hosts: [],
  cap_add: [],
  cap_drop: [],
} satisfies Partial<ServiceModel>;

export const stackEncoding: StateEncoding = {
  encode(properties, secretPaths) {
    const containsSecret = secretFinder(secretPathsInModel(secretPaths));
    const encodeService = (service: PropertyMap, name: string): PropertyMap => {
      const declared = Object.entries(service).filter(
        ([key, value]) => !(Object.hasOwn(DEFAULTS, key) && isEmpty(value)),
      );
      return mapSettings(Object.fromEntries(declared), (value, ...keys) =>
        containsSecret(['services', name, ...keys]) || containsUnknown(value) ? value : encodeValue(value),
      );
    };
    return mapServicesAndFingerprints(properties, encodeService, encodeValue);
  },

  decode(properties) {
    const decodeService = (service: PropertyMap): PropertyMap => ({
      ...DEFAULTS,
      ...mapSettings(service, decodeValue),
    });
    return mapServicesAndFingerprints(properties, decodeService, decodeValue);
  },
};

/** Returns a function that is true for each path above one of the secrets. */
function secretFinder(secrets: readonly string[][]): (path: readonly string[]) => boolean {
  const ancestors = secrets.flatMap((path) => path.map((_, length) => path.slice(0, length)));
  const known = new Set(ancestors.map((path) => JSON.stringify(path)));
  return (path) => known.has(JSON.stringify(path));
}

/**
 * Shortens a path in the model to that of its stored value: `services.web.ports.0.target` to `services.web.ports`, and
 * `services.web.deploy.placement.constraints` to `services.web.deploy.placement`.
 */
export function pathInState(path: readonly string[]): readonly string[] {
  if (path[0] !== 'services') return path;
  return path.slice(0, SPLIT_SETTINGS.includes(path[2] ?? '') ? 4 : 3);
}

type Change = (value: Value | undefined, ...keys: string[]) => Value | undefined;

/** Changes the settings of a service, except for its environment variables, which are texts anyway. */
function mapSettings(service: PropertyMap, change: Change): PropertyMap {
  return mapValues(service, (value, key) => {
    if (key === 'environment') return value;
    const isSplit = SPLIT_SETTINGS.includes(key) && isRecord(value);
    return isSplit ? mapValues(value, (inner, innerKey) => change(inner, key, innerKey)) : change(value, key);
  });
}

function mapServicesAndFingerprints(
  properties: PropertyMap,
  ofService: (service: PropertyMap, name: string) => PropertyMap,
  ofFingerprint: Change,
): PropertyMap {
  const { model, deployed } = properties;
  const services = isRecord(model) && isRecord(model.services) ? model.services : undefined;
  const changed =
    services && mapValues(services, (service, name) => (isRecord(service) ? ofService(service, name) : service));
  return {
    ...properties,
    ...(changed && { model: { ...(model as PropertyMap), services: changed } }),
    ...(isRecord(deployed) && { deployed: mapValues(deployed, (fingerprint) => ofFingerprint(fingerprint)) }),
  };
}

function isEmpty(value: unknown): boolean {
  return isRecordOrList(value) && Object.keys(value).length === 0;
}

/** Matches texts that may be JSON. Other texts that match are encoded too, so that decoding restores them. */
const JSON_TEXT = /^["[{]/;

function encodeValue(value: Value | undefined): Value | undefined {
  const isText = isRecordOrList(value) || (typeof value === 'string' && JSON_TEXT.test(value));
  return isText ? JSON.stringify(value) : value;
}

/** Decodes a value. States of older versions contain unencoded texts, such as `{{.Node.Hostname}}`. */
function decodeValue(value: Value | undefined): Value | undefined {
  if (typeof value !== 'string' || !JSON_TEXT.test(value)) return value;
  try {
    return JSON.parse(value) as Value;
  } catch {
    return value;
  }
}

/** Returns the paths of the secrets in the model, given the paths of the secret inputs. */
export function secretPathsInModel(secretInputs: ReadonlySet<PropertyPath>): string[][] {
  const paths = [...secretInputs].map((path) => pathSegments(path).map(String));
  return paths.flatMap(([input, ...path]) => (input === 'model' ? [path] : []));
}
