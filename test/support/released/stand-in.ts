/**
 * Stands in for any provider plugin, and creates nothing. It leaves the comparison of inputs to Pulumi's engine, which
 * also resolves aliases, parents and providers as in any other run.
 */
import { createHash } from 'node:crypto';
import * as grpc from '@grpc/grpc-js';
import { PluginInfo } from '@pulumi/pulumi/proto/plugin_pb';
import { ResourceProviderService } from '@pulumi/pulumi/proto/provider_grpc_pb';
import * as rpc from '@pulumi/pulumi/proto/provider_pb';
import { Empty } from 'google-protobuf/google/protobuf/empty_pb';
import { type JavaScriptValue, Struct } from 'google-protobuf/google/protobuf/struct_pb';

export type Properties = Record<string, JavaScriptValue>;

/**
 * The only inputs that are compared for these types: those that say which thing a resource is. How the provider `swarm`
 * takes its other inputs is tested with simulated machines.
 */
const IDENTIFYING: [RegExp, string[]][] = [
  [/^swarm:/, ['name', 'hostname', 'comment', 'stack']],
  [/^command:remote:/, ['triggers']],
  [/^pulumi:providers:(swarm|docker)$/, []],
];

/** Longer inputs are stored as a digest, which keeps the recordings small. */
const LONGEST = 60;

const DIGEST = `sha256:${'0'.repeat(64)}`;

/** Outputs that programs use, in addition to the inputs. */
const OUTPUTS: Record<string, (name: string) => Properties> = {
  'aws:ec2/instance:Instance': placeholders('privateIp', 'publicIp', 'primaryNetworkInterfaceId'),
  'aws:ec2/keyPair:KeyPair': placeholders('keyName'),
  'aws:efs/fileSystem:FileSystem': placeholders('dnsName'),
  'aws:lb/loadBalancer:LoadBalancer': placeholders('arn', 'dnsName'),
  'aws:lb/targetGroup:TargetGroup': placeholders('arn'),
  'command:local:Command': (name) => ({ stdout: JSON.stringify({ hostKey: `ssh-ed25519 ${name}` }) }),
  'command:remote:Command': () => ({ stdout: DIGEST }),
  'docker:index/image:Image': (name) => ({ repoDigest: `${name}@${DIGEST}` }),
  'swarm:index:Cluster': placeholders('clusterId'),
  'swarm:index:HostKey': placeholders('hostKey'),
  'swarm:index:KeyPair': placeholders('publicKey', 'privateKey'),
  'swarm:index:Node': placeholders('nodeId'),
  'swarm:index:Preflight': () => ({ found: {} }),
  'swarm:index:Stack': () => ({ services: {} }),
  'swarm:index:StaticAddress': placeholders('address'),
};

/** Results of functions by their token. Others return nothing. */
const RESULTS: Record<string, Properties> = {
  'aws:ec2/getInstances:getInstances': { ids: [] },
  'aws:ssm/getParameter:getParameter': { insecureValue: 'ami-1' },
};

export function outputsOf(urn: string, inputs: Properties): Properties {
  return { ...inputs, ...OUTPUTS[typeOf(urn)]?.(nameOf(urn)) };
}

/** Returns an id that differs from those of all other resources, so that a changed reference is a changed input. */
export function idOf(urn: string): string {
  return digest(urn);
}

export function typeOf(urn: string): string {
  return urn.split('::')[2]?.split('$').pop() ?? '';
}

/** Starts the server for the lifetime of this process. @returns its port */
export function serveStandIn(): Promise<number> {
  const check = answer((request: rpc.CheckRequest) => {
    const inputs = comparedInputs(typeOf(request.getUrn()), request.getNews()?.toJavaScript() ?? {});
    return new rpc.CheckResponse().setInputs(Struct.fromJavaScript(inputs));
  });
  const outputs = (urn: string, inputs?: Struct): Struct =>
    Struct.fromJavaScript(outputsOf(urn, inputs?.toJavaScript() ?? {}));
  const server = new grpc.Server();
  server.addService(ResourceProviderService, {
    getPluginInfo: answer(() => new PluginInfo()),
    checkConfig: check,
    diffConfig: answer(() => new rpc.DiffResponse()),
    configure: answer(() => new rpc.ConfigureResponse().setSupportspreview(true)),
    check,
    diff: answer(() => new rpc.DiffResponse()),
    create: answer((request: rpc.CreateRequest) =>
      new rpc.CreateResponse()
        .setId(idOf(request.getUrn()))
        .setProperties(outputs(request.getUrn(), request.getProperties())),
    ),
    update: answer((request: rpc.UpdateRequest) =>
      new rpc.UpdateResponse().setProperties(outputs(request.getUrn(), request.getNews())),
    ),
    invoke: answer((request: rpc.InvokeRequest) =>
      new rpc.InvokeResponse().setReturn(Struct.fromJavaScript(RESULTS[request.getTok()] ?? {})),
    ),
    cancel: answer(() => new Empty()),
  });
  return new Promise((resolve, reject) => {
    server.bindAsync('127.0.0.1:0', grpc.ServerCredentials.createInsecure(), (error, port) => {
      if (error) reject(error);
      else resolve(port);
    });
  });
}

function comparedInputs(type: string, inputs: Properties): Properties {
  const [, keys = Object.keys(inputs)] = IDENTIFYING.find(([pattern]) => pattern.test(type)) ?? [];
  const compared = Object.entries(inputs).filter(([key]) => keys.includes(key));
  return Object.fromEntries(
    compared.map(([key, value]) => {
      // The tag of a built image is a hash of files and their permissions, which differ between clones.
      const text = JSON.stringify(value).replace(/:[0-9a-f]{16}\b/, ':content');
      return [key, text.length > LONGEST ? digest(text) : (JSON.parse(text) as JavaScriptValue)];
    }),
  );
}

function nameOf(urn: string): string {
  return urn.split('::').slice(3).join('::');
}

function placeholders(...keys: string[]): (name: string) => Properties {
  return (name) => Object.fromEntries(keys.map((key) => [key, `${key}-of-${name}`]));
}

function digest(text: string): string {
  return createHash('sha256').update(text).digest('hex').slice(0, 8);
}

function answer<Request, Response>(handle: (request: Request) => Response): grpc.handleUnaryCall<Request, Response> {
  return ({ request }, callback) => {
    callback(null, handle(request));
  };
}
