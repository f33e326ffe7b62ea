export { commandOf, forOtherPlugins, scriptResource } from './command';
export { HostPlan, type HostSettings, type OwnSettings } from './plan';
export * from './run-preflight';
export * from './host';
export * from './prepare';
export { joinScripts, type HostScript } from '../../core/hosts/script';
/** The name that programs for version 0.1 use. */
export type { HostScript as Concern } from '../../core/hosts/script';
export { quote } from '../../core/ssh/shell';
