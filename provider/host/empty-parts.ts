/**
 * Most parts of most hosts are empty. A program can pass their names in one input, `emptyParts`, as each input costs time
 * in Pulumi and an entry among the dependencies in the state.
 */
import { isDeepStrictEqual } from 'node:util';
import { type StateEncoding } from '../protocol/resource';
import { type PropertyMap } from '../protocol/values';

const EMPTY_PARTS = Object.entries({
  entries: false,
  firewall: { policy: 'none' },
  kernelModules: [],
  nfs: { exports: [], mounts: [] },
  packages: [],
  registryAuthorities: {},
  sshKeys: [],
  sysctl: {},
} satisfies PropertyMap);

/** Replaces the empty parts among a host's inputs by their names. */
export function withEmptyPartsNamed(inputs: Record<string, unknown>): Record<string, unknown> {
  const names = EMPTY_PARTS.filter(([name, empty]) => isDeepStrictEqual(inputs[name], empty)).map(([name]) => name);
  if (names.length === 0) return inputs;
  const others = Object.entries(inputs).filter(([name]) => !names.includes(name));
  return { ...Object.fromEntries(others), emptyParts: names.join(' ') };
}

/** Restores the empty parts. They are stored in full, so that Pulumi can show how they change. */
export const emptyPartsEncoding: StateEncoding = {
  encode: (properties) => properties,
  decode({ emptyParts, ...properties }) {
    if (typeof emptyParts !== 'string') return properties;
    const names = emptyParts.split(' ');
    return { ...Object.fromEntries(EMPTY_PARTS.filter(([name]) => names.includes(name))), ...properties };
  },
};
