/**
 * Replaces mounts of files and folders beside a compose file, such as `./uploads:/uploads`, as the nodes don't have
 * them. The stack's setting `mounts` gives each path a kind:
 * - `data` becomes a volume;
 * - `content` and `secret` are sent to the nodes, each file as a config or a secret;
 * - `source` is left out, as the image has these files too.
 */
import { posix } from 'node:path';
import { ownValue } from '../../records';
import type { MountKind } from '../../settings/values';
import type { Reading } from '../load/reading';
import type { FileObjectModel, MountModel, ServiceModel, StackModel } from '../model';
import { readMount } from '../read/mounts';
import { bySourceAndTarget, FILE_DEFAULTS } from '../read/service';
import { byText, type Cursor, sorted } from '../yaml/cursor';
import { fileIn } from '../yaml/source';
import { type FileKind, ITSELF } from './listing';

export type { MountKind };

/** What mounted paths stand for, by their paths from the folder of the first compose file, in any spelling. */
export type MountKinds = Readonly<Record<string, MountKind>>;

/** A bind mount of a service, or a volume without a name. */
export interface PathMount {
  service: string;
  /** Its source, as {@link normalPath} spells it; `service:/target` for a volume. */
  path: string;
  mount: MountModel;
  at: Cursor;
}

/** Returns the shortest spelling of a path. */
export function normalPath(path: string): string {
  return posix.join(path, '.').replace(/(?<=.)\/$/, '');
}

/**
 * Returns the key of the volume that stands for a folder with data: `folder-uploads` for `./uploads`. The prefix keeps
 * it apart from declared volumes.
 */
export function dataVolumeKey(path: string): string {
  const segments = normalPath(path).split(/[^\w.-]+/);
  return ['folder', ...segments.filter((segment) => segment !== '' && segment !== '.')].join('-');
}

export function isAnonymous({ type, source }: MountModel): boolean {
  return type === 'volume' && source === undefined;
}

/** Lists the bind mounts of all services, and their volumes without a name. */
export function pathMounts(services: Cursor): PathMount[] {
  return services.records().flatMap(([service, keys]) =>
    keys
      .at('volumes')
      .items()
      .flatMap((at): PathMount[] => {
        const mount = readMount(at);
        if (!mount || at.source.dependsOnUnknown(at.path)) return [];
        if (isAnonymous(mount)) return [{ service, path: normalPath(`${service}:${mount.target}`), mount, at }];
        if (mount.type !== 'bind' || mount.source === undefined) return [];
        const path = mount.source.startsWith('~') ? mount.source : fileIn(at.scope, mount.source);
        return [{ service, path: normalPath(path), mount, at }];
      }),
  );
}

/**
 * Lists the paths of `kinds` in the form `web:/uploads` for which the service has no mount. They can only mean
 * `VOLUME`s of its image.
 */
export function imageMounts(model: StackModel, services: Cursor, kinds: MountKinds): PathMount[] {
  return [...new Set(Object.keys(kinds).map(normalPath))].flatMap((path): PathMount[] => {
    const [, service = '', target = ''] = /^([^:/]+):(\/.+)$/.exec(path) ?? [];
    const isUnmounted = ownValue(model.services, service)?.volumes.every((mount) => mount.target !== target);
    return isUnmounted
      ? [{ service, path, mount: { type: 'volume', target, read_only: false }, at: services.at(service) }]
      : [];
  });
}

/**
 * Replaces mounts by volumes, configs and secrets, as `kinds` says. A relative path that `kinds` doesn't name must be a
 * file, and is sent to the nodes. The kind never depends on which files exist on this computer, so it is the same in
 * every checkout.
 */
export function withMounts(model: StackModel, services: Cursor, kinds: MountKinds, reading: Reading): StackModel {
  const kindOf = new Map(Object.entries(kinds).map(([path, kind]) => [normalPath(path), kind]));
  const mounts = pathMounts(services).filter(
    ({ path, mount }) => kindOf.has(path) || (mount.type === 'bind' && !path.startsWith('/')),
  );
  const imageVolumes = imageMounts(model, services, kinds).filter(({ path }) => kindOf.get(path) === 'data');
  if (mounts.length + imageVolumes.length === 0) return model;
  const stack = new ModelWithReplacements(model);
  for (const pathMount of imageVolumes) stack.addVolume(pathMount);
  for (const pathMount of mounts) {
    const kind = kindOf.get(pathMount.path);
    if (kind === 'data') stack.addVolume(pathMount);
    else if (kind !== 'source') sendToNodes(pathMount, kind, stack, reading);
  }
  checkNesting(mounts.filter(({ path, mount }) => mount.type === 'bind' && kindOf.get(path) === 'data'));
  return stack.without(mounts);
}

const KINDS_HINT =
  'say under `mounts` of the stack whether it is data (kept in a volume), content (sent to the nodes) or source (left out)';

/**
 * Replaces a mount by a config or secret for each of its files.
 * @param kind undefined if `mounts` doesn't name the path. It must then be a file
 */
