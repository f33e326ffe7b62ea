/**
 * A set of texts, such as URNs, that the provider processes of one Pulumi run share. Each process appends its changes
 * to a temporary file of its own, and reads the files of the others.
 *
 * Pulumi starts a process for each provider resource. When an environment gets another parent or name, one process
 * creates its new resources, and a second one deletes the old resources. The second has to know what the first has
 * done.
 */
import { randomUUID } from 'node:crypto';
import * as fs from 'node:fs';
import { tmpdir } from 'node:os';
import * as path from 'node:path';
import { exists, holderFor } from '../../operations/lock/holder';

/** A line of a process's file. */
type Entry = [action: 'add' | 'delete', value: string];

/** What has been read of another process's file. */
interface OtherSet {
  values: Set<string>;
  bytesRead: number;
}

/** A set that the other provider processes of the same Pulumi process can read. */
export class SharedSet {
  private readonly values = new Set<string>();
  /** By the path of the file. */
  private readonly others = new Map<string, OtherSet>();
  private file?: { prefix: string; path: string; descriptor: number };

  constructor(private readonly name: string) {}

  /** Begins to share the set, which has to be empty still. @param engine the process id of Pulumi */
  open(engine: number): void {
    const { computer, start = '' } = holderFor(engine);
    const prefix = `pulumi-swarm-${this.name}-${computer}-${engine}-${start}-`;
    const file = path.join(tmpdir(), `${prefix}${process.pid}-${randomUUID()}`);
    this.file ??= { prefix, path: file, descriptor: fs.openSync(file, 'ax', 0o600) };
  }

  close(): void {
    if (!this.file) return;
    fs.closeSync(this.file.descriptor);
    fs.rmSync(this.file.path, { force: true });
    this.file = undefined;
  }

  add(value: string): void {
    if (!this.values.has(value)) this.write(['add', value]);
    this.values.add(value);
  }

  delete(value: string): void {
    if (this.values.delete(value)) this.write(['delete', value]);
  }

  /** The values of this process. */
  get own(): ReadonlySet<string> {
    return this.values;
  }

  /** True if any process has the value. */
  has(value: string): boolean {
    return this.values.has(value) || this.readOthers().some((values) => values.has(value));
  }

  /** Returns the values of each other process. */
  readOthers(): ReadonlySet<string>[] {
    if (!this.file) return [];
    const { prefix, path: ownFile } = this.file;
    const sets: ReadonlySet<string>[] = [];
    for (const name of fs.readdirSync(tmpdir())) {
      const file = path.join(tmpdir(), name);
      if (!name.startsWith(prefix) || file === ownFile) continue;
      // The prefix is followed by the writer's process id. The file of a killed process is ignored.
      if (exists(Number.parseInt(name.slice(prefix.length), 10))) sets.push(this.read(file));
    }
    return sets;
  }

  private write(entry: Entry): void {
    if (this.file) fs.appendFileSync(this.file.descriptor, `${JSON.stringify(entry)}\n`);
  }

  private read(file: string): ReadonlySet<string> {
    const other = this.others.get(file) ?? { values: new Set<string>(), bytesRead: 0 };
    this.others.set(file, other);
    // The text after the last line break is still being written.
    for (const line of readFrom(file, other.bytesRead).split('\n').slice(0, -1)) {
      const [action, value] = JSON.parse(line) as Entry;
      other.values[action](value);
      other.bytesRead += Buffer.byteLength(line) + 1;
    }
    return other.values;
  }
}

/** Returns the rest of a file. Ignores a file of another user, as everybody can write to the temporary folder. */
function readFrom(file: string, position: number): string {
  const stats = fs.lstatSync(file, { throwIfNoEntry: false });
  if (!stats || stats.uid !== process.getuid?.()) return '';
  const rest = Buffer.alloc(stats.size - position);
  const descriptor = fs.openSync(file, 'r');
  try {
    return rest.toString('utf8', 0, fs.readSync(descriptor, rest, { position }));
  } finally {
    fs.closeSync(descriptor);
  }
}
