import { parseCompose } from '../../../../core/compose/parse';
import { type PreviewRun, type StackFigures } from '../../../../tools/bench/figures';
import { withStacks } from '../../../../tools/bench/lab';
import { startedBy } from '../../../../tools/bench/progress';
import { stacksSection } from '../../../../tools/bench/report/report-stacks';
import { manyServices, SERVICES } from '../../../../tools/bench/stacks';
import { devInLab } from '../../../support/labs/e2e-config';
import { origin } from './origin';

const preview = (seconds: number): PreviewRun => {
  const used = { cpuSeconds: seconds / 2, peakBytes: 1 };
  return { seconds, used: { program: used, provider: used, command: used } };
};

const stacks = (more: Partial<StackFigures['deploy']> = {}): StackFigures => ({
  origin,
  deploy: {
    script: [4, 5, 9].map((deploy) => ({ deploy, remove: 10 })),
    pulumi: [7, 7.4, 20].map((deploy) => ({ deploy, remove: 13, resource: 5.1, again: 2 })),
    ...more,
  },
  previews: {
    none: [2, 2, 2].map(preview),
    new: [2.5].map(preview),
    same: [3].map(preview),
    changed: [3.2].map(preview),
  },
});

const lineOf = (text: string, beginning: string): string =>
  text.split('\n').find((line) => line.startsWith(`| ${beginning}`)) ?? '';

describe('the report about stacks', () => {
  it('compares the whole deployment, without the time of an unchanged run, and only the resource', () => {
    const text = stacksSection(stacks());
    expect(lineOf(text, 'deployment: whole command |')).toBe('| deployment: whole command | 5.0 | 7.4 | 1.48 |');
    expect(lineOf(text, 'deployment: whole command minus')).toContain('| 5.0 | 5.4 | 1.08 |');
    expect(lineOf(text, 'deployment: only the stack resource')).toContain('| 5.0 | 5.1 | 1.02 |');
    expect(lineOf(text, 'removal')).toContain('| 10.0 | 11.0 | 1.10 |');
  });

  it('compares the time that the stack adds with the time of Docker', () => {
    const slow = stacks({ pulumi: [{ deploy: 8, remove: 9, resource: 5, again: 2 }] });
    expect(lineOf(stacksSection(slow), 'deployment: whole command minus')).toContain('| 5.0 | 6.0 | 1.20 |');
  });

  it('subtracts the time of a preview without a stack', () => {
    const text = stacksSection(stacks());
    expect(lineOf(text, '50 new services')).toBe('| 50 new services | 2.5 | 2.5 | 0.50 s |');
    expect(lineOf(text, '50 services with new images')).toContain('| 1.20 s |');
  });
});

it('the large stack has 50 services and no settings that swarm ignores', () => {
  const parsed = parseCompose({
    text: JSON.stringify(manyServices(SERVICES)),
    file: 'compose.yaml',
    variables: { TAG: '1' },
  });
  expect([parsed.problems, parsed.warnings]).toEqual([[], []]);
  expect(Object.keys(parsed.model?.services ?? {})).toHaveLength(50);
});

it('the stacks of the environment can be replaced', () => {
  const config = devInLab('bench', '10.76.0');
  expect(withStacks({})(config)).toEqual({ ...config, stacks: {} });
});

it('the creation of a resource starts with the event before it, except during a preview', () => {
  const metadata = { op: 'create', type: 'swarm:index:Stack', urn: 'urn:pulumi:e2e-bench::swarm::a$b::home' };
  const event = (planning: boolean) => ({ sequence: 1, timestamp: 1, resourcePreEvent: { metadata, planning } });
  expect(startedBy(event(false) as unknown as Parameters<typeof startedBy>[0])).toEqual({
    type: metadata.type,
    name: 'home',
  });
  expect(startedBy(event(true) as unknown as Parameters<typeof startedBy>[0])).toBeUndefined();
});
