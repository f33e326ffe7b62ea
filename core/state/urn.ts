/** Reads the fields of a resource's URN: `urn:pulumi:<environment>::<project>::<types>::<name>`. */
import { type Owner } from '../swarm/owner';

/** Returns the name of the Pulumi stack, which is the environment. */
export function environmentOf(urn: string): string {
  return urn.split('::')[0]?.split(':').pop() ?? '';
}

/** Returns the name of the Pulumi project. */
export function projectOf(urn: string): string {
  return urn.split('::')[1] ?? '';
}

/** Returns the environment and its project. */
export function ownerOf(urn: string): Owner {
  return { project: projectOf(urn), environment: environmentOf(urn) };
}

/** Returns the type of the resource, without those of its parents: `swarm:index:Node`. */
export function typeOf(urn: string): string {
  return urn.split('::')[2]?.split('$').pop() ?? '';
}

/** Returns the name of the resource within the program. */
export function nameOf(urn: string): string {
  return urn.split('::').slice(3).join('::');
}

/** True for the resources of a stack under `stacks` of an environment or an application. */
export function isOfEnvironment(urn: string): boolean {
  return /swarm:index:((Named)?Environment|Application)\$swarm:stacks:ComposeStack\$/.test(urn);
}

/** True for the resources of a ComposeStack that a program declares itself. */
export function isOfSeparateStack(urn: string): boolean {
  return urn.includes('swarm:stacks:ComposeStack$') && !isOfEnvironment(urn);
}
