/**
 * A program with the stacks of args.json: `separate` ones on the swarm of `environment`, or on that of another program's
 * `target`. The variables of the stack `app` that are `marked` are secret.
 */
'use strict';
const { readFileSync } = require('node:fs');
const pulumi = require('@pulumi/pulumi');
const { ComposeStack, Environment } = require('pulumi-swarm');

const { environment, marked = [], separate, target: given } = JSON.parse(readFileSync('args.json', 'utf8'));
for (const name of marked)
  environment.stacks.app.variables[name] = pulumi.secret(environment.stacks.app.variables[name]);
const target = given ?? new Environment('home', environment).target;
for (const [resource, { alias, ...args }] of Object.entries(separate))
  new ComposeStack(resource, { ...target, ...args }, { aliases: alias ? [{ name: alias }] : [] });

exports.target = { ...target, provider: undefined };
