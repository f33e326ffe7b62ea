import { type ServiceFigures } from '../../../bench/figures';
import { report } from '../../../bench/report';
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
  order: ['script', 'pulumi', 'pulumi', 'script'],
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

const lineOf = (text: string, beginning: string): string =>
  text.split('\n').find((line) => line.startsWith(`| ${beginning}`)) ?? '';

describe('the report of the benchmark', () => {
  it('compares both ways phase by phase, with medians and their ratio', () => {
    const text = report({ service: service() });
    expect(lineOf(text, 'all machines')).toBe('| all machines answer SSH | 30.0 | 41.0 | 1.37 |');
    expect(lineOf(text, '**the services')).toBe('| **the services answer at every node** | 110.0 | 121.0 | 1.10 |');
  });

  it('subtracts the time of a run without changes from that of a label', () => {
    const changes = { label: [2.1, 2.4, 9], workerSeconds: 11.5 };
    const text = report({ service: service({ changes }) });
    expect(lineOf(text, 'a changed label')).toContain('| 1.4 s | ≤ 1.5 s | met |');
    expect(lineOf(text, 'a sixth node')).toContain('| 11.5 s | ≤ 10 s | **missed** |');
    expect(lineOf(report({ service: service() }), 'a changed label')).toContain('not measured');
  });

  it('shows each run without changes beside the empty program', () => {
    const text = report({ service: service() });
    expect(lineOf(text, '**five nodes')).toBe('| **five nodes: `pulumi up`** | 4.0 | 1.33 |');
    expect(lineOf(text, 'five nodes: `pulumi-swarm')).toBe('| five nodes: `pulumi-swarm up` | 2.4 | 0.80 |');
  });

  it('contains the computer, time and order of the measurements', () => {
    const text = report({ service: service() });
    expect(text).toContain('2026-01-02T03:04Z on 2 cores of Some Processor 9, 16 GB of memory, Linux 6.1.0');
    expect(text).toContain('Medians of 2 runs, in the order script, pulumi, pulumi, script.');
    expect(text).toContain('script 100.0, 120.0; pulumi 118.0, 124.0');
  });

  it('compares each figure with its target', () => {
    const text = report({ service: service(), setup: { origin, coldSeconds: 468, warmSeconds: 153 } });
    expect(lineOf(text, 'from nothing to')).toMatch(/\| 1\.10 \| ≤ 1\.1 \| met \|$/);
    expect(lineOf(text, 'no changes')).toMatch(/\| 1\.33 \| ≤ 1\.25 \| \*\*missed\*\* \|$/);
    expect(lineOf(text, 'peak resident memory')).toMatch(/\| 128 MB \| ≤ 150 MB \| met \|$/);
    expect(lineOf(text, 'fresh clone to working service, empty')).toMatch(/\| 7\.8 min \| ≤ 8 min \| met \|$/);
    expect(lineOf(text, 'fresh clone to working service, filled')).toMatch(/\| 2\.5\d? min .*\*\*missed\*\* \|$/);
  });

  it('compares the exact value with the target, not the rounded one', () => {
    const text = report({ service: service({ providerBytes: [150.4e6] }) });
    expect(lineOf(text, 'peak resident memory')).toMatch(/\*\*missed\*\*/);
  });

  it('marks figures that were not measured', () => {
    const text = report({ setup: { origin, coldSeconds: 60, warmSeconds: 60 } });
    expect(lineOf(text, 'no changes')).toMatch(/program \| not measured \| ≤ 1\.25 \| {2}\|$/);
    expect(text).not.toContain('From nothing to a working service');
  });
});
