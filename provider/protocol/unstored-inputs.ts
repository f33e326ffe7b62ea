/**
 * Inputs that only matter while the program runs, so that the state doesn't repeat them in every resource. The Pulumi
 * engine passes on what `check` returns, so they are kept here for the operations that follow in the same run.
 */
import { type AnyResource } from './resource';
import { pathSegments, type Decoded } from './values';

export class UnstoredInputs {
  private readonly byUrn = new Map<string, Decoded>();

  /** Keeps the unstored inputs of a resource. */
  keep(resource: AnyResource, urn: string, { value, secretPaths }: Decoded): void {
    const unstored = resource.unstored?.(value) ?? [];
    if (unstored.length === 0) return;
    this.byUrn.set(urn, {
      value: Object.fromEntries(unstored.map((name) => [name, value[name]])),
      secretPaths: new Set([...secretPaths].filter((path) => unstored.includes(String(pathSegments(path)[0])))),
    });
  }

  /** Returns the inputs of a resource with the unstored ones, if it has been checked in this run. */
  complete(urn: string, { value, secretPaths }: Decoded): Decoded {
    const kept = this.byUrn.get(urn);
    if (!kept) return { value, secretPaths };
    return { value: { ...kept.value, ...value }, secretPaths: new Set([...secretPaths, ...kept.secretPaths]) };
  }
}
