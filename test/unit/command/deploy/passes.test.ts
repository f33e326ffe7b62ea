import { type Pass, upInPasses } from '../../../../command/deploy/passes';
import { plannedIn } from '../../../../command/project/pulumi/steps';

const urn = (type: string, name: string): string => `urn:pulumi:home::swarm::swarm:index:${type}::${name}`;
const [BAD, NEW, OLD] = [urn('Engine', 'bad'), urn('Node', 'new'), urn('Node', 'old')];
const OPEN = [
  { op: 'create', urn: NEW },
  { op: 'delete', urn: OLD },
];

/** Runs the passes with a Pulumi that gives these results in turn, and then succeeds. */
async function passes(results: Partial<Pass>[], options: string[] = [], steps: typeof OPEN | 'failure' = OPEN) {
  const runs: string[] = [];
  const up = (all: readonly string[]): Promise<Pass> => {
    const result = results[runs.push(all.join(' ')) - 1];
    return Promise.resolve({ status: result ? 1 : 0, isInterrupted: false, failed: [], ...result });
  };
  const exit = await upInPasses(
    { up, preview: () => (steps === 'failure' ? undefined : plannedIn(steps)), say: () => undefined },
    options,
  );
  return { ...exit, runs };
}

it('a second pass excludes the failure and all deletions, repeats no refresh or replacement, and the run still fails', async () => {
  const { status, runs } = await passes([{ failed: [BAD] }], ['--refresh', '--replace', NEW, '--parallel', '4']);
  expect(runs.slice(1)).toEqual([
    `--parallel 4 --refresh=false --exclude ${BAD} --exclude ${OLD} --exclude-dependents`,
  ]);
  expect(status).toBe(1);
});

it.each<[string, Parameters<typeof passes>]>([
  ['a success', [[]]],
  ['an error of no resource', [[{}]]],
  ['an interruption', [[{ failed: [BAD], isInterrupted: true }]]],
  ['a kill', [[{ failed: [BAD], status: 137 }]]],
  ['a run with targets', [[{ failed: [BAD] }], ['--target', NEW]]],
  ['a failure with nothing else to do', [[{ failed: [BAD] }], [], OPEN.slice(1)]],
  [
    'a failure with only changes that wait for a node',
    [
      [{ failed: [BAD] }],
      [],
      [{ op: 'update', urn: NEW, oldState: { outputs: { isPending: true } } } as (typeof OPEN)[0]],
    ],
  ],
  ['a failure after which the preview fails', [[{ failed: [BAD] }], [], 'failure']],
])('no second pass follows %s', async (_, args) => {
  expect((await passes(...args)).runs).toHaveLength(1);
});

it.each([
  ['has dropped a dependency that stays', [NEW], [BAD], 1],
  ['keeps its dependencies', [NEW], [BAD, NEW], 2],
  ['has dropped a dependency that is deleted', [OLD], [BAD], 2],
])('a second pass depends on whether a dependent of the failure %s', async (_, before, after, count) => {
  const steps = [
    { op: 'update', urn: NEW, newState: {} },
    { op: 'delete', urn: OLD, oldState: {} },
    {
      op: 'update',
      urn: urn('Cluster', 'home'),
      oldState: { dependencies: before },
      newState: { dependencies: after },
    },
  ];
  expect((await passes([{ failed: [BAD] }], [], steps)).runs).toHaveLength(count);
});

it('the passes end if an excluded resource fails again', async () => {
  expect((await passes(Array.from({ length: 9 }, () => ({ failed: [BAD] })))).runs).toHaveLength(2);
});

it('a kill of a later pass is the status of the run, so that its journal is kept', async () => {
  expect((await passes([{ failed: [BAD] }, { status: 137 }])).status).toBe(137);
});
