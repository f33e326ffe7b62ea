import * as fc from 'fast-check';
import { findCycle, wavesOf } from '../../../../core/compose/order';
import { modelOf, problemsOf } from './fixtures/read';

type Services = Parameters<typeof wavesOf>[0];

const servicesOf = (needs: Record<string, string[]>): Services =>
  Object.fromEntries(
    Object.entries(needs).map(([name, names]) => [
      name,
      { depends_on: Object.fromEntries(names.map((need) => [need, { condition: 'service_started' as const }])) },
    ]),
  );

const names = ['a', 'b', 'c', 'd', 'e', 'f', 'g', 'h'];
const needs = fc.record(Object.fromEntries(names.map((name) => [name, fc.subarray(names)])));
/** Each needs only such as come before it in the alphabet. */
const order = needs.map((all) =>
  Object.fromEntries(Object.entries(all).map(([name, list]) => [name, list.filter((need) => need < name)])),
);

describe('the deployment waves of a stack', () => {
  it('have every service once, each in the first wave after all its dependencies', async () => {
    await fc.assert(
      fc.property(order, (all) => {
        const waves = wavesOf(servicesOf(all));
        const wave = new Map(waves.flatMap((list, index) => list.map((name) => [name, index])));
        expect(waves.flat().sort()).toEqual(names);
        for (const [name, list] of Object.entries(all)) {
          expect(wave.get(name)).toBe(Math.max(-1, ...list.map((need) => wave.get(need) ?? Infinity)) + 1);
        }
      }),
    );
  });

  it('leave out only services that are in a dependency cycle or depend on one', async () => {
    await fc.assert(
      fc.property(needs, (all) => {
        const services = servicesOf(all);
        const cycle = findCycle(services);
        expect(wavesOf(services).flat().length === names.length).toBe(cycle === undefined);
        cycle?.slice(1).forEach((name, index) => {
          expect(all[cycle[index] ?? '']).toContain(name);
        });
        if (cycle) expect(cycle.at(-1)).toBe(cycle[0]);
      }),
    );
  });

  it('are a single wave if no service depends on another', () => {
    expect(wavesOf(servicesOf({ b: [], a: [] }))).toEqual([['a', 'b']]);
  });
});

describe('depends_on', () => {
  const file = (...lines: string[]): string =>
    [
      'services:',
      '  db: { image: db, healthcheck: { test: [CMD, ask] } }',
      '  migrate: { image: x, deploy: { mode: replicated-job } }',
      '  web:',
      '    image: web',
      ...lines.map((line) => `    ${line}`),
      '',
    ].join('\n');

  it('is accepted as a list, or as a mapping with conditions', () => {
    expect(modelOf(file('depends_on: [migrate, db]')).services.web?.depends_on).toEqual({
      db: { condition: 'service_started' },
      migrate: { condition: 'service_started' },
    });
    const long = 'depends_on: {migrate: {condition: service_completed_successfully}, db: {condition: service_healthy}}';
    expect(modelOf(file(long)).services.web?.depends_on).toEqual({
      db: { condition: 'service_healthy' },
      migrate: { condition: 'service_completed_successfully' },
    });
  });

  it('is absent from the model where it names nothing', () => {
    expect(modelOf(file('depends_on: []')).services.web).not.toHaveProperty('depends_on');
  });

  it('may name a service that is not there when it isn’t required', () => {
    expect(problemsOf(file('depends_on: {cache: {condition: service_started, required: false}}'))).toEqual([]);
    expect(problemsOf(file('depends_on: [cache]'))).toEqual([
      'compose.yaml:6: services.web.depends_on: there is no service cache in this file',
    ]);
  });

  const awaiting = (db: string): string =>
    file('depends_on:', '  db: {condition: service_completed_successfully}').replace('image: db,', `image: db, ${db},`);

  it.each(['deploy: {mode: replicated}', 'restart: always'])('can’t wait for the end of a service with %s', (line) => {
    expect(problemsOf(awaiting(line))).toEqual([
      'compose.yaml:7: services.web.depends_on.db: db never completes: set its deploy.mode to replicated-job, or use the condition service_healthy',
    ]);
  });

  it.each(['user: db', 'restart: "no"'])('makes a job of a service with %s by waiting for its end', (line) => {
    expect(modelOf(awaiting(line)).services.db?.deploy.mode).toBe('replicated-job');
  });

  it('reports the services of a dependency cycle, with its place', () => {
    const text = file('depends_on: [api]').replace(
      '  db:',
      '  api:\n    image: a\n    depends_on:\n      web:\n        condition: service_started\n  db:',
    );
    expect(problemsOf(text)).toEqual([
      'compose.yaml:5: services.api.depends_on.web: the services depend on each other in a cycle: api → web → api; remove one of these dependencies',
    ]);
  });

  it('refuses an unknown condition', () => {
    expect(problemsOf(file('depends_on: {db: {condition: ready}}'))).toEqual([
      'compose.yaml:6: services.web.depends_on.db.condition: "ready" is not one of service_started, service_healthy, service_completed_successfully',
    ]);
  });
});
