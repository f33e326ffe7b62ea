/** Which services start their new task first, and what a preview says of pauses. */
import { type StackModel } from '../../../../core/compose/model';
import { UNKNOWN } from '../../../../core/state/values';
import { describeStack } from '../../../../provider/resources/stack/changes';
import { type Declared, parseDeclared } from '../../../../provider/resources/stack/state/parse';

const SITES = { web: ['https://shop.example.org/'] };

function checked(services: object, more: object = {}): Declared & { model: StackModel } {
  const compose = JSON.stringify({
    services,
    volumes: {
      data: {},
      nfs: { driver_opts: { device: ':/a' } },
      each: { name: 'a-{{.Task.Slot}}', driver: 'rexray' },
    },
    secrets: { key: {} },
  });
  const declared = { name: 'shop', file: '', compose, startFirst: true, sites: SITES, ...more };
  const { model, problems } = parseDeclared(declared, new Set());
  expect(problems).toEqual([]);
  return { ...declared, model: model as StackModel };
}

describe('with startFirst, the order of', () => {
  const orderOf = (service: object, more?: object): unknown =>
    checked({ web: { image: 'a', ...service } }, more).model.services.web?.deploy.update_config?.order;

  it.each([
    ['a service behind a site', {}, {}],
    ['a service with a mesh port', { ports: ['80:80'] }, { sites: {} }],
    ['replicas with shared files', { volumes: ['nfs:/a'], deploy: { replicas: 2 } }, {}],
    ['a service that only reads', { volumes: ['nfs:/a:ro', '/etc/ssl:/ssl:ro', '/run/docker.sock:/d.sock'] }, {}],
    ['a service with other settings of updates', { deploy: { update_config: { delay: '5s' } } }, {}],
  ])('%s is start-first', (_what, service, more) => {
    expect(orderOf(service, more)).toBe('start-first');
  });

  it.each([
    ['a worker', {}, { sites: {} }],
    ['a service with a local volume', { volumes: ['data:/a'] }, {}],
    ['one replica that writes to NFS', { volumes: ['nfs:/a'] }, {}],
    ['a database on NFS, in any mode', { volumes: ['nfs:/var/lib/mysql'], deploy: { mode: 'global' } }, {}],
    ['replicas with a volume each', { volumes: ['each:/a'], deploy: { replicas: 2 } }, {}],
    ['a service that writes to a folder', { volumes: ['/srv:/a'] }, {}],
    ['a service with a port of its node', { ports: [{ target: 80, published: 80, mode: 'host' }] }, {}],
    ['a service with one place on each node', { deploy: { placement: { max_replicas_per_node: 1 } } }, {}],
    ['a job', { ports: ['80:80'], deploy: { mode: 'replicated-job' } }, {}],
    ['a service that says stop-first', { deploy: { update_config: { order: 'stop-first' } } }, {}],
  ])('%s is not', (_what, service, more) => {
    expect(orderOf(service, more)).not.toBe('start-first');
  });
});

describe('a preview', () => {
  type Version = [services: object, more?: object];
  function linesOf(before: Version, after: Version): string[] {
    const old = { inputs: checked(...before), outputs: { name: 'shop', data: '[]', format: 9, deployed: { web: {} } } };
    return describeStack(checked(...after) as never, old as never, new Set());
  }
  const pausesOf = (web: object, more?: object): string[] =>
    linesOf([{ web: { image: 'a', ...web } }, more], [{ web: { image: 'b', ...web } }, more]).filter((line) =>
      line.includes('pause'),
    );

  it('shows that the key restarts no task', () => {
    const services = { web: { image: 'a' } };
    expect(linesOf([services, { startFirst: undefined }], [services])).toEqual([
      'services.web.deploy.rollback_config.order: none => start-first (tasks keep running)',
      'services.web.deploy.update_config.order: none => start-first (tasks keep running)',
    ]);
  });

  it('names the key that avoids a pause', () => {
    expect(pausesOf({}, { startFirst: undefined })).toEqual([
      'pauses https://shop.example.org/: web stops before its new task starts; to avoid that, set startFirst: true',
    ]);
  });

  it('names the reason of a pause that remains', () => {
    expect(pausesOf({ volumes: ['data:/a'] })).toEqual([
      'pauses https://shop.example.org/: web stops before its new task starts, as it has a local volume',
    ]);
  });

  it('tells of no pause if a task keeps running', () => {
    expect([...pausesOf({}), ...pausesOf({ deploy: { replicas: 2 } }, { startFirst: false })]).toEqual([]);
  });

  it('tells that a mesh port needs a health check', () => {
    const ports = ['80:80'];
    expect(pausesOf({ ports }, { sites: {} })).toEqual([expect.stringMatching(/^may pause the port of web until/)]);
    expect(pausesOf({ ports, healthcheck: { test: 'true' } }, { sites: {} })).toEqual([]);
  });

  it('follows depends_on to a database whose secret changes', () => {
    const services = {
      web: { image: 'a', depends_on: ['migrate'] },
      migrate: { image: 'a', depends_on: ['db'], deploy: { mode: 'replicated-job' } },
      db: { image: 'db', volumes: ['data:/a'], secrets: ['key'] },
    };
    expect(linesOf([services, { secrets: { key: 'a' } }], [services, { secrets: { key: 'b' } }])[0]).toBe(
      'may pause https://shop.example.org/: db stops before its new task starts, as it has a local volume',
    );
  });

  it('tells of a pause while the image is still to be built', () => {
    const services = { web: { image: 'a', volumes: ['data:/a'] } };
    expect(linesOf([services], [services, { overrides: { web: { image: UNKNOWN } } }])[0]).toMatch(/^pauses https:/);
  });
});
