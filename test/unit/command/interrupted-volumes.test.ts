import { withVolumes } from '../../../command/data/volume-swarm';
import { type CommandTarget } from '../../../command/target';

jest.mock('../../../command/open', () => ({
  withEnvironment: () => {
    process.emit('SIGINT');
    return Promise.reject(new Error('aborted'));
  },
}));

it('Ctrl-C ends a change of a volume with the status 130, and says how to go on', async () => {
  const printed = jest.spyOn(console, 'error').mockImplementation();
  await expect(withVolumes({} as CommandTarget, jest.fn(), jest.fn())).rejects.toMatchObject({ status: 130 });
  expect(printed.mock.calls).toEqual([['error: interrupted\n  fix: run the same command again']]);
});
