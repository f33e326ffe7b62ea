/** Containers as machines, as an environment file describes them. */
import { complaints, containers, nodes, type Keys } from '../../../support/complaints';
import { makeHome, readYaml, removeHome } from '../../../support/environment-file';
import { record } from '../../../support/record';

let home: string;
beforeAll(async () => {
  home = makeHome({ 'compose.yaml': 'services: { web: { image: nginx } }' });
  await record(() => undefined);
});
afterAll(() => {
  removeHome(home);
});

it.each<[string, Keys]>([
  ['hosts.sysctl.vm.swappiness', { hosts: '{ sysctl: { vm.swappiness: 1, net.core.somaxconn: 4096 } }' }],
  ['hosts.kernelModules', { hosts: '{ kernelModules: [wireguard] }' }],
  ['hosts.nfs', { hosts: '{ nfs: { server: node1, exports: [{ path: /srv }] } }' }],
  ['hosts.dockerDisk', { hosts: '{ dockerDisk: { device: /dev/sdb } }' }],
  ['nodes[0].dockerDisk', nodes('name: node1, role: manager, dockerDisk: /dev/sdb')],
  ['engine.daemon.data-root', { engine: '{ daemon: { data-root: /srv/docker } }' }],
  ['nodes[0].address', nodes('name: node1, role: manager, address: 10.0.0.1')],
  ['ssh.user', { ssh: '{ user: deploy }' }],
])('%s is refused for containers', (key, changes) => {
  expect(complaints(containers(changes), home)).toEqual([
    expect.stringContaining(`${key}: is not supported for containers`),
  ]);
});

it.each([
  [0, 'https://shop.localhost/'],
  [8000, 'https://shop.localhost:8443/'],
])('with the offset %d, the ports of the proxies are forwarded, and a site is at %s', (portOffset, url) => {
  const file = containers({
    machines: `{ kind: containers, portOffset: ${portOffset} }`,
    stacks: '{ shop: { compose: HOME/compose.yaml } }',
    https: "{ issuer: internal, sites: { shop.localhost: 'shop_web:80' } }",
  });
  const environment = readYaml(file, home);
  expect(environment.nodes[0]?.machine).toMatchObject({ ports: [80, 443], portOffset });
  expect(environment.stacks.find(({ name }) => name === 'shop')?.sites).toEqual({ web: [url] });
});
