/** Sorts log lines by time, with a temporary file for logs that are too long for memory. */
import { appendFileSync, closeSync, mkdtempSync, openSync, readSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import * as path from 'node:path';
import { byText } from '../../core/compose/yaml/cursor';

export interface TimedLine {
  /** In UTC with nine decimals, so that the order of the texts is the order of time. */
  time: string;
  text: string;
}

/** Characters that are sorted in memory. A log of 1 GB makes about 125 sorted runs in the temporary file. */
const RUN_SIZE = 8_000_000;
/** The merge keeps one block of each run in memory: about 30 kB. */
const BLOCKS_PER_RUN = 256;

/** A range of the temporary file, which has some lines as a JSON array. */
interface Block {
  start: number;
  bytes: number;
}

/** An external merge sort. Lines with the same time keep their order. */
export class LogSorter {
  private lines: TimedLine[] = [];
  private size = 0;
  private readonly runs: Iterator<TimedLine, undefined>[] = [];
  private file?: number;
  private fileBytes = 0;

  constructor(private readonly runSize = RUN_SIZE) {}

  add(line: TimedLine): void {
    this.lines.push(line);
    this.size += line.time.length + line.text.length;
    if (this.size >= this.runSize) this.writeRun();
  }

  /** Yields the texts of all lines, oldest first. Can be called only once. */
  *sorted(): Generator<string> {
    try {
      const heads = [...this.runs, this.lines.sort(byTime).values()].map((run) => ({ run, line: run.next().value }));
      for (;;) {
        const oldest = heads.reduce((best, head) => {
          if (!head.line) return best;
          if (!best.line) return head;
          return head.line.time < best.line.time ? head : best;
        });
        if (!oldest.line) return;
        yield oldest.line.text;
        oldest.line = oldest.run.next().value;
      }
    } finally {
      if (this.file !== undefined) closeSync(this.file);
    }
  }

  private writeRun(): void {
    this.file ??= openUnnamedFile();
    const lines = this.lines.sort(byTime);
    const linesPerBlock = Math.ceil(lines.length / BLOCKS_PER_RUN);
    const blocks: Block[] = [];
    for (let at = 0; at < lines.length; at += linesPerBlock) {
      const content = Buffer.from(JSON.stringify(lines.slice(at, at + linesPerBlock)));
      appendFileSync(this.file, content);
      blocks.push({ start: this.fileBytes, bytes: content.length });
      this.fileBytes += content.length;
    }
    this.runs.push(readRun(this.file, blocks));
    this.lines = [];
    this.size = 0;
  }
}

function byTime(one: TimedLine, other: TimedLine): number {
  return byText(one.time, other.time);
}

function* readRun(file: number, blocks: readonly Block[]): Generator<TimedLine, undefined> {
  for (const { start, bytes } of blocks) {
    const content = Buffer.alloc(bytes);
    readSync(file, content, 0, bytes, start);
    yield* JSON.parse(content.toString()) as TimedLine[];
  }
}

/** Logs may contain secrets, so the file is deleted at once. It lasts until it is closed or the process ends. */
function openUnnamedFile(): number {
  const folder = mkdtempSync(path.join(tmpdir(), 'swarm-log-'));
  try {
    return openSync(path.join(folder, 'lines'), 'w+', 0o600);
  } finally {
    rmSync(folder, { recursive: true });
  }
}
