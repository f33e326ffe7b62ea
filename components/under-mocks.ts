/** What components do differently in a unit test with `SwarmMocks`. */
import { setImmediate as nextTurn } from 'node:timers/promises';
import * as pulumi from '@pulumi/pulumi';

/** The key of Pulumi's configuration that `SwarmMocks` sets for its run. */
export const MOCKS_KEY = 'pulumi-swarm:mocks';

/** True while `SwarmMocks` runs the program. A real run has an engine, so no setting makes it pass for a test. */
export function isUnderMocks(): boolean {
  return pulumi.runtime.getConfig(MOCKS_KEY) !== undefined && pulumi.runtime.getEngine() === undefined;
}

/** The function by which `SwarmMocks` gets a warning in its argument `message`. Pulumi passes no log to mocks. */
export const RECORD_WARNING = 'swarm:testing:recordWarning';

/** Logs a warning about the program, which a unit test finds in `SwarmMocks.warnings()`. */
export function warn(message: string, resource?: pulumi.Resource): void {
  void pulumi.log.warn(message, resource);
  if (isUnderMocks()) void pulumi.runtime.invoke(RECORD_WARNING, { message });
}

/** The function by which `SwarmMocks` gets the error of {@link failLater} in its argument `message`. */
export const RECORD_ERROR = 'swarm:testing:recordError';

/**
 * Fails the program from inside an `apply`. In a unit test it returns, and `SwarmMocks.run` rejects: a rejected output would
 * end the test's whole process.
 */
export async function failLater(error: Error): Promise<void> {
  if (isUnderMocks()) {
    await pulumi.runtime.invoke(RECORD_ERROR, { message: error.message });
    return;
  }
  // Pulumi reports an error once. It has to get this one before an output does, which would put its own name before the text.
  void Promise.reject(error);
  await nextTurn();
  throw error;
}
