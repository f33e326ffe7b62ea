import { Agreements } from '../../../core/agreements';
import { type ApiService } from '../../../core/docker/types';
import { type ConnectedMachine } from '../../../operations/access/access';
import { describeFailedRun } from '../../../operations/schedules/failed-run';

const IMAGE = 'localhost:0/shop-report:3f2a90c';

function describeRun(error: string, image = IMAGE): Promise<string> {
  const TaskTemplate = { ContainerSpec: { Image: image }, ForceUpdate: 1 };
  const Labels = { 'pulumi-swarm.run.reason': `node2: ${error}` };
  const job = { ID: 'job', Spec: { Name: 'shop_report', Labels, Mode: {}, TaskTemplate } } as unknown as ApiService;
  const task = { ID: 'task', ServiceID: 'job', Spec: TaskTemplate, Status: { State: 'rejected', Err: error } };
  const manager = { api: { tasks: () => Promise.resolve([task]) } } as unknown as ConnectedMachine;
  return describeFailedRun(job, {
    environment: 'production',
    agreements: new Agreements('production'),
    onManager: (work) => work(manager),
    machineOf: () => Promise.resolve(undefined),
    logins: {},
    signal: new AbortController().signal,
  });
}

it.each([`No such image: ${IMAGE}`, `failed to resolve reference "${IMAGE}"`])(
  'a job that fails with "%s" names the pruned image, and advises a refresh',
  async (error) => {
    expect((await describeRun(error)).split('\n')).toEqual([
      `shop_report failed: node2: ${error}`,
      `  a node doesn't have ${IMAGE}`,
      expect.stringMatching(/^ {2}fix: run `up` with --refresh/),
    ]);
  },
);

it('a job whose registry refuses the pull names the login', async () => {
  const message = await describeRun('error from registry: unauthorized', 'registry.lan/report:1');
  expect(message).toMatch(/fix: set username and password under registries\.registry\.lan$/);
});

it('a job that fails by itself gets no advice about its image', async () => {
  expect(await describeRun('task: non-zero exit (1)')).toBe('shop_report failed: node2: task: non-zero exit (1)');
});
