/** Swarms on which a compose file was deployed by hand, and the compose files that are written from them. */
import { composeFromSwarm, type WrittenStack } from '../../../../core/compose/from-swarm';
import type { StackModel } from '../../../../core/compose/model';
import { networksOf, serviceSpecs } from '../../../../core/compose/swarm-spec';
import type { ApiNetwork, ApiService, ApiSwarmFile } from '../../../../core/docker/types';
import { mapValues } from '../../../../core/records';
import type { RunningSwarm } from '../../../../core/swarm/takeover/stacks';
import { aNode } from '../swarm/builders';
import { shown } from '../swarm/shown';
import { EVERYTHING } from './everything';
import { modelOf } from './read';

/** Returns the names that `docker stack deploy` gives to configs and secrets. */
export function namesOf(model: StackModel): Parameters<typeof serviceSpecs>[2] {
  const named = (objects: StackModel['configs']) =>
    mapValues(objects, ({ name, external }, key) => ({ id: 'id', name: name ?? (external ? key : `home_${key}`) }));
  return { configs: named(model.configs), secrets: named(model.secrets) };
}

/** Returns a swarm on which the stack `home` was deployed by hand. Each config contains its own name. */
export function swarmWith(model: StackModel): RunningSwarm {
  const ids = namesOf(model);
  const { own, external } = networksOf(model, 'home');
  const requests = [...own, ...external.map((Name) => ({ Name, Driver: 'overlay', Labels: {}, Options: {} }))];
  const networks = requests.map(
    (request) => ({ Scope: 'swarm', Id: `id of ${request.Name}`, ...request }) as ApiNetwork,
  );
  const services = Object.values(serviceSpecs(model, 'home', ids)).map((spec): ApiService => {
    const service = shown(spec, { ID: spec.Name });
    const Networks = spec.TaskTemplate.Networks?.map((one) => ({ ...one, Target: `id of ${one.Target}` }));
    return { ...service, Spec: { ...service.Spec, TaskTemplate: { ...service.Spec.TaskTemplate, Networks } } };
  });
  const files = (named: typeof ids.configs): ApiSwarmFile[] =>
    Object.values(named).map(({ name }) => {
      return { ID: name, Version: { Index: 1 }, CreatedAt: '', Spec: { Name: name, Data: btoa(`\xff${name}`) } };
    });
  const nodes = [aNode({ name: 'n1' })];
  return { nodes, services, networks, tasks: [], configs: files(ids.configs), secrets: files(ids.secrets) };
}

export const swarmOf = (text: string): RunningSwarm => swarmWith(modelOf(text));

export function written(swarm: RunningSwarm): WrittenStack {
  const specs = swarm.services.map(({ Spec }) => Spec);
  return composeFromSwarm('home', specs, { ...swarm, isAssigned: () => false });
}

export const asText = (file: object): string =>
  JSON.stringify(file, (_, value: unknown) => (typeof value === 'string' ? value.replaceAll('$', '$$$$') : value));

export const WITH_EVERYTHING = asText({
  services: { web: EVERYTHING },
  networks: { front: { attachable: true, ipam: { config: [{ subnet: '10.9.0.0/28' }] } }, back: { external: true } },
  volumes: { data: { driver: 'local', driver_opts: { type: 'nfs' } } },
  configs: { site: { file: 'site' } },
  secrets: { key: { file: 'key' } },
});
