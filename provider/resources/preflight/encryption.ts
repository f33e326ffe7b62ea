/** Decides whether networks are encrypted if the user hasn't: those of a new swarm are, if it has a public address. */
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
  const first = { ...(await examine(isEncrypted)), encryptedNetworks: isEncrypted };
  const { states, addresses } = first;
  if (declared !== undefined || isEncrypted || ![...addresses.values()].some(isPublicAddress)) return first;
  const isOutside = ({ name }: { name: string }): boolean => states.has(name) && !states.get(name)?.isMember;
  const hasSwarm = !machines.filter(({ role }) => role === 'manager').every(isOutside);
  if (hasSwarm) {
    const joining = machines.filter((machine) => isOutside(machine) && !before?.found[machine.name]);
    return { ...first, findings: [...first.findings, ...joining.map(plainTextFinding)] };
  }
  const encrypted = await examine(true);
  // A single node sends nothing to others, so it may lack what encryption needs.
  if (machines.length === 1 && hasErrors(encrypted.findings)) return first;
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
