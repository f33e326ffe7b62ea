import { Command } from 'commander';
import { withEnvironment } from '../../../command/open';
import { exportForVerdict } from '../../../command/verdict-state';
import { addStatus } from '../../../command/services/status';
import { interruption } from '../../../command/terminal/process';

jest.mock('node:timers/promises', () => ({ setTimeout: () => Promise.resolve() }));
jest.mock('../../../command/open');
jest.mock('../../../command/verdict-state');
jest.mock('../../../command/project/pulumi/state');
jest.mock('../../../command/terminal/process');
jest.mock('../../../command/target', () => ({
  ...jest.requireActual<object>('../../../command/target'),
  targetOf: () => ({ environment: 'home' }),
}));

it('status --watch shows a failed read of the state, and goes on', async () => {
  const user = new AbortController();
  let reads = 0;
  jest.mocked(interruption).mockReturnValue(user.signal);
  jest.mocked(exportForVerdict).mockImplementation(() => {
    if (++reads === 2) throw new Error('the bucket is away');
    if (reads === 3) user.abort();
    return {};
  });
  const log = jest.spyOn(console, 'log').mockReturnValue();
  const program = new Command();
  addStatus(program);
  await program.parseAsync(['status', 'home', '--watch'], { from: 'user' });
  expect(log.mock.calls).toEqual([
    [expect.stringContaining('the bucket is away')],
    [expect.stringMatching(/as of \d\d:\d\d:\d\d$/)],
  ]);
  expect(withEnvironment).toHaveBeenCalledTimes(2);
});
