/**
 * Checks the dependencies between stacks and images: a stack waits for stacks and images, and an image waits for
 * stacks.
 */
import type { Problem } from '../../core/problem';
import { suggest } from '../../core/text/suggest';
import type { EnvironmentFile } from '../schema';
import type { RegistryDependency } from './registry-dependencies';
import { imagesOfStack } from './stack-images';

type Declared = Pick<EnvironmentFile, 'stacks' | 'images' | 'build'>;

/**
 * Reports unknown names, and dependency cycles, which would make the deployment wait forever.
 * @param registryDependencies dependencies that come from images instead of `dependsOn`
 */
export function dependencyProblems(declared: Declared, registryDependencies: readonly RegistryDependency[]): Problem[] {
  const unknown = [...unknownStacks(declared), ...unknownImages(declared)];
  const cycle = findCycle(dependencyGraph(declared));
  if (!cycle) return unknown;
  const [kind = '', name = ''] = (cycle[0] ?? '').split(' ');
  const steps = cycle.slice(1).map((next, index) => `${cycle[index]} → ${next}`);
  const registryInCycle = registryDependencies.find(({ of, registry }) => steps.includes(`${of} → stack ${registry}`));
  const fix = registryInCycle
    ? `take ${registryInCycle.image} from another registry, or remove one of these dependencies`
    : 'remove one of these dependencies';
  const message = `dependency cycle: ${cycle.join(' → ')}; ${fix}`;
  return [...unknown, { path: `${kind}s.${name}.dependsOn`, message }];
}

function unknownStacks({ stacks, images, build }: Declared): Problem[] {
  const ofEntry = ({ dependsOn }: { dependsOn: string[] }, at: string): Problem[] =>
    dependsOn.flatMap((other, index) => unknownName('stack', other, stacks, `${at}.dependsOn[${index}]`));
  const ofSection = (kind: string, entries: Record<string, { dependsOn: string[] }>): Problem[] =>
    Object.entries(entries).flatMap(([name, entry]) => ofEntry(entry, `${kind}.${name}`));
  return [...ofSection('stacks', stacks), ...ofSection('images', images), ...(build ? ofEntry(build, 'build') : [])];
}

function unknownImages({ stacks, images }: Declared): Problem[] {
  return Object.entries(stacks).flatMap(([stack, entry]) =>
    Object.entries(entry.images).flatMap(([variable, name]) =>
      unknownName('image', name, images, `stacks.${stack}.images.${variable}`),
    ),
  );
}

function unknownName(kind: string, name: string, known: object, path: string): Problem[] {
  const names = Object.keys(known);
  if (names.includes(name)) return [];
  const nearest = suggest(name, names);
  const hint = nearest === undefined ? `available: ${names.join(', ') || 'none'}` : `did you mean "${nearest}"?`;
  return [{ path, message: `there is no ${kind} ${name} (${hint})` }];
}

/** Returns the dependency graph: what each stack and image waits for. Names are like `stack web` and `image web`. */
export function dependencyGraph({ stacks, images }: Pick<Declared, 'stacks' | 'images'>): Map<string, string[]> {
  const stack = (name: string): string => `stack ${name}`;
  const image = (name: string): string => `image ${name}`;
  return new Map([
    ...Object.entries(stacks).map(([name, entry]): [string, string[]] => [
      stack(name),
      [...entry.dependsOn.map(stack), ...imagesOfStack(entry, images).map(image)],
    ]),
    ...Object.entries(images).map(([name, entry]): [string, string[]] => [image(name), entry.dependsOn.map(stack)]),
  ]);
}

/** Finds a cycle and returns its names, with the first one repeated at the end; undefined if there is none. */
export function findCycle(waits: ReadonlyMap<string, readonly string[]>): string[] | undefined {
  const checked = new Set<string>();
  const visit = (name: string, path: readonly string[]): string[] | undefined => {
    if (path.includes(name)) return [...path.slice(path.indexOf(name)), name];
    if (checked.has(name)) return undefined;
    for (const next of waits.get(name) ?? []) {
      const cycle = visit(next, [...path, name]);
      if (cycle) return cycle;
    }
    checked.add(name);
    return undefined;
  };
  for (const name of waits.keys()) {
    const cycle = visit(name, []);
    if (cycle) return cycle;
  }
  return undefined;
}

/** Returns the environment with a stack that is deployed after another one. */
export function withDependency<Environment extends Pick<EnvironmentFile, 'stacks'>>(
  environment: Environment,
  stack: string,
  other: string,
): Environment {
  const entry = environment.stacks[stack];
  if (!entry || entry.dependsOn.includes(other)) return environment;
  const dependsOn = [...entry.dependsOn, other];
  return { ...environment, stacks: { ...environment.stacks, [stack]: { ...entry, dependsOn } } };
}
