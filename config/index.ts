export type { Environment } from './environment';
export { environmentOf, loadEnvironment } from './load';
export { EnvironmentError } from './problems';
