/**
 * Decides what `--only` leaves out, from the preview of a whole run. It uses exclusions and not Pulumi's targets: with these,
 * the provider learns nothing of the port filters, and the run fails if another stack has left the file.
 */
import { Failure, usageError } from '../../../core/errors';
import { HTTPS_STACK } from '../../../core/https/sites';
import { typeOf } from '../../../core/state/urn';
import { isChanged, type Planned } from '../../project/pulumi/steps';
import { droppedDependencies, type DroppedDependency } from '../unsafe-exclusion';
import { changesPortRules, isProxies, ownersOfPortChanges, ownersOfSiteChanges, SETTINGS } from './shared';
import { labelOf, needsOf, stacksOf, valuesOf } from './parts';

export interface StackSelection {
  /** URNs of the resources that Pulumi must leave as they are. */
  excluded: string[];
  /** The changes that wait for a whole run, such as `stack blog`. */
  postponed: string[];
}

const WHOLE_RUN = 'run `up` without --only';

/**
 * @param names of the stacks to deploy or remove
 * @param resources of a whole run, with those that change nothing
 * @throws Failure (`inseparable`); Failure (`usage`) for an unknown name
 */
export function select(names: readonly string[], resources: readonly Planned[]): StackSelection {
  const stacks = resources.filter(({ kind }) => kind === 'stack');
  requireKnown(names, stacks);
  requireSameNodes(resources);
  const withSites = stacks.filter((stack) => isProxies(stack) && includesProxies(names, stack, stacks));
  const chosen = [...names, ...withSites.flatMap(stacksOf)];
  const parts = resources.filter((resource) => stacksOf(resource).some((name) => chosen.includes(name)));
  for (const part of parts) requireNoHandover(part, chosen);
  // Preflight only inspects the machines, and tells the provider what it needs to know about them. A guest's
  // resource stands in for it.
  const checks = resources.filter(({ kind }) => kind === 'check' || kind === 'guest');
  const own = new Set([...parts, ...imagesOf(parts, resources), ...filtersFor(chosen, resources, stacks), ...checks]);
  // Components and providers change nothing on a machine.
  const others = resources.filter((resource) => !own.has(resource) && isReal(resource));
  const postponed = others.filter(isChanged);
  const uncreated = postponed.filter(({ before }) => !before);
  for (const resource of own) requireNeeds(resource, uncreated);
  const deleted = [...own].filter(({ action, deletesOld }) => action === 'delete' || deletesOld);
  const dropped = droppedDependencies(resources);
  const excluded = others.filter(
    (other) =>
      isChanged(other) ||
      // The state must not refer to a resource that it lacks.
      uncreated.some(({ urn }) => needsOf(other.after).includes(urn)) ||
      // An unchanged stack is excluded too, as its files may change after the preview.
      (other.kind === 'stack' &&
        !dropped.some(({ resource }) => resource === other) &&
        !deleted.some((resource) => isKeptBy(other, resource))),
  );
  for (const one of dropped) if (excluded.includes(one.resource)) refuseExclusion(one);
  const kept = deleted.filter((resource) => excluded.some((other) => isKeptBy(other, resource)));
  for (const stack of kept.filter(({ kind }) => kind === 'stack')) refuseRemoval(stack, excluded);
  const keepsRules = kept.some(({ kind }) => kind === 'port rules');
  const labels = [...postponed.map(labelOf), ...(keepsRules ? ['removal of old rules for ports'] : [])];
  return { excluded: excluded.map(({ urn }) => urn), postponed: [...new Set(labels)].sort() };
}

function isReal({ urn, before, after }: Planned): boolean {
  return Boolean((after ?? before)?.custom) && !typeOf(urn).startsWith('pulumi:providers:');
}

/** Pulumi deletes nothing that an excluded resource has depended on. */
function isKeptBy(excluded: Planned, { urn }: Planned): boolean {
  return needsOf(excluded.before).includes(urn);
}

function requireKnown(names: readonly string[], stacks: readonly Planned[]): void {
  const known = [...new Set(stacks.flatMap(stacksOf))].sort();
  const unknown = names.find((name) => !known.includes(name));
  if (unknown === undefined) return;
  const fix = known.length > 0 ? `name one of: ${known.join(', ')}` : 'add it under `stacks` of the environment file';
  throw usageError(`--only: there is no stack '${unknown}'`, fix);
}

/** A stack stores the managers, and must not be placed on nodes that are about to go, or have none of its images. */
function requireSameNodes(resources: readonly Planned[]): void {
  const swarm = resources.filter(({ kind }) => kind === 'swarm' || kind === 'node');
  if (swarm.some(({ kind, before }) => kind === 'swarm' && !before)) throw notDeployed();
  const comesOrGoes = (one: Planned): boolean => isChanged(one) && one.action !== 'update';
  const changed = swarm.filter((one) => comesOrGoes(one) || one.deletesOld || valuesOf(one, 'role').length > 1);
  if (changed.length === 0) return;
  const cause = `the members of the swarm or their roles change (${changed.map(labelOf).join(', ')})`;
  throw refusal(cause, `${WHOLE_RUN}, or take that change out of the file for now`);
}

