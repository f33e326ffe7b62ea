/**
 * Shortens the stack traces that the Pulumi SDK takes for every promise and resource. This only uses public
 * interfaces of JavaScript, so with another version of the SDK, programs are at worst slower.
 * SWARM_DEBUG keeps the traces.
 */
'use strict';

/** Stack frames in errors. One is enough to locate an unexpected error; the SDK creates a trace for every promise. */
const FRAMES = 1;

/**
 * Creates short stack traces. For each resource, the SDK also stores a trace of any length in the state, by an error
 * without a message. It would point into the bundle, so it is left empty.
 */
function takeFewStackTraces() {
  Error.stackTraceLimit = FRAMES;
  Error.prepareStackTrace = (error, frames) =>
    // oxlint-disable-next-line typescript/no-base-to-string -- frames have a text of their own
    error.message === '' ? String(error) : [error, ...frames].join('\n    at ');
}

module.exports = { takeFewStackTraces };
