export type { ApplicationSettings, Environment } from './environment';
export { loadEnvironment, openArguments, openEnvironmentFile } from './load';
export { EnvironmentError } from './problems';
