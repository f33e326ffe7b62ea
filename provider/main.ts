/** The process that the Pulumi engine starts for the package `swarm`. */
import { version } from '../package.json';
import { serve } from './protocol/serve';
import { provider } from './provider';

// Only this entry point knows the reader of environment files, which `pulumi import` needs.
const loadReader = async () => (await import('../environment/import-source')).importSource;

serve(provider(version, loadReader), process.argv.slice(2));
