/** What is seen of changes by hand, judged by what the Engine API shows of services that a compose file has made. */
import * as fc from 'fast-check';
import { diffTrees } from '../../../../../core/compose/diff';
import { driftLines } from '../../../../../core/compose/diff/describe';
import { type SupportTable } from '../../../../../core/compose/support';
import { SERVICE_KEYS } from '../../../../../core/compose/support/service';
import { serviceSpecs } from '../../../../../core/compose/swarm-spec';
import type { ServiceSpec } from '../../../../../core/docker/types';
import {
  type Fingerprint,
  fingerprintService,
  isSame,
  withComposeKeys,
} from '../../../../../core/swarm/releases/fingerprint';
import { EVERYTHING } from '../../compose/fixtures/everything';
import { modelOf } from '../../compose/fixtures/read';
import { NETWORKS, shown } from '../shown';

type Service = Record<string, unknown>;

function specOf(service: Service): ServiceSpec {
  const more = {
    networks: { front: {}, back: {} },
    volumes: { data: {} },
    configs: { site: {} },
    secrets: { key: {} },
  };
  const text = JSON.stringify({ services: { web: service }, ...more }).replaceAll('$', '$$$$');
  const ids = { configs: { site: { id: 'c1', name: 'site-1' } }, secrets: { key: { id: 's1', name: 'key-1' } } };
  const { web } = serviceSpecs(modelOf(text), 'home', ids);
  if (!web) throw new Error('no service web');
  return web;
}

const without = (service: Service, left: string): Service =>
  Object.fromEntries(Object.entries(service).filter(([key]) => key !== left));

/** What everything says of these is what swarm does anyway. */
const USUAL = ['mode', 'endpoint_mode', 'rollback_config'];

const printOf = (spec: ServiceSpec): Fingerprint => fingerprintService(spec, NETWORKS);
const everything = specOf(EVERYTHING);

/** The lines about everything after a change by hand. */
function driftAfter(change: (spec: ServiceSpec, container: Service) => void): string[] {
  const { Spec } = shown(everything);
  const changed = structuredClone(JSON.parse(JSON.stringify(Spec)) as ServiceSpec);
  change(changed, changed.TaskTemplate.ContainerSpec as Service);
  return driftLines({ services: { web: printOf(Spec) } }, { services: { web: printOf(changed) } }, [], []);
}

/** Honoured keys that `docker stack deploy` doesn't know, and so aren't part of everything. */
const BEYOND_STACK_DEPLOY = {
  dns_opt: ['ndots:2'],
  group_add: ['audio'],
  security_opt: ['no-new-privileges', 'seccomp=unconfined', 'label=disable'],
  oom_score_adj: 100,
  mem_limit: '50m',
  memswap_limit: '100m',
};

/** Honoured keys that leave no setting of their own in a service. */
const WITHOUT_SETTING = ['env_file', 'expose', 'extends', 'links', 'profiles'];

describe('each honoured key of a service', () => {
  const honoured = Object.entries(SERVICE_KEYS as SupportTable)
    .filter(([, support]) => support === 'honoured' || 'honoured' in support)
    .map(([key]) => key);
  const spec = specOf({ ...EVERYTHING, ...BEYOND_STACK_DEPLOY });

  it.each(honoured.filter((key) => !WITHOUT_SETTING.includes(key)))('has its name in previews: %s', (key) => {
    expect(printOf(spec)).toHaveProperty(key === 'memswap_limit' ? 'deploy.resources.limits.swap' : key);
    expect(printOf(spec)).not.toHaveProperty('other');
  });

  it('gets that name also in a state that has it under its name in the Engine API', () => {
    const { dns_opt, group_add, ...rest } = printOf(spec);
    const other = {
      'TaskTemplate.ContainerSpec.DNSConfig.Options': '["ndots:2"]',
      'TaskTemplate.ContainerSpec.Groups': '["audio"]',
    };
    expect(withComposeKeys({ ...rest, other })).toEqual({ ...rest, dns_opt, group_add });
    expect(withComposeKeys(printOf(spec))).toEqual(printOf(spec));
  });
});

