/**
 * Gives each customer a swarm and a Pulumi stack, with Automation API: node deploy.js customers.json
 * The file has the arguments of an Environment for each name.
 */
'use strict';
const { readFileSync } = require('node:fs');
const path = require('node:path');
const { LocalWorkspace } = require('@pulumi/pulumi/automation');
const { Environment } = require('pulumi-swarm');

const provider = path.join(path.dirname(require.resolve('pulumi-swarm/package.json')), 'provider');
const projectSettings = {
  name: 'customers',
  runtime: 'nodejs',
  plugins: { providers: [{ name: 'swarm', path: provider }] },
};

async function deploy(customer, args) {
  const stack = await LocalWorkspace.createOrSelectStack(
    { projectName: 'customers', stackName: customer, program: async () => new Environment(customer, args).outputs },
    { projectSettings },
  );
  const { changeSummary } = await stack.preview();
  console.log(`${customer}: ${changeSummary.create ?? 0} to create`);
  const { outputs } = await stack.up();
  console.log(`${customer}: ${outputs.dockerHost.value}`);
}

async function main(file) {
  for (const [customer, args] of Object.entries(JSON.parse(readFileSync(file, 'utf8')))) await deploy(customer, args);
}

main(process.argv[2]).catch((error) => {
  console.error(error.message);
  process.exitCode = 1;
});
