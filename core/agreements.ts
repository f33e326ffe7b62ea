/** The environment variables by which a user allows one run what is otherwise refused. */
import { quote } from './ssh/shell';

/** Each is set to the name of the environment, so that it can't apply to another one by accident. */
const AGREEMENTS = [
  'SWARM_ALLOW_TAKEOVER',
  'SWARM_ALLOW_QUORUM_LOSS',
  'SWARM_ALLOW_VOLUME_LOSS',
  'SWARM_ALLOW_EMPTY_VOLUMES',
  'SWARM_ALLOW_SERVICE_LOSS',
  'SWARM_ALLOW_BUILD',
] as const;

type Agreement = (typeof AGREEMENTS)[number];

/** Set to the name of a swarm's owner, `project/environment`, to take the swarm from it. */
const TAKE_FROM = 'SWARM_TAKE_FROM';

export function hasAgreed(agreement: Agreement, environment: string): boolean {
  return process.env[agreement] === environment;
}

/** Lists the things to which an agreement is limited, as in `production:shop_data,shop_files`. */
export function agreedNames(agreement: Agreement, environment: string): string[] {
  const value = process.env[agreement] ?? '';
  return value.startsWith(`${environment}:`)
    ? value
        .slice(environment.length + 1)
        .split(',')
        .filter(isListable)
    : [];
}

/** True if a name needs no quotes in a shell, and has no comma. */
function isListable(name: string): boolean {
  return /^[\w./-]+$/.test(name);
}

/** Returns the owner that this run may take a swarm from; undefined if there is none. */
export function ownerToTakeFrom(): string | undefined {
  const owner = process.env[TAKE_FROM];
  return owner === '' ? undefined : owner;
}

/** Returns the variable with which a run takes a swarm from this owner. */
export function takeFromHint(owner: string): string {
  return `${TAKE_FROM}=${/^[\w./-]+$/.test(owner) ? owner : quote(owner)}`;
}

/**
 * Returns a command line with an agreement, and with those that this run has: without them, it would be refused earlier.
 * @param names to which the added agreement is limited. Default: it holds for the whole environment
 */
export function withAgreement(
  added: Agreement | { takeFrom: string },
  environment: string,
  command: string,
  names: readonly string[] = [],
): string {
  const owner = typeof added === 'string' ? ownerToTakeFrom() : added.takeFrom;
  const isLimited = names.length > 0 && names.every(isListable);
  const variables: string[] = [];
  for (const agreement of AGREEMENTS) {
    const isAdded = agreement === added;
    const listed = new Set([...agreedNames(agreement, environment), ...(isAdded ? names : [])]);
    if (hasAgreed(agreement, environment) || (isAdded && !isLimited)) variables.push(`${agreement}=${environment}`);
    else if (listed.size > 0) variables.push(`${agreement}=${environment}:${[...listed].join(',')}`);
  }
  if (owner !== undefined) variables.unshift(takeFromHint(owner));
  return [...variables, command].join(' ');
}
