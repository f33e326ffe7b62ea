/**
 * Stands in for the backup program of simulated machines that share a repository. It saves what a machine's notes say
 * (core/swarm/data/backup-notes.ts), and writes the tags by which a restore finds the live copy. It never pauses a
 * container. test/system/provider/backup runs the real program.
 */
import { randomBytes } from 'node:crypto';
import { posix } from 'node:path';
import { type ApiVolume } from '../../../../core/docker/types';
import { type Snapshot } from '../../../../operations/backup/snapshots';
import { Folder } from '../data/file-tree';
import { parametersIn } from '../data/scripts';
import { volumeNamed } from '../data/volumes';
import { type SimulatedMachine } from './machine';
import { type Script } from './shell';

const NOTES = '/var/lib/pulumi-swarm/stack-volumes';
/** Files beside a volume's data: see operations/backup/program/tags.sh. */
const [MARKER, LINEAGE] = ['pulumi-swarm.live', 'pulumi-swarm.saved'];
const DAY_SECONDS = 86_400;

interface Saved extends Snapshot {
  files: Folder;
  /** Absent for a folder. */
  definition?: ApiVolume;
}

/** A place is the name of a volume, or the path of a folder. */
const isFolder = (place: string): boolean => place.startsWith('/');
const pathOf = (place: string): string => (isFolder(place) ? place : volumeNamed(place).Mountpoint);
const itemOf = (place: string): string => `${isFolder(place) ? 'folder' : 'volume'} ${place}`;
const keyOf = ({ name }: SimulatedMachine, place: string): string => `${place} on ${name}`;

export class BackupProgram {
  private readonly repository: Saved[] = [];
  private readonly results = new Map<SimulatedMachine, string>();
  /** Seconds since 1970, by {@link keyOf}. */
  private readonly lastWrites = new Map<string, number>();
  /** The copies whose last backup has found no container on them, by {@link keyOf}. */
  private readonly savedUnused = new Set<string>();

  /**
   * @param machines all that share the repository, also those that are added later
   * @param listed the names under `backup.volumes`, which are saved without a note
   */
  constructor(
    private readonly environment: string,
    private readonly machines: readonly SimulatedMachine[],
    private readonly listed: readonly string[],
  ) {}

  /** For {@link SimulatedMachine.scripts}. */
  get scripts(): Script[] {
    const command = (name: string, run: (machine: SimulatedMachine, ...words: string[]) => string): Script => ({
      name,
      matches: (_, stdin) => stdin.includes('swarm-backup') && parametersIn(stdin)[0] === name,
      run: (machine, stdin) => run(machine, ...parametersIn(stdin).slice(1)),
    });
    const place = (machine: SimulatedMachine, _restore: string, id: string, _source: string, name: string): string =>
      this.restore(machine, id, name);
    return [
      {
        name: 'start backup',
        matches: (_, stdin) => stdin.includes('systemctl start --wait swarm-backup'),
        run: (machine) => this.run(machine),
      },
      {
        name: 'state of backups',
        matches: (_, stdin) => stdin.includes('"$(systemctl is-active swarm-backup.timer)"'),
        run: (machine) => this.stateOf(machine),
      },
      { name: 'store project', matches: (line) => /swarm-backup store\b/.test(line), run: () => '' },
      command('snapshots', () => JSON.stringify(this.repository, ['id', 'time', 'hostname', 'tags', 'paths'])),
      command('fetch_volume', () => ''),
      command('fetch_folder', () => ''),
      command('place_volume', place),
      command('place_folder', place),
    ];
  }

  /** Makes a backup, as a machine's timer does. @returns the text of its result: see operations/backup/result.ts */
  run(machine: SimulatedMachine): string {
    const saved = this.selection(machine);
    for (const place of saved) this.save(machine, place);
    const missing = machine.membership?.member.isManager ? this.unsaved(machine) : [];
    const result = [
      new Date().toISOString(),
      missing.length,
      ...saved.map((place) => `${itemOf(place)}: saved in 0 s (1kB)`),
      ...missing.map((place) => `${itemOf(place)}: failed: no node has saved it`),
      '',
    ].join('\n');
    this.results.set(machine, result);
    return result;
  }

  /** Simulated files have no times, and a restore needs them to choose among copies that aren't in use. */
  noteWrite(machine: SimulatedMachine, place: string): void {
    this.lastWrites.set(keyOf(machine, place), Math.floor(Date.now() / 1000));
  }

  /** Returns the files of a machine's last backup of a volume or folder. */
  lastSaved(machine: SimulatedMachine, place: string): Folder | undefined {
    return this.repository.findLast(
      ({ hostname, tags }) => hostname === machine.hostname && tags.includes(`volume:${place}`),
    )?.files;
  }

  private stateOf(machine: SimulatedMachine): string {
    const now = Math.floor(Date.now() / 1000);
    return [now, now + DAY_SECONDS, 'active', 'idle', 'current', this.results.get(machine) ?? ''].join('\n');
  }

