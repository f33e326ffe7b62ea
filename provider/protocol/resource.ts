/** The interface of a resource type in a native Pulumi provider. */
import { type Agreements } from '../../core/agreements';
import { type Readable } from '../../core/compose/hidden-values';
import { type PropertyMap, type PropertyPath, type Unknown, type StateEncoding } from '../../core/state/values';
import { type StepContext } from '../../operations/context';
import { type Decoded } from './values';

/** A type in which any value, at any depth, may be unknown, as in a preview. */
export type WithUnknowns<T> =
  | Unknown
  | (T extends (infer Element)[]
      ? WithUnknowns<Element>[]
      : T extends readonly (infer Element)[]
        ? readonly WithUnknowns<Element>[]
        : T extends object
          ? { [Key in keyof T]: WithUnknowns<T[Key]> }
          : T);

/** The inputs of a resource in `check`, `diff` and `preview`: each property may be unknown. */
export type PreviewInputs<Inputs> = { [Key in keyof Inputs]: WithUnknowns<Inputs[Key]> };

/** A broken rule. The CLI shows it on one line, without a stack trace. */
export interface CheckFailure {
  /** Empty if the reason already names the property. */
  property: PropertyPath;
  reason: string;
}

export interface CheckContext {
  /** Identifies the resource within a run. */
  urn: string;
  secretPaths: ReadonlySet<PropertyPath>;
  /** Returns the inputs as the state has them; empty for a new resource. */
  stored?: () => Decoded;
}

export interface CheckResult {
  failures: CheckFailure[];
  /** Warnings, shown in the preview and again in the update. Default none. */
  warnings?: string[];
  /** Inputs that are computed from the others to get a more precise diff; stored in the state like inputs. */
  derived?: PropertyMap;
  /**
   * Paths of further secrets, such as those in the derived inputs; everything below a path is secret too. Default none.
   */
  derivedSecretPaths?: Iterable<PropertyPath>;
}

/** One difference between the current and the wanted state. */
export interface PropertyChange {
  kind: 'add' | 'update' | 'delete';
  /** True if the resource has to be replaced. Default false. */
  replace?: boolean;
  /** True if the old value is an input; false if it was found on the machine (drift). Default true. */
  input?: boolean;
}

/** The differences of a resource; without any, nothing has to be done. */
export interface Diff {
  changes: Record<PropertyPath, PropertyChange>;
  /** True if the old resource is deleted before the new one is created. Default false. */
  deleteBeforeReplace?: boolean;
}

/** What `diff` receives besides the properties. */
export interface DiffContext {
  urn: string;
  agreements: Agreements;
  /** Shows a warning, in the preview and again in the update. */
  warn: (message: string) => void;
  /** Paths of the secrets in the old and new inputs. Default none. */
  secretPaths?: ReadonlySet<PropertyPath>;
}

/** What an operation receives besides the properties. */
export interface OperationContext extends StepContext {
  urn: string;
  agreements: Agreements;
  /** True during a refresh. Default false. */
  isRefresh?: boolean;
  /** Keeps further public names readable, besides those of the resource's `readable`. */
  reveal?(names: readonly string[]): void;
  /** Hides the secrets of the inputs in a text. Messages and errors don't need this. */
  mask?: (text: string) => string;
  /**
   * Shows the lines of the resource's `describe`. Only a `create` with `mayTakeOver` and an `update` with
   * `isPartlyUpdated` call this; for all others, the lines are shown before the operation.
   * @param applied the inputs that an update has found in force
   */
  describe?(applied?: object): Promise<void>;
}

export interface Existing<Inputs, Outputs> {
  id: string;
  inputs: Inputs;
  outputs: Outputs;
  /** Set if an earlier release of this project made the resource's last update. Only old-formats/ reads it. */
  isOldFormat?: true;
  /** Set if that release was 0.5.0 or earlier, which stored no number of the format. */
  isUnnumbered?: true;
}

/**
 * A resource type. `check`, `diff` and `preview` never connect to a machine and may get unknown values; the other
 * methods get known values only.
 */
