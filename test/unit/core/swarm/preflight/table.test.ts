/** Findings as people see them. */
import { findingsTable } from '../../../../../core/swarm/preflight/table';
import { type PreflightFinding } from '../../../../../core/swarm/preflight/machine';

const finding = (changes: Partial<PreflightFinding> = {}): PreflightFinding => ({
  ...{ subject: 'node1', severity: 'error', cause: 'its clock is wrong', why: 'time matters', fix: 'set it right' },
  ...changes,
});

describe('the table of findings', () => {
  it('says of each machine what was found, why it matters and what to do, errors first', () => {
    const warning = finding({ subject: 'node2', severity: 'warning', cause: 'no name server' });
    expect(findingsTable([warning, finding()])).toBe(
      [
        'MACHINE  FINDING                    WHY IT MATTERS  WHAT TO DO',
        'node1    error: its clock is wrong  time matters    set it right',
        'node2    warning: no name server    time matters    set it right',
      ].join('\n'),
    );
  });

  it('says once what is the same of several machines', () => {
    const lines = findingsTable([finding(), finding({ subject: 'node2' })]).split('\n');
    expect(lines).toHaveLength(2);
    expect(lines[1]).toMatch(/^node1, node2 {2}error: its clock is wrong/);
  });

  it('wraps long cells in their columns, but not commands that are to be copied', () => {
    const fingerprint = `SHA256:${'x'.repeat(43)}`;
    const what = `connecting to 10.0.0.2:22 failed: its host key is ${fingerprint}, not the one that is pinned`;
    const lines = findingsTable([finding({ cause: what, why: 'nothing can be set up on it before' })]).split('\n');
    expect(lines.length).toBeGreaterThan(3);
    expect(lines.some((line) => line.includes(fingerprint))).toBe(true);
    expect(Math.max(...lines.filter((line) => !line.includes('SHA256')).map(({ length }) => length))).toBeLessThan(126);
  });

  it('ends after forty rows, and says how many there are more', () => {
    const many = Array.from({ length: 50 }, (_, index) => finding({ cause: `finding ${index}` }));
    const lines = findingsTable(many).split('\n');
    expect(lines).toHaveLength(42);
    expect(lines.at(-1)).toBe('and 10 more');
  });
});
