import { execFileSync } from 'node:child_process';
import { parseUsage, usageCells } from '../../../core/hosts/usage';
import usageScript from '../../../operations/health/usage.sh';

it('the usage of a machine is read from this computer', () => {
  const begin = Date.now();
  const usage = parseUsage(execFileSync('sh', { input: usageScript, encoding: 'utf8' }), { begin, end: Date.now() });
  expect(usageCells(usage).join(' | ')).toMatch(/^\d+% of [\d.]+ .B \| \d+% of [\d.]+ .B \| \d+\.\d\d\/\d+$/);
  expect(usage.clockAheadSeconds).toBe(0);
});
