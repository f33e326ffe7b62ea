import type { Cursor } from '../yaml/cursor';

/**
 * Checks services with `build` in an environment that builds no images. As with docker stack deploy, they run their
 * `image`, so problems in `build` don't matter. Without an image there is nothing to run.
 */
export function checkUnbuilt(services: Cursor): void {
  for (const [, service] of services.entries()) {
    const build = service.at('build');
    if (!build.present) continue;
    if (service.at('image').present) {
      build.retract();
      build.warn('has no effect: the environment file has no build, so the service uses the existing image');
    } else
      build.report(
        'this environment builds no images: set build, with registry and platforms, in the environment file, or set the image ' +
          'under services of the stack there',
      );
  }
}
