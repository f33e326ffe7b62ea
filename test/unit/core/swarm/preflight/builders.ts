import { type MachineState, type PreflightSettings } from '../../../../../core/swarm/preflight/machine';
import { neededFeatures } from '../../../../../core/swarm/preflight/kernel';

export const settings: PreflightSettings = { dataPathPort: 4789, encryptedNetworks: false };
export const encrypted: PreflightSettings = { ...settings, encryptedNetworks: true };

/** A Debian machine with nothing wrong, without Docker. */
export function fit(changes: Partial<MachineState> = {}): MachineState {
  return {
    kernel: '6.1.0-43-amd64',
    architecture: 'x86_64',
    distribution: 'debian 13',
    isRoot: true,
    programs: new Set(['apt-get', 'perl']),
    clockAheadSeconds: 0,
    diskFreeMegabytes: 3000,
    dataRootFreeMegabytes: 3000,
    sshPort: 22,
    addresses: [{ interface: 'eth0', address: '10.0.0.1' }],
    firewalls: [],
    controlGroups: { version: 2, controllers: new Set(['cpu', 'memory', 'pids']) },
    hasNameServer: true,
    namesNotFound: [],
    portOwners: new Map(),
    managesSwarm: false,
    features: featuresBut(),
    ...changes,
  };
}

/** All features there, but those. */
export function featuresBut(...missing: string[]): NonNullable<MachineState['features']> {
  const names = neededFeatures(encrypted).map(({ name }) => name);
  return new Map(names.map((name) => [name, missing.includes(name) ? 'missing' : 'available']));
}
