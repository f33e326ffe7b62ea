import { type ServiceFigures } from '../../../../tools/bench/figures';
import { report } from '../../../../tools/bench/report';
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

/** Returns the cells of each table row, without its title. */
const rowsOf = (figures: Parameters<typeof report>[0]): string[][] =>
  report(figures)
    .split('\n')
    .filter((line) => line.startsWith('| '))
    .map((line) =>
      line
        .split('|')
        .slice(2, -1)
        .map((cell) => cell.trim()),
    );

describe('the report of the benchmark', () => {
  it('compares both ways phase by phase, with medians and their ratio', () => {
    expect(rowsOf({ service: service() })).toEqual(
      expect.arrayContaining([
        ['30.0', '41.0', '1.37'],
        ['110.0', '121.0', '1.10'],
      ]),
    );
  });

  it('subtracts the time of a run without changes from that of a label', () => {
    const changes = { label: [2.1, 2.4, 9], workerSeconds: 11.5 };
    expect(rowsOf({ service: service({ changes }) })).toContainEqual(['1.4 s', '≤ 1.5 s', 'met']);
  });

  it('divides each run without changes by that of the empty program', () => {
    expect(rowsOf({ service: service() })).toEqual(
      expect.arrayContaining([
        ['4.0', '1.33'],
        ['2.4', '0.80'],
      ]),
    );
  });

  it('compares each figure with its target, by its exact value', () => {
    const setup = { origin, coldSeconds: 468, warmSeconds: 153 };
    expect(rowsOf({ service: service({ providerBytes: [150.4e6] }), setup })).toEqual(
      expect.arrayContaining([
        ['1.10', '≤ 1.1', 'met'],
        ['1.33', '≤ 1.25', '**missed**'],
        ['150 MB', '≤ 150 MB', '**missed**'],
        ['7.8 min', '≤ 8 min', 'met'],
      ]),
    );
  });

  it('gives no verdict on a figure that was not measured', () => {
    expect(rowsOf({ setup: { origin, coldSeconds: 60, warmSeconds: 60 } })).toContainEqual([
      'not measured',
      '≤ 1.25',
      '',
    ]);
  });
});
