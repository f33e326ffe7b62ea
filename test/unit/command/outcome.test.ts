import { serviceOutcomes, type ServiceOutcome } from '../../../command/deploy/outcome';
import { taskTable } from '../../../command/services/tasks';
import { outputsIn } from '../../../command/stored';
import type { StackModel } from '../../../core/compose/model';
import { SIGNATURE_KEY } from '../../../core/state/values';
import { aNode, aService, aTask } from '../core/swarm/builders';

const nodes = [aNode({ name: 'n1' }), aNode({ name: 'n2', state: 'down' })];

/** @param states of one task for each replica that the swarm wants */
function outcomeOf(deploy: object, states: string[], members = nodes): ServiceOutcome | undefined {
  const model = { services: { web: { deploy: { mode: 'replicated', ...deploy } } } } as unknown as StackModel;
  const service = aService({ mode: { Replicated: { Replicas: states.length } } });
  const tasks = states.map((state, at) => aTask(service, { state, slot: at + 1, node: 'n1' }));
  return serviceOutcomes([{ name: 'home', model }], { nodes: members, services: [service], tasks })[0];
}

describe('after up, a service', () => {
  const once = { restart_policy: { condition: 'on-failure' } };

  it.each([
    ['with all its tasks', {}, ['running'], '1/1'],
    ['declared with no replicas', { replicas: 0 }, [], '0/0'],
    ['that has done its work and is not restarted', once, ['complete'], 'complete'],
  ])('%s is fine', (_, deploy, states, tasks) => {
    expect(outcomeOf(deploy, states)).toEqual({ stack: 'home', service: 'web', tasks });
  });

  it.each([
    ['with too few tasks', {}, ['running', 'pending'], '1/2 running'],
    ['that keeps ending', {}, ['complete'], '0/1 running'],
    ['that has failed at its work', once, ['failed'], '0/1 running'],
    ['stopped by hand', { replicas: 2 }, [], 'scaled to 0'],
  ])('%s is a problem', (_, deploy, states, problem) => {
    expect(outcomeOf(deploy, states)?.problem).toContain(problem);
  });

  it('that waits for a node in maintenance is only a warning', () => {
    const { problem, warning } = outcomeOf({}, ['pending'], [aNode({ name: 'n1', availability: 'drain' })]) ?? {};
    expect([problem, warning]).toEqual([undefined, expect.stringContaining('0/1 running')]);
  });
});

it('the outputs for the summary contain no secrets', () => {
  const outputs = { nodes: [{ labels: { [SIGNATURE_KEY]: '', plaintext: '"hidden"' } }] };
  const exported = JSON.stringify({ deployment: { resources: [{ type: 'pulumi:pulumi:Stack', outputs }] } });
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
