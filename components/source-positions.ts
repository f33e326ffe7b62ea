import { watchRegistrations } from './registrations';

/**
 * Keeps the stack trace of this project's resources out of the state. Pulumi stores where each resource was declared, which
 * here is a place in a bundle, and larger than the resource itself.
 */
export function omitSourcePositions(): void {
  watchRegistrations((request) => {
    if (/^swarm:|^pulumi:providers:swarm$/.test(request.getType())) {
      request.clearSourceposition();
      request.clearStacktrace();
    }
    return () => undefined;
  });
}