describe('the fingerprint of a service', () => {
  it('has each setting as text, at its place in the compose file', () => {
    expect(printOf(shown(everything).Spec)).toMatchObject({
      image: 'web:1',
      command: ['run', '--fast'],
      environment: { A: '1', B: 'x $y', EMPTY: '' },
      deploy: {
        mode: 'replicated',
        replicas: '0',
        resources: {
          limits: { cpus: '0.5', memory: '52428800', pids: '100' },
          reservations: { generic_resources: ['gpu 2'] },
        },
        restart_policy: { condition: 'on-failure', max_attempts: '3', window: '1m' },
        update_config: { parallelism: '0', delay: '10s', order: 'start-first' },
      },
      networks: { home_back: ['web'], home_front: ['web', 'www'] },
      ports: ['5353:53/udp ingress', '8080:80/tcp host'],
      configs: ['site-1 at /etc/site owned by 1:2 mode 440'],
      volumes: { '/c': 'tmpfs {"TmpfsOptions":{"SizeBytes":1024}}' },
      healthcheck: { test: ['CMD', 'true'], interval: '10s' },
    });
    expect(printOf(everything)).not.toHaveProperty('other');
  });

  it('ignores the values that swarm fills in', async () => {
    const services = fc.subarray(Object.entries(EVERYTHING)).map((some) => ({
      image: 'web:1',
      ...Object.fromEntries(some),
    }));
    const isStable = (service: Service): void => {
      const spec = specOf(service);
      expect(isSame(printOf(spec), printOf(shown(spec).Spec))).toBe(true);
    };
    await fc.assert(fc.property(services, isStable), { numRuns: 60 });
  });

  it.each(Object.keys(EVERYTHING).filter((key) => key !== 'image'))('changes with %s', (key) => {
    const others = without(EVERYTHING, key);
    const drift = diffTrees(printOf(specOf(others)), printOf(everything), () => false);
    expect(drift.map(({ keys }) => keys[0])).toContain(key);
  });

  it.each(Object.keys(EVERYTHING.deploy).filter((key) => !USUAL.includes(key)))('changes with deploy.%s', (key) => {
    const others = specOf({ ...EVERYTHING, deploy: without(EVERYTHING.deploy, key) });
    const drift = diffTrees(printOf(others), printOf(everything), () => false);
    expect(drift.map(({ keys }) => keys.slice(0, 2).join('.'))).toContain(`deploy.${key}`);
  });

  it('is the same whether swarm’s defaults are written out or not', () => {
    const usual = {
      update_config: { parallelism: 1, failure_action: 'pause', monitor: '5s', order: 'stop-first' },
      restart_policy: { condition: 'any', delay: '5s' },
      endpoint_mode: 'vip',
    };
    expect(isSame(printOf(specOf({ image: 'web' })), printOf(specOf({ image: 'web', deploy: usual })))).toBe(true);
  });

  it('is the same however often its tasks were restarted by force', () => {
    expect(driftAfter(({ TaskTemplate }) => (TaskTemplate.ForceUpdate = 7))).toEqual([]);
  });

  it('is the same for any order of unordered lists', () => {
    const turned = driftAfter((spec, container) => {
      for (const key of ['Env', 'Mounts', 'CapabilityAdd', 'Hosts']) (container[key] as unknown[]).reverse();
      spec.EndpointSpec?.Ports?.reverse();
    });
    expect(turned).toEqual([]);
  });
});

