/**
 * Packages that unit tests load from a bundle (see bundle.js). Others are loaded from node_modules, which is slower.
 */
'use strict';
const path = require('node:path');

const BUNDLE = path.resolve(__dirname, '../../../dist/packages/bundle.js');

const names = [
  '@balena/dockerignore',
  '@grpc/grpc-js',
  '@peculiar/x509',
  '@pulumi/command',
  '@pulumi/docker/image',
  '@pulumi/docker/provider',
  '@pulumi/pulumi',
  '@pulumi/pulumi/automation',
  '@pulumi/pulumi/proto/engine_grpc_pb',
  '@pulumi/pulumi/proto/engine_pb',
  '@pulumi/pulumi/proto/plugin_pb',
  '@pulumi/pulumi/proto/provider_grpc_pb',
  '@pulumi/pulumi/proto/provider_pb',
  '@pulumi/pulumi/proto/resource_grpc_pb',
  '@pulumi/pulumi/proto/resource_pb',
  '@pulumi/pulumi/proto/status_pb',
  '@pulumi/pulumi/runtime',
  'commander',
  'fast-check',
  'google-protobuf/google/protobuf/any_pb',
  'google-protobuf/google/protobuf/empty_pb',
  'google-protobuf/google/protobuf/struct_pb',
  'ipaddr.js',
  'reflect-metadata',
  'ssh2',
  'tar-stream',
  'yaml',
  'zod',
];

/**
 * Globals that modules get as parameters. In Jest's sandbox, each look-up of a global calls into Node.js, which is slow.
 * Globals that tests replace, such as `Date`, can't be among them.
 */
const GLOBALS = [
  'Array',
  'Boolean',
  'Error',
  'JSON',
  'Map',
  'Math',
  'Number',
  'Object',
  'Promise',
  'Set',
  'String',
  'Symbol',
  'Uint8Array',
];

module.exports = { BUNDLE, GLOBALS, names };
