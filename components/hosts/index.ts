export type { HostSettings, OwnSettings } from './plan';
export * from './run-preflight';
export * from './host';
export * from './prepare';
