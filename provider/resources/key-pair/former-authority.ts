/**
 * Protects the internal certificate authority of HTTPS when the component Environment gets a new name or parent in the
 * program. Pulumi would then create a new KeyPair, which can't take over the old one, as its key exists only in the
 * state. Devices that trust the old authority would reject all new certificates.
 */
import { page } from '../../../core/command-line';
import { Failure } from '../../../core/errors';
import { type OperationContext } from '../../protocol/resource';
import { type RunParts } from '../../run/run';
import { onSameMachines } from '../../run/stored-environment';

/**
 * Called before an authority is created, also in a preview.
 * @throws Error if the state has another authority for the machines of this environment
 */
export async function assertNoFormerAuthority(
  run: RunParts<'firstContact' | 'state'>,
  { urn, agreements }: Pick<OperationContext, 'urn' | 'agreements'>,
): Promise<void> {
  if (run.firstContact.sshAddresses.size === 0 || agreements.has('SWARM_ALLOW_TAKEOVER')) return;
  const stored = await run.state.read(urn).catch(() => []);
  const authorities = onSameMachines(run, stored).filter(({ inputs }) => inputs?.use === 'authority');
  if (authorities.every((authority) => authority.urn === urn)) return;
  // Taking the change back deletes the resources that this run has created, and they have Pulumi's `protect` too. So
  // the fix unprotects all; the next `up` protects the remaining ones again.
  const unprotect = authorities.some(({ protect }) => protect) ? ', after `pulumi state unprotect --all`' : '';
  throw new Failure({
    cause: 'under its new name or parent, the environment would get a new internal authority, which no device trusts',
    fix: [
      `give the environment an alias (${page('library.md')}, "Options and names"); ` +
        `if this was no preview, first take the change back for one \`up --refresh\`${unprotect}`,
      `or accept a new authority: ${agreements.commandWith('SWARM_ALLOW_TAKEOVER')}`,
    ],
  });
}
