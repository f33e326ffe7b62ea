#!/usr/bin/env node
// The executable of the npm package.
require('../start/run').run('command');
