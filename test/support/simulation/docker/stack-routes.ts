/** Simulates the parts of the Engine API that stacks need. */
import { type NetworkRequest } from '../../../../core/docker/requests';
import { type ApiSwarmFile, type ServiceSpec } from '../../../../core/docker/types';
import { precondition, Refusal } from './refusal';
import { type SimulatedSwarm } from './swarm';

/** A request to a manager. */
export interface SwarmCall {
  swarm: SimulatedSwarm;
  /** The part of the path that matches `*` in the route. */
  id: string;
  query: URLSearchParams;
  filters: Record<string, string[]>;
  body: unknown;
}

export const STACK_ROUTES: Partial<Record<string, (call: SwarmCall) => unknown>> = {
  'GET /tasks': ({ swarm, filters: { node, service, label, runtime } }) =>
    swarm.workload
      .list()
      // All simulated tasks have the runtime `container`.
      .filter(() => !runtime || runtime.includes('container'))
      .filter((task) => !node || node.includes(task.NodeID ?? ''))
      .filter((task) => !service || service.includes(task.ServiceID))
      .filter(({ labels }) => isLabelled(labels, label))
      .map((task) => ({ ...task, labels: undefined })),
  'GET /services': ({ swarm, filters: { label } }) =>
    [...swarm.workload.services.values()].filter(({ Spec }) => isLabelled(Spec.Labels, label)),
  'GET /services/*': ({ swarm, id }) => swarm.workload.find(id),
  'GET /tasks/*/logs': ({ swarm }) => Buffer.from(swarm.workload.programs?.log ?? ''),
  'GET /services/*/logs': () => undefined,
  'POST /services/create': ({ swarm, body }) => {
    const spec = swarm.objects.resolve(body as ServiceSpec);
    return { ID: swarm.workload.deploy(spec, swarm.nextVersion()).ID };
  },
  'POST /services/*/update': ({ swarm, id, query, body }) => {
    const { Version } = swarm.workload.find(id);
    if (Number(query.get('version')) !== Version.Index) {
      throw new Refusal(500, 'rpc error: code = Unknown desc = update out of sequence');
    }
    const spec = swarm.objects.resolve(body as ServiceSpec);
    if (query.get('rollback') === 'previous') swarm.workload.rollBack(id, swarm.nextVersion());
    else swarm.workload.update(id, spec, swarm.nextVersion());
    return {};
  },
  'DELETE /services/*': ({ swarm, id }) => {
    swarm.workload.remove(id);
  },
  'GET /networks': ({ swarm, filters: { label } }) =>
    [...swarm.objects.networks.values(), swarm.objects.ingress ?? []]
      .flat()
      .filter(({ Labels }) => isLabelled(Labels, label)),
  'POST /networks/create': ({ swarm, body }) => swarm.objects.createNetwork(body as NetworkRequest),
  'DELETE /networks/*': ({ swarm, id }) => {
    const user = [...swarm.workload.services.values()].find(({ Spec }) => JSON.stringify(Spec).includes(id));
    if (user) throw precondition(`network ${id} is in use by service ${user.ID}`);
    swarm.objects.removeNetwork(id);
  },
  'POST /configs/*/update': ({ swarm, id, query, body }) => {
    swarm.objects.relabelConfig(id, Number(query.get('version')), body as ApiSwarmFile['Spec']);
  },
  ...fileRoutes('configs'),
  ...fileRoutes('secrets'),
};

function fileRoutes(kind: 'configs' | 'secrets'): typeof STACK_ROUTES {
  return {
    [`GET /${kind}`]: ({ swarm, filters: { label, name = [''] } }) =>
      [...swarm.objects[kind].values()]
        .filter(({ Spec }) => name.some((prefix) => Spec.Name.startsWith(prefix)))
        .filter(({ Spec }) => isLabelled(Spec.Labels, label))
        .map(({ Spec: { Data, ...spec }, ...file }) => ({
          ...file,
          Spec: kind === 'secrets' ? spec : { ...spec, Data },
        })),
    [`POST /${kind}/create`]: ({ swarm, body }) => swarm.objects.createFile(kind, body as ApiSwarmFile['Spec']),
    [`DELETE /${kind}/*`]: ({ swarm, id }) => {
      swarm.objects.removeFile(kind, id);
    },
  };
}

export function isLabelled(labels: Record<string, string> | null | undefined, wanted: string[] = []): boolean {
  return wanted.every((filter) =>
    Object.entries(labels ?? {}).some((entry) => [entry[0], entry.join('=')].includes(filter)),
  );
}
