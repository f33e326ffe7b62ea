import { type ServicePort } from '../../core/hosts/published-ports';
import { type ListedStacks } from '../../core/swarm/data/volumes/listed-stacks';
import { type StackOutline, type StackOutlines } from '../../core/swarm/data/volumes/outline';
import { type SwarmTarget } from '../../operations/access/access';
import { type StackLimits } from '../../operations/access/limits';
import { type Logins } from '../../operations/access/registry-logins';

/** What it takes to change a stack's services from another resource. */
type StackAccess = SwarmTarget & StackLimits & { registries?: Logins };

interface StackPorts {
  stack: string;
  /** Id of the swarm; undefined while it is unknown. */
  swarm?: string;
  ports: readonly ServicePort[];
}

/**
 * The stacks that the program declares. Claims and stacks fill this part in `check`.
 *
 * A program may give them a list of all its stacks, as the component ComposeStack does. Without that list, a stack that is
 * missing here may still be declared later in the run: see {@link isCompleteFor}.
 */
export class DeclaredStacks {
  private readonly outlines = new Map<string, StackOutline | null>();
  /** Cached, as guards ask for it once for each service. */
  private outlinesAsRecord?: StackOutlines;
  private readonly lists = new Map<string, ListedStacks>();
  private readonly usedLists = new Set<ListedStacks>();
  private readonly dependencies = new Map<string, readonly string[]>();
  private readonly settings = new Map<string, StackAccess>();
  private readonly ports = new Map<string, StackPorts>();
  private readonly claims = new Set<string>();
  private readonly urnsWithList = new Set<string>();

  /** Adds a stack from its own `check`. */
  add(stack: string, outline: StackOutline | null): void {
    this.outlines.set(stack, outline);
    this.outlinesAsRecord = undefined;
  }

  /** Keeps a list of the program. It only counts once a resource names it: a destroy may run the program too. */
  receiveList(id: string, list: ListedStacks): void {
    this.lists.set(id, list);
  }

  /** Adds the stacks of these lists. Known outlines stay, as a stack's own `check` knows more than the program. */
  useLists(ids: readonly string[]): ListedStacks[] {
    const lists = ids.map((id) => {
      const list = this.lists.get(id);
      if (!list) throw new Error('its list of stacks went to another provider; set the provider on its component');
      return list;
    });
    for (const list of lists.filter((one) => !this.usedLists.has(one))) {
      this.usedLists.add(list);
      for (const [stack, outline] of Object.entries(list.outlines))
        this.add(stack, this.outlines.get(stack) ?? outline);
    }
    return lists;
  }

  /** Records that the stack with this URN came with the list of all stacks. */
  markCompleteFor(urn: string): void {
    this.urnsWithList.add(urn);
  }

  /** Returns true if all stacks that are declared beside the stack with this URN are known. */
  isCompleteFor(urn: string): boolean {
    return this.urnsWithList.has(urn);
  }

  get outlinesSoFar(): StackOutlines {
    return (this.outlinesAsRecord ??= Object.fromEntries(this.outlines));
  }

  has(stack: string): boolean {
    return this.outlines.has(stack);
  }

  /** @param dependencies for each stack, the names of the stacks that it depends on */
  addDependencies(dependencies: Readonly<Record<string, readonly string[]>>): void {
    for (const [stack, needed] of Object.entries(dependencies)) this.dependencies.set(stack, needed);
  }

  /** Returns true if `stack` depends on `other`, directly or through further stacks. */
  dependsOn(stack: string, other: string): boolean {
    const needed = new Set(this.dependencies.get(stack));
    // The loop also visits the names that it adds.
    for (const one of needed) for (const next of this.dependencies.get(one) ?? []) needed.add(next);
    return needed.has(other);
  }

  /** Adds the published ports of a stack. @returns those of the swarm's other stacks that Pulumi has checked so far */
  addPorts(urn: string, own: StackPorts): ServicePort[] {
    this.ports.set(urn, own);
    return [...this.ports.values()].flatMap(({ stack, swarm, ports }) =>
      stack !== own.stack && swarm === own.swarm ? ports : [],
    );
  }

  addSettings(stack: string, settings: StackAccess): void {
    this.settings.set(stack, settings);
  }

  get settingsSoFar(): ReadonlyMap<string, StackAccess> {
    return this.settings;
  }

  /** @param name an exclusive resource of a declared stack, such as `port 8080/tcp` */
  addClaim(name: string): void {
    this.claims.add(name);
  }

  get claimsSoFar(): ReadonlySet<string> {
    return this.claims;
  }
}
