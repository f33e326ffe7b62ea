/** Lets sources import scripts as text outside of jest and of bundles. */
'use strict';
const { readFileSync } = require('node:fs');
const { _extensions: loaders } = require('node:module');

for (const extension of ['.sh', '.pl', '.py']) {
  loaders[extension] = (script, file) => {
    script.exports = readFileSync(file, 'utf8');
  };
}
