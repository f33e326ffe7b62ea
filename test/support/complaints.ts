/** Builds environments with errors, and returns the messages about them. */
import { EnvironmentError } from '../../config';
import { readYaml } from './environment-file';

/** Returns the error message for an environment, by line, with HOME in place of the folder; empty if it is valid. */
export function complaints(yaml: string, home: string): string[] {
  try {
    readYaml(yaml, home);
    return [];
  } catch (error) {
    if (!(error instanceof EnvironmentError)) throw error;
    return error.message.replaceAll(home, 'HOME').split('\n');
  }
}

/** Keys of an environment with their values as YAML. */
export type Keys = Record<string, string>;

const LAB: Keys = { machines: '{ kind: uml }', nodes: '[{ name: node1, role: manager, address: 10.77.0.11 }]' };
const BOARDS: Keys = {
  machines: '{ kind: existing }',
  ssh: '{ privateKeyFile: HOME/key, knownHostsFile: HOME/known_hosts }',
  nodes: '[{ name: node1, role: manager, address: 10.0.0.1 }]',
};

const VIRTUALBOX: Keys = {
  machines: '{ kind: virtualbox, image: { file: debian.qcow2 } }',
  nodes: '[{ name: vm1, role: manager, address: 192.168.56.11 }]',
};

/** Returns a valid environment of lab machines with these changes. */
export function lab(changes: Keys = {}): string {
  return toYaml({ ...LAB, ...changes });
}

/**
 * Returns a valid environment of existing machines with these changes. It needs `key` and `known_hosts` in the folder.
 */
export function boards(changes: Keys = {}): string {
  return toYaml({ ...BOARDS, ...changes });
}

/** Returns a valid environment of VirtualBox machines with these changes. */
export function virtualBox(changes: Keys = {}): string {
  return toYaml({ ...VIRTUALBOX, ...changes });
}

/** Returns a valid environment of containers with these changes. */
export function containers(changes: Keys = {}): string {
  return toYaml({ machines: '{ kind: containers }', nodes: '[{ name: node1, role: manager }]', ...changes });
}

/** Returns the key `nodes`. @param entries fields of each node */
export function nodes(...entries: string[]): Keys {
  return { nodes: `[${entries.map((entry) => `{ ${entry} }`).join(', ')}]` };
}

function toYaml(keys: Keys): string {
  return Object.entries(keys)
    .map(([key, value]) => `${key}: ${value}\n`)
    .join('');
}

/** Returns an environment of lab machines with the stack `home`. @param fields of the stack */
export function stack(fields: string, more: Keys = {}): string {
  return lab({ ...more, stacks: `{ home: { ${fields} } }` });
}

/** Keys for two machines, of which only one has a label. */
export const TWO_NODES: Keys = {
  nodes:
    '[{ name: node1, role: manager, address: 10.77.0.11, labels: { disk: hdd } }, ' +
    '{ name: node2, role: worker, address: 10.77.0.12 }]',
};
