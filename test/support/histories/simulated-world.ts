/** Runs a history on simulated machines. Its containers behave as program.sh does on the lab. */
import { createHash, randomInt } from 'node:crypto';
import { createServer, type Server } from 'node:http';
import { setTimeout as sleep } from 'node:timers/promises';
import { type ApiService, type ApiSwarmFile } from '../../../core/docker/types';
import { ComposeContainer } from '../simulation/data/compose-container';
import { parseResult } from '../../../operations/backup/result';
import { KeyFile } from '../simulation/environment';
import { Lan } from '../simulation/lan';
import { BackupProgram } from '../simulation/machines/backup-program';
import { type SimulatedMachine } from '../simulation/machines/machine';
import { passesFilter } from '../simulation/machines/port-filter';
import { Simulation } from '../simulation/simulation';
import { type Task } from '../simulation/docker/task';
import { type Programs } from '../simulation/docker/workload';
import { configOf, type Image, IMAGES, NODE_FOLDERS, placeAt } from './database';
import { CLIENTS, COMPOSE_CONTAINER, holderOf, isJob, PORTS, required, type Role } from './files';
import { ENVIRONMENT } from './project';
import {
  type Answer,
  type ComposeMount,
  type Container,
  isAtRest,
  type Observation,
  REGISTRY,
  SITE_PORT,
  type SwarmLists,
  variableOf,
  type World,
} from './world';

const ADDRESSES = { stranger: '192.0.2.1', friend: '192.0.2.2' };
/** Only the logs of failed tasks are read. */
const LOG = 'reading the settings\nfatal: the settings are not valid\n';
const TICK_MS = 50;
/** A swarm with a crash loop never comes to rest. */
const TICKS = { atRest: 6, most: 80 };

/** Requests and scripts that change a machine or the swarm, but for the renewals of the lock. */
const CHANGE =
  /^(POST|DELETE) (?!\/images\/(127\.|.*\/tag$)|\/configs\/\w+\/update)|^exec (set-up|build|load|install|mark|set_aside|take|seed)/;

export class SimulatedWorld implements World {
  readonly friend = ADDRESSES.friend;
  private readonly simulation = new Simulation();
  private readonly lan = new Lan(this.simulation);
  private readonly key = new KeyFile(this.lan.clientKey.private);
  readonly settings = {
    environment: {
      ssh: { privateKeyFile: this.key.path },
      limits: { quorumSeconds: 5, readySeconds: 15, drainSeconds: 15 },
    },
    stack: { convergeTimeoutSeconds: 8 },
    update: { monitor: '500ms' },
  };
  /** The registry's digests by tag and by digest, also while it is away. */
  private readonly pushed = new Map<string, string>();
  /** The version of each pushed image, by its digest. */
  private readonly codes = new Map<string, string>();
  /** The digests of the images that machines have pulled, by machine and image. */
  private readonly pulled = new Map<string, string>();
  /** The tasks whose process serves requests. */
  private readonly servers = new WeakMap<Task, Container>();
  /** The version of the database from which conversions are slow, and the tasks that have begun one. */
  private slow?: { code: string; tasks: Map<Task, Container> };
  private readonly listeners: Server[] = [];
  /** The product lists the volume of the certificates by itself. */
  private readonly backups = new BackupProgram(ENVIRONMENT, this.simulation.machines, ['https_data']);
  private compose?: { mount: ComposeMount; running: ComposeContainer };
  private isRegistryAway = false;
  private readonly clock = setInterval(() => {
    for (const swarm of this.simulation.swarms) swarm.settle();
  }, TICK_MS);

  constructor() {
    // Several histories run at the same time, with the same ports.
    const network = `127.${randomInt(16, 64)}.${randomInt(256)}`;
    this.lan.hostOf = (address) => address.replace(/.*(?=\.)/, network);
    this.simulation.programs = {
      log: LOG,
      restartDelay: 200,
      start: (task, { machine }) => this.start(task, machine),
      started: (task, { machine }) => {
        this.writeFiles(task, machine);
      },
      pull: (image, machine) => this.pull(image, machine),
    };
    this.publish({ name: 'swarm/caddy:1' }, 'caddy');
  }

  login(node: string): object {
    return required(this.lan.machines.find(({ name }) => name === this.machine(node).name));
  }

  async switchOn(nodes: readonly string[]): Promise<void> {
    for (const node of nodes) {
      if (!this.simulation.machines.some((machine) => nodeOf(machine) === node)) this.addMachine();
      if (this.compose?.mount.node === node && this.machine(node).power === 'off')
        this.compose.running.afterDockerStart();
      this.machine(node).setPower('on');
    }
    await this.lan.connect();
  }