function sendToNodes(
  pathMount: PathMount,
  kind: 'content' | 'secret' | undefined,
  stack: ModelWithReplacements,
  reading: Reading,
): void {
  const { path, mount, at } = pathMount;
  if (path.startsWith('~')) {
    at.report(
      `${path} is in a home folder, which differs between computers; use another path, or declare it as data under \`mounts\``,
      'undecided-mount',
    );
    return;
  }
  const listed = reading.mounted(at, path, kind !== undefined);
  if (!listed) return;
  if ('failure' in listed) {
    if (listed.kind === 'folder') at.report(`${path} is a folder; ${KINDS_HINT}`, 'undecided-mount');
    else if (listed.kind === 'missing' && kind === undefined)
      at.report(`${path}: ${listed.failure}; if it is a folder, ${KINDS_HINT}`, 'undecided-mount');
    else at.report(`${path}: ${listed.failure}`);
    return;
  }
  if (kind === undefined && !mount.read_only)
    at.warn(
      `${path} is read-only in a swarm; to accept that, add :ro, or declare it as content under \`mounts\` of the stack`,
    );
  // A folder also gets an empty tmpfs. Like a bind mount, it hides the files that the image has there.
  if (!Object.hasOwn(listed.files, ITSELF))
    stack.addMount(pathMount.service, { type: 'tmpfs', target: mount.target, read_only: true, tmpfs: { mode: 0o755 } });
  for (const [file, fileKind] of Object.entries(listed.files)) {
    const isSecret = kind === 'secret' || fileKind === 'secret';
    // An empty file has nothing to hide, and is always sent as a config; see EMPTY_FILE.
    const section = isSecret && fileKind !== 'empty' ? 'secrets' : 'configs';
    stack.addFile(pathMount.service, section, posix.join(path, file), posix.join(mount.target, file), fileKind);
  }
}

/** Reports a data folder inside another data folder. The folders share files, but their two volumes would not. */
function checkNesting(mounts: readonly PathMount[]): void {
  const paths = new Set(mounts.map(({ path }) => path));
  for (const { path, at } of mounts) {
    // For `data/db/wal`: `.`, `data` and `data/db`.
    const top = path.startsWith('/') ? '/' : '.';
    const ancestors = path.split('/').map((_, length, segments) => segments.slice(0, length).join('/') || top);
    // `.` is listed for every relative path, but doesn't contain `../data`.
    const containsPath = (folder: string): boolean => folder !== path && !(folder === '.' && path.startsWith('..'));
    const outer = ancestors.find((folder) => containsPath(folder) && paths.has(folder));
    if (outer !== undefined)
      at.report(
        `${path} is inside ${outer}, but their volumes would share nothing; declare one volume, and mount a subpath of it`,
      );
  }
}

/** Swarm refuses a config without content, but not a template that expands to nothing. */
const EMPTY_FILE = { content: '{{ "" }}', template_driver: 'golang' } as const;

/** A copy of a model that gets the replacements of mounts. */
class ModelWithReplacements {
  private readonly model: StackModel;
  /** The mounted path of each added volume, by the volume's key. */
  private readonly folders = new Map<string, string>();

  constructor(private readonly declared: StackModel) {
    this.model = structuredClone(declared);
  }

  addMount(service: string, mount: MountModel): void {
    this.model.services[service]?.volumes.push(mount);
  }

  addVolume({ service, path, mount: { target, read_only }, at }: PathMount): void {
    const key = dataVolumeKey(path);
    const isTakenByOtherPath = (this.folders.get(key) ?? path) !== path;
    if (Object.hasOwn(this.declared.volumes, key) || isTakenByOtherPath)
      at.report(
        `the volume for ${path} would have the name ${key}, which another volume has already; rename one of the two`,
      );
    this.folders.set(key, path);
    this.model.volumes[key] = { external: false, driver_opts: {}, labels: {} };
    this.addMount(service, { type: 'volume', source: key, target, read_only });
  }

  addFile(service: string, section: 'configs' | 'secrets', file: string, target: string, kind: FileKind): void {
    // The file's path is its key, with `./` before it if that key is declared already, or unsafe in an object.
    const source = Object.hasOwn(this.declared[section], file) || file === '__proto__' ? `./${file}` : file;
    const object: FileObjectModel = { external: false, ...(kind === 'empty' ? EMPTY_FILE : { file }), labels: {} };
    this.model[section][source] = object;
    const mode = kind === 'executable' ? 0o555 : FILE_DEFAULTS.mode;
    this.model.services[service]?.[section].push({ source, target, ...FILE_DEFAULTS, mode });
  }

  /** Returns the model without the mounts that were replaced or left out. */
  without(mounts: readonly PathMount[]): StackModel {
    const gone = new Set(mounts.map(({ service, mount }) => `${service} ${mount.target}`));
    for (const [name, service] of Object.entries(this.model.services)) {
      service.volumes = service.volumes.filter((mount) => {
        // A replacement has the same target, but is a named volume or a tmpfs.
        const isOriginal = mount.type === 'bind' || isAnonymous(mount);
        return !(isOriginal && gone.has(`${name} ${mount.target}`));
      });
      sortMountsAndFiles(service);
    }
    const { volumes, configs, secrets } = this.model;
    return { ...this.model, volumes: sorted(volumes), configs: sorted(configs), secrets: sorted(secrets) };
  }
}

function sortMountsAndFiles(service: ServiceModel): void {
  service.volumes.sort((one, other) => byText(one.target, other.target));
  for (const files of [service.configs, service.secrets]) files.sort(bySourceAndTarget);
}
