/** A container of a simulated machine: its mounts, and the files that its process sees. */
import { randomBytes } from 'node:crypto';
import { posix } from 'node:path';
import { type ApiMount, type ApiVolume } from '../../../../core/docker/types';
import { Refusal } from '../docker/refusal';
import { type SimulatedMachine } from '../machines/machine';
import { Folder } from './file-tree';
import { DOCKER_ROOT, volumeNamed } from './volumes';

type ContainerState = 'created' | 'running' | 'paused' | 'restarting' | 'exited';

interface ContainerRequest {
  name: string;
  image: string;
  labels: Record<string, string>;
  mounts: readonly ApiMount[];
  /** Default: it is never started. */
  isRunning?: () => boolean;
  /** For a container that can pause. Default: `isRunning` decides. */
  state?: () => ContainerState;
}

interface Mount extends ApiMount {
  volume?: ApiVolume;
  /** Undefined while the source of a bind mount is no folder. */
  folder?: Folder;
}

const randomName = (): string => randomBytes(32).toString('hex');
const tidy = (path: string): string => posix.resolve('/', path);

export class SimulatedContainer {
  readonly id = randomName();
  private readonly created = Math.floor(Date.now() / 1000);
  /** The outer ones first. */
  private readonly mounts: Mount[] = [];
  /** The files outside of all mounts. */
  private readonly layer = new Folder();

  /** Adds it to the machine, with the volumes that the machine lacks. @throws Refusal if a `Subpath` is missing */
  constructor(
    private readonly machine: SimulatedMachine,
    readonly request: ContainerRequest,
  ) {
    const { Volumes = {}, files = [], owners = {} } = machine.pulledImages.configOf(request.image);
    const given = request.mounts.map((mount) => ({ ...mount, Target: tidy(mount.Target) }));
    const uncovered = Object.keys(Volumes).filter((path) => !given.some(({ Target }) => Target === tidy(path)));
    const all = [...given, ...uncovered.map((path) => ({ Type: 'volume', Target: tidy(path) }))];
    for (const mount of all.sort((one, other) => one.Target.length - other.Target.length)) this.mount(mount);
    const empty = this.mounts.filter((one) => one.volume && !one.VolumeOptions?.NoCopy && !one.folder?.hasFiles());
    for (const { folder, Target } of empty)
      for (const file of files) if (file.startsWith(`${Target}/`)) folder?.write(posix.relative(Target, file));
    for (const { folder, Target } of empty) if (folder) folder.owner = owners[Target] ?? folder.owner;
    if (request.isRunning)
      for (const name of ['hostname', 'hosts', 'resolv.conf']) machine.files.write(`${this.home}/${name}`);
    machine.containersById.set(this.id, this);
  }

  get state(): ContainerState {
    const { isRunning, state } = this.request;
    if (state) return state();
    if (!isRunning) return 'created';
    return isRunning() ? 'running' : 'exited';
  }

  /** @param path in the container */
  read(path: string): string | undefined {
    const { folder, rest } = this.locate(path);
    return folder?.read(rest);
  }

  /** Also creates the source of a bind mount, if the test hasn't. @param path in the container */
  write(path: string, text = ''): void {
    const { mount, folder, rest } = this.locate(path);
    if (mount?.ReadOnly) throw new Error(`${path}: Read-only file system`);
    (folder ?? this.machine.files.makeFolder(hostPathOf(mount) ?? '')).write(rest, text);
  }

  hasVolume(name: string): boolean {
    return this.mounts.some(({ volume }) => volume?.Name === name);
  }

  /** @param options `withVolumes` also removes its unnamed volumes, unless another container has them */
  remove({ withVolumes }: { withVolumes: boolean }): void {
    const { machine } = this;
    if (!machine.containersById.delete(this.id)) return;
    machine.files.remove(this.home);
    for (const { volume, Source } of withVolumes ? this.mounts : [])
      if (volume && !Source && !machine.containerWith(volume.Name)) machine.volumes.delete(volume.Name);
  }

  /** Returns its entry in the list of containers. As in Docker, `Source` doesn't show a `Subpath`. */
  entry() {
    const { name, image, labels } = this.request;
    return {
      Id: this.id,
      Names: [`/${name}`],
      Image: image,
      ImageID: `sha256:${image}`,
      Created: this.created,
      State: this.state,
      Labels: labels,
      Mounts: this.mounts.map(({ Type, Source = '', Target, ReadOnly, volume }) => ({
        Type,
        Name: volume?.Name,
        Driver: volume?.Driver,
        Source: volume?.Mountpoint ?? Source,
        Destination: Target,
        RW: !ReadOnly,
      })),
    };
  }

  private get home(): string {
    return `${DOCKER_ROOT}/containers/${this.id}`;
  }

  private mount(wanted: ApiMount): void {
    const mount: Mount = { ...wanted, volume: wanted.Type === 'volume' ? this.volumeFor(wanted) : undefined };
    const path = hostPathOf(mount);
    mount.folder = path === undefined ? new Folder() : this.machine.files.folder(path);
    if (!mount.folder && wanted.VolumeOptions?.Subpath)
      throw new Refusal(404, `cannot access path ${path}: lstat ${path}: no such file or directory`);
    // Docker creates the mount point in the outer mount.
    const { folder, rest } = this.locate(mount.Target);
    if (this.request.isRunning && !folder?.find(rest)) folder?.makeFolder(rest);
    this.mounts.push(mount);
  }

  private volumeFor({ Source = '', VolumeOptions }: ApiMount): ApiVolume {
    const { volumes } = this.machine;
    const existing = volumes.get(Source);
    if (existing) return existing;
    const volume = volumeNamed(Source || randomName(), VolumeOptions?.DriverConfig?.Options);
    volume.Labels = { ...VolumeOptions?.Labels, ...(!Source && { 'com.docker.volume.anonymous': '' }) };
    volumes.set(volume.Name, volume);
    return volume;
  }

  /** Returns the innermost mount with a path, and the path within its folder. */
  private locate(path: string): { mount?: Mount; folder?: Folder; rest: string } {
    const mount = this.mounts.findLast(({ Target }) => `${path}/`.startsWith(`${Target}/`));
    if (!mount) return { folder: this.layer, rest: path };
    mount.folder ??= this.machine.files.folder(hostPathOf(mount) ?? '');
    return { mount, folder: mount.folder, rest: posix.relative(mount.Target, path) };
  }
}

/** Returns undefined for a tmpfs. */
function hostPathOf(mount: Mount | undefined): string | undefined {
  if (!mount?.volume) return mount?.Type === 'bind' ? mount.Source : undefined;
  const { o = '', device = '' } = mount.volume.Options ?? {};
  const subpath: unknown = mount.VolumeOptions?.Subpath;
  return posix.join(
    /\br?bind\b/.test(o) ? device : mount.volume.Mountpoint,
    typeof subpath === 'string' ? subpath : '',
  );
}