  switchOff(node: string): void {
    for (const task of this.machine(node).tasks) task.isLost = true;
    this.machine(node).setPower('off');
  }

  push(code: string): void {
    for (const image of Object.values(IMAGES)) this.publish(image, code);
    if (!this.isRegistryAway) this.setRegistry('back');
  }

  setRegistry(state: 'away' | 'back'): void {
    this.isRegistryAway = state === 'away';
    this.simulation.digests.clear();
    if (!this.isRegistryAway) for (const [image, digest] of this.pushed) this.simulation.digests.set(image, digest);
  }

  prune(): void {
    for (const machine of this.running) {
      pruneContainers(machine);
      const { images, pulledImages, tasks } = machine;
      for (const image of images) if (!tasks.some((task) => task.image === image)) images.delete(image);
      pulledImages.clear();
      for (const { image } of tasks) pulledImages.add(image);
    }
  }

  pruneVolumes(): Record<string, string[]> {
    const removed = this.running.map((machine) => {
      pruneContainers(machine);
      const unused = [...machine.volumes.keys()].filter((name) => !machine.containerWith(name));
      for (const name of unused) machine.volumes.delete(name);
      return [nodeOf(machine), unused] as const;
    });
    return Object.fromEntries(removed);
  }

  removeService({ ID }: ApiService): void {
    this.simulation.swarm.workload.remove(ID);
  }

  scaleService({ ID, Spec }: ApiService, Replicas: number): void {
    const { swarm } = this.simulation;
    swarm.workload.update(ID, { ...Spec, Mode: { Replicated: { Replicas } } }, swarm.nextVersion());
  }

  addRow({ node, id, data }: Container, row: string): void {
    this.backups.noteWrite(this.machine(node), data?.place ?? '');
    appendRow(required(this.machine(node).tasks.find((task) => this.servers.get(task)?.id === id)), row);
  }

  slowDownConversions({ code }: Container): void {
    this.slow = { code, tasks: new Map() };
  }

  endConversions(): boolean {
    const converting = [...(this.slow?.tasks ?? [])];
    this.slow = undefined;
    for (const [task, container] of converting) {
      task.server = 200;
      this.servers.set(task, container);
    }
    return converting.length > 0;
  }

  startCompose(mount: ComposeMount, row?: string): void {
    const { node, place: Source, isReadOnly: ReadOnly } = mount;
    const Type = Source.startsWith('/') ? 'bind' : 'volume';
    const running = new ComposeContainer(this.machine(node), COMPOSE_CONTAINER, [
      { Type, Source, Target: '/data', ReadOnly },
    ]);
    if (row !== undefined) running.container.write('/data/rows', row);
    this.compose = { mount, running };
  }

  removeCompose(): void {
    this.compose?.running.container.remove({ withVolumes: false });
    this.compose = undefined;
  }

  runFixForCompose(node: string, command: string): void {
    if (this.compose?.mount.node === node) this.compose.running.follow(`\`${command}\``);
  }

  /** Nothing connects to this address, as the machines have a stand-in for the backup program. */
  openRepository(): object {
    return { repository: 'rest:http://127.0.0.1/backups' };
  }

  backUp(nodes: readonly string[]): boolean {
    const results = nodes.map((node) => parseResult(this.backups.run(this.machine(node))));
    return results.every((result) => result?.succeeded);
  }

  savedRows(node: string, place: string): string[] | undefined {
    const files = this.backups.lastSaved(this.machine(node), place);
    const paths = files?.list().filter((path) => path.endsWith('/rows'));
    return paths?.flatMap((path) => files?.read(path)?.split('\n') ?? []);
  }

  /** The moment is that after so many changes, before the run learns that the last one was made. */
  atMoment(moment: number, act: () => void): () => void {
    // The first change takes the lock.
    let left = moment + 1;
    const happens = (): void => {
      if (--left === 0) act();
    };
    this.simulation.faults.add({ request: CHANGE, when: 'after', times: left, happens });
    return () => (left = 0);
  }

