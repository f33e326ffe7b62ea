/** Entry point of the command for start/run.js. */
import { main } from './main';
import { separateRemoteCommand } from './remote-command';

void main(separateRemoteCommand(process.argv.slice(2)));
