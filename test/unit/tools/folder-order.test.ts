import { importProblem } from '../../../tools/folder-order';

it.each([
  ['command/up.ts', 'operations/release/index'],
  ['command/review/plan.ts', 'provider/provider'],
  ['operations/release/plan.ts', 'operations/data/guard'],
  ['operations/lock/index.ts', 'operations/context'],
  ['operations/lock/index.ts', 'core/swarm/releases/history'],
  ['core/swarm/data/plan.ts', 'core/swarm/data/volumes/plan'],
])('%s may import %s', (file, target) => {
  expect(importProblem(file, target)).toBeUndefined();
});

it.each([
  ['core/errors.ts', 'operations/context', 'only go down'],
  ['command/up.ts', 'tools/matrix/main', 'only go down'],
  ['command/up.ts', 'provider/provider', 'another process'],
  ['config/read.ts', 'operations/context', 'another process'],
  ['operations/data/guard.ts', 'operations/release/index', 'only go down'],
  ['core/swarm/specs.ts', 'core/swarm/services/mode', 'only go down'],
  ['operations/new/file.ts', 'operations/context', 'operations/new is missing'],
])('%s must not import %s', (file, target, reason) => {
  expect(importProblem(file, target)).toContain(reason);
});
