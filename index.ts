/** The program of a clone: creates the environment described in the environment file. */
import { Environment } from './environment/environment';

export const { nodes, managers, endpoints, dockerHost, dockerHosts, access, target } = new Environment().outputs;
