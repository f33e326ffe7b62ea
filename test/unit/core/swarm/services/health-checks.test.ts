import * as fc from 'fast-check';
import type { Healthcheck, ServiceSpec } from '../../../../../core/docker/types';
import { hasTimeToStart, withoutTimeToStart, withTimeToStart } from '../../../../../core/swarm/services/health-checks';

const HOUR = 3600e9;

function specWith(Healthcheck: Healthcheck | undefined, Mode: ServiceSpec['Mode'] = { Replicated: {} }): ServiceSpec {
  return { Name: 'app_db', Mode, TaskTemplate: { ContainerSpec: { Image: 'db:1', Healthcheck } } };
}

const duration = fc.integer({ min: 1, max: 7_200_000 }).map((milliseconds) => milliseconds * 1e6);
const checks = fc
  .record(
    { Test: fc.constant(['CMD', 'ready']), Interval: duration, StartPeriod: duration, StartInterval: duration },
    { requiredKeys: [], noNullPrototype: true },
  )
  .map((check) => (Object.keys(check).length > 0 ? check : undefined));
const modes = fc.constantFrom<ServiceSpec['Mode']>({ Replicated: {} }, { ReplicatedJob: {} });

it('the time to start can be told from any declared check, and is never added twice', async () => {
  const property = fc.property(checks, modes, (check, mode) => {
    const declared = specWith(check, mode);
    const extended = withTimeToStart(declared, true);
    expect([hasTimeToStart(declared.TaskTemplate), hasTimeToStart(extended.TaskTemplate)]).toEqual([false, true]);
    expect(withoutTimeToStart(extended)).toEqual(declared);
    expect(withTimeToStart(extended, true)).toEqual(extended);
  });
  await fc.assert(property, { seed: 1 });
});

it('a declared start_interval stays', () => {
  const { TaskTemplate } = withTimeToStart(specWith({ StartInterval: 30e9 }), true);
  expect(TaskTemplate.ContainerSpec?.Healthcheck?.StartInterval).toBe(30e9);
});

it('the hour that 0.4.0 has added is no part of the declared check', () => {
  expect(withoutTimeToStart(specWith({ StartPeriod: 10e9 + HOUR + 587 }))).toEqual(specWith({ StartPeriod: 10e9 }));
});
