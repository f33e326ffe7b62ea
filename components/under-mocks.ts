/**
 * Lets components report warnings and errors in a way that also works in a user's unit test. There, `SwarmMocks`
 * (environment/testing/) runs the program without Pulumi's engine.
 */
import { setImmediate as nextTurn } from 'node:timers/promises';
import * as pulumi from '@pulumi/pulumi';

/** The key of Pulumi's configuration that `SwarmMocks` sets for its run. */
export const MOCKS_KEY = 'pulumi-swarm:mocks';

/**
 * True while `SwarmMocks` runs the program. It also checks that there is no engine, so a real run can't pass for a
 * test.
 */
export function isUnderMocks(): boolean {
  return pulumi.runtime.getConfig(MOCKS_KEY) !== undefined && pulumi.runtime.getEngine() === undefined;
}

/** Pulumi passes no log to mocks, so `SwarmMocks` gets a warning as a call of this function, in `message`. */
export const RECORD_WARNING = 'swarm:testing:recordWarning';

/** Logs a warning about the program, which a unit test finds in `SwarmMocks.warnings()`. */
export function warn(message: string, resource?: pulumi.Resource): void {
  void pulumi.log.warn(message, resource);
  if (isUnderMocks()) void pulumi.runtime.invoke(RECORD_WARNING, { message });
}

/** The function by which `SwarmMocks` gets the error of {@link failLater} in its argument `message`. */
export const RECORD_ERROR = 'swarm:testing:recordError';

/**
 * Fails the program from inside an `apply`. In a unit test it doesn't throw, as a rejected output would end the test's
 * whole process; `SwarmMocks.run` rejects instead.
 */
export async function failLater(error: Error): Promise<void> {
  if (isUnderMocks()) {
    await pulumi.runtime.invoke(RECORD_ERROR, { message: error.message });
    return;
  }
  // Pulumi reports each error only once. It first gets this one as an unhandled rejection, and prints the plain
  // message. If it came through an output first, Pulumi would put that output's name before the text.
  void Promise.reject(error);
  await nextTurn();
  throw error;
}
