/** A program with an environment that has the name, parent and options of shape.json, and the settings of the environment file. */
'use strict';
const { readFileSync } = require('node:fs');
const pulumi = require('@pulumi/pulumi');
const { Environment } = require('pulumi-swarm');

const { name, hasParent, hasAlias, createsFirst, ...options } = JSON.parse(readFileSync('shape.json', 'utf8'));
if (hasParent) options.parent = new pulumi.ComponentResource('my:index:Platform', 'platform');
if (hasAlias) options.aliases = [{ parent: pulumi.rootStackResource }];
// As in programs of other languages, whose classes don't set this option.
if (createsFirst)
  options.transformations = [({ props, opts }) => ({ props, opts: { ...opts, deleteBeforeReplace: undefined } })];

const environment =
  name === undefined
    ? new Environment(options)
    : new Environment(name, JSON.parse(pulumi.runtime.getConfig('swarm:environment')), options);
Object.assign(exports, environment.outputs);
exports.rootCertificate = environment.access.https?.rootCertificate;
