import { type EngineEvent } from '@pulumi/pulumi/automation';
import { median, orderOf } from '../../../../tools/bench/figures';
import { isStackStarted, stepOfEvent, stepOfLine, Stopwatch } from '../../../../tools/bench/progress';
import { peakBytes } from '../../../../tools/bench/usage';

function made(type: string, name: string, more: { op?: string; planning?: boolean } = {}): EngineEvent {
  const urn = `urn:pulumi:e2e-bench::swarm::swarm:hosts:Host$${type}::${name}`;
  const { op = 'create', planning } = more;
  const metadata = { op, type, urn };
  return { sequence: 1, timestamp: 1, resOutputsEvent: { metadata, planning } } as unknown as EngineEvent;
}

const begun = (name: string, more = {}): EngineEvent => {
  const { resOutputsEvent: resourcePreEvent } = made('swarm:index:Stack', name, more);
  return { sequence: 1, timestamp: 1, resourcePreEvent };
};

describe('a line of the shell script', () => {
  it('can be a phase and a machine', () => {
    expect(stepOfLine('done docker node3')).toEqual({ phase: 'docker', what: 'node3' });
  });

  it.each(['lab bench, machine node1: booting', 'done something node1', 'done docker', ''])(
    'is ignored otherwise: %p',
    (line) => {
      expect(stepOfLine(line)).toBeUndefined();
    },
  );
});

describe('an event of Pulumi', () => {
  it.each([
    ['swarm:index:Engine', 'docker'],
    ['swarm:index:Node', 'swarm'],
  ])('about a created %s is a step of the phase %s', (type, phase) => {
    expect(stepOfEvent(made(type, 'node2'))).toEqual({ phase, what: 'node2' });
  });

  it('is ignored during a preview, or if nothing was created', () => {
    expect(stepOfEvent(made('swarm:index:Node', 'node1', { planning: true }))).toBeUndefined();
    expect(stepOfEvent(made('swarm:index:Node', 'node1', { op: 'same' }))).toBeUndefined();
    expect(isStackStarted(begun('home', { planning: true }))).toBe(false);
  });

  it('is ignored for other resources', () => {
    expect(stepOfEvent(made('swarm:index:Host', 'node1'))).toBeUndefined();
  });

  it('shows when the deployment of the compose stack starts', () => {
    expect(isStackStarted(begun('home'))).toBe(true);
  });
});

describe('the stopwatch', () => {
  it('ends a phase with its last step', () => {
    const now = jest.spyOn(performance, 'now').mockReturnValue(1000);
    const stopwatch = new Stopwatch();
    for (const phase of ['machines', 'docker', 'swarm', 'service', 'returned'] as const) stopwatch.record(phase);
    now.mockReturnValue(3500);
    stopwatch.record('machines');
    expect(stopwatch.result()).toMatchObject({ machines: 2.5, docker: 0 });
  });

  it('has no result while a phase is missing', () => {
    const stopwatch = new Stopwatch();
    stopwatch.record('machines');
    expect(() => stopwatch.result()).toThrow('no progress was reported for: docker, swarm, service, returned');
  });
});

describe('the figures', () => {
  it('are medians: the middle value, or the mean of the two in the middle', () => {
    expect(median([5, 1, 100])).toBe(5);
    expect(median([4, 1, 2, 100])).toBe(3);
    expect(() => median([])).toThrow(RangeError);
  });

  it('start with each way equally often', () => {
    expect(orderOf(1)).toEqual(['script', 'pulumi']);
    expect(orderOf(2)).toEqual(['script', 'pulumi', 'pulumi', 'script']);
  });

  it('include the peak resident memory of a process in bytes', () => {
    expect(peakBytes('VmPeak:\t  900 kB\nVmHWM:\t  512 kB\nVmRSS:\t  400 kB\n')).toBe(524288);
    expect(peakBytes('Name:\tkthreadd\n')).toBeUndefined();
  });
});
