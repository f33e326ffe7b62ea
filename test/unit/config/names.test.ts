/** Which names machines have to find addresses of, by what an environment file says. */
import { neededNames } from '../../../config/file/names';
import { environmentSchema } from '../../../config/schema';

const names = (engine: object, images: string[] = []): string[] => {
  const nodes = [{ name: 'node1', role: 'manager', address: '10.0.0.1' }];
  const value = { machines: { kind: 'existing' }, ssh: { privateKeyFile: 'key' }, nodes, engine };
  return neededNames(environmentSchema.parse(value), images);
};
const KEY = { keyFingerprint: 'A', key: 'B' };

it.each<[string, object, string[]]>([
  ['none of a distribution’s own packages, as only the machines know them', { source: { kind: 'distribution' } }, []],
  ['none where nothing is said', {}, []],
  ['Docker’s own', { source: { kind: 'docker' } }, ['download.docker.com']],
  ['a mirror’s', { source: { kind: 'docker', url: 'https://mirror.lan:8443/docker' } }, ['mirror.lan']],
  [
    'those of a repository and of its key',
    { source: { kind: 'rpm', url: 'http://rpm.lan/$basearch', keyFingerprint: 'A', keyUrl: 'https://keys.lan/key' } },
    ['keys.lan', 'rpm.lan'],
  ],
  ['none of a repository on the machines', { source: { kind: 'apt', url: 'file:///srv/packages', ...KEY } }, []],
  ['no address', { source: { kind: 'apt', url: 'http://10.0.0.9/packages', ...KEY } }, []],
])('the host names that machines must resolve include package sources: %s', (_, engine, wanted) => {
  expect(names(engine)).toEqual(wanted);
});

it.each<[string, string[], string[]]>([
  ['Docker Hub’s, once', ['nginx', 'example/app:1'], ['registry-1.docker.io']],
  ['a registry’s, without its port', ['registry.lan:5000/app:1'], ['registry.lan']],
  ['no address', ['10.0.0.9:5000/app', '[fd00::1]:5000/app', 'localhost/app'], []],
  ['no node’s own, as machines are told of it only when they are set up', ['node1:5000/app'], []],
])('the host names that machines must resolve include registries of images: %s', (_, images, wanted) => {
  expect(names({}, images)).toEqual(wanted);
});

it('the host names of mirrors replace that of Docker Hub, and of no other registry', () => {
  const engine = { daemon: { 'registry-mirrors': ['https://hub.lan'] } };
  expect(names(engine, ['nginx', 'registry.lan/app'])).toEqual(['hub.lan', 'registry.lan']);
});
