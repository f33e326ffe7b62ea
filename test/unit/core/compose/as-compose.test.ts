/** What a container gets from docker compose, and from the keys that `add` writes. */
import type { ServiceModel } from '../../../../core/compose/model';
import { type ComposeFile, parseCompose } from '../../../../core/compose/parse';
import type { ApiContainer, ApiTask } from '../../../../core/docker/types';
import { failingHealthCheck } from '../../../../core/swarm/causes/container';

function read(keys: object, settings: Partial<ComposeFile> = { stableHostnames: true }, name = 'db'): ServiceModel {
  const text = JSON.stringify({ services: { [name]: { image: 'db:1', ...keys } } });
  const { model, problems, warnings } = parseCompose({ text, file: 'compose.yaml', ...settings });
  const service = model?.services[name];
  if (!service || warnings.length > 0) throw new Error(JSON.stringify([problems, warnings]));
  return service;
}

describe('the host name', () => {
  it.each([
    [{}, 'db'],
    [{ deploy: { replicas: 0 } }, 'db'],
    [{ deploy: { replicas: 2 } }, 'db-{{.Task.Slot}}'],
    [{ deploy: { mode: 'global' } }, 'db-{{.Task.Slot}}'],
    [{ hostname: 'mine' }, 'mine'],
    [{ deploy: { mode: 'replicated-job' } }, undefined],
    [{ network_mode: 'host' }, undefined],
  ])('of a service with %j is %s', (keys, hostname) => {
    expect(read(keys).hostname).toBe(hostname);
  });

  it('has no underscore', () => {
    expect(read({}, undefined, 'events_db').hostname).toBe('events-db');
  });

  it('is left to swarm without the key', () => {
    expect(read({}, {}).hostname).toBeUndefined();
  });
});

describe('a health check with the name of its service', () => {
  const healthcheck = { test: 'mysqladmin ping -h db' };

  it.each([
    [{}, []],
    [{ hostname: 'mine' }, ['db:127.0.0.1']],
    [{ deploy: { replicas: 2 } }, ['db:127.0.0.1']],
    [{ hostname: 'mine', extra_hosts: ['db:192.0.2.1'] }, ['db:192.0.2.1']],
    [{ hostname: 'mine', healthcheck: { test: 'db-admin ping' } }, []],
  ])('and %j needs the hosts %j', (keys, hosts) => {
    expect(read({ healthcheck, ...keys }).extra_hosts).toEqual(hosts);
  });

  it.each([
    [undefined, /^if the check connects to db, write 127.0.0.1 instead/],
    ['db', /^correct the service/],
  ])('that fails under the host name %s gets the fix %s', (Hostname, fix) => {
    const Health = { FailingStreak: 0, Log: [{ ExitCode: 1, Output: 'Unknown server host' }] };
    const ContainerSpec = { Image: 'db:1', Hostname, Healthcheck: { Test: ['CMD-SHELL', healthcheck.test] } };
    const task = {
      Spec: { ContainerSpec, Networks: [{ Target: 'app_default', Aliases: ['db'] }] },
    } as unknown as ApiTask;
    expect(failingHealthCheck({ State: { Running: true, Health } } as ApiContainer, task)?.fix).toMatch(fix);
  });
});

it.each([[['GIVEN', 'OPTIONAL', 'EMPTY=']], [{ GIVEN: null, OPTIONAL: null, EMPTY: '' }]])(
  'a name without a value or a variable stays unset in %j',
  (environment) => {
    const service = read({ environment }, { envFileFormat: 'compose', variables: { GIVEN: 'yes' } });
    expect(service.environment).toStrictEqual({ EMPTY: '', GIVEN: 'yes' });
  },
);
