/** Provides simulated machines for tests with a real Pulumi engine. */
import { type KeyPair } from '../../unit/ssh/server';
import { Environment } from '../environment';
import { KeyFile } from './environment';
import { Lan } from './lan';
import { Simulation } from './simulation';

export interface MachinesForPulumi {
  simulation: Simulation;
  lan: Lan;
  key: KeyFile;
  /** Creates an environment with these machines. */
  createEnvironment: (...settings: Parameters<typeof Environment.create>) => Promise<Environment>;
}

/**
 * Provides machines for the tests of the current `describe` block, and removes everything after them.
 * @param clientKey for logging in to the machines. Default: a new one
 */
export function machinesForPulumi(clientKey?: KeyPair): MachinesForPulumi {
  const simulation = new Simulation();
  const lan = new Lan(simulation, clientKey);
  const key = new KeyFile(lan.clientKey.private);
  let environment: Environment | undefined;
  afterAll(async () => {
    await lan.close();
    environment?.forget();
    key.remove();
  });
  const createEnvironment = async (...settings: Parameters<typeof Environment.create>): Promise<Environment> => {
    environment = await Environment.create(...settings);
    return environment;
  };
  return { simulation, lan, key, createEnvironment };
}
