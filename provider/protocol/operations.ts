/**
 * The operations of Pulumi's ResourceProvider service: check, diff, create, read, update and delete. Each one decodes
 * the engine's request, calls the {@link AnyResource} of that type, and encodes the result, with secrets masked in all
 * messages. It also reports to `progress` (progress.ts), which refuses deletions after a failure.
 */
import { Empty } from 'google-protobuf/google/protobuf/empty_pb';
import * as rpc from '@pulumi/pulumi/proto/provider_pb';
import { Agreements } from '../../core/agreements';
import { Failure } from '../../core/errors';
import { encodeFacts, factsOf } from '../../core/failure-facts';
import { environmentOf, typeOf } from '../../core/state/urn';
import { containsUnknown, UNKNOWN, type PropertyMap } from '../../core/state/values';
import { type ProviderDefinition } from './definition';
import { diffResponse } from './diff-response';
import { encode } from './encode';
import { type EngineLog } from './engine';
import { operationError } from './failures';
import { type ExistingWithSecrets, linesTo, showChanges } from './lines';
import { maskFor } from './masking';
import { readProperties, writeInputs, writeOutputs } from './properties';
import { type AnyResource, IncompleteError, type OperationContext } from './resource';
import { withSecretsMarked } from './secret-inputs';
import { decode, type Decoded, type Encoded } from './values';

interface OperationRequest {
  getUrn(): string;
  getTimeout(): number;
}

export class Operations {
  private readonly cancellation = new AbortController();
  private readonly resources: ReadonlyMap<string, AnyResource>;
  private readonly warned = new Set<string>();

  constructor(
    private readonly definition: ProviderDefinition,
    private readonly log: EngineLog,
  ) {
    this.resources = new Map(definition.resources.map((resource) => [resource.token, resource]));
  }

  check(request: rpc.CheckRequest): rpc.CheckResponse {
    const resource = this.resource(request.getUrn());
    const news = withSecretsMarked(readProperties(resource, request.getNews()));
    const context = { urn: request.getUrn(), secretPaths: news.secretPaths, stored: () => decode(request.getOlds()) };
    const { failures, warnings = [], ...result } = resource.check(news.value, context);
    const { derived = {}, derivedSecretPaths = [] } = result;
    const secretPaths = new Set([...news.secretPaths, ...derivedSecretPaths]);
    const checked = { value: { ...news.value, ...derived }, secretPaths };
    // The mask is built on first use, as most checks have no message to mask.
    let masking: ReturnType<typeof maskFor> | undefined;
    const mask = (text: string): string => (masking ??= maskFor(context.urn, resource, [checked]))(text);
    for (const warning of warnings) this.warnOnce(context.urn, mask(warning));
    // If a failure names a property, the engine prints its whole value. The path is enough, and reveals no secret.
    const lines = failures.map(({ property, reason }) => (property === '' ? reason : `${property}: ${reason}`));
    this.definition.progress?.checked(context.urn, resource.blocksDeletions?.(news.value) ?? true);
    const inputs = writeInputs(resource, checked);
    const reasons = lines.map((line) => new rpc.CheckFailure().setReason(mask(line)));
    return new rpc.CheckResponse().setInputs(inputs).setFailuresList(reasons);
  }

  /** Shows each warning once, although the engine checks a resource twice in one run if it is replaced. */
  private warnOnce(urn: string, message: string): void {
    const line = JSON.stringify([urn, message]);
    if (!this.warned.has(line)) this.log.warn(urn, message);
    this.warned.add(line);
  }

  /** Runs before each `diff` (service.ts), without a timeout. The resource may refuse the run here. */
  async verify(request: rpc.DiffRequest): Promise<void> {
    const resource = this.resource(request.getUrn());
    if (!resource.verify) return;
    const news = readProperties(resource, request.getNews());
    const old = existing(resource, request.getId(), request.getOldInputs(), request.getOlds());
    const unlimited = { getUrn: () => request.getUrn(), getTimeout: () => 0 };
    await this.operate(unlimited, resource, news, async (context) => resource.verify?.(old, news.value, context));
  }

