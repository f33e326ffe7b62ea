/** Says what a Pulumi resource stands for, in the user's words: a machine, an image, a stack. */
import { MEMBERS_SUFFIX } from '../failure-notes';
import { ownValue } from '../records';
import { nameOf, typeOf } from './urn';

/** The kind of subject by the type of a resource. Where the parent matters, the key is `<parent's type>$<type>`. */
const KINDS = {
  'swarm:machines:Aws$aws:ec2/instance:Instance': 'machine',
  'swarm:machines:Container$command:local:Command': 'machine',
  'swarm:machines:Uml$command:local:Command': 'machine',
  'swarm:machines:VirtualBox$command:local:Command': 'machine',
  'swarm:machines:ContainerGroup$command:local:Command': 'network',
  'swarm:machines:UmlNetwork$command:local:Command': 'network',
  'swarm:machines:VirtualBoxGroup$command:local:Command': 'network',
  'swarm:hosts:Host$command:remote:Command': 'host',
  'swarm:hosts:Host$swarm:index:Script': 'host',
  'swarm:images:Image$docker:index/image:Image': 'pushed image',
  'swarm:index:Backup': 'backups',
  'swarm:index:Claim': 'record',
  'swarm:index:Cluster': 'swarm',
  'swarm:index:Engine': 'engine',
  'swarm:index:Guest': 'guest',
  'swarm:index:Host': 'host',
  'swarm:index:HostKey': 'host key',
  'swarm:index:KeyPair': 'record',
  'swarm:index:Node': 'node',
  'swarm:index:NodeImage': 'image',
  'swarm:index:PortFilter': 'port rules',
  'swarm:index:Preflight': 'check',
  'swarm:index:PromotedImage': 'promoted image',
  'swarm:index:Scheduler': 'schedules',
  'swarm:index:Script': 'script',
  'swarm:index:Stack': 'stack',
  'swarm:index:StaticAddress': 'address',
} as const;

export interface Subject {
  /**
   * `record`: exists only in the state, such as a provider or a component of this package. `part`: a resource of
   * another provider that a component of this package has made. `foreign`: a resource of the user's own program.
   */
  kind: (typeof KINDS)[keyof typeof KINDS] | 'forwarded ports' | 'part' | 'foreign';
  /** For the kinds that each machine has, the name of the machine. */
  name: string;
  /**
   * Tells subjects of one kind and name apart: an image, the stack of a timer, or the type of a part or a foreign
   * resource.
   */
  item: string;
}

/** Returns what the resource with this URN stands for. */
export function subjectOf(urn: string): Subject {
  const [type, name] = [typeOf(urn), nameOf(urn)];
  const parent = urn.split('::')[2]?.split('$').at(-2) ?? '';
  const kind = ownValue(KINDS, `${parent}$${type}`) ?? ownValue(KINDS, type);
  // These resources are named `<machine>/<image>` and `<machine>/<stack>`.
  if (kind === 'image' || kind === 'schedules')
    return { kind, name: name.replace(/\/.*/, ''), item: name.replace(/^[^/]*\//, '') };
  // `node2-members` is the part of node2's set-up that tells it about the other hosts.
  if (kind === 'host' && name.endsWith(MEMBERS_SUFFIX))
    return { kind, name: name.slice(0, -MEMBERS_SUFFIX.length), item: '' };
  if (['swarm:machines:Uml', 'swarm:machines:ContainerGroup'].includes(parent) && name.endsWith('-ports'))
    return { kind: 'forwarded ports', name: name.replace(/-ports$/, ''), item: '' };
  if (kind) return { kind, name, item: '' };
  // Matches this package's other types, providers, the root of the Pulumi stack, and the empty type of an empty URN.
  const isOnlyInState = /^(swarm:|pulumi:providers:|pulumi:pulumi:Stack$|$)/.test(type);
  if (isOnlyInState) return { kind: 'record', name, item: '' };
  return { kind: parent.startsWith('swarm:') ? 'part' : 'foreign', name, item: type };
}

/** Returns `stack shop`, `image shop.web` or `the backups of node2`. */
export function describeResource(urn: string): string {
  const { kind, name, item } = subjectOf(urn);
  const special: Partial<Record<Subject['kind'], string>> = {
    address: `the address of ${name}`,
    backups: `the backups of ${name}`,
    check: 'the check of the machines',
    engine: `Docker on ${name}`,
    foreign: `${item} ${name}`,
    host: `the set-up of ${name}`,
    'host key': `the host key of ${name}`,
    image: `image ${item}`,
    part: `${item} ${name}`,
    'port rules': `the port rules of ${name}`,
    'promoted image': `image ${name}`,
    'pushed image': `image ${name}`,
    record: name,
    schedules: `the timer for ${item} on ${name}`,
  };
  return special[kind] ?? `${kind} ${name}`;
}
