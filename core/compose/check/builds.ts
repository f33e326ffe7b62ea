import type { Cursor } from '../yaml/cursor';

const ONLY_IN_ENVIRONMENT = 'only the stacks of an environment are built; declare this one under its `stacks`';

/**
 * Checks a stack that is declared outside an environment's `stacks`, where nothing is built. A service with both
 * `build` and `image` runs its image, as with docker stack deploy: it gets a warning, and the problems inside its
 * `build` are dropped. A service with only `build` is refused, as it has nothing to run.
 */
export function checkUnbuilt(services: Cursor): void {
  for (const [, service] of services.entries()) {
    const build = service.at('build');
    if (!build.present) continue;
    if (service.at('image').present) {
      build.retract();
      build.warn(`has no effect: ${ONLY_IN_ENVIRONMENT}`);
    } else build.report(`${ONLY_IN_ENVIRONMENT}, or set an image for the service`);
  }
}
