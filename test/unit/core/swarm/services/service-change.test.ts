/** What is to be done to a service, judged by what the Engine API says of it after it was made from a compose file. */
import type { ApiService } from '../../../../../core/docker/types';
import { changeOf, updateFor } from '../../../../../core/swarm/releases/change';
import { NETWORKS, shown, specOf } from '../shown';

const change = (before: string[], after: string[], more?: Partial<ApiService>): string =>
  changeOf(shown(specOf(...before), more), specOf(...after), NETWORKS);

describe('a service', () => {
  it('is created if it doesn’t exist', () => {
    expect(changeOf(undefined, specOf(), NETWORKS)).toBe('create');
  });

  it.each([
    [[]],
    [['networks: [front, default]']],
    [['deploy: {update_config: {delay: 10s}, rollback_config: {order: start-first}}']],
    [['deploy: {restart_policy: {delay: 5s}}']],
    [['environment: {A: ""}', 'labels: {a: ""}', 'init: false', 'volumes: ["data:/d"]', 'sysctls: {a: ""}']],
    [['healthcheck: {test: [CMD, "true"], interval: 10s}', 'ports: ["80", "81:81"]', 'logging: {options: {a: ""}}']],
  ])('is kept if it matches the file: %j', (lines) => {
    expect(change(lines, lines)).toBe('keep');
  });

  it.each([
    ['labels: {a: ""}'],
    ['init: false'],
    ['init: true'],
    ['networks: [front]'],
    ['networks: {default: {aliases: [www]}}'],
    ['environment: {A: ""}'],
    ['volumes: ["data:/d"]'],
    ['sysctls: {a: ""}'],
    ['deploy: {replicas: 0}'],
    ['deploy: {labels: {a: ""}}'],
    ['deploy: {update_config: {order: start-first}}'],
    ['deploy: {restart_policy: {condition: none}}'],
    ['deploy: {placement: {constraints: [node.role == manager]}}'],
    ['ports: ["80:80"]'],
    ['stop_grace_period: 1s'],
  ])('is updated if the file differs, in either direction: %s', (line) => {
    expect(change([], [line])).toBe('update');
    expect(change([line], [])).toBe('update');
  });

  it('is updated if its last update is paused, as nothing else makes swarm continue', () => {
    expect(change([], [], { UpdateStatus: { State: 'paused' } })).toBe('update');
    expect(change([], [], { UpdateStatus: { State: 'rollback_paused' } })).toBe('update');
    expect(change([], [], { UpdateStatus: { State: 'completed' } })).toBe('keep');
  });

  it('is created again if its mode changes', () => {
    expect(change([], ['deploy: {mode: global}'])).toBe('replace');
    expect(change(['deploy: {mode: replicated-job}'], [])).toBe('replace');
  });

  it('is kept after somebody has restarted it by force', () => {
    const spec = specOf();
    const forced = shown({ ...spec, TaskTemplate: { ...spec.TaskTemplate, ForceUpdate: 3 } });
    expect(changeOf(forced, spec, NETWORKS)).toBe('keep');
    expect(updateFor(forced, spec, NETWORKS).TaskTemplate.ForceUpdate).toBe(3);
  });

  describe('that docker stack deploy has made', () => {
    /** Docker sends mounts as they stand in the file, and constraints too. */
    const lines = ['volumes: ["data:/var/data/", "/etc/localtime:/etc/localtime:ro"]', 'ports: ["81:81", "80:80"]'];
    const made = shown(specOf(...lines));
    const { ContainerSpec } = made.Spec.TaskTemplate;
    const [localtime, data] = ContainerSpec?.Mounts ?? [];
    if (!ContainerSpec || !localtime || !data) throw new Error('no mounts');
    ContainerSpec.Mounts = [{ ...data, Target: '/var/data/' }, localtime];

    it('is kept by the same file', () => {
      expect(changeOf(made, specOf(...lines), NETWORKS)).toBe('keep');
    });

    it('keeps its tasks when only its replicas change: swarm is sent the task as it has it', () => {
      const wanted = specOf(...lines, 'deploy: {replicas: 2}');
      expect(changeOf(made, wanted, NETWORKS)).toBe('update');
      const { TaskTemplate, EndpointSpec, Mode } = updateFor(made, wanted, NETWORKS);
      expect(TaskTemplate).toEqual({ ...made.Spec.TaskTemplate, ForceUpdate: 0 });
      expect(EndpointSpec).toEqual(made.Spec.EndpointSpec);
      expect(Mode).toEqual({ Replicated: { Replicas: 2 } });
    });

    it('keeps its tasks where they fit when only its constraints change', () => {
      const wanted = specOf(...lines, 'deploy: {placement: {constraints: [node.role == worker]}}');
      const { TaskTemplate } = updateFor(made, wanted, NETWORKS);
      expect(TaskTemplate.Placement).toEqual(wanted.TaskTemplate.Placement);
      expect(TaskTemplate.ContainerSpec).toEqual(ContainerSpec);
    });

    it('gets what the file says when its tasks change', () => {
      const wanted = specOf(...lines, 'hostname: other');
      expect(updateFor(made, wanted, NETWORKS).TaskTemplate).toEqual(wanted.TaskTemplate);
    });
  });
});
