/** Sorts the services of a stack by their `depends_on`. */
import { grouped } from '../records';
import type { ServiceModel } from './model';

type Services = Readonly<Record<string, Pick<ServiceModel, 'depends_on'>>>;

/**
 * Returns the names of services in waves. The services of a wave only depend on earlier waves. Services in a dependency
 * cycle are left out; see {@link findCycle}.
 */
export function wavesOf(services: Services): string[][] {
  const needs = Object.keys(services).map((name) => ({ name, pending: new Set(needsOf(services, name)) }));
  const waitingFor = grouped(
    needs.flatMap((service) => [...service.pending].map((need) => ({ need, service }))),
    ({ need }) => need,
  );
  const waves: string[][] = [];
  for (let ready = needs.filter(({ pending }) => pending.size === 0); ready.length > 0;) {
    const wave = ready.map(({ name }) => name).sort();
    waves.push(wave);
    ready = [];
    for (const { need, service } of wave.flatMap((name) => waitingFor.get(name) ?? [])) {
      service.pending.delete(need);
      if (service.pending.size === 0) ready.push(service);
    }
  }
  return waves;
}

/** Returns a dependency cycle, with the first service repeated at the end; undefined if there is none. */
export function findCycle(services: Services): string[] | undefined {
  const inWaves = new Set(wavesOf(services).flat());
  const stuck = Object.keys(services).filter((name) => !inWaves.has(name));
  const visited = new Set<string>();
  // Each service in `stuck` depends on another one in it, so the path must return to a service that it has visited.
  for (
    let name = stuck.sort()[0];
    name !== undefined;
    name = needsOf(services, name).find((need) => !inWaves.has(need))
  ) {
    if (visited.has(name)) return [...visited, name].slice([...visited].indexOf(name));
    visited.add(name);
  }
  return undefined;
}

/**
 * Returns the dependencies that exist in the stack. Parsing has reported missing ones, unless they have `required:
 * false`.
 */
function needsOf(services: Services, name: string): string[] {
  return Object.keys(services[name]?.depends_on ?? {}).filter((need) => Object.hasOwn(services, need));
}
