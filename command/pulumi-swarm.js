#!/usr/bin/env node
// The executable of the npm package.
require('../setup/bundles/run').run('command');
