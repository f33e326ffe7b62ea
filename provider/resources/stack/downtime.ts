/**
 * Says in a preview which sites a change will pause, and what happens if a service with data gets a new image and isn't
 * ready in time. For example: `pauses https://shop.example.org: web stops before its new task starts`.
 */
import { isDeepStrictEqual } from 'node:util';
import type { StackChange } from '../../../core/compose/diff';
import { uses } from '../../../core/compose/diff/describe';
import type { ServiceModel, StackModel } from '../../../core/compose/model';
import {
  hasMeshPort,
  isAwayDuringUpdate,
  reasonToStopFirst,
  rollbackSettingOf,
  writtenOnNode,
} from '../../../core/compose/start-first';
import { parseDuration } from '../../../core/compose/units';
import { NANOSECONDS_PER_SECOND } from '../../../core/docker/types';
import { HTTPS_STACK, PROXY_SERVICE, ROUTES_SERVICE, isHttpsStack } from '../../../core/https/sites';
import { ownValue } from '../../../core/records';
import { isBuiltOnNodes } from '../../../core/registries';
import { UNKNOWN } from '../../../core/state/values';
import type { DataEntry } from '../../../core/swarm/data/record';
import { LONGEST_SAFE_GRACE_SECONDS } from '../../../core/swarm/releases/slow-stop';
import { replacesMeshPorts } from '../../../core/swarm/services/mesh-ports';
import type { Existing, PreviewInputs } from '../../protocol/resource';
import { getResolved, isResolved, withUnknownTexts } from '../../run/inputs';
import type { StackInputs, StackOutputs } from './state/properties';
import { isPullAsked, storageIn } from './tags';

type Before = Existing<StackInputs, StackOutputs>;

/**
 * Returns a line for each service whose update pauses a site. With `startFirst`, a port of the routing mesh counts as a
 * site.
 */
export function downtimeLines(
  news: PreviewInputs<StackInputs>,
  old: Before,
  changes: readonly StackChange[],
  isSecret: (keys: readonly string[]) => boolean,
): string[] {
  const model = knownModel(news, old);
  if (!model) return [];
  const restarted = restartedServices(model, news, old, changes);
  if (old.outputs.name === HTTPS_STACK && restarted.has(PROXY_SERVICE))
    return [
      'sites pause for some seconds on each proxy in turn; clients that know only one address are refused meanwhile',
    ];
  if (isHttpsStack(old.outputs.name) && restarted.has(ROUTES_SERVICE))
    return ['the proxies reload without a restart, and other sites go on answering'];
  const startFirst = getResolved(news.startFirst) === true;
  const sites = withUnknownTexts(news.sites) ?? {};
  const replaced = new Set(
    changes.flatMap(({ keys: [, name], effect }) => (effect === 'replacesService' ? [name] : [])),
  );
  // For a service that would normally get a rolling update: returns why all its tasks stop at once, if they do.
  const whyAllTasksStop = (name: string, service: ServiceModel): string | undefined => {
    if (!restarted.has(name) || replaced.has(name)) return undefined;
    const allStop = `all tasks of ${name} stop before a new one starts`;
    if (changesMeshPorts(ownValue(old.inputs.model?.services ?? {}, name), service) && !isAwayDuringUpdate(service))
      return `${allStop}, as Docker can’t change the ports of a running service`;
    if (isSecret(['services', name, 'stop_grace_period']) || !losesRollingUpdate(service, model)) return undefined;
    return `${allStop}, as it has data on its nodes and a stop_grace_period over ${LONGEST_SAFE_GRACE_SECONDS} s`;
  };
  // Returns why a service has no running task for a while; undefined if it always has one.
  const whyAway = (name: string): string | undefined => {
    const service = ownValue(model.services, name);
    if (!service || !restarted.has(name) || service.deploy.mode.endsWith('-job')) return undefined;
    if (replaced.has(name)) return `${name} is deleted and created again`;
    if (!isAwayDuringUpdate(service)) return whyAllTasksStop(name, service);
    const reason = reasonToStopFirst(service, model);
    return `${name} stops before its new task starts${reason === undefined ? '' : `, as ${reason}`}`;
  };
  const lineFor = (name: string, service: ServiceModel): string | undefined => {
    const urls = ownValue(sites, name);
    const servesUsers = Boolean(urls) || (startFirst && hasMeshPort(service));
    // Even without a site, says if all tasks stop at once: users expect a rolling update of a service with several tasks.
    if (!servesUsers) return whyAllTasksStop(name, service);
    if (isSecret(['services', name, 'depends_on'])) return undefined;
    const subject = urls?.join(', ') ?? `the port of ${name}`;
    const away = whyAway(name);
    if (away !== undefined) {
      const isAvoidable = !startFirst && isAwayDuringUpdate(service) && reasonToStopFirst(service, model) === undefined;
      return `pauses ${subject}: ${away}${isAvoidable ? '; to avoid that, set startFirst: true' : ''}`;
    }
    const needed = [...neededBy(name, model)].map(whyAway).filter((reason) => reason !== undefined);
    if (needed.length > 0) return `may pause ${subject}: ${needed.join('; ')}`;
    // Without a health check, a new task gets connections before it listens. That only matters for a port: the proxies
    // repeat a refused connection, but the routing mesh doesn't.
    const mayRefuse = !urls && restarted.has(name) && !hasHealthcheck(service) && service.deploy.replicas !== 0;
    if (!mayRefuse) return undefined;
    return `may pause ${subject} until its new server listens: ${name} has no healthcheck in the file`;
  };
  return Object.entries(model.services)
    .map(([name, service]) => lineFor(name, service))
    .filter((line) => line !== undefined);
}

