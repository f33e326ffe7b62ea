/** Machines whose addresses swarm takes for its own networks as well. */
import { boards, type Keys, lab, nodes, virtualBox } from '../../../support/complaints';
import { makeHome, PRIVATE_KEY, readYaml, removeHome } from '../../../support/environment-file';
import { record } from '../../../support/record';

let home: string;
beforeAll(async () => {
  home = makeHome({ key: `${PRIVATE_KEY}key`, known_hosts: '' });
  await record(() => undefined);
});
afterAll(() => {
  removeHome(home);
});

const warnings = (yaml: string): string[] => readYaml(yaml, home).warnings;
const pools = (list: string): Keys => ({ cluster: `{ defaultAddressPools: [${list}] }` });

describe('machines inside the swarm’s address pools', () => {
  it('get one warning for all, with the setting to give before the swarm is formed', () => {
    const three = nodes(
      'name: node1, role: manager, address: 10.0.0.11',
      'name: node2, role: worker, host: 10.0.1.12',
      'name: node3, role: worker, address: 192.168.1.13, host: node3.lan',
    );
    expect(warnings(boards({ ...three, ...pools('10.0.0.0/8') }))).toEqual([
      "Pulumi.test.yaml: swarm:environment.cluster.defaultAddressPools: the swarm's overlay networks use " +
        "10.0.0.0/16, so tasks can't reach machines of your LAN in that range, such as node1 (10.0.0.11), " +
        'node2 (10.0.1.12); remove the key before the swarm is created, and it takes a free range ' +
        '(changing it later rebuilds the swarm)',
    ]);
  });

  it('are found for every kind of machine, and in custom address pools', () => {
    const made = [
      lab(pools('10.77.0.0/16')),
      virtualBox(pools('10.20.0.0/16, 192.168.0.0/16')),
      boards(pools('10.0.0.0/8')),
    ];
    expect(made.map(warnings)).toEqual([
      [expect.stringContaining('overlay networks use 10.77.0.0/16, so')],
      [expect.stringContaining('overlay networks use 192.168.0.0/16, so')],
      [expect.stringContaining('overlay networks use 10.0.0.0/16, so')],
    ]);
  });

  it.each<[string, string]>([
    ['any, if the swarm chooses its pool', boards(nodes('name: node1, role: manager, address: 10.0.0.1'))],
    ['the lab’s, with Docker’s own pool written down', lab(pools('10.0.0.0/8'))],
    ['those of a home network with pools elsewhere', boards(pools('10.20.0.0/16'))],
    ['those of IPv6', boards({ ...nodes("name: node1, role: manager, address: 'fd00::1'"), ...pools('10.0.0.0/8') })],
    ['names', boards({ ...nodes('name: node1, role: manager, host: node1.lan'), ...pools('10.0.0.0/8') })],
  ])('are not reported for other addresses: %s', (_, yaml) => {
    expect(warnings(yaml)).toEqual([]);
  });
});
