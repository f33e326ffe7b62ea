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
 * The stacks that the program declares, for resources that have to know about other stacks than their own. The
 * resources Stack and Claim fill this object in `check`. A Claim stands for something that only one stack can use, such
 * as a port.
 *
 * Pulumi checks the stacks one by one, so a stack that is missing here may be removed, or still to come. To tell these
 * apart, a program may send the provider a list of all its stacks, as the component ComposeStack does, and name the
 * list's id in the input `lists` of its resources. See {@link isCompleteFor}.
 */
export class DeclaredStacks {
  /** By stack name; null for a stack whose services are unknown. */
  private readonly outlines = new Map<string, StackOutline | null>();
  /** Cached, as guards ask for it once for each service. */
  private outlinesAsRecord?: StackOutlines;
  private readonly lists = new Map<string, ListedStacks>();
  private readonly usedLists = new Set<ListedStacks>();
  private readonly dependencies = new Map<string, readonly string[]>();
  private readonly settings = new Map<string, StackAccess>();
  private readonly ports = new Map<string, StackPorts>();
  private readonly claims = new Set<string>();
  /** URNs of the stacks that came with a list of all stacks. */
  private readonly urnsWithList = new Set<string>();

  /** Adds a stack from its own `check`. */
  add(stack: string, outline: StackOutline | null): void {
    this.outlines.set(stack, outline);
    this.outlinesAsRecord = undefined;
  }

  /**
   * Keeps a list that the program has sent. Its stacks only count as declared once a resource names the list
   * ({@link useLists}), as a destroy may run the program too.
   */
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

  /**
   * Adds the published ports of a stack.
   * @returns the ports of the other stacks on the same swarm that Pulumi has checked so far
   */
  addPorts(urn: string, added: StackPorts): ServicePort[] {
    this.ports.set(urn, added);
    return [...this.ports.values()]
      .filter(({ stack, swarm }) => stack !== added.stack && swarm === added.swarm)
      .flatMap(({ ports }) => ports);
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