/**
 * Returns a line for each service with data whose image changes, which says whether a slow start is rolled back. For a
 * built image, the rule only applies if its base image changes, which a preview doesn't know.
 */
export function upgradeLines(news: PreviewInputs<StackInputs>, old: Before, changes: readonly StackChange[]): string[] {
  const model = knownModel(news, old);
  if (!model || isHttpsStack(old.outputs.name)) return [];
  const lines: string[] = [];
  for (const [name, service] of Object.entries(model.services)) {
    const isChanged = changes.some(({ keys }) => isDeepStrictEqual(keys, ['services', name, 'image']));
    const isPulled = isPullAsked(old, news) && !isBuiltOnNodes(service.image);
    const hasData = storageIn(old.outputs.name, model, service).length > 0 || isRecorded(name, old.outputs);
    if (!(isChanged || isPulled) || !hasData || service.deploy.mode.endsWith('-job')) continue;
    const rollbackSetting = rollbackSettingOf(service, model, getResolved(news.startFirst) === true);
    const slow = isBuiltOnNodes(service.image)
      ? 'gets another base image and isn’t ready in time'
      : 'isn’t ready in time';
    const result = rollbackSetting
      ? `it goes back, as it has ${rollbackSetting}, provided that its files are unchanged`
      : 'it keeps running, as it may be converting its data';
    lines.push(`if ${name} ${slow}, ${result}`);
  }
  return lines;
}

/** True if the stack's record of data has the service. Unlike the compose file, it includes the `VOLUME`s of images. */
function isRecorded(service: string, { name, data }: StackOutputs): boolean {
  return (JSON.parse(data) as DataEntry[]).some((entry) => entry.service === `${name}_${service}`);
}

/**
 * True if a service with several tasks is stopped as a whole for its update. That is so if it writes to a node's disk,
 * and its `stop_grace_period` is so long that swarm might start a new task beside an old one (see `mayOverlap`).
 */
