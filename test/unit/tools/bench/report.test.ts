import { type ServiceFigures } from '../../../../tools/bench/figures';
import { serviceSection } from '../../../../tools/bench/report-service';
import { setupSection } from '../../../../tools/bench/report-setup';
import { origin } from './origin';

/** Returns the times of a run whose services answer after this many seconds. */
const run = (service: number) => ({
  machines: service - 80,
  docker: service - 30,
  swarm: service - 10,
  service,
  returned: service + 1,
});

const service = (more: Partial<ServiceFigures> = {}): ServiceFigures => ({
  origin,
  script: [run(100), run(120)],
  pulumi: [run(118), run(124)],
  again: {
    empty: [3, 3.2, 2],
    idle: [3.5],
    command: [2.4],
    preview: [1.9, 2.1, 9, 2, 1.8],
    up: [3, 4, 5, 3.9, 4.1],
    upSkipPreview: [1, 1, 1, 1, 1],
  },
  providerBytes: [101e6, 128.4e6],
  ...more,
});

describe('the report of the benchmark', () => {
  it('compares both ways phase by phase, with medians and their ratio', () => {
    const text = serviceSection(service());
    expect(text).toContain('| 30.0 | 41.0 | 1.37 |');
    expect(text).toContain('| 110.0 | 121.0 | 1.10 (target 1.1: met) |');
  });

  it('subtracts the time of a run without changes from that of a label', () => {
    const changes = { label: [2.1, 2.4, 9], workerSeconds: 11.5 };
    expect(serviceSection(service({ changes }))).toContain('label adds 1.4 s (target 1.5 s: met)');
  });

  it('divides each run without changes by that of the empty program', () => {
    const text = serviceSection(service());
    expect(text).toContain('| 4.0 | 1.33 (target 1.25: **missed**) |');
    expect(text).toContain('| 2.4 | 0.80 |');
  });

  it('compares a figure with its target by its exact value', () => {
    expect(serviceSection(service({ providerBytes: [150.4e6] }))).toContain('150 MB (target 150 MB: **missed**)');
  });

  it('gives the times of a fresh clone in minutes', () => {
    expect(setupSection({ origin, coldSeconds: 468, warmSeconds: 153 })).toContain('7.8 min (target 8 min: met)');
  });
});
