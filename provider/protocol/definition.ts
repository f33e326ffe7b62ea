import { type PropertyMap } from '../../core/state/values';
import { type Progress } from './progress';
import { type AnyResource } from './resource';

/** A provider: its name, version, schema and resources. */
export interface ProviderDefinition {
  name: string;
  version: string;
  /** Returns the Pulumi package schema as JSON. */
  schema(): string;
  resources: AnyResource[];
  /** Keeps a run with failures from deleting resources. Default: Pulumi alone decides. */
  progress?: Progress;
  /** Resource types that are removed from the state silently. */
  retired?: readonly string[];
  /** Returns why a type outside of `resources` is not supported. Default: it doesn't exist. */
  refusal?(token: string): string;
  /** Configuration keys whose change requires a new call of `configure`. Resources are never replaced for them. */
  configurationKeys?: readonly string[];
  /**
   * Receives the provider's configuration.
   * @param variables the values by `<name>:config:<key>`, with secrets as plain text
   * @param name the name of the provider's own resource in the program
   */
  configure?(variables: Record<string, string>, name: string): void;
  /** Called when the run ends or is cancelled, perhaps more than once. */
  close?(): Promise<void>;
  /** Functions that the program can invoke, by token. Most only pass data to the provider, and return nothing. */
  functions?: Readonly<Record<string, (args: PropertyMap) => Promise<PropertyMap> | undefined>>;
}
