/** Reviews a change of each key that the schema of an environment has, so that new keys need no entry here. */
import { isDeepStrictEqual } from 'node:util';
import * as pulumi from '@pulumi/pulumi';
import { stringify } from 'yaml';
import { environmentIn, parseEnvironmentFile } from '../../../../config/file/environment-file';
import { messageOf } from '../../../../core/errors';
import { type Key } from '../../../../tools/reference/keys';
import { worthShowing } from '../../../../command/review/changes';
import { renderComment } from '../../../../command/review/comment';
import { planBetween } from '../../../../command/review/compare';
import { effectsOf } from '../../../../command/review/effects';
import { NO_PLAN, type Plan, type Resources } from '../../../../command/review/plan';
import { withoutEncryption } from '../../../../command/review/revisions';
import { changedSettings, settingsOf } from '../../../../command/review/settings';
import { declaredBy } from '../../../support/pulumi/declared';
import { liveInHome, PRIVATE_KEY } from '../../../support/environment-file';
import { KEYS, type Section, sectionOf } from '../../../support/schema-keys';

liveInHome({ '.ssh/id_ed25519': `${PRIVATE_KEY}mine`, '.ssh/cluster': `${PRIVATE_KEY}other`, '.ssh/known_hosts': '' });

const NODE = { name: 'c2-swarm-00', role: 'manager' };
const EXISTING = {
  machines: { kind: 'existing' },
  nodes: [{ ...NODE, address: '192.168.1.9' }],
  hosts: {
    firewall: { policy: 'drop' },
    network: { prefixLength: 16 },
    nfs: { server: NODE.name, exports: [{ path: '/srv' }] },
  },
  backup: { repository: '/backups', password: { secure: 'old' }, folders: { '/srv': {} } },
  images: { httpd: { context: 'stacks/home/visualizer' } },
  stacks: {
    home: {
      compose: 'stacks/home',
      variables: { HTTPD_IMAGE: 'web:1', VISUALIZER_IMAGE: 'view:1' },
      services: { httpd: {} },
    },
  },
};
const CREATED: Record<string, Section> = {
  uml: { machines: { kind: 'uml', lab: 'keys' }, nodes: [{ ...NODE, address: '10.77.0.11' }] },
  aws: { machines: { kind: 'aws', region: 'eu-west-1', sshFrom: ['192.0.2.1/32'] }, nodes: [NODE] },
  containers: { machines: { kind: 'containers' }, nodes: [NODE] },
  virtualbox: {
    machines: { kind: 'virtualbox', image: { file: 'README.md' } },
    nodes: [{ ...NODE, address: '192.168.56.11' }],
  },
};

/** Returns two environment files that differ in one key; or in its section, if that can't be without the key. */
function filesFor({ path, example }: Key): [string, string] {
  const base = CREATED[/^machines \(kind: (\w+)/.exec(path)?.[1] ?? ''] ?? EXISTING;
  const settings = JSON.parse(JSON.stringify(base)) as Section;
  const fileOf = (value: Section): string => stringify({ config: { 'swarm:environment': value } });
  const [section, name] = [sectionOf(settings, path), path.replace(/.*\./, '')];
  const before = fileOf(settings);
  const hasExample = isDeepStrictEqual(section[name], example);
  if (hasExample && before !== fileOf(base)) return [fileOf(base), before];
  section[name] = hasExample ? undefined : example;
  return [before, fileOf(settings)];
}

const parsed = new Map<string, object>();

function settingsIn(text: string): object {
  const settings = parsed.get(text) ?? settingsOf('test', () => ({ text }));
  parsed.set(text, settings);
  return settings;
}

const declarations = new Map<string, Resources | string>();

/** Returns the resources of a file, or why it is refused. */
async function declare(file: string): Promise<Resources | string> {
  const declared =
    declarations.get(file) ??
    (await declaredBy(environmentIn(parseEnvironmentFile(withoutEncryption(file)))).catch(messageOf));
  declarations.set(file, declared);
  return declared;
}

async function planOf(before: string, after: string): Promise<Plan> {
  const [old, next] = [await declare(before), await declare(after)];
  return typeof next === 'string'
    ? { ...NO_PLAN, errors: [next] }
    : planBetween(typeof old === 'string' ? new Map() : old, next);
}

beforeEach(() => {
  jest.spyOn(pulumi.log, 'warn').mockResolvedValue();
});

it.each(KEYS)('a change of $path is never nothing, and the headline has all that the provider finds', async (key) => {
  const [one, other] = filesFor(key);
  for (const [before, after] of [
    [one, other],
    [other, one],
  ] as const) {
    const plan = await planOf(before, after);
    const settings = changedSettings(settingsIn(before), settingsIn(after));
    const comment = renderComment([{ environment: 'test', ...plan, settings }]);
    expect(comment).toMatch(
      plan.errors.length > 0 ? 'The preview fails' : `**Settings that change**: \`${key.path.replace(/\W.*/, '')}`,
    );
    expect(comment).not.toMatch(/Nothing|encrypted-[0-9a-f]{16}|PRIVATE KEY/);
    for (const change of worthShowing(plan.changes)) {
      expect(comment).not.toContain('no effect on a resource');
      expect(effectsOf({ ...NO_PLAN, changes: [change] }).join()).toContain(
        change.resource.name.replace(/^.*\/|-members$/, ''),
      );
    }
    expect((await planOf(after, after)).changes).toEqual([]);
  }
});

it('most of these changes are between valid files, so that they reach the provider', async () => {
  let valid = 0;
  for (const [one, other] of KEYS.map(filesFor)) {
    if (typeof (await declare(one)) !== 'string' && typeof (await declare(other)) !== 'string') valid++;
  }
  expect(valid / KEYS.length).toBeGreaterThan(2 / 3);
});
