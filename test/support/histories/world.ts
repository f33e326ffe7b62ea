/** The machines on which a history runs, and what the test sees there without the product's help. */
import { type ApiNode, type ApiService, type ApiTask, type TaskSpec } from '../../../core/docker/types';
import { type Client, type Role } from './files';

/** What a process says of itself. */
interface Identity {
  role: Role;
  /** The version of its image: a source such as `good-3`, or a push such as `push-2`. */
  code: string;
  variable: string;
  /** Empty if it has none. */
  secret: string;
}

/** A container whose server runs. */
export interface Container extends Identity {
  id: string;
  node: string;
  service: string;
  /** Only a database has these: the rows that its process sees in its folder, and the volume or node's folder that has it. */
  data?: { folder: string; place?: string; rows: string[]; hadTwoWriters: boolean };
}

/** A request that was answered. Port 443 is the site. */
export interface Answer {
  client: Client;
  node: string;
  port: number;
  role: Role;
}

/** What a container of docker compose mounts. */
export interface ComposeMount {
  node: string;
  /** The name of a volume, or the path of a folder. */
  place: string;
  isReadOnly: boolean;
}

export interface SwarmLists {
  nodes: ApiNode[];
  services: ApiService[];
  tasks: ApiTask[];
}

export interface Observation {
  /** Undefined without quorum. */
  swarm?: SwarmLists;
  containers: Container[];
  answers: Answer[];
  /** The names of the images on each machine that runs. */
  images: Record<string, string[]>;
  /** The names of the volumes on each machine that runs. */
  volumes: Record<string, string[]>;
  /** Of the containers of docker compose that run. */
  composeMounts: ComposeMount[];
}

export const NOTHING_SEEN: Observation = { containers: [], answers: [], images: {}, volumes: {}, composeMounts: [] };

export const REGISTRY = 'registry.lab:5000';
export const SITE_PORT = 443;

/** The simulation makes a change at once. */
type Done = Promise<void> | void;

export interface World {
  /** The address that rules name for the friend. */
  readonly friend: string;
  /** Settings that depend on the machines and their speed: of the environment, each stack, and each `update_config`. */
  readonly settings: { environment: { ssh: object }; stack: object; update: object };
  /** Returns the keys by which the environment file reaches a machine. */
  login(node: string): object;
  /** Also creates the machines that don't exist yet. */
  switchOn(nodes: readonly string[]): Promise<void>;
  switchOff(node: string): Done;
  /** Points each tag at a new image. */
  push(code: string): Done;
  setRegistry(state: 'away' | 'back'): Done;
  /** Removes the images that no running container has, as `docker system prune --all` does. */
  prune(): Done;
  /** Removes the containers that have ended, and then all unused volumes. @returns their names, by node */
  pruneVolumes(): Promise<Record<string, string[]>> | Record<string, string[]>;
  removeService(service: ApiService): Done;
  scaleService(service: ApiService, replicas: number): Done;
  addRow(database: Container, row: string): Done;
  /** Lets any other version of this database convert its data before it listens, until {@link endConversions}. */
  slowDownConversions(database: Container): Done;
  /** @returns true if a conversion had begun */
  endConversions(database: Container): Promise<boolean> | boolean;
  /** Starts a container with `restart: always`, as docker compose does. @param row is added to the file `rows` of its mount */
  startCompose(mount: ComposeMount, row?: string): Done;
  removeCompose(node: string): Done;
  /** Runs the command for that container which the product has printed. */
  runFixForCompose(node: string, command: string): Done;
  /** Sets up a repository that outlasts all nodes. @returns the keys of `backup` that lead there */
  openRepository(): Promise<object> | object;
  /** Makes a backup on these machines, as their timers do. @returns true if all have succeeded */
  backUp(nodes: readonly string[]): Promise<boolean> | boolean;
  /** Returns the rows in a machine's last backup of a volume or folder; undefined if it has made none. */
  savedRows(node: string, place: string): Promise<string[] | undefined> | string[] | undefined;
  /** Calls `act` during the run that begins now, the later the greater `moment` is. @returns a function that cancels that */
  atMoment(moment: number, act: () => void): () => void;
  /** Waits until the swarm has come to rest, and looks at it. */
  observe(): Promise<Observation>;
  end(): Promise<void>;
}

export function variableOf({ ContainerSpec }: TaskSpec, name: string): string | undefined {
  return ContainerSpec?.Env?.find((entry) => entry.startsWith(`${name}=`))?.slice(name.length + 1);
}

export function serviceWithRole({ swarm }: Observation, role: string): ApiService | undefined {
  return swarm?.services.find(({ Spec }) => variableOf(Spec.TaskTemplate, 'ROLE') === role);
}

export function imageOfRole(observation: Observation, role: Role): string | undefined {
  return serviceWithRole(observation, role)?.Spec.TaskTemplate.ContainerSpec?.Image;
}

/**
 * True if the managers know which machines run, and no task is starting or stopping.
 * @param isOn by the name of a machine
 */
export function isAtRest({ nodes, services, tasks }: SwarmLists, isOn: (node: string) => boolean): boolean {
  const ready = nodes.filter(({ Status }) => Status.State === 'ready').map(({ ID }) => ID);
  const isMoving = ({ NodeID, DesiredState, Status: { State, Err } }: ApiTask): boolean => {
    if (['complete', 'failed', 'rejected', 'shutdown', 'orphaned'].includes(State)) return false;
    if (State === 'pending' || NodeID === undefined) return !Err && !['shutdown', 'remove'].includes(DesiredState);
    return ready.includes(NodeID) && !(State === 'running' && DesiredState === 'running');
  };
  return (
    nodes.every(({ Description, Status }) => Status.State === (isOn(Description.Hostname) ? 'ready' : 'down')) &&
    !tasks.some(isMoving) &&
    !services.some(({ UpdateStatus }) => ['updating', 'rollback_started'].includes(UpdateStatus?.State ?? ''))
  );
}
