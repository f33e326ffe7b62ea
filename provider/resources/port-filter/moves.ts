/**
 * Connects the old and the new filter of a machine when its environment moves without an alias. Pulumi doesn't know
 * that one follows the other: it creates the new resource in one provider process, and deletes the old resource in
 * another. As in a replacement, the new filter needs the old settings, and the deletion needs the new ones.
 */
import { type PortFilterInputs } from '../../../core/settings/values';
import { withoutConnectionLines } from '../../../core/state/connection-encoding';
import { HIDDEN, resourcesIn, type StoredResource } from '../../../core/state/exported';
import { type PropertyMap } from '../../../core/state/values';
import { type PreviewInputs } from '../../protocol/resource';
import { SharedSet } from '../../protocol/shared-set';
import { type FilterState } from '../../run/checked-resources';
import { machineOf } from '../../run/inputs';
import { type StoredState } from '../../run/stored-state';

type FilteredMachine = Pick<PreviewInputs<PortFilterInputs>, 'name' | 'connection'>;

/** All that is needed to set a filter up. */
type Successor = Pick<PortFilterInputs, 'rules' | 'ports' | 'members'>;

export class FilterMoves {
  /** The filters that the program declares: each is the key of its machine, followed by its settings as JSON. */
  readonly declared = new SharedSet('port-filters');
  private stored?: Promise<Map<string, StoredResource[]>>;

  constructor(
    private readonly token: string,
    private readonly state: Pick<StoredState, 'read'>,
  ) {}

  /** Tells the other provider processes that the program has this filter. */
  declare(machine: FilteredMachine, filter: Successor): void {
    this.declared.add(keyOf(machine) + JSON.stringify(filter));
  }

  /** Returns the filter that another provider process has declared for the machine. */
  successorOf(machine: FilteredMachine): Successor | undefined {
    const key = keyOf(machine);
    const entries = this.declared.readOthers().flatMap((values) => [...values]);
    const entry = entries.find((text) => text.startsWith(key));
    return entry === undefined ? undefined : (JSON.parse(entry.slice(key.length)) as Successor);
  }

  /**
   * Returns the settings of the machine's newest filter that the state has under another URN. Returns undefined if
   * there is none, or if its settings are secret and so can't be read.
   * @param urn of the new filter
   */
  async predecessorOf(machine: FilteredMachine, urn: string): Promise<FilterState | undefined> {
    const byMachine = await (this.stored ??= this.readFilters(urn));
    const newest = byMachine.get(keyOf(machine))?.findLast((resource) => resource.urn !== urn);
    if (!newest) return undefined;
    const { rules, ports } = newest.inputs as FilterState;
    return JSON.stringify([rules, ports]).includes(HIDDEN) ? undefined : { rules, ports };
  }

  /** Returns the filters of the state by machine, the oldest first. A state that can't be exported must not block a run. */
  private async readFilters(urn: string): Promise<Map<string, StoredResource[]>> {
    const resources = await this.state.read(urn).catch(() => []);
    const filters = resourcesIn({ deployment: { resources: resources.filter(({ type }) => type === this.token) } });
    filters.sort((one, other) => Date.parse(one.created ?? '') - Date.parse(other.created ?? ''));
    return Map.groupBy(filters, ({ inputs }) =>
      keyOf(withoutConnectionLines(inputs as PropertyMap) as FilteredMachine),
    );
  }
}

/** Has the connection too, as two environments of one program may each have a `node1`. */
function keyOf({ name, connection }: FilteredMachine): string {
  return JSON.stringify([name, ...machineOf(connection)]);
}
