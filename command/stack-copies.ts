/** Reads the state's copies of what the swarm records about its stacks, for a swarm that has lost these records. */
import type { StackInputs } from '../core/settings/values';
import { HIDDEN, type StoredResource } from '../core/state/exported';
import { stackEncoding } from '../core/state/stack-encoding';
import type { DataEntry } from '../core/swarm/data/record';
import { policiesOf, type RecordCopies } from '../core/swarm/data/record-copies';
import type { Fingerprint } from '../core/swarm/releases/fingerprint';
import { allResourcesOf } from './project/pulumi/state';
import { stacksAmong } from './stored';
import type { NamedEnvironment } from './target';

/**
 * The resources that it is given may still have encrypted secrets. Decrypting the state takes longer than a whole
 * health check, so that only happens once a caller asks for a copy that is encrypted.
 */
export class StackCopies {
  private resources: readonly StoredResource[];

  constructor(private readonly running: NamedEnvironment & { resources: readonly StoredResource[] }) {
    this.resources = running.resources;
  }

  /** Returns the state's copy of a stack's record of data; undefined if it has none. */
  readonly recordOf: RecordCopies = (stack) => {
    const { inputs, outputs } = this.resourceWithDecrypted('data', stack) ?? {};
    // A state that pulumi-swarm 0.3.0 or earlier has written has no copy.
    const { data } = { ...outputs } as { data?: string };
    if (data === undefined) return undefined;
    const settings = inputs as StackInputs;
    return { stack, policies: policiesOf(settings), backup: settings.backup, entries: JSON.parse(data) as DataEntry[] };
  };

  /** Returns the fingerprints of a stack's last deployment, by the names in its compose file. */
  deployedOf(stack: string): Record<string, Fingerprint> {
    const { outputs } = this.resourceWithDecrypted('deployed', stack) ?? {};
    const { deployed = {} } = stackEncoding.decode({ ...outputs });
    return deployed as Record<string, Fingerprint>;
  }

  /** Returns the resource of a stack. If the named output has a hidden secret, reads the decrypted state first. */
  private resourceWithDecrypted(output: string, stack: string): StoredResource | undefined {
    const { urn } = stacksAmong(this.resources).find(({ name }) => name === stack) ?? {};
    const find = (): StoredResource | undefined => this.resources.find((resource) => resource.urn === urn);
    const outputs: Record<string, unknown> = { ...find()?.outputs };
    const hasHiddenSecret = JSON.stringify([outputs[output]]).includes(JSON.stringify(HIDDEN));
    if (hasHiddenSecret) this.resources = allResourcesOf(this.running);
    return find();
  }
}
