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

// The SDK's formatter would keep Node.js from applying the bundle's source map.
if (process.env.SWARM_DEBUG === '1') Error.prepareStackTrace = undefined;
else shortenStackTraces();

module.exports = isPackaged ? new (run('library')['.'].Environment)().outputs : run('program');
