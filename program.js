/** Started by the Pulumi language host: runs index.ts in a clone, or the same environment from the npm package. */
'use strict';
const { takeFewStackTraces } = require('./tools/sdk-diagnostics');

// Turns off the language host's source maps for stack traces, which take 0.2 s to load.
Error.prepareStackTrace = undefined;
if (!process.env.SWARM_DEBUG) takeFewStackTraces();
const { isPackaged, run } = require('./tools/start');
module.exports = isPackaged ? new (run('library')['.'].Environment)().outputs : run('program');
