/** Runs a test file with Jest's own runner, but reports it as skipped if this computer lacks what it needs (needs.ts). */
'use strict';
const path = require('node:path');
const { createEmptyTestResult } = require('@jest/test-result');
const { default: circus } = require('jest-circus/runner');

module.exports = async (globalConfig, config, environment, runtime, file, ...more) => {
  try {
    return await circus(globalConfig, config, environment, runtime, file, ...more);
  } catch (error) {
    if (error?.name !== 'UnmetNeed') throw error;
    // Jest prints nothing for a skipped file.
    process.stderr.write(`SKIP ${path.relative(config.rootDir, file)}: ${error.message}\n`);
    return skipped(file, error.message);
  }
};

/** The file's tests are unknown, as it hasn't loaded. It counts as one test, whose title is the reason. */
function skipped(testFilePath, reason) {
  const test = {
    title: reason,
    fullName: reason,
    ancestorTitles: [],
    status: 'pending',
    failureMessages: [],
    failureDetails: [],
    numPassingAsserts: 0,
  };
  return { ...createEmptyTestResult(), testFilePath, numPendingTests: 1, testResults: [test] };
}
