/** An authority's key exists only in the state, so a resource with a new name or parent can't take it over. */
import { page } from '../../../core/command-line';
import { Failure } from '../../../core/errors';
import { type OperationContext } from '../../protocol/resource';
import { type RunParts } from '../../run/run';
import { onSameMachines } from '../../run/stored-environment';

/**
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
  // The resources that this run has created are protected too. The next `up` protects the others again.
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
