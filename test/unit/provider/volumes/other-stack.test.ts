/** A database that goes to another stack with its data, on a simulated swarm. */
import { outlineOf } from '../../../../core/swarm/data/volumes/outline';
import type * as simulatedTime from '../../../support/simulated-time';
import { DataScene, PGDATA } from '../../../support/simulation/data/scene';
import { StackRun } from '../../../support/simulation/stack-run';
import { modelOf } from '../../core/compose/fixtures/read';

jest.mock('node:timers/promises', () =>
  jest.requireActual<typeof simulatedTime>('../../../support/simulated-time').simulatedTimers(),
);

let data: DataScene;
beforeEach(async () => {
  data = await DataScene.start();
});

describe.each(['data', '/srv/data'])('a database on %s that goes to another stack', (source) => {
  const volumes = [`${source}:${PGDATA}`];
  /** @returns the compose file of the other stack */
  const declare = (image: string): string => {
    const text = JSON.stringify({ services: { db: { image, volumes } }, volumes: { data: { name: 'app_data' } } });
    data.app.scene.run.stacks.add('app', {});
    data.app.scene.run.stacks.add('other', outlineOf('other', modelOf(text)));
    data.app.services = { web: { image: 'web:1' } };
    return text;
  };
  const deploy = (text: string): Promise<unknown> => new StackRun(data.app.scene, 'other').up(text);
  const expectRefusals = async (text: string, cause: string): Promise<void> => {
    for (const step of [() => data.app.run.down(), () => data.app.up()])
      expect(await data.refusal(step)).toContain(cause);
    await expect(deploy(text)).rejects.toThrow(cause);
    expect(data.app.scene.services.map(({ Spec }) => Spec.Name)).toEqual(['app_db']);
  };

  beforeEach(async () => {
    for (const name of ['n4', 'n5']) data.machine(name).files.makeFolder('/srv/data');
    await data.up({ image: 'postgres:17', volumes });
    data.write(PGDATA);
    await data.release();
  });

  it('is refused PostgreSQL 18 before any change, whichever stack is first', () =>
    expectRefusals(declare('postgres:18'), 'stay with postgres:17'));

  it('is refused before any change if its data is gone', async () => {
    data.machine().volumes.delete('app_data');
    data.machine().files.remove('/srv/data');
    await expectRefusals(declare('postgres:17'), 'on n4 is gone');
  });

  it.each([true, false])('keeps its rows; the old stack is removed first: %s', async (isFirst) => {
    const text = declare('postgres:17');
    if (isFirst) await data.app.run.down();
    await deploy(text);
    expect([data.rows(PGDATA, 'other_db'), data.app.scene.services.length]).toEqual(['rows', 1]);
    if (!isFirst) await data.app.run.down();
  });
});