  /** As in operations/backup/program/selection.sh, an old copy of a volume is saved until a backup has found it unused. */
  private selection(machine: SimulatedMachine): string[] {
    const isStillSaved = (place: string): boolean =>
      !isFolder(place) && (usersOf(machine, place).length > 0 || !this.savedUnused.has(keyOf(machine, place)));
    const wanted = new Set([...this.listed, ...noted(machine, 'save'), ...noted(machine, 'old').filter(isStillSaved)]);
    return [...wanted].filter((place) => machine.files.folder(pathOf(place)));
  }

  /** Lists what a manager's notes require of the services that exist, and no running machine saves. */
  private unsaved(manager: SimulatedMachine): string[] {
    const services = [...(manager.membership?.swarm.workload.services.values() ?? [])];
    const mounted = services.flatMap(({ Spec }) => Spec.TaskTemplate.ContainerSpec?.Mounts ?? []);
    const isSaved = (place: string): boolean =>
      this.machines.some(
        (machine) =>
          machine.power === 'on' &&
          machine.files.folder(pathOf(place)) &&
          (noted(machine, 'save').includes(place) || usersOf(machine, place).length > 0) &&
          this.selection(machine).includes(place),
      );
    return noted(manager, 'require').filter(
      (place) => mounted.some(({ Source }) => Source === place) && !isSaved(place),
    );
  }

  private save(machine: SimulatedMachine, place: string): void {
    const [path, key, users] = [pathOf(place), keyOf(machine, place), usersOf(machine, place)];
    const usage = users.length > 0 ? users.map((user) => `live:${user}`) : [`written:${this.lastWrites.get(key) ?? 0}`];
    const lineage = isFolder(place) ? [] : this.lineageTags(machine, place);
    this.repository.push({
      id: randomBytes(32).toString('hex'),
      time: new Date().toISOString(),
      hostname: machine.hostname,
      tags: [this.environment, `volume:${place}`, ...usage, ...lineage],
      paths: [path],
      files: copyOf(machine.files.makeFolder(path)),
      definition: machine.volumes.get(place),
    });
    if (users.length > 0) this.savedUnused.delete(key);
    else this.savedUnused.add(key);
    if (!isFolder(place) && !lineage.includes('recreated')) machine.files.write(besideVolume(place, LINEAGE));
  }

  /** See `lineage_tags` in operations/backup/program/tags.sh. */
  private lineageTags(machine: SimulatedMachine, volume: string): string[] {
    const isMarked = machine.files.find(besideVolume(volume, MARKER)) !== undefined;
    const tags = isMarked ? ['marked'] : [];
    const live = usersOf(machine, volume).map((user) => `live:${user}`);
    const last = this.repository
      .filter((one) => one.tags.includes(`volume:${volume}`) && !one.tags.includes('recreated'))
      .findLast((one) => one.hostname === machine.hostname || one.tags.some((tag) => live.includes(tag)));
    if (!last || machine.files.find(besideVolume(volume, LINEAGE))) return tags;
    tags.push(`follows:${last.id.slice(0, 8)}`);
    if (last.tags.includes('marked') && !isMarked) tags.push('recreated');
    return tags;
  }

  /** @returns the path of the replaced files; an empty text if there were none */
  private restore(machine: SimulatedMachine, id: string, place: string): string {
    const [{ files, volumes }, path, users] = [machine, pathOf(place), usersOf(machine, place)];
    const saved = this.repository.find((one) => one.id === id);
    if (!saved) throw new Error('the backup could not be read');
    if (users.length > 0) throw new Error(`it is in use by ${users.join(' ')}\n  fix: stop that first`);
    if (saved.definition && !volumes.has(place)) volumes.setEmpty(place, saved.definition);
    const replaced = files.makeFolder(path);
    files.put(path, copyOf(saved.files));
    if (!isFolder(place)) files.write(besideVolume(place, LINEAGE));
    if (replaced.entries.size === 0) return '';
    const kept = `${path}.before-restore-${Date.now()}`;
    files.put(kept, replaced);
    return kept;
  }
}

/** Lists the volumes and folders that a machine's notes have after a keyword. */
function noted({ files }: SimulatedMachine, keyword: string): string[] {
  const notes = files.folder(NOTES) ?? new Folder();
  const lines = notes.list().flatMap((stack) => notes.read(stack)?.split('\n') ?? []);
  return lines
    .filter((line) => line.startsWith(`${keyword} `))
    .map((line) => decodeURIComponent(line.replace(/\S+ /, '')));
}

/** Lists the running containers that mount a volume or folder. Tasks are named by their slot, as in `shop_db.1`. */
function usersOf({ containersById }: SimulatedMachine, place: string): string[] {
  return [...containersById.values()]
    .filter(({ state, request }) => state === 'running' && request.mounts.some(({ Source }) => Source === place))
    .map(({ request }) => request.name.replace(/\.\w+$/, ''));
}

function besideVolume(volume: string, file: string): string {
  return posix.join(pathOf(volume), '..', file);
}

function copyOf({ entries, owner }: Folder): Folder {
  const copy = new Folder();
  copy.owner = owner;
  for (const [name, entry] of entries) copy.entries.set(name, entry instanceof Folder ? copyOf(entry) : entry);
  return copy;
}
