import type { ParsedEnvironment } from '../../../../config';
import { complaints } from '../../../support/complaints';
import { makeHome, readYaml, removeHome } from '../../../support/environment-file';
import { record } from '../../../support/record';

let home: string;
beforeAll(async () => {
  home = makeHome();
  await record(() => undefined);
});
afterAll(() => {
  removeHome(home);
});

interface Keys {
  machines?: string;
  nodes?: string;
  more?: string;
}

const THREE = ['manager1', 'manager2', 'manager3'];

const managers = (names: readonly string[]): string => names.map((name) => `{ name: ${name}, role: manager }`).join();

/** What every environment on AWS has to say. */
const DEFAULTS = { kind: 'aws', region: 'eu-central-1', sshFrom: '[203.0.113.0/24]' };

/** A right environment with these changes: keys of `machines`, other nodes, further keys. */
function aws({ machines: own = '', nodes = managers(THREE), more = '' }: Keys): string {
  const missing = Object.entries(DEFAULTS).filter(([key]) => !own.includes(`${key}:`));
  const keys = missing.map(([key, value]) => `${key}: ${value}`);
  return `machines: { ${[...keys, own].filter(Boolean).join()} }\nnodes: [${nodes}]\n${more}\n`;
}

const read = (keys: Keys): ParsedEnvironment => readYaml(aws(keys), home);

/** The problems of an environment, without the file and key that they all begin with. */
const complain = (keys: Keys): string[] =>
  complaints(aws(keys), home).map((line) => line.replace('Pulumi.test.yaml: swarm:environment.', ''));

const machines = (keys: Keys) => read(keys).nodes.map(({ machine }) => machine);

describe('an environment on AWS', () => {
  it('may mount folders without a server only if it has sharedFiles', () => {
    const more = 'hosts: { nfs: { mounts: [{ source: /, target: /mnt/share }] } }';
    expect(complain({ machines: 'sharedFiles: true', more })).toEqual([]);
    expect(complain({ more })).toEqual([
      "hosts.nfs.mounts[0].server: missing: name the NFS server here, as hosts.nfs.server isn't set and machines.sharedFiles is off",
    ]);
  });

  it('needs no more than a region, who may connect, and nodes; the rest has defaults', () => {
    const [machine] = machines({});
    expect(machine).toEqual({
      kind: 'aws',
      name: 'manager1',
      role: 'manager',
      zone: 'a',
      instanceType: 't4g.small',
      image: '/aws/service/debian/release/13/latest/{architecture}',
      disk: { size: 30, type: 'gp3' },
      network: {
        environment: 'test',
        region: 'eu-central-1',
        zones: ['a', 'b', 'c'],
        machines: THREE,
        vpc: { cidr: '10.200.0.0/16' },
        publicAddresses: true,
        sshFrom: ['203.0.113.0/24'],
        publish: [],
        loadBalancer: false,
        sharedFiles: false,
        dataPathPort: 4789,
        memberServices: [],
        amongNodes: [],
      },
    });
  });

  it('can use an existing VPC, in the zones of its subnets', () => {
    const vpc = 'vpc: { id: vpc-1, subnets: { f: subnet-6, d: subnet-4 } }, publicAddresses: false';
    const found = machines({ machines: vpc });
    expect(found).toMatchObject([{ zone: 'd' }, { zone: 'f' }, { zone: 'd' }]);
    expect(found).toMatchObject(
      THREE.map(() => ({
        network: { vpc: { id: 'vpc-1', subnets: { d: 'subnet-4', f: 'subnet-6' } }, zones: ['d', 'f'] },
      })),
    );
  });

  it('opens the port that overlay traffic is on', () => {
    expect(machines({ more: 'cluster: { dataPathPort: 5000 }' })).toMatchObject(
      THREE.map(() => ({ network: { dataPathPort: 5000 } })),
    );
  });

  it.each([
    ['SSH where users are to log in from node to node', 'sshKeys: [root]', ['ssh']],
    ['NFS where a node exports folders', 'nfs: { server: manager1, exports: [{ path: /srv }] }', ['nfs']],
    ['neither for folders of another server', 'nfs: { mounts: [{ server: nas, source: /, target: /mnt }] }', []],
  ])('lets nodes reach each other by %s', (_, hosts, memberServices) => {
    expect(machines({ more: `hosts: { ${hosts} }` })).toMatchObject(THREE.map(() => ({ network: { memberServices } })));
  });

  it('has instance types by role, and for single nodes', () => {
    const worker = '{ name: worker1, role: worker }, { name: worker2, role: worker, instanceType: c7i.large }';
    const types = 'instanceTypes: { worker: m7g.large }';
    const found = machines({ machines: types, nodes: `${managers(THREE)}, ${worker}` });
    expect(found.map((machine) => 'instanceType' in machine && machine.instanceType)).toEqual([
      ...THREE.map(() => 't4g.small'),
      'm7g.large',
      'c7i.large',
    ]);
  });

  it('keeps every node in its zone when others are added or removed', () => {
    const zones = (names: readonly string[]) =>
      Object.fromEntries(
        machines({ nodes: managers(names) }).map((machine) => [machine.name, 'zone' in machine && machine.zone]),
      );
    const before = zones(THREE);
    expect(zones([...THREE, 'manager4', 'manager5'])).toMatchObject(before);
    expect(zones(['manager2', 'manager3', 'manager4'])).toMatchObject({ manager2: before.manager2, manager3: 'c' });
  });
});

