/** The SSH client that needs nothing on this computer: the package ssh2. */
import { type SshClient } from '../link';
import { logIn } from './dial';
import { readHostKey } from './first-contact';

export const builtIn: SshClient = { logIn, readHostKey };
