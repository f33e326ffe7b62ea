/** What is said of changes of a stack. */
import { diffStacks } from '../../../../core/compose/diff';
import { changeLines, contentLine, creationLine, driftLines, limited } from '../../../../core/compose/diff/describe';
import { modelOf, serviceWith } from './fixtures/read';

const REST = `networks: {front: {}, back: {external: true}}
volumes: {data: {}}
configs: {site: {}}
secrets: {key: {}}
`;
const all = (...lines: string[]) => modelOf(serviceWith(...lines) + REST);

function said(before: string[], after: string[], secret: string[] = []): string[] {
  const [old, next] = [all(...before), all(...after)];
  const isSecret = (keys: readonly string[]): boolean => secret.some((place) => keys.join('.').startsWith(place));
  return changeLines(diffStacks(old, next), { services: next.services, isSecret });
}

describe('the preview line of a changed service has its place, its values and the effect on tasks:', () => {
  it.each<[string, string, string]>([
    ['deploy: {replicas: 3}', 'deploy: {replicas: 5}', 'deploy.replicas: 3 => 5 (tasks keep running)'],
    ['deploy: {replicas: 5}', 'deploy: {replicas: 3}', 'deploy.replicas: 5 => 3 (2 tasks stop)'],
    ['deploy: {replicas: 0}', '', 'deploy.replicas: 0 => 1'],
    ['', 'deploy: {replicas: 0}', 'deploy.replicas: 1 => 0 (all its tasks stop)'],
    ['hostname: a', 'hostname: b', 'hostname: a => b (its tasks are replaced)'],
    ['', 'user: "1000"', 'user: none => 1000 (its tasks are replaced)'],
    ['command: a b', 'command: [a, "b c"]', 'command: a b => a b c (its tasks are replaced)'],
    [
      'ports: ["80:80", "443:443"]',
      'ports: [{target: 80, published: 80}, {target: 53, published: 53, protocol: udp, mode: host}]',
      'ports: added 53:53/udp in mode host; removed 443:443/tcp (its tasks are replaced)',
    ],
    ['', 'volumes: [data:/data:ro]', 'volumes: added data:/data:ro (its tasks are replaced)'],
    ['', 'configs: [site]', 'configs: added site (its tasks are replaced)'],
    ['', 'networks: [default, front]', 'networks.front: added (its tasks are replaced)'],
    [
      'deploy: {placement: {constraints: [node.role == worker]}}',
      '',
      'deploy.placement.constraints: removed node.role == worker (tasks keep running, except on nodes that no longer match)',
    ],
    ['labels: {a: "1"}', 'labels: {a: "2"}', 'labels.a: 1 => 2 (its tasks are replaced)'],
  ])('%s to %s', (before, after, line) => {
    const lines = said([before], [after]);
    expect(lines).toEqual([`services.web.${line}`]);
  });

  it('another mode says that the service is created again', () => {
    expect(said([], ['deploy: {mode: global}'])).toEqual([
      'services.web.deploy.mode: replicated => global (the service is deleted and created again)',
      'services.web.deploy.replicas: 1 => none',
    ]);
  });

  it('a changed environment shows no values', () => {
    expect(said(['environment: {A: a, B: b}'], ['environment: {B: c, C: c}'])).toEqual([
      'services.web.environment.A: removed (its tasks are replaced)',
      'services.web.environment.B: changes (its tasks are replaced)',
      'services.web.environment.C: added (its tasks are replaced)',
    ]);
  });

  it('a secret value is hidden, and so is what contains it', () => {
    const secret = ['services.web.hostname'];
    expect(said(['hostname: a'], ['hostname: b', 'user: c'], secret)).toEqual([
      'services.web.hostname: [secret] => [secret] (its tasks are replaced)',
      'services.web.user: none => c (its tasks are replaced)',
    ]);
  });

  it('long values and long lists are shortened', () => {
    const [line = ''] = said([], [`hostname: ${'a'.repeat(200)}`]);
    expect(line.length).toBeLessThan(160);
    const ports = Array.from({ length: 30 }, (_, index) => `"${index + 101}:${index + 101}"`);
    expect(said([], [`ports: [${ports.join(', ')}]`])[0]).toContain('120:120/tcp and 10 more');
  });
});

