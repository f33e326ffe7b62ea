/** When the absence of differences means that nothing was changed by hand. */
import { findDrift } from '../../../../command/review/drift';
import { NO_PLAN, readPlan } from '../../../../command/review/plan';

const step = (op: string): object => ({
  op,
  urn: 'urn:pulumi:home::swarm::swarm:index:Node::n1',
  oldState: { custom: true },
  newState: { custom: true },
});
const stored = { ...readPlan(JSON.stringify({ steps: [step('same')] })), warnings: ['a key has no effect'] };

it('finds no drift in warnings about the files, nor in outputs that only the refresh updates', () => {
  const refreshed = readPlan(JSON.stringify({ steps: [step('update'), step('same')] }));
  expect(findDrift(stored, { ...refreshed, warnings: stored.warnings })).toEqual({ lines: [], unknown: [] });
});

it.each([
  ['no quorum', stored, { ...stored, warnings: [...stored.warnings, 'no quorum'] }],
  ['wrong passphrase', stored, { ...NO_PLAN, errors: ['wrong passphrase'] }],
  ['its state is empty', NO_PLAN, NO_PLAN],
])('drift is unknown: %s', (reason, plain, refreshed) => {
  expect(findDrift(plain, refreshed).unknown).toEqual([expect.stringContaining(reason)]);
});
