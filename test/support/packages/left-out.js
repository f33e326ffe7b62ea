/**
 * Replacements for the parts of the Pulumi SDK that load the TypeScript compiler, npm's dependency solver and V8's
 * debugger. They take most of its loading time, and few unit tests use them.
 */
'use strict';

/** Loads a module when one of its exports is first used. */
const onDemand = (id) => new Proxy({ __esModule: true }, { get: (own, name) => own[name] ?? require(id)[name] });

module.exports = {
  '@pulumi/pulumi/runtime/closure/serializeClosure.js': {},
  '@pulumi/pulumi/runtime/closure/codePaths.js': {},
  '@pulumi/pulumi/runtime/closure/v8Hooks.js': { isInitializedAsync: () => Promise.resolve() },
  '@pulumi/pulumi/automation/index.js': onDemand('@pulumi/pulumi/automation'),
};