  async observe(): Promise<Observation> {
    for (let [ticks, quiet] = [0, 0]; ticks < TICKS.most && quiet < TICKS.atRest; ticks++) {
      await sleep(TICK_MS);
      const lists = this.lists();
      quiet = !lists || isAtRest(lists, (node) => this.machine(node).power === 'on') ? quiet + 1 : 0;
    }
    const containers = this.running.flatMap(({ tasks }) => tasks.flatMap((task) => this.containerOf(task) ?? []));
    return structuredClone({
      swarm: this.lists(),
      containers,
      answers: this.running.flatMap((machine) => this.answersOf(machine, containers)),
      images: Object.fromEntries(this.running.map((machine) => [nodeOf(machine), [...machine.images]])),
      volumes: Object.fromEntries(this.running.map((machine) => [nodeOf(machine), [...machine.volumes.keys()]])),
      composeMounts: this.composeMounts,
    });
  }

  async end(): Promise<void> {
    clearInterval(this.clock);
    for (const listener of this.listeners) listener.close();
    await this.lan.close();
    this.key.remove();
  }

  private get running(): SimulatedMachine[] {
    return this.simulation.machines.filter(({ power }) => power === 'on');
  }

  private get composeMounts(): ComposeMount[] {
    if (this.compose?.running.state !== 'running') return [];
    return this.compose.running.machine.power === 'on' ? [this.compose.mount] : [];
  }

  /** `up` shows a URL on loopback only if it answers, so the published ports get a listener. No rule reads those URLs. */
  private addMachine(): void {
    const machine = required(this.simulation.addMachines(1)[0]);
    machine.assumesFiles = false;
    machine.scripts.push(...this.backups.scripts);
    for (const folder of NODE_FOLDERS) machine.files.makeFolder(folder);
    const host = this.lan.hostOf(machine.address);
    for (const port of PORTS) {
      const listener = createServer((_, response) => response.end());
      // If the port is taken, `up` has something to connect to as well.
      this.listeners.push(listener.on('error', () => undefined).listen(port, host));
    }
  }

  private machine(node: string): SimulatedMachine {
    return required(this.simulation.machines.find((machine) => nodeOf(machine) === node));
  }

  private lists(): SwarmLists | undefined {
    const [swarm] = this.simulation.swarms;
    if (!swarm?.hasQuorum) return undefined;
    return { nodes: swarm.list(), services: [...swarm.workload.services.values()], tasks: swarm.workload.list() };
  }

  private publish(image: Image, code: string): void {
    const tag = image.name;
    this.simulation.imageConfigs.set(`${REGISTRY}/${tag}`, configOf(image));
    const digest = `sha256:${createHash('sha256').update(`${tag} ${code}`).digest('hex')}`;
    this.pushed.set(`${REGISTRY}/${tag}`, digest).set(`${REGISTRY}/${tag}@${digest}`, digest);
    this.codes.set(digest, code);
  }

  /** @returns false if the registry lacks the image, or is away */
  private pull(image: string, machine: SimulatedMachine): boolean {
    const digest = this.simulation.digests.get(image);
    if (digest === undefined) return false;
    this.pulled.set(`${machine.name} ${image}`, digest);
    machine.images.add(image);
    return true;
  }

  /** Pulls an image if the registry has it. @returns its version; undefined if the machine lacks it */
  private codeOf(image: string, machine: SimulatedMachine): string | undefined {
    const key = `${machine.name} ${image}`;
    this.pull(image, machine);
    if (!machine.images.has(image)) return undefined;
    const contexts = this.simulation.machines.map(({ builds }) => builds.get(image));
    return this.codes.get(this.pulled.get(key) ?? '') ?? /ENV CODE=(\S+)/.exec(contexts.join())?.[1];
  }

  private start(task: Task, machine: SimulatedMachine): ReturnType<Programs['start']> {
    const { spec, service, image } = task;
    const code = this.codeOf(image, machine);
    if (code === undefined) return { refusal: `No such image: ${image}` };
    const [role, variable = ''] = [variableOf(spec, 'ROLE') as Role | undefined, variableOf(spec, 'VARIABLE')];
    if (variable === 'failing' || (role === 'web' && code.startsWith('crashing')))
      return { ending: { after: 0, status: 3 } };
    if (role === undefined || isJob(role)) return {};
    if (code.startsWith('deaf')) return { server: 'deaf' };
    if (code.startsWith('hanging')) return { server: 'hangs' };
    const { Secrets = [] } = spec.ContainerSpec ?? {};
    const secret = textOf(machine.membership?.swarm.objects.secrets.get(Secrets[0]?.SecretID ?? ''));
    const place = { id: task.entry().ID, node: nodeOf(machine), service: service.Spec.Name };
    const container = { ...place, role, code, variable, secret };
    if (role === 'db' && holderOf(place.service) === 'owner' && this.slow && code !== this.slow.code) {
      this.slow.tasks.set(task, container);
      return { server: 'deaf' };
    }
    this.servers.set(task, container);
    return {};
  }

