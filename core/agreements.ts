/**
 * Agreements: the environment variables by which a user allows one run to do what is otherwise refused, as in
 * `SWARM_ALLOW_VOLUME_LOSS=production npx pulumi-swarm up production`.
 */
import { commandLine } from './command-line';
import { quote } from './ssh/shell';

/** Each is set to the name of the environment, so that it can't apply to another one by accident. */
const AGREEMENTS = [
  'SWARM_ALLOW_TAKEOVER',
  'SWARM_ALLOW_QUORUM_LOSS',
  'SWARM_ALLOW_VOLUME_LOSS',
  'SWARM_ALLOW_EMPTY_VOLUMES',
  'SWARM_ALLOW_NEW_PATH',
  'SWARM_ALLOW_SERVICE_LOSS',
  'SWARM_ALLOW_BUILD',
  'SWARM_ALLOW_OLD_PASSWORD',
] as const;

type Agreement = (typeof AGREEMENTS)[number];

/** Set to the name of a swarm's owner, `project/environment`, to take the swarm from it. */
const TAKE_FROM = 'SWARM_TAKE_FROM';

/** Tells the provider the stacks of `up --only`. */
export const ONLY_VARIABLE = 'SWARM_ONLY_STACKS';

/**
 * What the user allows one run in one environment. The command, the program and the provider each create an instance,
 * and pass it to the code that they call.
 */
export class Agreements {
  /** @param variables those of the process. Default: none, so that nothing is allowed */
  constructor(
    readonly environment: string,
    private readonly variables: Readonly<Record<string, string | undefined>> = {},
  ) {}

  /** True if the agreement holds for the whole environment. */
  has(agreement: Agreement): boolean {
    return this.variables[agreement] === this.environment;
  }

  /** True if services may start without the data of this volume or folder. */
  allowsStartWithout(source: string): boolean {
    return this.covers('SWARM_ALLOW_EMPTY_VOLUMES', source);
  }

  /** True if services may get this volume or folder at another path. To give up its data allows that too. */
  allowsNewPath(source: string): boolean {
    return this.covers('SWARM_ALLOW_NEW_PATH', source) || this.allowsStartWithout(source);
  }

  /** The owner that this run may take a swarm from; undefined if there is none. */
  get takeFrom(): string | undefined {
    const owner = this.variables[TAKE_FROM];
    return owner === '' ? undefined : owner;
  }

  /** The command that repeats this `up`. Without its `--only`, an agreement would hold for further stacks. */
  get upCommand(): string {
    const stacks = this.variables[ONLY_VARIABLE]?.match(/\S+/g) ?? [];
    return commandLine('up', this.environment, ...stacks.flatMap((stack) => ['--only', stack]));
  }

  /**
   * Returns the command line that a refusal suggests: the command, preceded by the variable of the added agreement. The
   * agreements of this run are repeated too, as the command would otherwise be refused at an earlier step.
   * @param command default: `up` of the whole environment
   * @param names volumes or folders to which the added agreement is limited. Default: it applies to the whole
   * environment. So it does if one of the names would need quotes
   */
  commandWith(
    added: Agreement | { takeFrom: string },
    command = commandLine('up', this.environment),
    names: readonly string[] = [],
  ): string {
    const { environment } = this;
    const owner = typeof added === 'string' ? this.takeFrom : added.takeFrom;
    const isLimited = names.length > 0 && names.every(isListable);
    const variables: string[] = [];
    for (const agreement of AGREEMENTS) {
      const isAdded = agreement === added;
      const listed = new Set([...this.namesOf(agreement), ...(isAdded ? names : [])]);
      if (this.has(agreement) || (isAdded && !isLimited)) variables.push(`${agreement}=${environment}`);
      else if (listed.size > 0) variables.push(`${agreement}=${environment}:${[...listed].join(',')}`);
    }
    if (owner !== undefined) variables.unshift(takeFromHint(owner));
    return [...variables, command].join(' ');
  }

  private covers(agreement: Agreement, name: string): boolean {
    return this.has(agreement) || this.namesOf(agreement).includes(name);
  }

  /** Lists the things to which an agreement is limited, as in `production:shop_data,shop_files`. */
  private namesOf(agreement: Agreement): string[] {
    const [value = '', prefix] = [this.variables[agreement], `${this.environment}:`];
    return value.startsWith(prefix) ? value.slice(prefix.length).split(',').filter(isListable) : [];
  }
}

/** True if a name needs no quotes in a shell, and has no comma. */
function isListable(name: string): boolean {
  return /^[\w./-]+$/.test(name);
}

/** Returns the variable with which a run takes a swarm from this owner. */
export function takeFromHint(owner: string): string {
  return `${TAKE_FROM}=${isListable(owner) ? owner : quote(owner)}`;
}
