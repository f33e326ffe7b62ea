/** Follows the events of a Pulumi operation, which it writes to a file as one line of JSON each. */
import { closeSync, fstatSync, mkdtempSync, openSync, readSync, rmSync } from 'node:fs';
import * as path from 'node:path';
import { StringDecoder } from 'node:string_decoder';
import type { EngineEvent } from '@pulumi/pulumi/automation';

export type EventListener = (event: EngineEvent) => void;

const READ_INTERVAL_MS = 100;

/** Create it before Pulumi starts, pass `args` and `variables` to Pulumi, and call `close` when Pulumi has ended. */
export class EventLog {
  /** Pulumi only has the option `--event-log` with this variable. */
  static readonly variables = { PULUMI_DEBUG_COMMANDS: 'true' };
  /** Options for Pulumi. */
  readonly args: string[];
  private readonly folder: string;
  private readonly descriptor: number;
  private readonly timer = setInterval(this.read.bind(this), READ_INTERVAL_MS).unref();
  private readonly decoder = new StringDecoder('utf8');
  private readonly buffer = Buffer.alloc(2 ** 16);
  private position = 0;
  /** The beginning of a line that Pulumi hasn't finished yet. */
  private unfinishedLine = '';

  /**
   * @param parent where to create the file's folder, which only this user can read
   * @param chosen the file of the user's own `--event-log`, which is used instead and not removed
   */
  constructor(
    private readonly onEvent: EventListener,
    parent: string,
    chosen?: string,
  ) {
    this.folder = mkdtempSync(path.join(parent, 'events-'));
    const file = chosen ?? path.join(this.folder, 'events.json');
    this.descriptor = openSync(file, 'w+');
    this.args = ['--event-log', file];
  }

  /** Reads the remaining events, and removes the file. */
  close(): void {
    clearInterval(this.timer);
    try {
      this.read();
    } finally {
      closeSync(this.descriptor);
      rmSync(this.folder, { recursive: true });
    }
  }

  private read(): void {
    // Pulumi empties the file between a preview and its operation.
    if (fstatSync(this.descriptor).size < this.position) [this.position, this.unfinishedLine] = [0, ''];
    for (let length; (length = readSync(this.descriptor, this.buffer, { position: this.position })) > 0;) {
      this.position += length;
      const lines = (this.unfinishedLine + this.decoder.write(this.buffer.subarray(0, length))).split('\n');
      this.unfinishedLine = lines.pop() ?? '';
      for (const event of lines.flatMap(eventIn)) this.onEvent(event);
    }
  }
}

/**
 * Parses a line. A broken line gives no event: it is read if the file was emptied and filled again between two reads.
 */
function eventIn(line: string): EngineEvent[] {
  try {
    return [JSON.parse(line) as EngineEvent];
  } catch {
    return [];
  }
}