  private writeFiles(task: Task, { tasks }: SimulatedMachine): void {
    const { id, role = '' } = this.servers.get(task) ?? this.slow?.tasks.get(task) ?? {};
    if (['worker', 'cache', 'blog'].includes(role)) task.container?.write('/tmp/scratch', id);
    if (role !== 'db') return;
    const isConverted = [...(this.slow?.tasks.keys() ?? [])].some((other) => other !== task);
    if (isConverted && holderOf(task.service.Spec.Name) === 'owner') appendRow(task, 'half-converted');
    const fileOf = (one: Task): string => `${dataFolderOf(one)}/writer`;
    task.container?.write(fileOf(task), id);
    if (tasks.some((other) => other !== task && other.container?.read(fileOf(other)) === id))
      appendRow(task, 'two-writers');
  }

  private containerOf(task: Task): Container | undefined {
    const server = this.servers.get(task);
    if (server?.role !== 'db') return server;
    const [folder, rows] = [dataFolderOf(task), rowsOf(task)];
    const place = placeAt(folder, required(task.container).entry().Mounts);
    return { ...server, data: { folder, place, rows, hadTwoWriters: rows.includes('two-writers') } };
  }

  private answersOf(machine: SimulatedMachine, containers: readonly Container[]): Answer[] {
    return [...PORTS, SITE_PORT].flatMap((port) => {
      const service = port === SITE_PORT ? serviceBehindSite(machine) : serviceInMesh(machine, port);
      const { role } = containers.find((container) => container.service === service?.Spec.Name) ?? {};
      if (!role) return [];
      const filters = [...machine.portFilters.values()];
      return CLIENTS.filter((client) => filters.every((filter) => passesFilter(filter, ADDRESSES[client], port))).map(
        (client) => ({ client, node: nodeOf(machine), port, role }),
      );
    });
  }
}

function nodeOf({ name }: SimulatedMachine): string {
  return name.replace('n', 'node');
}

function pruneContainers({ containersById }: SimulatedMachine): void {
  for (const container of containersById.values())
    if (container.state !== 'running') container.remove({ withVolumes: false });
}

function dataFolderOf({ image }: Task): string {
  return Object.values<Image>(IMAGES).find(({ name }) => image.startsWith(`${REGISTRY}/${name}`))?.data ?? '/data';
}

function rowsOf(task: Task): string[] {
  return task.container?.read(`${dataFolderOf(task)}/rows`)?.split('\n') ?? [];
}

function appendRow(task: Task, row: string): void {
  required(task.container).write(`${dataFolderOf(task)}/rows`, [...rowsOf(task), row].join('\n'));
}

function textOf(file: ApiSwarmFile | undefined): string {
  return Buffer.from(file?.Spec.Data ?? '', 'base64').toString();
}

function publishes({ Spec }: ApiService, port: number): boolean {
  return Spec.EndpointSpec?.Ports?.some(({ PublishedPort }) => PublishedPort === port) ?? false;
}

function serviceInMesh({ membership }: SimulatedMachine, port: number): ApiService | undefined {
  if (!membership?.swarm.members.includes(membership.member)) return undefined;
  return [...membership.swarm.workload.services.values()].find((service) => publishes(service, port));
}

/** Follows the configuration that the machine's proxy has got, over a network of a gateway beside it. */
function serviceBehindSite({ tasks, membership }: SimulatedMachine): ApiService | undefined {
  if (!membership || !tasks.some(({ service }) => publishes(service, SITE_PORT))) return undefined;
  const { objects, workload } = membership.swarm;
  const own = tasks.filter(({ service }) => service.Spec.Name.startsWith('https_')).map(({ spec }) => spec);
  const configs = own.flatMap(({ ContainerSpec }) => ContainerSpec?.Configs ?? []);
  const texts = configs.map(({ ConfigID }) => textOf(objects.configs.get(ConfigID)));
  const [, name] = /"Pulumi-Swarm-Target":\["([\w-]+)\./.exec(texts.join()) ?? [];
  const isShared = ({ Target }: { Target: string }): boolean =>
    own.some(({ Networks }) => Networks?.some((one) => one.Target === Target));
  return [...workload.services.values()].find(
    ({ Spec }) => Spec.Name === name && Spec.TaskTemplate.Networks?.some(isShared),
  );
}
