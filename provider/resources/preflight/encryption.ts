/**
 * Runs preflight, and decides on the way whether networks are encrypted. This only matters if the user hasn't set
 * `encryptNetworks`, encryption is off so far, and a machine has a public address:
 * - A new swarm is encrypted, so the machines are checked a second time, for what encryption needs.
 * - A running swarm stays as it is, but each machine that would join it gets an error, so that the user chooses.
 */
import { isPublicAddress } from '../../../core/ip-addresses';
import { WITHOUT_ENCRYPTION } from '../../../core/swarm/encryption';
import { hasErrors, type PreflightFinding } from '../../../core/swarm/preflight/machine';
import type { PreflightResult } from './examine';
import type { PreflightInputs, PreflightOutputs } from './properties';

/**
 * @param isEncrypted as declared, or else as in the last run
 * @param examine checks the machines with or without what encryption needs
 */
export async function examineWithEncryption(
  { machines, encryptedNetworks: declared }: PreflightInputs,
  isEncrypted: boolean,
  before: PreflightOutputs | undefined,
  examine: (isEncrypted: boolean) => Promise<PreflightResult>,
): Promise<PreflightResult & { encryptedNetworks: boolean }> {
  const firstResult = { ...(await examine(isEncrypted)), encryptedNetworks: isEncrypted };
  const { states, addresses } = firstResult;
  if (declared !== undefined || isEncrypted || ![...addresses.values()].some(isPublicAddress)) return firstResult;
  const isOutside = ({ name }: { name: string }): boolean => states.has(name) && !states.get(name)?.isMember;
  // A manager that didn't answer has no state, and is assumed to be in a swarm.
  const hasSwarm = !machines.filter(({ role }) => role === 'manager').every(isOutside);
  if (hasSwarm) {
    const joining = machines.filter((machine) => isOutside(machine) && !before?.found[machine.name]);
    return { ...firstResult, findings: [...firstResult.findings, ...joining.map(plainTextFinding)] };
  }
  const encrypted = await examine(true);
  // A single machine that can't encrypt passes without encryption, as it sends nothing to other nodes.
  if (machines.length === 1 && hasErrors(encrypted.findings)) return firstResult;
  return { ...encrypted, encryptedNetworks: true };
}

function plainTextFinding({ name }: { name: string }): PreflightFinding {
  return {
    subject: name,
    severity: 'error',
    cause: 'it would join a swarm that has a public address, and no encryption',
    why: 'its containers would talk to the others in plain text',
    fix: `write \`encryptNetworks: true\` under \`cluster\`, which pauses running services once; ${WITHOUT_ENCRYPTION}`,
  };
}
