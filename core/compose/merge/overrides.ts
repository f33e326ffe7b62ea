/**
 * Applies the `overrides` of a stack in the environment file, such as `web: { replicas: 3 }`, to its merged compose
 * files. Schedules are only checked here; read/schedules.ts adds them to the model.
 */
import { isRecord } from '../../records';
import { type ServiceOverride } from '../../settings/values';
import { hintAt } from '../../text/suggest';
import { parseCron, timeZoneProblem } from '../../swarm/schedules/cron';
import { Cursor } from '../yaml/cursor';
import type { Source } from '../yaml/source';
import { type Layer, replaceIn } from '.';
import { leaf, type Tree, treeOf } from './tree';

export type { ServiceOverride } from '../../settings/values';

/** By service. */
export type Overrides = Readonly<Record<string, ServiceOverride>>;

/** Default path of the overrides in messages. */
const DEFAULT_LOCATION = 'overrides';

/** Paths of the overridden values in a service. */
const PATH_IN_SERVICE: Readonly<Record<keyof ServiceOverride, readonly string[]>> = {
  image: ['image'],
  replicas: ['deploy', 'replicas'],
  constraints: ['deploy', 'placement', 'constraints'],
  schedule: ['schedule'],
  timeZone: ['timeZone'],
};

/** Returns the name under which an override is tracked like a variable, as secret or unknown. */
export function overrideName(service: string, key: keyof ServiceOverride): string {
  return `overrides.${service}.${key}`;
}

/**
 * Applies overrides to the services of a compose file.
 * @param source gets the problems of the overrides
 * @param location path of the overrides in messages
 */
export function applyOverrides(file: Layer, overrides: Overrides, source: Source, location = DEFAULT_LOCATION): Layer {
  const services = new Cursor(file.source, [], file.value).at('services');
  const known = isRecord(services.value) ? Object.keys(services.value) : [];
  const over = Object.entries(overrides).flatMap(([name, override]): [string, Tree][] => {
    if (services.at(name).value === undefined) {
      source.report([location, name], `there is no service ${name} (${hintAt(name, known)})`);
      return [];
    }
    retractReplaced(services.at(name), override);
    for (const [key, problem] of scheduleProblems(override)) {
      if (!source.unknown.has(overrideName(name, key))) source.report([location, name, key], problem);
    }
    for (const [key, inside] of Object.entries(PATH_IN_SERVICE) as [keyof ServiceOverride, string[]][]) {
      if (override[key] !== undefined) source.use(['services', name, ...inside], [overrideName(name, key)]);
    }
    return [[name, serviceTree(source, [location, name], override)]];
  });
  const root = { source, path: [] };
  return replaceIn(file, treeOf(root, { services: treeOf(root, over) }));
}

function scheduleProblems({ schedule, timeZone }: ServiceOverride): [keyof ServiceOverride, string][] {
  if (schedule === undefined) return timeZone === undefined ? [] : [['timeZone', 'has no effect without a schedule']];
  const times = parseCron(schedule);
  const zoneProblem = timeZone === undefined ? undefined : timeZoneProblem(timeZone);
  const problems: [keyof ServiceOverride, string][] = [];
  if ('problem' in times) problems.push(['schedule', times.problem]);
  if (zoneProblem !== undefined) problems.push(['timeZone', zoneProblem]);
  return problems;
}

/** Removes problems about missing variables in values that are replaced anyway. */
function retractReplaced(service: Cursor, { image, constraints }: ServiceOverride): void {
  if (image !== undefined) for (const key of ['image', 'build']) service.at(key).retract();
  if (constraints !== undefined) service.at('deploy').at('placement').at('constraints').retract();
}

/** Returns an override in the form of a compose service, with `replicas` and `constraints` under `deploy`. */
function serviceTree(source: Source, at: readonly string[], override: ServiceOverride): Tree {
  const { image, replicas, constraints } = override;
  const from = { source, path: at };
  const placement = constraints && { constraints: leaf(source, [...at, 'constraints'], [...constraints]) };
  const deploy = {
    ...(replicas !== undefined && { replicas: leaf(source, [...at, 'replicas'], replicas) }),
    ...(placement && { placement: treeOf(from, placement) }),
  };
  return treeOf(from, {
    ...(image !== undefined && { image: leaf(source, [...at, 'image'], image) }),
    ...(Object.keys(deploy).length > 0 && { deploy: treeOf(from, deploy) }),
  });
}
