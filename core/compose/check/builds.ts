import type { Cursor } from '../yaml/cursor';

/** Which services with `build` are built: all, those without an `image`, or none. */
export type Built = boolean | 'unnamed';

/**
 * Checks the services with `build` that aren't built. As with docker stack deploy, they run their `image`, so problems in
 * `build` don't matter. Without an image there is nothing to run.
 */
export function checkUnbuilt(services: Cursor, built: Built = false): void {
  if (built === true) return;
  for (const [, service] of services.entries()) {
    const build = service.at('build');
    if (!build.present) continue;
    if (service.at('image').present) {
      build.retract();
      build.warn(
        'has no effect: the service uses the existing image; to build it, add build: {} to the environment file',
      );
    } else if (built === false)
      build.report(
        'only the stacks of an environment are built; declare this one under its `stacks`, or set an image for the service',
      );
  }
}
