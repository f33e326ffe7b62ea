/**
 * Simulates the Pulumi engine for a real program. It records all registrations and function calls, and changes nothing.
 * Outputs that only a deployment knows are placeholders, such as `<ec2.Instance node1.privateIp>`.
 */
import * as grpc from '@grpc/grpc-js';
import { EngineService } from '@pulumi/pulumi/proto/engine_grpc_pb';
import {
  GetRootResourceResponse,
  type LogRequest,
  LogSeverity,
  SetRootResourceResponse,
} from '@pulumi/pulumi/proto/engine_pb';
import { ResourceMonitorService } from '@pulumi/pulumi/proto/resource_grpc_pb';
import {
  type RegisterResourceOutputsRequest,
  type RegisterResourceRequest,
  RegisterResourceResponse,
  type ResourceInvokeRequest,
  ResourceInvokeResponse,
  type SupportsFeatureRequest,
  SupportsFeatureResponse,
} from '@pulumi/pulumi/proto/resource_pb';
import { Empty } from 'google-protobuf/google/protobuf/empty_pb';
import { type Struct } from 'google-protobuf/google/protobuf/struct_pb';
import { type PropertyMap } from '../../../core/state/values';
import { encode } from '../../../provider/protocol/encode';
import { decode } from '../../../provider/protocol/values';
import { typeAndName } from './names';

/** Features that the current version of the engine reports to programs. */
const FEATURES = ['secrets', 'resourceReferences', 'deletedWith', 'replaceWith', 'aliasSpecs'];

/** Outputs by type that other resources use, in addition to the inputs. All others are unknown, as in a preview. */
const OUTPUTS: Record<string, readonly string[]> = {
  'aws:ec2/instance:Instance': ['privateIp', 'publicIp', 'primaryNetworkInterfaceId'],
  'aws:ec2/keyPair:KeyPair': ['keyName'],
  'aws:efs/fileSystem:FileSystem': ['dnsName'],
  'aws:lb/loadBalancer:LoadBalancer': ['arn', 'dnsName'],
  'aws:lb/targetGroup:TargetGroup': ['arn'],
  'swarm:index:Cluster': ['clusterId'],
  'swarm:index:HostKey': ['hostKey'],
  'swarm:index:KeyPair': ['publicKey', 'privateKey'],
  'swarm:index:Node': ['nodeId'],
};

/** Returns the addresses that the preflight detects. */
function foundMachines({ machines }: PropertyMap): PropertyMap {
  const found = (machines as { name: string }[]).map(({ name }) => [name, { address: `<address of ${name}>` }]);
  return { found: Object.fromEntries(found) as PropertyMap };
}

/** Results of functions, by their token. */
const FINDINGS: Record<string, (inputs: PropertyMap) => PropertyMap> = {
  'aws:ec2/getInstances:getInstances': () => ({ ids: [] }),
  'swarm:index:checkEdit': () => ({}),
  'swarm:index:listStacks': () => ({}),
  'aws:ssm/getParameter:getParameter': ({ name }) => ({ insecureValue: `<image of ${JSON.stringify(name)}>` }),
};

/** Differences from the default behaviour. */
export interface Circumstances {
  /** Results of functions, by their token. */
  findings?: typeof FINDINGS;
  /** Outputs of existing resources by type, if they differ from the inputs. */
  outputs?: Record<string, PropertyMap>;
}

/** Records all requests of a program. */
export class Recorder {
  readonly registrations: RegisterResourceRequest[] = [];
  readonly lookups: ResourceInvokeRequest[] = [];
  /** Warnings and errors. */
  readonly complaints: string[] = [];
  /** Outputs of the stack. */
  outputs?: Struct;
  private root = '';
  private readonly server = new grpc.Server();

  constructor(private readonly circumstances: Circumstances = {}) {}

  /** Starts the server on a free port. @returns its address */
  async listen(): Promise<string> {
    this.server.addService(ResourceMonitorService, {
      supportsFeature: answer((request: SupportsFeatureRequest) =>
        new SupportsFeatureResponse().setHassupport(FEATURES.includes(request.getId())),
      ),
      registerResource: answer((request: RegisterResourceRequest) => this.register(request)),
      registerResourceOutputs: answer((request: RegisterResourceOutputsRequest) => this.finish(request)),
      invoke: answer((request: ResourceInvokeRequest) => this.lookUp(request)),
      signalAndWaitForShutdown: answer(() => new Empty()),
    });
    this.server.addService(EngineService, {
      log: answer((request: LogRequest) => this.log(request)),
      getRootResource: answer(() => new GetRootResourceResponse().setUrn(this.root)),
      setRootResource: answer(() => new SetRootResourceResponse()),
    });
    const port = await new Promise<number>((resolve, reject) => {
      this.server.bindAsync('127.0.0.1:0', grpc.ServerCredentials.createInsecure(), (error, bound) => {
        if (error) reject(error);
        else resolve(bound);
      });
    });
    return `127.0.0.1:${port}`;
  }

  close(): void {
    this.server.forceShutdown();
  }

  private register(request: RegisterResourceRequest): RegisterResourceResponse {
    this.registrations.push(request);
    const urn = urnOf(request);
    if (request.getType() === 'pulumi:pulumi:Stack') this.root = urn;
    const response = new RegisterResourceResponse().setUrn(urn);
    if (!request.getCustom()) return response;
    const { value, secretPaths } = decode(request.getObject());
    const about = typeAndName(urn);
    const outputs = (OUTPUTS[request.getType()] ?? []).map((output) => [output, `<${about}.${output}>`]);
    const found = request.getType() === 'swarm:index:Preflight' ? foundMachines(value) : {};
    const made = this.circumstances.outputs?.[request.getType()];
    const secrets = new Set([...secretPaths, ...request.getAdditionalsecretoutputsList()]);
    return response
      .setId(`<${about}>`)
      .setObject(encode({ ...value, ...(Object.fromEntries(outputs) as PropertyMap), ...found, ...made }, secrets));
  }

  private finish(request: RegisterResourceOutputsRequest): Empty {
    if (request.getUrn() === this.root) this.outputs = request.getOutputs();
    return new Empty();
  }

  private lookUp(request: ResourceInvokeRequest): ResourceInvokeResponse {
    this.lookups.push(request);
    const find = { ...FINDINGS, ...this.circumstances.findings }[request.getTok()];
    if (!find) throw new Error(`no result is defined for the function ${request.getTok()}`);
    return new ResourceInvokeResponse().setReturn(encode(find(decode(request.getArgs()).value), new Set()));
  }

  private log(request: LogRequest): Empty {
    if (request.getSeverity() >= LogSeverity.WARNING) this.complaints.push(request.getMessage());
    return new Empty();
  }
}

function urnOf(request: RegisterResourceRequest): string {
  const parentTypes = request.getParent().split('::')[2] ?? '';
  const outer = ['', 'pulumi:pulumi:Stack'].includes(parentTypes) ? '' : `${parentTypes}$`;
  return `urn:pulumi:test::swarm::${outer}${request.getType()}::${request.getName()}`;
}

/** Creates the handler of a gRPC call with one request and one response. */
function answer<Request, Response>(handle: (request: Request) => Response): grpc.handleUnaryCall<Request, Response> {
  return ({ request }, callback) => {
    try {
      callback(null, handle(request));
    } catch (error) {
      callback({ code: grpc.status.UNKNOWN, details: (error as Error).message });
    }
  };
}