export function notDeployed(): Error {
  return refusal('the environment has no swarm yet', `${WHOLE_RUN} first`);
}

function requireNoHandover(part: Planned, chosen: readonly string[]): void {
  const holders = stacksOf(part);
  const others = holders.filter((name) => !chosen.includes(name));
  if (others.length === 0) return;
  throw refusal(`${valuesOf(part, 'name').join()} passes from stack ${holders.join(' to ')}`, including(others));
}

/** True if sites of these stacks change. @throws Error if other changes of the proxies would go out with them */
function includesProxies(names: readonly string[], proxies: Planned, stacks: readonly Planned[]): boolean {
  if (!isChanged(proxies)) return false;
  const [name = HTTPS_STACK] = stacksOf(proxies);
  const owners = [...ownersOfSiteChanges(proxies, stacks)];
  const isNamed = names.includes(name);
  if (!isNamed && !owners.some((owner) => names.includes(owner))) return false;
  if (!proxies.before && name === HTTPS_STACK) throw refusal('the first site needs proxies on the nodes', WHOLE_RUN);
  const others = owners.filter((owner) => !names.includes(owner));
  if (isNamed || others.length === 0) return true;
  const what = others.map((owner) => (owner === SETTINGS ? 'their own settings' : `sites of ${owner}`));
  const fix = including(others.includes(SETTINGS) ? [name] : others);
  throw refusal(`all sites share the proxies, where ${what.join(' and ')} change too`, fix);
}

/** Returns the port filters if ports of these stacks change in them. @throws Error if they would change for others too */
function filtersFor(chosen: readonly string[], resources: readonly Planned[], stacks: readonly Planned[]): Planned[] {
  const filters = resources.filter(({ kind }) => kind === 'port rules');
  // A stack records the rules, and `status` would show them as being in force.
  if (changesPortRules(filters))
    throw refusal('the rules for published ports change, which all stacks share', WHOLE_RUN);
  const owners = [...ownersOfPortChanges(filters, stacks)];
  const others = owners.filter((owner) => !chosen.includes(owner));
  if (others.length === owners.length) return [];
  if (others.length === 0) return filters;
  const fix = others.includes(SETTINGS) ? WHOLE_RUN : including(others);
  throw refusal('all stacks share the rules for published ports, where ports of other stacks change too', fix);
}

/** Lists the images that these resources run, with their bases and builders. */
function imagesOf(parts: readonly Planned[], resources: readonly Planned[]): Planned[] {
  const inputs = JSON.stringify(parts.map(({ after }) => [after?.inputs?.variables, after?.inputs?.overrides]));
  const onNodes = resources.filter(
    ({ kind, after }) => kind === 'image' && after && inputs.includes(JSON.stringify(after.inputs?.image)),
  );
  const isAwaited = ({ urn, kind }: Planned): boolean => urn.includes('swarm:images:') || kind === 'promoted image';
  const pushed = new Map(resources.filter(isAwaited).map((one) => [one.urn, one]));
  const copied = new Map(resources.filter(({ kind }) => kind === 'image').map((one) => [one.urn, one]));
  const needed = new Set([...onNodes, ...parts]);
  // The loop also visits the resources that it adds.
  for (const { kind, after } of needed)
    for (const other of needsOf(after).flatMap((urn) => (kind === 'image' ? copied : pushed).get(urn) ?? []))
      needed.add(other);
  return [...needed];
}

function requireNeeds(resource: Planned, uncreated: readonly Planned[]): void {
  const missing = uncreated.find(({ urn }) => needsOf(resource.after).includes(urn));
  if (!missing) return;
  const fix = missing.kind === 'stack' ? including(stacksOf(missing)) : WHOLE_RUN;
  throw refusal(`${labelOf(resource)} needs ${labelOf(missing)}, which doesn’t exist yet`, fix);
}

function refuseRemoval(stack: Planned, excluded: readonly Planned[]): never {
  const users = excluded.filter((other) => isKeptBy(other, stack));
  const names = [...new Set(users.flatMap(stacksOf))];
  const cause = `${[...new Set(users.map(labelOf))].join(', ')} still needs ${labelOf(stack)}`;
  throw refusal(cause, names.length > 0 ? including(names) : WHOLE_RUN);
}

function refuseExclusion({ resource, dependency }: DroppedDependency): never {
  const names = stacksOf(resource);
  const cause = `Pulumi can’t leave out ${labelOf(resource)}, which no longer depends on ${labelOf(dependency)}`;
  throw refusal(cause, names.length > 0 ? including(names) : WHOLE_RUN);
}

function including(stacks: readonly string[]): string {
  return `add ${stacks.map((name) => `--only ${name}`).join(' ')}, or ${WHOLE_RUN}`;
}

function refusal(cause: string, fix: string): Error {
  return new Failure({ code: 'inseparable', cause: `--only: ${cause}; nothing was changed`, fix });
}