describe('the check of an environment on AWS', () => {
  it.each<[string, Keys, string]>([
    [
      'lets the whole world try SSH',
      { machines: 'sshFrom: [0.0.0.0/0]' },
      'machines.sshFrom[0]: 0.0.0.0/0 allows SSH from most of the internet; set your own network, or confirm with sshFromAnywhere: true',
    ],
    [
      'does so by IPv6',
      { machines: "sshFrom: [203.0.113.0/24, '::/0']" },
      'machines.sshFrom[1]: ::/0 allows SSH from most of the internet; set your own network, or confirm with sshFromAnywhere: true',
    ],
    ['says nobody may connect', { machines: 'sshFrom: []' }, 'machines.sshFrom: must not be empty'],
    [
      'has an address where a network should be',
      { machines: 'sshFrom: [203.0.113.7]' },
      'machines.sshFrom[0]: must be a network in CIDR form, such as 203.0.113.0/24',
    ],
    ['has no region', { machines: 'region: europe' }, 'machines.region: must be a region of AWS, such as eu-central-1'],
    [
      'gives a node an address',
      { nodes: '{ name: manager1, role: manager, address: 10.200.0.5 }' },
      'nodes[0].address: is assigned by AWS; remove it',
    ],
    [
      'says how to reach a node',
      { nodes: '{ name: manager1, role: manager, user: admin }' },
      'nodes[0].user: is not supported for aws machines, whose login is set up when they are created; remove it',
    ],
    [
      'says how to log in',
      { more: 'ssh: { user: admin }' },
      'ssh.user: is not supported for aws machines, whose login is set up when they are created; remove it',
    ],
    [
      'has a node that tells no zone',
      { nodes: '{ name: alpha, role: manager }' },
      "nodes[0].zone: missing; it can't be derived from the name alpha, which doesn't end in a number; set a or b or c",
    ],
    [
      'has a node in a zone that is not used',
      { nodes: '{ name: alpha, role: manager, zone: d }' },
      'nodes[0].zone: d is not in machines.zones; choose a or b or c',
    ],
    [
      'loses its quorum with a zone',
      { nodes: managers(['manager1', 'manager2', 'manager4']) },
      'nodes[2].zone: zone a has too many of the 3 managers: without it, the swarm would lose its ' +
        'quorum; choose zone c (if the machine exists already, give it a new name too)',
    ],
    [
      'publishes a port twice',
      { machines: 'publish: [{ port: 80 }, { port: 80, from: [203.0.113.0/24] }]' },
      'machines.publish[1]: 80/tcp is listed twice; put all its networks into one entry',
    ],
    [
      'has a load balancer with nothing to do',
      { machines: 'loadBalancer: true, publish: [{ port: 53, protocol: udp }]' },
      'machines.loadBalancer: forwards the TCP ports in publish, but none is listed; add one, or remove the load balancer',
    ],
    [
      'has a VPC where its own address pools are',
      { more: 'cluster: { defaultAddressPools: [10.200.128.0/17] }' },
      "machines.vpc.cidr: 10.200.0.0/16 overlaps 10.200.128.0/17, which the swarm's overlay networks use; choose another range",
    ],
    [
      'has too small a VPC',
      { machines: 'vpc: { cidr: 10.200.0.0/26 }' },
      'machines.vpc.cidr: must be an IPv4 network of /16 to /25',
    ],
    [
      'has a VPC without subnets',
      { machines: 'vpc: { id: vpc-1 }' },
      'machines.vpc.subnets: missing; for an existing VPC, give a subnet id for each zone letter',
    ],
    [
      'has subnets without a VPC',
      { machines: 'vpc: { subnets: { a: subnet-1, b: subnet-2, c: subnet-3 } }' },
      'machines.vpc.subnets: only works with an existing VPC; set vpc.id too, or remove subnets',
    ],
    [
      'has a VPC that is to be made and is there already',
      { machines: 'vpc: { id: vpc-1, cidr: 10.200.0.0/16, subnets: { a: subnet-1 } }' },
      'machines.vpc.cidr: is fixed by the existing VPC; remove it',
    ],
    [
      'has no way to the internet',
      { machines: 'publicAddresses: false' },
      'machines.publicAddresses: must be true for a new VPC, which has no other access to the internet',
    ],
    [
      'has an image that is not known',
      { machines: 'image: debian-14' },
      'machines.image: must be debian-12 or debian-13 or ubuntu-24.04 (did you mean "debian-12"?)',
    ],
  ])('refuses one that %s', (_, keys, problem) => {
    expect(complain(keys)).toEqual([problem]);
  });

  it('accepts SSH from everywhere with sshFromAnywhere', () => {
    expect(complain({ machines: 'sshFrom: [0.0.0.0/0], sshFromAnywhere: true' })).toEqual([]);
  });

  it('accepts all managers in two zones, where no other choice would keep quorum', () => {
    expect(complain({ machines: 'zones: [a, b]' })).toEqual([]);
  });
});

describe('keys of AWS', () => {
  it.each(['zone: a', 'instanceType: t4g.small'])('are refused for other kinds of machines: %s', (key) => {
    const file = `machines: { kind: uml }\nnodes: [{ name: node1, role: manager, address: 10.77.0.11, ${key} }]\n`;
    expect(() => readYaml(file, home)).toThrow(
      /nodes\[0\]\.\w+: is only supported for aws machines, not for uml; remove it/,
    );
  });
});