  diff(request: rpc.DiffRequest): rpc.DiffResponse {
    const urn = request.getUrn();
    const resource = this.resource(urn);
    const warn = (message: string): void => {
      this.log.warn(urn, message);
    };
    const news = readProperties(resource, request.getNews());
    const old = existing(resource, request.getId(), request.getOldInputs(), request.getOlds());
    const secretPaths = new Set([...old.secretPaths, ...news.secretPaths]);
    const diff = resource.diff(old, news.value, { urn, agreements: agreementsFor(urn), warn, secretPaths });
    const response = diffResponse(diff, request.getIgnorechangesList(), request.getNews());
    // An unknown connection counts as a replacement: before Pulumi deletes a resource to replace it, it compares the
    // dependents, with the inputs from that resource unknown.
    const isReplaced = response.getReplacesList().length > 0 || news.value.connection === UNKNOWN;
    const resultInPlace = response.getDiffsList().length > 0 ? 'update' : 'same';
    this.definition.progress?.compared(urn, isReplaced ? 'replace' : resultInPlace, old.id);
    return response;
  }

  async create(request: rpc.CreateRequest): Promise<rpc.CreateResponse> {
    const resource = this.resource(request.getUrn());
    const inputs = readProperties(resource, request.getProperties());
    if (request.getPreview()) this.notePreview(request, resource, inputs);
    const describe = (): Promise<void> => showChanges(this.log, request.getUrn(), resource, inputs);
    // A resource that may take over an existing object calls `describe` itself, once it has looked for the object.
    if (request.getPreview() || !resource.mayTakeOver) await describe();
    if (request.getPreview()) {
      await this.warnInPreview(request, resource, inputs);
      const outputs = resource.preview(inputs.value) as PropertyMap;
      return new rpc.CreateResponse().setProperties(writeOutputs(resource, inputs, outputs));
    }
    return this.change(request, resource, inputs, async (context) => {
      const { id, outputs } = await resource.create(requireKnown(inputs.value), { ...context, describe });
      return new rpc.CreateResponse().setId(id).setProperties(writeOutputs(resource, inputs, outputs));
    });
  }

  async read(request: rpc.ReadRequest): Promise<rpc.ReadResponse> {
    if (this.isRetired(request)) return new rpc.ReadResponse();
    const resource = this.resource(request.getUrn());
    const inputs = readProperties(resource, request.getInputs());
    const outputs = readProperties(resource, request.getProperties()).value;
    return this.operate(request, resource, inputs, async (context) => {
      const found = await resource.read({ id: request.getId(), inputs: inputs.value, outputs }, context);
      if (!found) return new rpc.ReadResponse();
      const { secretPaths = inputs.secretPaths } = found;
      return new rpc.ReadResponse()
        .setId(found.id)
        .setInputs(writeInputs(resource, { value: found.inputs, secretPaths }))
        .setProperties(writeOutputs(resource, { secretPaths }, found.outputs));
    });
  }

  async update(request: rpc.UpdateRequest): Promise<rpc.UpdateResponse> {
    const resource = this.resource(request.getUrn());
    const old = existing(resource, request.getId(), request.getOldInputs(), request.getOlds());
    const inputs = readProperties(resource, request.getNews());
    if (request.getPreview()) this.notePreview(request, resource, inputs);
    const describe = (applied: object = old.inputs): Promise<void> =>
      showChanges(this.log, request.getUrn(), resource, inputs, { ...old, inputs: applied as PropertyMap });
    // A partly updated resource calls `describe` itself, once it knows which inputs are in force.
    if (request.getPreview() || !resource.isPartlyUpdated?.(old)) await describe();
    if (request.getPreview()) {
      await this.warnInPreview(request, resource, inputs, old);
      const outputs = resource.preview(inputs.value, old) as PropertyMap;
      return new rpc.UpdateResponse().setProperties(writeOutputs(resource, inputs, outputs));
    }
    return this.change(request, resource, inputs, async (context) => {
      const outputs = await resource.update(old, requireKnown(inputs.value), { ...context, describe });
      return new rpc.UpdateResponse().setProperties(writeOutputs(resource, inputs, outputs));
    });
  }

  async delete(request: rpc.DeleteRequest): Promise<Empty> {
    if (this.isRetired(request)) return new Empty();
    const resource = this.resource(request.getUrn());
    const inputs = readProperties(resource, request.getOldInputs());
    const outputs = readProperties(resource, request.getProperties()).value;
    const old = { id: request.getId(), inputs: inputs.value, outputs };
    return this.operate(request, resource, inputs, async (context) => {
      this.definition.progress?.beforeDeletion(context.urn, old.id);
      await resource.delete(old, context);
      return new Empty();
    });
  }

  /**
   * Newer engines also call this at the end of every run, so it must be fast and harmless without running operations.
   */
  async cancel(): Promise<void> {
    this.cancellation.abort(new Failure({ code: 'cancelled', cause: 'cancelled; run it again to continue' }));
    await this.definition.close?.();
  }

