import { taskTable } from '../../../../command/services/tasks';
import { hasPendingOperations, outputsIn } from '../../../../core/state/exported';
import { SIGNATURE_KEY } from '../../../../core/state/values';
import { aNode, aService, aTask } from '../../core/swarm/builders';

const nodes = [aNode({ name: 'n1' }), aNode({ name: 'n2', state: 'down' })];

it('the outputs for the summary contain no secrets', () => {
  const outputs = { nodes: [{ labels: { [SIGNATURE_KEY]: '', plaintext: '"hidden"' } }] };
  const exported = { deployment: { resources: [{ urn: '', type: 'pulumi:pulumi:Stack', outputs }] } };
  expect(outputsIn(exported)).toEqual({ nodes: [{ labels: '[secret]' }] });
});

describe('tasks', () => {
  it('shows no exit code for a running task', () => {
    const task = aTask(aService(), { node: 'n1' });
    task.Status.ContainerStatus = { ContainerID: 'c', ExitCode: -1 };
    expect(taskTable([task], nodes, 0)).toMatch(/running .*web:1$/);
  });

  it('does not call a task running whose node is down', () => {
    expect(taskTable([aTask(aService(), { node: 'n2' })], nodes, 0)).toMatch(/n2 +unknown .*its node is down/);
  });
});

it('the pending create of a killed run counts until a later run has created the resource, and has ended', () => {
  const resource = { urn: 'urn', type: 'swarm:index:Stack' };
  const isPending = (resources: (typeof resource)[], end: number) => {
    const deployment = {
      resources,
      pending_operations: [{ resource }],
      manifest: { time: new Date(5000).toISOString() },
    };
    return hasPendingOperations({ deployment }, (time) => end >= time);
  };
  expect([isPending([], 6000), isPending([resource], 4000), isPending([resource], 6000)]).toEqual([true, true, false]);
});