describe('the preview line of a change outside services names the services whose tasks are replaced:', () => {
  const withRest = (text: string) => modelOf(`${serviceWith('configs: [site]', 'volumes: [data:/d]')}${text}`);
  const lines = (before: string, after: string): string[] => {
    const [old, next] = [withRest(before), withRest(after)];
    return changeLines(diffStacks(old, next), { services: next.services, isSecret: () => false });
  };
  const rest = 'configs: {site: {content: a}}\nvolumes: {data: {}}\n';

  it.each<[string, string, string]>([
    [rest, rest.replace('content: a', 'content: b'), 'configs.site: content changes (tasks of web are replaced)'],
    [rest, `${rest}networks: {front: {}}`, 'networks.front: created'],
    [`${rest}networks: {front: {}}`, rest, 'networks.front: removed (stays in the swarm until the stack is removed)'],
    [rest, `${rest}networks: {front: {external: true}}`, 'networks.front: external, must exist'],
    [
      `${rest}networks: {front: {}}`,
      `${rest}networks: {front: {attachable: true}}`,
      'networks.front.attachable: false => true (the network is replaced)',
    ],
    [
      rest,
      rest.replace('data: {}', 'data: {driver: nfs}'),
      'volumes.data.driver: none => nfs (tasks of web are replaced; all pause while the nodes create the volume again)',
    ],
    [rest, `${rest}secrets: {key: {}}`, 'secrets.key: created'],
  ])('%s', (before, after, line) => {
    expect(lines(before, after)).toEqual([line]);
  });

  it('contents of configs and secrets are shown as changed or unknown, never as values', () => {
    const telling = { services: withRest(rest).services, isSecret: () => false };
    expect(contentLine('configs', 'site', true, telling)).toBe(
      'configs.site: content changes (tasks of web are replaced)',
    );
    expect(contentLine('secrets', 'key', false, telling)).toBe('secrets.key: content [unknown]');
  });
});

it('the preview describes a new stack in one line', () => {
  expect(creationLine({ ...all('networks: [front, back]') }, (section) => section === 'secrets')).toBe(
    'creates service web; network front; volume data; config site; secrets [secret]',
  );
});

it('the preview shows a value that isn’t known yet as unknown', () => {
  const old = all('deploy: {replicas: 2}');
  const unknown = Symbol('later');
  const next = structuredClone(old) as unknown as { services: { web: { image: unknown } } };
  next.services.web.image = unknown;
  expect(changeLines(diffStacks(old, next), { services: {}, isSecret: () => false })).toEqual([
    'services.web.image: web:1 => [unknown] (its tasks are replaced)',
  ]);
});

describe('drift of a stack', () => {
  const secret = [['services', 'web', 'image']];
  const deploy = { replicas: '3', placement: { constraints: ['node.role == worker'] } };
  const web = { image: 'web:1', environment: { A: '1' }, networks: { front: ['web'] }, deploy };

  it('is shown by its place in the compose file, with the value that it gets back', () => {
    const changed = {
      image: 'web:2',
      environment: { A: '2', B: '1' },
      networks: { back: [] },
      deploy: { replicas: '5' },
    };
    const observed = { services: { web: changed, extra: web }, 'service stranger': web };
    expect(driftLines({ services: { web, gone: web }, networks: { front: {} } }, observed, [], secret)).toEqual(
      [
        'networks.front: created (was removed by hand)',
        'service stranger: removed (was added by hand)',
        'services.extra: removed (was added by hand)',
        'services.gone: created (was removed by hand)',
        'services.web.deploy.placement.constraints: added node.role == worker (was changed by hand)',
        'services.web.environment.A: changes (was changed by hand)',
        'services.web.environment.B: removed (was changed by hand)',
        'services.web.networks.back: removed (was changed by hand)',
        'services.web.networks.front: added (was changed by hand)',
        'services.web.image: [secret] => [secret] (was changed by hand)',
        'services.web.deploy.replicas: 5 => 3 (was changed by hand)',
      ].sort(),
    );
  });

  it('is not shown for a key that the deployment changes anyway', () => {
    const keys = ['services', 'web', 'deploy', 'replicas'];
    const observed = { services: { web: { ...web, deploy: { ...deploy, replicas: '5' } } } };
    expect(driftLines({ services: { web } }, observed, [{ keys, kind: 'update' }], secret)).toEqual([]);
  });
});

it('a preview with very many lines shows the first ones and counts the rest', () => {
  const lines = Array.from({ length: 100 }, (_, index) => `line ${index}`);
  expect(limited(lines)).toHaveLength(41);
  expect(limited(lines).at(-1)).toBe('and 60 more changes; `pulumi preview --diff` shows all of them');
});
