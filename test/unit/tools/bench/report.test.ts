import { type ServiceFigures } from '../../../../tools/bench/figures';
import { serviceSection } from '../../../../tools/bench/report/report-service';
import { setupSection } from '../../../../tools/bench/report/report-setup';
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
    expect(text).toContain('| 110.0 | 121.0 | 1.10 |');
  });

  it('subtracts the time of a run without changes from that of a label', () => {
    const changes = { label: [2.1, 2.4, 9], workerSeconds: 11.5 };
    expect(serviceSection(service({ changes }))).toContain('label adds 1.4 s.');
  });

  it('divides each run without changes by that of the empty program', () => {
    const text = serviceSection(service());
    expect(text).toContain('| 4.0 | 1.33 |');
    expect(text).toContain('| 2.4 | 0.80 |');
  });

  it('names the day, the computer and the number of rounds', () => {
    expect(serviceSection(service()).split('\n')).toContain(
      'Measured on 2026-01-02 with 2 cores of Some Processor 9, 16 GB, Linux 6.1.0, Pulumi v3.259.0, Node.js v20.20.0. Medians of 2 alternating rounds.',
    );
  });

  it('gives the highest memory of the provider in any run', () => {
    expect(serviceSection(service())).toContain('peaked at 128 MB.');
  });

  it('gives the times of a fresh clone in minutes', () => {
    expect(setupSection({ origin, coldSeconds: 468, warmSeconds: 153 })).toContain('7.8 min.');
  });
});
