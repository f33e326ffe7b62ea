/** Converts errors to the engine's format. */
import * as grpc from '@grpc/grpc-js';
import { Any } from 'google-protobuf/google/protobuf/any_pb';
import { ErrorResourceInitFailed } from '@pulumi/pulumi/proto/provider_pb';
import { Status } from '@pulumi/pulumi/proto/status_pb';
import { StepError } from '../../core/errors';
import { type PropertyMap } from '../../core/state/values';
import { writeInputs, writeOutputs } from './properties';
import { type AnyResource, IncompleteError } from './resource';
import { type Decoded } from './values';

/** The resource of a failed operation. */
interface Failed {
  resource: AnyResource;
  inputs: Decoded;
  /** Removes secrets from the message. */
  mask: (text: string) => string;
}

/**
 * Returns the gRPC error for anything that a provider throws. It contains the message only, as users of a command line
 * don't need a stack trace; SWARM_DEBUG adds it. An {@link IncompleteError} also contains the id and state of the
 * resource, so that the engine keeps them.
 */
export function operationError(error: unknown, failed?: Failed): grpc.ServiceError {
  if (isServiceError(error)) return error;
  const text = error instanceof Error ? textOf(error) : String(error);
  // grpc-js encodes the message as a URI, which ends the process if a character was cut in half.
  const message = Buffer.from(failed ? failed.mask(text) : text).toString();
  const metadata = new grpc.Metadata();
  if (error instanceof IncompleteError && failed) {
    const { resource, inputs } = failed;
    const incomplete = new ErrorResourceInitFailed()
      .setId(error.id)
      .setProperties(writeOutputs(resource, inputs, error.outputs as PropertyMap))
      .setInputs(writeInputs(resource, inputs))
      .setReasonsList([message]);
    const detail = new Any();
    detail.pack(incomplete.serializeBinary(), 'pulumirpc.ErrorResourceInitFailed');
    const status = new Status().setCode(grpc.status.UNKNOWN).setMessage(message).setDetailsList([detail]);
    metadata.add('grpc-status-details-bin', Buffer.from(status.serializeBinary()));
  }
  return Object.assign(new Error(message), { code: grpc.status.UNKNOWN, details: message, metadata });
}

function textOf(error: Error): string {
  if (process.env.SWARM_DEBUG === '1' && error.stack !== undefined) return error.stack;
  const failure = error instanceof IncompleteError ? error.cause : error;
  return failure instanceof StepError ? failure.inLines : error.message;
}

/** Rejects a method of the protocol that this provider does not need. */
export function unimplemented(method: string): never {
  const details = `${method} is not supported by this provider`;
  throw Object.assign(new Error(details), { code: grpc.status.UNIMPLEMENTED, details, metadata: new grpc.Metadata() });
}

function isServiceError(error: unknown): error is grpc.ServiceError {
  return error instanceof Error && 'metadata' in error && 'code' in error && 'details' in error;
}
