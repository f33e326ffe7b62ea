/**
 * Checks an environment with `machines.kind: uml` against the machines that exist in the lab: the maintainers' virtual
 * machines on this computer.
 */
import * as fs from 'node:fs';
import * as path from 'node:path';
import type { Problem } from '../core/problem';
import { readText } from '../core/read-text';
import type { ParsedEnvironment } from './environment';
import { cacheFolder } from './file/paths';

/**
 * Reports nodes that take the address of an existing lab machine with another name. Pulumi creates the new machine
 * before it deletes the old one, and two machines can't have the same address.
 */
export function labProblems({ nodes }: Pick<ParsedEnvironment, 'nodes'>): Problem[] {
  return nodes.flatMap(({ machine }) => {
    if (machine.kind !== 'uml') return [];
    const { name, address, lab } = machine;
    const holder = machinesOf(lab).find((other) => other.address === address);
    if (holder === undefined || holder.name === name) return [];
    const message =
      `${name} can't have the address ${address}: the lab machine ${holder.name} has it, and lab machines can't be ` +
      `renamed; give ${name} another address, or keep the name ${holder.name}`;
    return [{ path: 'nodes', message }];
  });
}

/** Lists the machines of a lab from the files that `lab machine up` writes. */
function machinesOf(lab: string): { name: string; address: string }[] {
  const folder = path.join(cacheFolder(), 'lab', 'labs', lab, 'machines');
  if (!fs.existsSync(folder)) return [];
  return fs.readdirSync(folder).flatMap((name) => {
    const read = readText(path.join(folder, name, 'addresses'));
    const [address = ''] = 'text' in read ? read.text.split(' ') : [];
    return address === '' || name.endsWith('.partial') ? [] : [{ name, address }];
  });
}
