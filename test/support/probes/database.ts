/** The client of ../compose/database.yaml. It counts the rows all the time, and notes each answer that lacks some. */
import { readFileSync } from 'node:fs';
import { connect } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { labKeyFile, type LabMachine } from '../lab';
import { eventually } from '../story/eventually';

export const DATABASE_STACKS = { shop: { compose: 'test/support/compose/database.yaml' } };

/** Returns the section `backup` for the database. */
export function databaseBackup({ address, hostKey }: LabMachine): object {
  const privateKey = readFileSync(labKeyFile, 'utf8');
  return {
    repository: `sftp:root@${address}:/srv/backups`,
    password: 'of a test',
    privateKey,
    hostKey,
    volumes: { shop_data: {} },
  };
}

export class Database {
  private rows = 0;
  /** Rows that were deleted on purpose, and may be missing until a restore. */
  private deleted = 0;
  private answers = 0;
  private readonly wrongAnswers = new Set<string>();
  private isStopped = false;
  private readonly watching: Promise<void>;

  /** @param host loopback address of a node, whose routing mesh finds the database wherever it runs */
  constructor(private readonly host: string) {
    this.watching = this.watch();
  }

  /** Expects all rows, now and in every answer so far. */
  async expectRows(): Promise<void> {
    await eventually(async () => {
      expect(await this.ask('LLEN orders')).toBe(this.rows);
    });
    this.deleted = 0;
    expect([...this.wrongAnswers]).toEqual([]);
  }

  /** Expects all rows, then adds 100, so that no older copy of the volume has them all. */
  async checkAndAddRows(): Promise<void> {
    await this.expectRows();
    const rows = Array.from({ length: 100 }, (_, index) => `order-${this.rows + index}`);
    expect(await this.ask(`RPUSH orders ${rows.join(' ')}`, 30_000)).toBe(this.rows + rows.length);
    this.rows += rows.length;
  }

  async deleteRow(): Promise<void> {
    this.deleted = 1;
    expect(await this.ask('LREM orders 1 order-7', 30_000)).toBe(1);
  }

  async stop(): Promise<void> {
    this.isStopped = true;
    await this.watching;
    process.stderr.write(`  the database answered ${this.answers} times; ${this.rows} rows\n`);
  }

  private async watch(): Promise<void> {
    while (!this.isStopped) {
      const { rows, deleted } = this;
      const found = await this.ask('LLEN orders');
      if (found !== undefined) this.answers++;
      if ((found ?? rows) < rows - Math.max(deleted, this.deleted)) this.wrongAnswers.add(`${found} of ${rows} rows`);
      await sleep(200);
    }
  }

  /** @returns the number that Redis answers; undefined if it doesn't */
  private ask(command: string, timeout = 2000): Promise<number | undefined> {
    return new Promise((resolve) => {
      const socket = connect({ host: this.host, port: 6379, timeout }, () => socket.write(`${command}\r\n`));
      const end = (answer?: unknown): void => {
        const [, count] = /^:(\d+)\r\n/.exec(String(answer)) ?? [];
        resolve(count === undefined ? undefined : Number(count));
        socket.destroy();
      };
      for (const event of ['data', 'error', 'timeout', 'close']) socket.on(event, end);
    });
  }
}
