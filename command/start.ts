/** Entry point of the command for setup/bundles/run.js. */
import { main } from './main';
import { separateRemoteCommand } from './terminal/remote-command';

void main(separateRemoteCommand(process.argv.slice(2)));
