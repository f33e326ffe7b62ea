/** The SSH client that needs nothing on this computer: the package ssh2. */
import { type SshDialer } from '../link';
import { logIn } from './dial';
import { readHostKey } from './first-contact';

export const builtIn: SshDialer = { logIn, readHostKey };
