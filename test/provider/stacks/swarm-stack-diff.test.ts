/** What the provider `swarm` says of a change of a stack: real process, real protocol, no machine within reach. */
import { UNKNOWN, type PropertyMap } from '../../../core/state/values';
import { Plugin } from '../../support/plugin';
import { COMPOSE, stack } from '../../support/provider/swarm-inputs';

describe('the diff of a stack names', () => {
  let plugin: Plugin;
  beforeAll(async () => {
    plugin = await Plugin.start('provider/pulumi-resource-swarm');
  });
  afterAll(() => plugin.stop());

  it('the key of a service, and nothing for a comment', async () => {
    const checked = async (compose: string) =>
      (await plugin.check('swarm:index:Stack', { ...stack, compose })).inputs.value;
    const old = {
      inputs: await checked(COMPOSE),
      outputs: {
        clusterId: 'cluster',
        name: 'home',
        data: '[]',
        format: 9,
        deployed: { web: {} },
        observed: { web: {} },
      },
    };
    const scaled = await plugin.diff('swarm:index:Stack', old, await checked(COMPOSE.replace('3', '5')));
    expect(scaled.changes).toEqual({ 'model.services.web.deploy.replicas': 'UPDATE' });
    const commented = await plugin.diff('swarm:index:Stack', old, await checked(`# three of them\n${COMPOSE}`));
    expect(commented.changes).toEqual({});
  });

  it('the effect of other files and overrides on a service, and nothing if they change nothing', async () => {
    const checked = async (more: PropertyMap) =>
      (await plugin.check('swarm:index:Stack', { ...stack, ...more })).inputs.value;
    const old = {
      inputs: await checked({}),
      outputs: {
        clusterId: 'cluster',
        name: 'home',
        data: '[]',
        format: 9,
        deployed: { web: {} },
        observed: { web: {} },
      },
    };
    const changes = async (more: PropertyMap) =>
      (await plugin.diff('swarm:index:Stack', old, await checked(more))).changes;
    const layer = (replicas: number) => ({
      layers: [{ compose: `services: { web: { deploy: { replicas: ${replicas} } } }`, file: 'more.yaml' }],
    });
    const override = (replicas: number) => ({ overrides: { web: { replicas } } });
    const scaled = { 'model.services.web.deploy.replicas': 'UPDATE' };
    expect([await changes(layer(5)), await changes(override(5))]).toEqual([scaled, scaled]);
    expect([await changes(layer(3)), await changes(override(3))]).toEqual([{}, {}]);
    expect(await changes({ ...layer(5), ...override(3) })).toEqual({});
  });

  it('drift, with the change that repairs it', async () => {
    const { inputs } = await plugin.check('swarm:index:Stack', stack);
    const deployed = { web: { replicas: 3, user: 'a' }, gone: {} };
    const observed = { web: { replicas: 5, tty: 'true' }, extra: {} };
    const old = {
      inputs: inputs.value,
      outputs: { clusterId: 'cluster', name: 'home', data: '[]', format: 9, deployed, observed },
    };
    expect((await plugin.diff('swarm:index:Stack', old, inputs.value)).changes).toEqual({
      ...{ 'observed.web.replicas': 'UPDATE', 'observed.web.user': 'ADD', 'observed.web.tty': 'DELETE' },
      ...{ 'observed.gone': 'ADD', 'observed.extra': 'DELETE' },
    });
  });

  it('its last deployment, if that was interrupted', async () => {
    const { inputs } = await plugin.check('swarm:index:Stack', stack);
    const old = {
      inputs: inputs.value,
      outputs: { clusterId: 'cluster', name: 'home', data: '[]', format: 9, deployed: {}, observed: {} },
    };
    expect((await plugin.diff('swarm:index:Stack', old, inputs.value)).changes).toEqual({ deployed: 'UPDATE' });
  });

  it('its changes in lines of text during a preview', async () => {
    const checked = async (more: PropertyMap) =>
      (await plugin.check('swarm:index:Stack', { ...stack, ...more })).inputs.value;
    const outputs = {
      clusterId: 'cluster',
      name: 'home',
      nameKey: 'k',
      data: '[]',
      format: 9,
      deployed: { web: {} },
      observed: { web: {} },
    };
    const old = { id: 'home', inputs: await checked({ configs: { page: 'a' } }), outputs };
    const compose = `${COMPOSE.replace('3', '5')}  db: {image: db}\n`;
    const news = await checked({ compose, variables: { IMAGE: UNKNOWN }, configs: { page: 'b' } });
    const before = plugin.lines.length;
    await plugin.update('swarm:index:Stack', old, news, { preview: true });
    expect(plugin.lines.slice(before).map(({ message }) => message)).toEqual([
      'services.db: created',
      'services.web.deploy.replicas: 3 => 5',
      'services.web.image: httpd:1 => [unknown] (its tasks are replaced)',
      'configs.page: content changes',
    ]);
  });
});
