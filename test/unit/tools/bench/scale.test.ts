import { cpuSecondsOf, type ScaleRun, type SizeFigures } from '../../../../tools/bench/figures';
import { scaleSection } from '../../../../tools/bench/report/report-scale';
import { cpuSeconds, roleOf } from '../../../../tools/bench/usage';
import { origin } from './origin';

/** Returns a run with this processor time in seconds, half of it used by the provider. */
const run = (cpu: number): ScaleRun => ({
  seconds: cpu * 2,
  connections: 24,
  used: {
    program: { cpuSeconds: cpu / 2, peakBytes: 200e6 },
    provider: { cpuSeconds: cpu / 2, peakBytes: 120.4e6 },
    command: { cpuSeconds: cpu, peakBytes: 80e6 },
  },
});

/** Returns figures for a size: one second, and `milliseconds` more for each node. */
const size = (nodes: number, milliseconds: number): SizeFigures => {
  const cpu = 1 + (nodes * milliseconds) / 1000;
  const runs = { create: run(cpu), again: run(1), label: run(cpu), add: run(2) };
  return {
    nodes,
    runs,
    savedOnceSeconds: cpu,
    violations: 0,
  };
};

const rowOf = (text: string, beginning: string): string =>
  text.split('\n').find((line) => line.startsWith(`| ${beginning}`)) ?? '';

describe('the report about many nodes', () => {
  const text = scaleSection({ origin, sizes: [size(5, 200), size(200, 95), size(1000, 199)] });

  it('shows time and processor time for each size', () => {
    expect(rowOf(text, 'new swarm |')).toBe('| new swarm | 4.0 (2.0) | 40.0 (20.0) | 400.0 (200.0) |');
  });

  it.each([
    'writes the state once: 2.00 with 200 nodes',
    '1000 nodes, relative to 200 nodes: new swarm 2.00, no changes 0.20',
    'longer by 2.0 s with 5 nodes, and by 2.0 s with 1000 nodes.',
  ])('compares the sizes: %s', (comparison) => {
    expect(text).toContain(comparison);
  });
});

describe('processor time', () => {
  it('is the sum of the program and the provider', () => {
    expect(cpuSecondsOf(run(8))).toBe(8);
  });

  it('is assigned to a role by the command line of the process', () => {
    expect(roleOf('node\0/project/setup/bundles/run.js\0provider-swarm\x00127.0.0.1:1\0')).toBe('provider');
    expect(roleOf('node\0/project/setup/bundles/run.js\0provider-command\x00127.0.0.1:1\0')).toBe('command');
    expect(roleOf('/usr/bin/node\0/project/node_modules/@pulumi/pulumi/cmd/run\0--pwd\0/project\0')).toBe('program');
    expect(roleOf('pulumi\0up\0')).toBeUndefined();
  });

  it('is read from the kernel in seconds, with any name of the process', () => {
    expect(cpuSeconds(`12 (node (x) y) S ${Array.from({ length: 10 }, () => 0).join(' ')} 250 50 0 0`)).toBe(3);
  });
});
