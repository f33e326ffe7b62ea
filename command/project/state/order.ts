/**
 * Lets `up` repair the state after a bug of Pulumi 3.259, which copies the resources that a run excludes into the new
 * state in parallel. If two of them depend on a third one that has left the program, one may be stored before that
 * dependency. Pulumi then refuses to read the state, until it is sorted.
 */
import type { NamedEnvironment } from '../../target';

/** True for the error of a run that has stored a resource before its dependency. */
export function isOrderError(text: string): boolean {
  return /snapshot integrity failure; it was already written[^]* comes after it/.test(text);
}

/** Has Pulumi sort the state, which keeps every resource. @returns a note for the user */
export function sortState({ project, environment }: NamedEnvironment): string {
  const { status } = project.tryPulumi(['state', 'repair', '--yes', '--stack', environment]);
  if (status === 0) return 'Pulumi has stored its state in a wrong order; that is repaired, and the next run goes on';
  return `Pulumi has stored its state in a wrong order; before the next run: pulumi state repair --stack ${environment}`;
}
