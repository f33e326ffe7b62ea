/** The program of a clone: creates the environment described in the environment file. */
import { Environment } from './environment/environment';

export = new Environment().outputs;
