/** Whether a disk that is full now is named as the reason why a task has ended. */
import type { Investigation } from '../../../operations/access/on-node';
import { diagnose } from '../../../operations/services/diagnose';
import { readUsage } from '../../../operations/services/usage';
import { aNode, aService, aTask } from '../core/swarm/builders';

jest.mock('../../../operations/services/usage');

async function causeOf(error: string, log: string): Promise<string | undefined> {
  jest.mocked(readUsage).mockResolvedValue({ disk: { path: '/', used: 1e9, free: 9e9, inodesUsed: 1 } });
  const task = aTask(aService(), { state: 'failed', node: 'n1' });
  const Status = { ...task.Status, Err: error, ContainerStatus: { ContainerID: 'c1', ExitCode: 137 } };
  const api = {
    node: () => Promise.resolve(aNode({ name: 'n1' })),
    container: () => Promise.reject(new Error('it is gone')),
    taskLogs: () => Promise.resolve(log),
  };
  const investigation = {
    environment: 'home',
    signal: new AbortController().signal,
    onManager: (work: (manager: object) => unknown) => work({ api }),
    machineOf: () => Promise.resolve({ api }),
  } as unknown as Investigation;
  return (await diagnose({ name: 'home_web', errors: [], suspect: { ...task, Status } }, investigation)).cause;
}

it('a full disk is not blamed for a task that was killed', async () => {
  expect(await causeOf('task: non-zero exit (137)', 'listening on port 80\n')).toBeUndefined();
});

it.each([
  ['error', 'mkdir /var/lib/docker/overlay2/a: no space left on device', ''],
  ['log', 'task: non-zero exit (1)', 'Error: ENOSPC, write\n'],
])('a full disk is the cause if the task’s %s says so', async (_, error, log) => {
  expect(await causeOf(error, log)).toMatch(/^the disk of n1 is nearly full/);
});
