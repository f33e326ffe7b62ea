/** The program that Pulumi starts: index.ts in a clone, and the environment of the stack's file in the npm package. */
'use strict';
const { isPackaged, run } = require('./setup/bundles/run');

/**
 * The Pulumi SDK takes a stack trace for every promise, which halves the speed of large swarms. One frame is enough to
 * locate an unexpected error. For each resource, the SDK also stores the trace of an error without a message in the
 * state. That would point into the bundle, so it is left empty.
 */
function shortenStackTraces() {
  Error.stackTraceLimit = 1;
  Error.prepareStackTrace = (error, frames) =>
    // oxlint-disable-next-line typescript/no-base-to-string -- frames have a text of their own
    error.message === '' ? String(error) : [error, ...frames].join('\n    at ');
}

/** Pulumi adds no message of its own to this exit status (sdk/nodejs/cmd/run/index.ts). */
const ALREADY_REPORTED = 32;

/**
 * After a resource has failed, Pulumi takes no more calls. A component that finishes later still sends its outputs, and
 * the SDK would print the refusal with a stack trace, as if the program had crashed.
 */
function exitIfRunHasEnded(error) {
  if (String(error?.message).endsWith('Resource monitor is terminating')) process.exit(ALREADY_REPORTED);
}

process.prependListener('unhandledRejection', exitIfRunHasEnded);

// The SDK's formatter would keep Node.js from applying the bundle's source map.
if (process.env.SWARM_DEBUG === '1') Error.prepareStackTrace = undefined;
else shortenStackTraces();

module.exports = isPackaged ? new (run('library')['.'].Environment)().outputs : run('program');
