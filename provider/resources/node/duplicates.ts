/** Finds nodes of one run with the same name or address: Pulumi checks each resource separately. */
import { type Problem } from '../../../core/problem';
import { nameOf } from '../../../core/state/urn';

/** The names and addresses of this run so far. A resource that is checked again replaces its earlier values. */
export class Duplicates {
  /** The URNs that have a value, by kind and value. */
  private readonly holders = new Map<string, Set<string>>();
  /** The set of `holders` that a resource is in, by kind and URN. */
  private readonly claims = new Map<string, Set<string>>();

  /** Records a value and returns a problem if another resource already has it. */
  check(urn: string, kind: string, value: string): Problem[] {
    const [claim, key] = [`${kind} ${urn}`, `${kind} ${value.toLowerCase()}`];
    this.claims.get(claim)?.delete(urn);
    const holders = this.holders.get(key) ?? new Set<string>();
    const [other] = holders;
    this.holders.set(key, holders.add(urn));
    this.claims.set(claim, holders);
    if (other === undefined) return [];
    return [{ path: kind, message: `${value} is already the ${kind} of the node ${nameOf(other)}` }];
  }
}
