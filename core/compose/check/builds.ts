import type { Cursor } from '../yaml/cursor';

const ONLY_IN_ENVIRONMENT = 'only the stacks of an environment are built; declare this one under its `stacks`';

/**
 * Refuses `build` in a stack that is declared outside an environment's `stacks`, where nothing is built. Beside an
 * `image`, a change of the sources would never be released. The problems inside such a `build` are dropped.
 */
export function checkUnbuilt(services: Cursor): void {
  for (const [, service] of services.entries()) {
    const build = service.at('build');
    if (!build.present) continue;
    if (service.at('image').present) {
      build.retract();
      build.report(
        `${ONLY_IN_ENVIRONMENT}; to run the image without a build, remove build, or set the image under \`overrides\``,
      );
    } else build.report(`${ONLY_IN_ENVIRONMENT}, or set an image for the service under \`overrides\``);
  }
}
