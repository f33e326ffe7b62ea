/**
 * The outputs that SwarmMocks (mocks.ts) makes up for each type of resource, in users' unit tests of their programs.
 * Public addresses are from the range for tests (RFC 2544).
 */
import { withDigest } from '../../core/compose/image';
import type { ServiceModel } from '../../core/compose/model';
import { parseCompose } from '../../core/compose/parse';
import { withStartFirst } from '../../core/compose/start-first';
import { formatProblem } from '../../core/compose/yaml/source';
import { isRecord, mapValues, ownValue } from '../../core/records';
import { isBuiltOnNodes } from '../../core/registries';
import type { PreflightInputs } from '../../core/settings/values';
import { composeOf, type DeclaredCompose } from '../../core/state/compose-inputs';

export type Values = Record<string, unknown>;

export interface MockedResource {
  /** Such as `swarm:index:Node`. */
  type: string;
  name: string;
  /** Undefined for a component, and in a preview. */
  id?: string;
  /** With secrets in plain text. */
  inputs: Values;
  /** What the mocks have added to the inputs. */
  outputs: Values;
}

type Outputs = (resource: Omit<MockedResource, 'outputs'>, earlier: readonly MockedResource[]) => Values;

export const INSTANCE = 'aws:ec2/instance:Instance';

const DIGEST = `sha256:${'0'.repeat(64)}`;
const SYSTEM = { kernelVersion: '6.12.0', architecture: 'amd64' };
const DOCKER_VERSION = '28.0.0';

const OUTPUTS: Readonly<Record<string, Outputs>> = {
  'swarm:index:HostKey': () => ({ hostKey: 'ssh-ed25519 AAAA', fingerprint: 'ssh-ed25519 SHA256:AAAA' }),
  'swarm:index:KeyPair': ({ name }) => ({ publicKey: `ssh-ed25519 AAAA ${name}`, privateKey: `${name}-private-key` }),
  'swarm:index:Preflight': ({ inputs }) => {
    const found = (inputs.machines as PreflightInputs['machines']).map(({ name, role, address, connection }) => {
      return [name, { ...SYSTEM, role, address: address ?? connection.host, distribution: 'debian 13' }] as const;
    });
    return { found: Object.fromEntries(found) };
  },
  'swarm:index:Host': () => ({ found: {} }),
  'swarm:index:Engine': ({ inputs }) => ({
    ...SYSTEM,
    installedVersion: inputs.version ?? DOCKER_VERSION,
    apiVersion: '1.48',
    storageDriver: 'overlay2',
    operatingSystem: 'Debian GNU/Linux 13',
    packages: inputs.packages ?? [],
    daemonFile: inputs.daemon ?? {},
    answers: true,
  }),
  'swarm:index:Cluster': ({ id, inputs: { spec } }) => ({
    clusterId: id,
    createdAt: '2000-01-01T00:00:00Z',
    ...(isRecord(spec) && spec.autolock === true && { unlockKey: 'SWMKEY-1-AAAA' }),
  }),
  'swarm:index:Node': ({ id, inputs }) => ({
    nodeId: id,
    state: 'ready',
    hostname: inputs.name,
    engineVersion: DOCKER_VERSION,
  }),
  'swarm:index:PromotedImage': ({ inputs }) => {
    const image = inputs.image as string;
    return { reference: isBuiltOnNodes(image) ? image : withDigest(image, DIGEST) };
  },
  'swarm:index:Stack': ({ inputs }) => ({
    services: mapValues(parseStack(inputs).services, ({ image, deploy: { mode, replicas }, ports }) => ({
      image,
      mode,
      replicas,
      ports,
    })),
  }),
  // The only script whose output a component reads pushes an image.
  'swarm:index:Script': () => ({ stdout: DIGEST }),
  'command:local:Command': ({ id, inputs }, earlier) => {
    // The script that creates a container as a machine prints its address, its SSH port and its id.
    if (!isContainer({ inputs })) return {};
    const number = earlier.filter(isContainer).length + 10;
    return { stdout: `172.18.0.${number} ${22_000 + number} ${id}` };
  },
  'docker:index/image:Image': ({ name }) => ({ repoDigest: `${name}@${DIGEST}` }),
  [INSTANCE]: ({ name, inputs }, earlier) => {
    const number = earlier.filter(({ type }) => type === INSTANCE).length + 1;
    const host = `${Math.floor(number / 256)}.${number % 256}`;
    const subnet = earlier.find(({ type, id }) => type === 'aws:ec2/subnet:Subnet' && id === inputs.subnetId);
    return {
      privateIp: `10.200.${host}`,
      publicIp: `198.19.${host}`,
      primaryNetworkInterfaceId: `${name}-interface`,
      availabilityZone: inputs.availabilityZone ?? subnet?.inputs.availabilityZone,
    };
  },
  'aws:ec2/keyPair:KeyPair': ({ name, inputs }) => ({ keyName: inputs.keyName ?? name }),
  'aws:efs/fileSystem:FileSystem': ({ name }) => ({ dnsName: `${name}.efs.test` }),
  'aws:lb/loadBalancer:LoadBalancer': ({ name }) => ({ arn: `${name}-arn`, dnsName: `${name}.elb.test` }),
  'aws:lb/targetGroup:TargetGroup': ({ name }) => ({ arn: `${name}-arn` }),
};

function isContainer({ inputs: { environment } }: Pick<MockedResource, 'inputs'>): boolean {
  return isRecord(environment) && 'CONTAINER_GROUP' in environment && 'MACHINE' in environment;
}

const RESULTS: Readonly<Record<string, Values>> = {
  'aws:ec2/getInstances:getInstances': { ids: [] },
  'aws:ssm/getParameter:getParameter': { insecureValue: 'ami-00000000000000000' },
};

export const outputsOf: Outputs = (resource, earlier) => ownValue(OUTPUTS, resource.type)?.(resource, earlier) ?? {};

/** Returns the result of a provider's function. */
export function lookUp(token: string): Values {
  return ownValue(RESULTS, token) ?? {};
}

/** Parses the inputs of a Stack resource. It returns its problems, as a mock that throws ends the test's process. */
export function parseStack(inputs: Values): { services: Record<string, ServiceModel>; problems: string[] } {
  const declared = inputs as DeclaredCompose;
  const { model, problems } = parseCompose(composeOf(declared));
  const deployed = model && declared.startFirst ? withStartFirst(model, Object.keys(declared.sites ?? {})) : model;
  return { services: deployed?.services ?? {}, problems: problems.map(formatProblem) };
}