function losesRollingUpdate(service: ServiceModel, model: StackModel): boolean {
  const { stop_grace_period: grace = '0s', deploy } = service;
  const isSlow = Number(parseDuration(grace) ?? 0) > LONGEST_SAFE_GRACE_SECONDS * NANOSECONDS_PER_SECOND;
  const stopsFirst = deploy.replicas !== 0 && deploy.update_config?.order !== 'start-first';
  if (!isSlow || !stopsFirst || deploy.mode.endsWith('-job')) return false;
  return !isAwayDuringUpdate(service) && writtenOnNode(service, model).length > 0;
}

function changesMeshPorts(before: ServiceModel | undefined, after: ServiceModel): boolean {
  const hasTasks = after.deploy.replicas !== 0 && !after.deploy.mode.endsWith('-job');
  return hasTasks && replacesMeshPorts(before?.ports ?? [], after.ports);
}

/**
 * Returns the new model, with the deployed values in place of unknown ones, such as an image that is still to be built.
 * It has only the services that are both deployed and still declared.
 */
export function knownModel(
  { model }: PreviewInputs<StackInputs>,
  { inputs: { model: deployed } }: Before,
): StackModel | undefined {
  if (!model || model === UNKNOWN || model.services === UNKNOWN || !deployed) return undefined;
  const staying = Object.entries(deployed.services).flatMap(([name, before]) => {
    const service = ownValue(model.services as Record<string, object | typeof UNKNOWN>, name);
    if (service === undefined) return [];
    const settings = Object.entries(service === UNKNOWN ? before : service).map(([key, value]: [string, unknown]) => [
      key,
      isResolved(value) ? value : before[key as keyof ServiceModel],
    ]);
    return [[name, Object.fromEntries(settings) as ServiceModel] as const];
  });
  return {
    ...deployed,
    volumes: getResolved(model.volumes) ?? deployed.volumes,
    networks: getResolved(model.networks) ?? deployed.networks,
    configs: getResolved(model.configs) ?? deployed.configs,
    secrets: getResolved(model.secrets) ?? deployed.secrets,
    services: Object.fromEntries(staying),
  };
}

/**
 * Returns the services that get new tasks: for a change of their own settings, for a change of something that they use,
 * such as a config, or because they run another image than was deployed.
 */
function restartedServices(
  { services }: StackModel,
  news: PreviewInputs<StackInputs>,
  { inputs, outputs: { deployed, observed = deployed } }: Before,
  changes: readonly StackChange[],
): Set<string> {
  const changedContents = (['configs', 'secrets'] as const).flatMap((section) => {
    const after = news[section] ?? {};
    const changed = Object.entries(inputs[section] ?? {}).filter(
      ([key, text]) => after === UNKNOWN || after[key] !== text,
    );
    return changed.map(([key]) => [section, key]);
  });
  const changedPaths = [
    ...changes.flatMap(({ keys, effect }) => (['restartsTasks', 'replacesService'].includes(effect) ? [keys] : [])),
    ...changedContents,
  ];
  const hasOtherImage = (name: string): boolean =>
    Object.hasOwn(deployed, name) && !isDeepStrictEqual(ownValue(observed, name)?.image, deployed[name]?.image);
  const restarted = Object.entries(services).filter(
    ([name, service]) =>
      hasOtherImage(name) ||
      changedPaths.some(([section = '', key = '']) =>
        section === 'services' ? key === name : uses(service, section, key),
      ),
  );
  return new Set(restarted.map(([name]) => name));
}

/** Returns the services that the service `name` depends on, directly or indirectly. */
function neededBy(name: string, { services }: StackModel): Set<string> {
  const needed = new Set([name]);
  // The loop also visits the names that it adds.
  for (const one of needed) for (const next of Object.keys(ownValue(services, one)?.depends_on ?? {})) needed.add(next);
  needed.delete(name);
  return needed;
}

function hasHealthcheck({ healthcheck }: ServiceModel): boolean {
  return healthcheck !== undefined && healthcheck.disable !== true;
}
