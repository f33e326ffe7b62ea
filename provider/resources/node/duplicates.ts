/** Finds nodes of one run with the same name or address: Pulumi checks each resource separately. */
import { type Problem } from '../../../core/problem';
import { nameOf } from '../../../core/state/urn';

/** The names and addresses of this run so far. A resource that is checked again replaces its earlier values. */
export class Duplicates {
  /** The URNs of the nodes with a value, under a key such as `name node1` or `address 10.0.0.1`. */
  private readonly urnsByValue = new Map<string, Set<string>>();
  /** For `<kind> <urn>`, the set that has this URN, so that a second check of the resource can take it out again. */
  private readonly setOfResource = new Map<string, Set<string>>();

  /** Records a value and returns a problem if another resource already has it. */
  check(urn: string, kind: string, value: string): Problem[] {
    const resourceKey = `${kind} ${urn}`;
    const valueKey = `${kind} ${value.toLowerCase()}`;
    this.setOfResource.get(resourceKey)?.delete(urn);
    const urns = this.urnsByValue.get(valueKey) ?? new Set<string>();
    const [other] = urns;
    this.urnsByValue.set(valueKey, urns.add(urn));
    this.setOfResource.set(resourceKey, urns);
    if (other === undefined) return [];
    return [{ path: kind, message: `${value} is already the ${kind} of the node ${nameOf(other)}` }];
  }
}
