import type { Cursor } from '../yaml/cursor';

const ONLY_IN_ENVIRONMENT = 'only the stacks of an environment are built; declare this one under its `stacks`';

/**
 * Checks the services with `build` of a stack that nothing builds. As with docker stack deploy, they run their `image`, so
 * problems in `build` don't matter. Without an image there is nothing to run.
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
