/** What the stacks of an environment have for themselves alone. */
import { exclusiveResources } from '../../../config/stacks/exclusive-resources';
import { modelOf, serviceWith } from '../core/compose/fixtures/read';

const claims = (files: Record<string, string>): Record<string, string[]> =>
  exclusiveResources(Object.entries(files).map(([name, text]) => ({ name, model: modelOf(text) })));

it('the exclusive resources of a stack include ports, and the fixed names and subnets of networks', () => {
  const networks = `
networks:
  front: { name: front, ipam: { config: [{ subnet: 10.9.0.0/24 }] } }
  back: {}
  others: { name: others, external: true }
`;
  expect(claims({ web: serviceWith('ports: ["80:80", "53:53/udp", "8080"]') + networks })).toEqual({
    web: ['network front', 'port 53/udp', 'port 80/tcp', 'subnet 10.9.0.0/24'],
  });
});

it('the exclusive resources of a stack include places that it writes to and another stack could as well', () => {
  const volumes = `
volumes:
  own: {}
  given: { external: true }
  fixed: { name: data }
  share: { driver_opts: { type: nfs, device: ":/srv/db" } }
  memory: { driver_opts: { type: tmpfs, device: tmpfs } }
`;
  const mounts = '[own:/a, given:/b, fixed:/c, share:/d, /srv/e:/e, /srv/f:/f:ro, /run/docker.sock:/g, memory:/h]';
  expect(claims({ web: serviceWith(`volumes: ${mounts}`) + volumes })).toEqual({
    web: ['folder /srv/e', 'folder :/srv/db', 'volume data', 'volume given'],
  });
});

it('the exclusive resources of a stack exclude those that another stack also has, such as a port in host mode', () => {
  const onNodes = serviceWith('ports: [{ target: 80, published: 80, mode: host }, "81:81"]');
  expect(claims({ one: onNodes, other: onNodes.replace('81:81', '82:82') })).toEqual({
    one: ['port 81/tcp'],
    other: ['port 82/tcp'],
  });
});
