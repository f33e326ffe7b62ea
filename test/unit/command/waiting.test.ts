import { tellingOfWait } from '../../../command/terminal/waiting';

it('a long wait is told after three seconds, and again when its reason changes', async () => {
  jest.useFakeTimers();
  const reasons = [['node2', 'node3'], ['node3'], ['node3']];
  const told: string[] = [];
  const work = new Promise((resolve) => setTimeout(resolve, 10_000));
  const done = tellingOfWait(
    work,
    () => reasons.shift() ?? ['too late'],
    (text) => told.push(text),
  );
  await jest.advanceTimersByTimeAsync(2900);
  expect(told).toEqual([]);
  await jest.advanceTimersByTimeAsync(20_000);
  await done;
  jest.useRealTimers();
  expect(told).toEqual(['node2, node3', 'node3']);
});
