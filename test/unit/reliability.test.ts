import { describeEnd, renderReliability, type FaultReport } from '../support/reliability';

const report = (more: Partial<FaultReport> = {}): FaultReport => ({
  ...{ fault: 'a cable is pulled', happened: 'it went on', secondsToRecover: 12.4, requests: 60, failed: 0, lost: [] },
  ...more,
});

describe('the table of faults', () => {
  it('has a row for each fault, in their order', () => {
    const text = renderReliability([report(), report({ fault: 'a disk is full' })], 'Measured now.');
    expect(text.split('\n').filter((line) => line.startsWith('| a '))).toEqual([
      '| a cable is pulled | it went on | 12 | 0 of 60 |',
      '| a disk is full | it went on | 12 | 0 of 60 |',
    ]);
    expect(text).toContain('Measured now.');
    expect(text).toContain('No node, label or task was lost.');
  });

  it('shows what was lost, and escapes vertical bars', () => {
    const text = renderReliability([report({ failed: 2, happened: 'a | b', lost: ['node5', 'node6'] })], '');
    expect(text).toContain('| a \\| b | 12 | 2 of 60 |\n\nLost when a cable is pulled: node5; node6.');
  });
});

describe('the description of a run', () => {
  it('contains each cause of a failure once, without the lines that Pulumi prints for any failure', () => {
    const text = [
      '    error: update failed',
      '    error: 1 error occurred:',
      '    \t* node1: deploying the stack web failed: the connection was lost',
      '    error: node5: joining failed: no answer',
      '    error: node5: joining failed: no answer',
    ].join('\n');
    expect(describeEnd({ succeeded: false, text })).toBe(
      'failed with “node1: deploying the stack web failed: the connection was lost”, “node5: joining failed: no answer”',
    );
  });

  it('contains paths of the project’s files relative to its folder', () => {
    const text = `    error: Detected that ${process.cwd()}/provider/pulumi-resource-swarm exited prematurely.`;
    expect(describeEnd({ succeeded: false, text })).toMatch(/Detected that provider\/pulumi-resource-swarm exited/);
  });

  it('leaves out the long output of a program that has failed', () => {
    const text = `    error: node5: installing Docker failed: ${'dpkg: error processing archive; '.repeat(4)}`;
    expect(describeEnd({ succeeded: false, text })).toBe('failed with “node5: installing Docker failed: …”');
  });

  it('is short for a successful run', () => {
    expect(describeEnd({ succeeded: true, text: 'error: none' })).toBe('completed');
  });
});
