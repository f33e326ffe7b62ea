import { Scene } from './engine';

describe('connections to an engine', () => {
  const scene = new Scene();
  afterEach(() => scene.stop());

  const routes = {
    'GET /info': () => ({ Name: 'node1' }),
    'POST /swarm/leave': () => Buffer.alloc(0),
  };

  it('are kept from one request for the next', async () => {
    const api = await scene.start(routes);
    await api.info();
    await api.info();
    await api.info();
    expect(scene.engine.requests).toHaveLength(3);
    expect(scene.engine.connections).toBe(1);
  });

  it('are as many as there are concurrent requests', async () => {
    const api = await scene.start(routes);
    await Promise.all([api.info(), api.info(), api.info()]);
    expect(scene.engine.connections).toBe(3);
  });

  it('are opened again when the engine has ended one that was idle', async () => {
    const api = await scene.start(routes);
    await api.info();
    scene.engine.endIdle();
    expect(await api.info()).toEqual({ Name: 'node1' });
    expect(scene.engine.connections).toBe(2);
  });

  it('are separate for requests that change something', async () => {
    const api = await scene.start(routes);
    await api.info();
    await api.swarmLeave(false);
    expect(scene.engine.connections).toBe(2);
  });
});
