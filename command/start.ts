/** Entry point of the command for setup/bundles/run.js. */
import { main } from './main';

void main(process.argv.slice(2));
