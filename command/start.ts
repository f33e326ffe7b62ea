/** Entry point of the command for tools/start.js. */
import { main } from './main';
import { separateRemoteCommand } from './remote-command';

void main(separateRemoteCommand(process.argv.slice(2)));
