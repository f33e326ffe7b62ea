/** Simulates the Engine API for containers, volumes and pulls. */
import type { ApiMount, ApiVolume } from '../../../../core/docker/types';
import { isBuiltOnNodes } from '../../../../core/registries';
import { Refusal } from '../docker/refusal';
import { isLabelled, type SwarmCall } from '../docker/stack-routes';
import type { SimulatedMachine } from '../machines/machine';
import { processOf } from '../machines/servers';
import { SimulatedContainer } from './container';
import { volumeNamed } from './volumes';

type Call = Omit<SwarmCall, 'swarm'> & { machine: SimulatedMachine };

interface ContainerBody {
  Image: string;
  Labels?: Record<string, string>;
  HostConfig?: { Mounts?: ApiMount[] };
}

type VolumeBody = Partial<ApiVolume> & { Name: string; DriverOpts?: ApiVolume['Options'] };

export const DATA_ROUTES: Record<string, (call: Call) => unknown> = {
  'GET /containers/json': ({ machine, query, filters: { label, volume, status } }) => {
    machine.membership?.swarm.settle();
    return [...machine.containersById.values()]
      .filter(({ state }) => status?.includes(state) ?? (isSet(query, 'all') || state === 'running'))
      .filter(({ request }) => isLabelled(request.labels, label))
      .filter((container) => !volume || volume.some((name) => container.hasVolume(name)))
      .map((container) => container.entry())
      .reverse();
  },
  'POST /containers/create': ({ machine, query, body }) => {
    const { Image, Labels: labels = {}, HostConfig } = body as ContainerBody;
    const [image, name] = [presentImage(machine, Image), query.get('name') ?? ''];
    if (name && findContainer(machine, name))
      throw new Refusal(409, `Conflict. The container name "/${name}" is already in use`);
    return { Id: new SimulatedContainer(machine, { name, image, labels, mounts: HostConfig?.Mounts ?? [] }).id };
  },
  'GET /containers/*/json': (call) => {
    const { Id, ImageID, State, Mounts } = containerOf(call).entry();
    if (State === 'running') return { Id, Image: ImageID, Mounts, ...processOf(Id, call.machine) };
    if (State === 'exited') throw new Refusal(404, 'the ends of processes are not simulated');
    return { Id, Image: ImageID, State: { Running: false, Pid: 0 }, NetworkSettings: { Networks: null }, Mounts };
  },
  'DELETE /containers/*': (call) => {
    const container = containerOf(call);
    if (container.state === 'running')
      throw new Refusal(409, `cannot remove container ${call.id}: container is running`);
    container.remove({ withVolumes: isSet(call.query, 'v') });
  },
  'GET /volumes': ({ machine }) => ({ Volumes: [...machine.volumes.values()] }),
  'POST /volumes/create': ({ machine: { volumes }, body }) => {
    const { Name, Driver = 'local', DriverOpts, Labels = null } = body as VolumeBody;
    if (!volumes.has(Name)) volumes.setEmpty(Name, { ...volumeNamed(Name, DriverOpts), Driver, Labels });
    return volumes.get(Name);
  },
  'DELETE /volumes/*': ({ machine, id }) => {
    const user = machine.containerWith(id);
    if (user) throw new Refusal(409, `remove ${id}: volume is in use - [${user.id}]`);
    machine.volumes.delete(id);
  },
  'GET /images/*': ({ machine, id }) => {
    const name = presentImage(machine, decodeURIComponent(id).replace(/\/json$/, ''));
    const Config = { ...machine.pulledImages.configOf(name), files: undefined };
    return { Id: `sha256:${name}`, RepoTags: [name], RepoDigests: Config.digests, Config };
  },
  'POST /images/create': ({ machine, query }) => {
    const tag = query.get('tag');
    const image = [query.get('fromImage'), tag].filter(Boolean).join(tag?.includes(':') ? '@' : ':');
    const { missingImages, programs } = machine.membership?.swarm.workload ?? {};
    if (isBuiltOnNodes(image) || missingImages?.has(image) || programs?.pull?.(image, machine) === false)
      throw new Refusal(404, `manifest for ${image} not found: manifest unknown`);
    machine.pulledImages.add(image);
    return Buffer.from(`${JSON.stringify({ status: `Status: Downloaded newer image for ${image}` })}\n`);
  },
};

function isSet(query: URLSearchParams, name: string): boolean {
  return ['true', '1'].includes(query.get(name) ?? '');
}

/** Returns the name of an image. @throws Refusal if the machine lacks it */
function presentImage({ images, pulledImages }: SimulatedMachine, nameOrId: string): string {
  const name = nameOrId.replace(/^sha256:/, '');
  if (!images.has(name) && !pulledImages.has(name)) throw new Refusal(404, `No such image: ${name}`);
  return name;
}

function findContainer({ containersById }: SimulatedMachine, nameOrId: string): SimulatedContainer | undefined {
  return containersById.get(nameOrId) ?? [...containersById.values()].find(({ request }) => request.name === nameOrId);
}

function containerOf({ machine, id }: Call): SimulatedContainer {
  const container = findContainer(machine, id);
  if (!container) throw new Refusal(404, `No such container: ${id}`);
  return container;
}