  async invoke(request: rpc.InvokeRequest): Promise<rpc.InvokeResponse> {
    const work = this.definition.functions?.[request.getTok()] ?? this.refuse(request.getTok());
    const result = await work(decode(request.getArgs()).value);
    return new rpc.InvokeResponse().setReturn(encode(result ?? {}));
  }

  refuse(token: string): never {
    throw new Error(
      this.definition.refusal?.(token) ?? `${token} is not supported by the provider ${this.definition.name}`,
    );
  }

  private isRetired(request: OperationRequest): boolean {
    return this.definition.retired?.includes(typeOf(request.getUrn())) === true;
  }

  private resource(urn: string): AnyResource {
    return this.resources.get(typeOf(urn)) ?? this.refuse(typeOf(urn));
  }

  private notePreview(request: OperationRequest, resource: AnyResource, inputs: Decoded): void {
    this.definition.progress?.previewed(request.getUrn(), resource.blocksDeletions?.(inputs.value) ?? true);
  }

  private async warnInPreview(
    request: OperationRequest,
    resource: AnyResource,
    inputs: Decoded,
    old?: ExistingWithSecrets,
  ): Promise<void> {
    if (!resource.warnInPreview) return;
    await this.operate(request, resource, inputs, async (context) =>
      resource.warnInPreview?.(inputs.value, old, context),
    );
  }

  /** Runs a creation or an update. */
  private change<Response>(
    request: OperationRequest,
    resource: AnyResource,
    inputs: Decoded,
    work: (context: OperationContext) => Promise<Response>,
  ): Promise<Response> {
    const isRequired = resource.blocksDeletions?.(inputs.value) ?? true;
    return this.operate(
      request,
      resource,
      inputs,
      (context) => this.definition.progress?.change(context.urn, isRequired, () => work(context)) ?? work(context),
    );
  }

  /** Runs an operation with its timeout and cancellation. A partial result is kept in the state. */
  private async operate<Response>(
    request: OperationRequest,
    resource: AnyResource,
    inputs: Decoded,
    work: (context: OperationContext) => Promise<Response>,
  ): Promise<Response> {
    let masking = maskFor(request.getUrn(), resource, [inputs]);
    const mask = (text: string): string => masking(text);
    const reveal = (names: readonly string[]): void => {
      masking = maskFor(request.getUrn(), resource, [inputs], names);
    };
    const { end, ...lines } = linesTo(this.log, request.getUrn(), mask);
    try {
      return await cancellable(this.cancellation.signal, request.getTimeout(), (signal) =>
        work({ urn: request.getUrn(), agreements: agreementsFor(request.getUrn()), signal, reveal, mask, ...lines }),
      );
    } catch (error) {
      const facts = factsOf(error instanceof IncompleteError ? error.cause : error, mask);
      if (facts) this.log.debug(request.getUrn(), encodeFacts(facts));
      throw operationError(error, { resource, inputs, mask });
    } finally {
      await end();
    }
  }
}

function agreementsFor(urn: string): Agreements {
  return new Agreements(environmentOf(urn), process.env);
}

function existing(resource: AnyResource, id: string, inputs: Encoded, outputs: Encoded): ExistingWithSecrets {
  const { value, secretPaths } = readProperties(resource, inputs);
  return { id, inputs: value, outputs: readProperties(resource, outputs).value, secretPaths };
}

/** The engine guarantees known values outside of previews. If it ever fails to, the value must not reach a machine. */
function requireKnown(inputs: PropertyMap): PropertyMap {
  if (containsUnknown(inputs)) throw new Error('an input is still unknown outside of a preview');
  return inputs;
}

/**
 * Runs work that is aborted when the run is cancelled or when the resource's `customTimeouts` expire. Still waits for
 * the work to end, as it may return a partial state.
 * @param seconds the timeout; 0 for none
 */
async function cancellable<Result>(
  cancelled: AbortSignal,
  seconds: number,
  work: (signal: AbortSignal) => Promise<Result>,
): Promise<Result> {
  const controller = new AbortController();
  const abort = (): void => {
    controller.abort(cancelled.reason);
  };
  cancelled.addEventListener('abort', abort);
  if (cancelled.aborted) abort();
  const expire = (): void => {
    controller.abort(new Error(`custom timeout of ${seconds} s exceeded`));
  };
  const timer = seconds > 0 ? setTimeout(expire, seconds * 1000) : undefined;
  try {
    return await work(controller.signal);
  } finally {
    clearTimeout(timer);
    cancelled.removeEventListener('abort', abort);
  }
}
