/** The process that the Pulumi engine starts for the package `swarm`. */
import { version } from '../package.json';
import { serve } from './protocol/serve';
import { provider } from './provider';

// `pulumi import` needs the reader of environment files. No other file under provider/ may import from environment/, so
// the reader is passed in from here.
const loadReader = async () => (await import('../environment/import-source')).importSource;

serve(provider(version, loadReader), process.argv.slice(2));