describe('drift of a service', () => {
  type Change = Parameters<typeof driftAfter>[0];
  it.each<[string, Change, string]>([
    [
      'scaled',
      (spec) => (spec.Mode = { Replicated: { Replicas: 5 } }),
      'services.web.deploy.replicas: 5 => 0 (was changed by hand)',
    ],
    ['an image', (_, on) => (on.Image = 'evil:1'), 'services.web.image: evil:1 => web:1 (was changed by hand)'],
    [
      'the same tag, moved to another digest',
      (_, on) => (on.Image = `web:1@sha256:${'b'.repeat(64)}`),
      `services.web.image: web:1@sha256:${'b'.repeat(64)} => web:1 (was changed by hand)`,
    ],
    ['a command', (_, on) => (on.Args = ['sh']), 'services.web.command: sh => run --fast (was changed by hand)'],
    [
      'the order of a command',
      (_, on) => (on.Args = ['--fast', 'run']),
      'services.web.command: --fast run => run --fast (was changed by hand)',
    ],
    [
      'no ports',
      (spec) => (spec.EndpointSpec = {}),
      'services.web.ports: added 5353:53/udp ingress, 8080:80/tcp host (was changed by hand)',
    ],
    [
      'an endpoint mode',
      (spec) => (spec.EndpointSpec = { ...spec.EndpointSpec, Mode: 'dnsrr' }),
      'services.web.deploy.endpoint_mode: dnsrr => none (was changed by hand)',
    ],
    [
      'a mount',
      (_, on) => (on.Mounts = [...(on.Mounts as object[]), { Type: 'volume', Source: 'v', Target: '/d' }]),
      'services.web.volumes./d: volume v => none (was changed by hand)',
    ],
    [
      'a constraint',
      ({ TaskTemplate: { Placement } }) => Placement?.Constraints?.push('node.labels.zone==a'),
      'services.web.deploy.placement.constraints: removed node.labels.zone == a (was changed by hand)',
    ],
    [
      'a network',
      ({ TaskTemplate: { Networks } }) => Networks?.push({ Target: 'id-of-default' }),
      'services.web.networks.home_default: removed (was changed by hand)',
    ],
    [
      'an alias',
      ({ TaskTemplate }) =>
        (TaskTemplate.Networks = TaskTemplate.Networks?.map((one) => ({ ...one, Aliases: ['web'] }))),
      'services.web.networks.home_front: added www (was changed by hand)',
    ],
    [
      'a label',
      (spec) => (spec.Labels = { ...spec.Labels, team: 'ops' }),
      'services.web.deploy.labels.team: ops => web (was changed by hand)',
    ],
    ['a label of containers', (_, on) => (on.Labels = {}), 'services.web.labels.a: none => b (was changed by hand)'],
    [
      'an update policy',
      (spec) => (spec.UpdateConfig = { ...spec.UpdateConfig, Parallelism: 2 }),
      'services.web.deploy.update_config.parallelism: 2 => 0 (was changed by hand)',
    ],
    [
      'a restart policy',
      ({ TaskTemplate }) => (TaskTemplate.RestartPolicy = { ...TaskTemplate.RestartPolicy, Condition: 'none' }),
      'services.web.deploy.restart_policy.condition: none => on-failure (was changed by hand)',
    ],
    [
      'a limit',
      ({ TaskTemplate }) => (TaskTemplate.Resources = { ...TaskTemplate.Resources, Limits: { MemoryBytes: 1 } }),
      'services.web.deploy.resources.limits.memory: 1 => 52428800 (was changed by hand)',
    ],
    [
      'a secret',
      (_, on) => (on.Secrets = []),
      'services.web.secrets: added key-1 at key owned by 0:0 mode 444 (was changed by hand)',
    ],
    [
      'a healthcheck',
      (_, on) => (on.Healthcheck = { Test: ['NONE'] }),
      'services.web.healthcheck.test: NONE => CMD true (was changed by hand)',
    ],
    ['a user', (_, on) => (on.User = 'root'), 'services.web.user: root => 1000 (was changed by hand)'],
    [
      'what no compose file can say',
      (_, on) => (on.Privileges = { CredentialSpec: { File: 'a' } }),
      'services.web.other.TaskTemplate.ContainerSpec.Privileges.CredentialSpec.File: "a" => none (was changed by hand)',
    ],
    ['a group', (_, on) => (on.Groups = ['admin']), 'services.web.group_add: removed admin (was changed by hand)'],
  ])('is reported with its place: %s', (_what, change, line) => {
    expect(driftAfter(change)).toContain(line);
  });

  it('is reported for the environment without its values', () => {
    const lines = driftAfter((_, container) => (container.Env = ['A=hunter2', 'C=hunter3', 'EMPTY=']));
    expect(lines).toEqual([
      'services.web.environment.A: changes (was changed by hand)',
      'services.web.environment.B: added (was changed by hand)',
      'services.web.environment.C: removed (was changed by hand)',
    ]);
  });

  it('includes services that were added or removed', () => {
    const [print, nothing] = [{ services: { web: printOf(everything) } }, { services: {} }];
    expect(driftLines(print, nothing, [], [])).toEqual(['services.web: created (was removed by hand)']);
    expect(driftLines(nothing, print, [], [])).toEqual(['services.web: removed (was added by hand)']);
    expect(driftLines(print, print, [], [])).toEqual([]);
  });
});
