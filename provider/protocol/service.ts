/** The ResourceProvider gRPC service for a set of resources. */
import type * as grpc from '@grpc/grpc-js';
import { Empty } from 'google-protobuf/google/protobuf/empty_pb';
import { type PluginAttach, PluginInfo } from '@pulumi/pulumi/proto/plugin_pb';
import * as rpc from '@pulumi/pulumi/proto/provider_pb';
import { type ProviderDefinition } from './definition';
import { configurationDiff } from './diff-response';
import { encode } from './encode';
import { type EngineLog } from './engine';
import { unimplemented, operationError } from './failures';
import { Operations } from './operations';
import { withSecretsMarked } from './secret-inputs';
import { decode } from './values';

/** Returns the handlers for `grpc.Server.addService(ResourceProviderService, …)`. */
export function providerService(
  definition: ProviderDefinition,
  log: EngineLog,
): Record<string, grpc.UntypedHandleCall> {
  const operations = new Operations(definition, log);
  return {
    handshake: unary((request: rpc.ProviderHandshakeRequest) => {
      log.connect(request.getEngineAddress());
      return new rpc.ProviderHandshakeResponse().setAcceptSecrets(true);
    }),
    // Sent to a provider that was started in a debugger (PULUMI_DEBUG_PROVIDERS).
    attach: unary((request: PluginAttach) => {
      log.connect(request.getAddress());
      return new Empty();
    }),
    getPluginInfo: unary(() => new PluginInfo().setVersion(definition.version)),
    getSchema: unary(() => new rpc.GetSchemaResponse().setSchema(definition.schema())),
    checkConfig: unary((request: rpc.CheckRequest) => {
      const { value, secretPaths } = withSecretsMarked(decode(request.getNews()));
      return new rpc.CheckResponse().setInputs(encode(value, secretPaths));
    }),
    diffConfig: unary((request: rpc.DiffRequest) => configurationDiff(request, definition.configurationKeys)),
    configure: unary((request: rpc.ConfigureRequest) => {
      definition.configure?.(Object.fromEntries(request.getVariablesMap().toObject()), request.getName() ?? '');
      return new rpc.ConfigureResponse().setAcceptsecrets(true).setSupportspreview(true);
    }),
    check: unary((request: rpc.CheckRequest) => operations.check(request)),
    diff: unary((request: rpc.DiffRequest) => operations.verify(request).then(() => operations.diff(request))),
    create: unary((request: rpc.CreateRequest) => operations.create(request)),
    read: unary((request: rpc.ReadRequest) => operations.read(request)),
    update: unary((request: rpc.UpdateRequest) => operations.update(request)),
    delete: unary((request: rpc.DeleteRequest) => operations.delete(request)),
    cancel: unary(async () => {
      await operations.cancel();
      return new Empty();
    }),
    parameterize: unary(() => unimplemented('Parameterize')),
    invoke: unary((request: rpc.InvokeRequest) => operations.invoke(request)),
    call: unary((request: rpc.CallRequest) => operations.refuse(request.getTok())),
    construct: unary(() => unimplemented('Construct')),
    getMapping: unary(() => new rpc.GetMappingResponse()),
    getMappings: unary(() => new rpc.GetMappingsResponse()),
  };
}

type Handler<Request, Response> = (request: Request) => Promise<Response> | Response;

/** Converts a handler that returns or throws to the callback style of grpc-js. */
function unary<Request, Response>(handler: Handler<Request, Response>): grpc.handleUnaryCall<Request, Response> {
  return (call, callback) => {
    void (async () => handler(call.request))().then(
      (response) => {
        callback(null, response);
      },
      (error: unknown) => {
        callback(operationError(error));
      },
    );
  };
}
