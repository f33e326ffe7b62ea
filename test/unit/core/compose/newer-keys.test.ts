/** What docker stack deploy has read from Docker 27 and 28 on, as it sends it to the Engine API, and templates. */
import { keysIgnoredBy } from '../../../../core/compose/newer-keys';
import { swarmObjects } from '../../../../core/compose/objects';
import { serviceSpecs } from '../../../../core/compose/swarm-spec';
import { modelOf, problemsOf, serviceWith } from './fixtures/read';

const mount = (options: string, source = 'source: data, '): string =>
  `${serviceWith(`volumes: [{type: volume, ${source}target: /config, volume: {${options}}}]`)}volumes: {data: {}}\n`;
const specOf = (text: string) => serviceSpecs(modelOf(text), 'home', { configs: {}, secrets: {} }).web?.TaskTemplate;

it('volume.subpath mounts one folder of a volume', () => {
  expect(specOf(mount('subpath: config'))?.ContainerSpec?.Mounts).toEqual([
    {
      Type: 'volume',
      Source: 'home_data',
      Target: '/config',
      VolumeOptions: { Subpath: 'config', Labels: { 'com.docker.stack.namespace': 'home' } },
    },
  ]);
});

it.each([
  [mount('subpath: ../x'), 'subpath leads out of the volume'],
  [mount('subpath: /x'), 'subpath leads out of the volume'],
  [mount('subpath: x', ''), 'a subpath needs a source'],
])('a subpath that is not inside a volume is refused', (text, message) => {
  expect(problemsOf(text)).toEqual([expect.stringContaining(`compose.yaml:4: services.web.volumes[0]: ${message}`)]);
});

it('oom_score_adj and a network’s driver_opts reach the service', () => {
  const spec = specOf(serviceWith('oom_score_adj: -500', 'networks: {default: {driver_opts: {a: 1}}}'));
  expect(spec?.ContainerSpec).toMatchObject({ OomScoreAdj: -500 });
  expect(spec?.Networks).toEqual([{ Target: 'home_default', Aliases: ['web'], DriverOpts: { a: '1' } }]);
});

it.each([
  ['28', 0],
  ['5:28.3.3-1~debian.12~bookworm', 0],
  ['27', 0],
  ['26.1', 1],
  ['26', 1],
  ['5:26.0.2-1~debian.12~bookworm', 2],
  ['20.10.24+dfsg1-1+b3', 2],
])('Docker %s ignores %i of the newer compose keys', (version, count) => {
  const text = mount('subpath: a').replace('image: web:1', 'image: web:1\n    oom_score_adj: 5');
  expect(keysIgnoredBy(version, modelOf(text))).toHaveLength(count);
});

it('a config with template_driver is created as a template, under another name than the plain text', () => {
  const made = (more: string) => {
    const model = modelOf(`${serviceWith('configs: [site]')}configs: {site: {content: "{{ .Node.Hostname }}"${more}}}`);
    return swarmObjects(model, 'home', { configs: {}, secrets: {} }, 'key').get('configs.site');
  };
  expect(made(', template_driver: golang')).toMatchObject({ data: '{{ .Node.Hostname }}', template: 'golang' });
  expect(made('')).not.toHaveProperty('template');
  expect(made(', template_driver: golang')?.name).not.toBe(made('')?.name);
});