export interface Resource<Inputs, Outputs> {
  /** For example `swarm:index:Node`. */
  readonly token: string;
  /** Returns the rules that the inputs break, so that a preview shows them. */
  check(inputs: PreviewInputs<Inputs>, context: CheckContext): CheckResult;
  /** Runs before `diff`, so also in a run without changes, and may refuse the run. Must not connect in a preview. */
  verify?(old: Existing<Inputs, Outputs>, news: PreviewInputs<Inputs>, context: OperationContext): Promise<void>;
  /** @throws StepError if the change is impossible, so that a preview shows it */
  diff(old: Existing<Inputs, Outputs>, news: PreviewInputs<Inputs>, context: DiffContext): Diff;
  /** Returns the outputs as far as they are known before the deployment. @param old set for an update */
  preview(news: PreviewInputs<Inputs>, old?: Existing<Inputs, Outputs>): WithUnknowns<Outputs>;
  /**
   * Runs only in a preview. Warns if the real run may refuse the change, and throws if it certainly will. Never
   * connects to a machine. Default: no warnings.
   */
  warnInPreview?(
    news: PreviewInputs<Inputs>,
    old: Existing<Inputs, Outputs> | undefined,
    context: OperationContext,
  ): Promise<void>;
  create(inputs: Inputs, context: OperationContext): Promise<{ id: string; outputs: Outputs }>;
  /**
   * Describes what a creation, or an update of `old`, changes, one line per change; shown in the preview and in the
   * update. Default none.
   * @param secretPaths paths of the secrets in the old and new inputs
   */
  describe?(
    news: PreviewInputs<Inputs>,
    old: Existing<Inputs, Outputs> | undefined,
    secretPaths: ReadonlySet<PropertyPath>,
  ): string[];
  /**
   * Returns the current resource, or undefined if it no longer exists. During an import, `old` has no inputs, and the
   * result has to tell which of the inputs are secret.
   */
  read(
    old: { id: string; inputs: Partial<Inputs>; outputs: Partial<Outputs> },
    context: OperationContext,
  ): Promise<Found<Inputs, Outputs> | undefined>;
  /**
   * True if `create` may find that its object exists already, such as a stack that runs in the swarm. `create` then
   * decides itself whether the lines of `describe` are shown.
   */
  readonly mayTakeOver?: boolean;
  /**
   * True if only `update` can find out what is left to change, and so shows the lines of `describe` itself. Default:
   * false.
   */
  isPartlyUpdated?(old: Existing<Inputs, Outputs>): boolean;
  /** True if `read` asks the machine in the inputs `name` and `connection`, and needs no manager. Default: false. */
  readonly readsOwnMachine?: boolean;
  /**
   * True if `delete` changes nothing that outlasts the machines, so that it is skipped when they are all deleted.
   * Default: false, as for stacks and backups, which may be writing to storage elsewhere.
   */
  readonly endsWithMachines?: boolean;
  /** Returns the outputs to store while no manager of the swarm can be reached. Default: the last known state. */
  outputsWhenUnreachable?(old: Existing<Inputs, Outputs>): Outputs;
  /** Returns the outputs to store while all managers wait for the unlock key. Default: the last known state. */
  outputsWhenLocked?(old: Existing<Inputs, Outputs>): Outputs;
  /** Returns true if other resources of the machine can't succeed after this one has failed. Default: true. */
  isRequiredByOthers?(inputs: PreviewInputs<Inputs>): boolean;
  /** Returns true if nothing may be deleted while this resource has failed or was skipped. Default: true. */
  blocksDeletions?(inputs: PreviewInputs<Inputs>): boolean;
  update(old: Existing<Inputs, Outputs>, inputs: Inputs, context: OperationContext): Promise<Outputs>;
  delete(old: Existing<Inputs, Outputs>, context: OperationContext): Promise<void>;
  /**
   * Returns the values that identify the real object which `delete` removes, such as a node's swarm id and address.
   * After a rename, the old and the new resource stand for the same object. `delete` isn't called while another
   * resource of this type has the same values. Default: a deletion removes nothing that resources could share.
   */
  objectOf?(inputs: PreviewInputs<Inputs>, outputs: Partial<Outputs>): unknown[];
  /**
   * Returns true if `delete` only completes the work of a replacement, and so has to be called even if another resource
   * has the same `objectOf`. Default: false.
   */
  hasSuccessor?(inputs: Inputs): boolean;
  /** Returns the paths of the outputs to encrypt, given those of the secret inputs. Default: the same paths. */
  secretOutputs?(
    secretInputs: ReadonlySet<PropertyPath>,
    outputs: WithUnknowns<Partial<Outputs>>,
  ): ReadonlySet<PropertyPath>;
  /** Names of the inputs that `check` computes from others. Default none. */
  readonly derived?: readonly string[];
  /**
   * Returns the public texts that messages show although a secret has the same text, such as the stack name `shop`
   * beside the password `shop`. Default: none.
   */
  readable?(inputs: PreviewInputs<Inputs>, secretPaths: ReadonlySet<PropertyPath>): Readable;
  /** Stores some properties in another form in the state. Default: all properties are stored as they are. */
  readonly stateEncoding?: StateEncoding;
}

/** The inputs of an imported resource. */
export interface Imported<Inputs> {
  inputs: Inputs;
  secretPaths: ReadonlySet<PropertyPath>;
}

/** The result of `read`. */
export interface Found<Inputs, Outputs> {
  id: string;
  inputs: Partial<Inputs>;
  outputs: Outputs;
  /** Paths of the secret inputs. Default: as before. */
  secretPaths?: ReadonlySet<PropertyPath>;
}

/** A resource of any type, as the gRPC service handles it. */
export type AnyResource = Resource<PropertyMap, PropertyMap>;

/**
 * Thrown by create or update if the object exists but is incomplete. It stays in the state, and the next run completes
 * it.
 */
export class IncompleteError extends Error {
  constructor(
    readonly id: string,
    readonly outputs: object,
    override readonly cause: Error,
  ) {
    super(cause.message);
    this.name = 'IncompleteError';
  }
}
