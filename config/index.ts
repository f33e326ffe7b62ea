export type { ApplicationSettings, ParsedEnvironment } from './environment';
export { loadEnvironment, openArguments, openEnvironmentFile } from './load';
export { EnvironmentError } from './problems';
