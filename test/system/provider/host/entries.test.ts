import * as fs from 'node:fs';
import { entries } from '../../../../provider/resources/host/parts';
import { MachineRoot, SILENT_SUCCESS } from '../../../support/hosts/machine-root';

let root: MachineRoot;
beforeEach(() => {
  root = new MachineRoot();
});
afterEach(() => {
  root.remove();
});

const node = (number: number) => ({ name: `node${number}`, address: `10.0.0.${number}` });
const OTHERS = '127.0.0.1 localhost\n10.0.0.9 printer\n';
const BLOCK = '# begin hosts of the swarm\n10.0.0.2 node2\n10.0.0.3 node3\n# end hosts of the swarm\n';

it('/etc/hosts gets the names and addresses of the other hosts, and keeps its other lines', () => {
  expect(root.apply(entries([node(2), node(3)]))).toEqual(SILENT_SUCCESS);
  expect(root.read('hosts')).toBe(OTHERS + BLOCK);
});

it('/etc/hosts loses the entry of a host that has left', () => {
  root.apply(entries([node(2), node(3), node(4)]));
  root.apply(entries([node(2), node(3)]));
  expect(root.read('hosts')).toBe(OTHERS + BLOCK);
});

it('/etc/hosts keeps lines that somebody has added before and after our block', () => {
  root.write('hosts', `# mine\n${BLOCK}10.0.0.8 scanner\n`);
  root.apply(entries([node(4)]));
  expect(root.read('hosts')).toBe(
    '# mine\n10.0.0.8 scanner\n# begin hosts of the swarm\n10.0.0.4 node4\n# end hosts of the swarm\n',
  );
});

it('/etc/hosts keeps nothing of ours when entries is turned off', () => {
  root.apply(entries([node(2)]));
  root.apply(entries([]));
  expect(root.read('hosts')).toBe(OTHERS);
});

it('cloud-init’s template of /etc/hosts gets the same entries, if user-data lets it manage the file', () => {
  const template = '## template:jinja\n127.0.1.1 {{fqdn}} {{hostname}}\n';
  fs.mkdirSync(root.etc('cloud/templates'), { recursive: true });
  root.write('cloud/templates/hosts.debian.tmpl', template);
  expect(root.apply(entries([node(2), node(3)]))).toEqual(SILENT_SUCCESS);
  expect(root.read('cloud/templates/hosts.debian.tmpl')).toBe(template + BLOCK);
  expect(root.read('hosts')).toBe(OTHERS + BLOCK);
  root.apply(entries([]));
  expect(root.read('cloud/templates/hosts.debian.tmpl')).toBe(template);
});

it('/etc/hosts loses no line when somebody has removed the end marker of our block', () => {
  root.write('hosts', '# begin hosts of the swarm\n10.0.0.2 node2\n10.0.0.8 scanner\n');
  root.apply(entries([node(3)]));
  expect(root.read('hosts')).toContain('10.0.0.8 scanner\n');
});

it('/etc/hosts keeps a last line without a line break intact', () => {
  root.write('hosts', '10.0.0.8 scanner');
  root.apply(entries([node(2)]));
  expect(root.read('hosts')).toMatch(/^10\.0\.0\.8 scanner\n# begin /);
});
