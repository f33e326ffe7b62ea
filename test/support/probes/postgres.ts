/** Writes and reads rows with psql, in the running task of a PostgreSQL service on lab machines. */
import type { LabMachines } from '../story/machines';
import { eventually } from '../story/eventually';
import { labImage } from '../story';

/** The `VOLUME` of PostgreSQL 17, and the folder above it, which is the `VOLUME` of 18. */
export const DATA = '/var/lib/postgresql/data';
export const ABOVE = '/var/lib/postgresql';

/** Returns a service of a compose file. Another `release` replaces its task. */
export function postgres(more: object = {}, release = 1): object {
  const environment = { POSTGRES_PASSWORD: 'of a test', RELEASE: String(release) };
  return { image: labImage('postgres:17'), environment, ...more };
}

/** Returns a command that prints the running containers of a service on a machine. */
export const containersOf = (service: string): string =>
  `docker ps --quiet --filter label=com.docker.swarm.service.name=${service}`;

export class PostgresRows {
  private readonly written = new Map<string, string[]>();

  /** @param numbers of the machines that may run the task */
  constructor(
    private readonly machines: LabMachines,
    private readonly numbers = [1, 2],
  ) {}

  /** Expects new databases, and writes the first row of each. */
  async create(...services: string[]): Promise<void> {
    for (const service of services) {
      expect(await this.ask(service, 'CREATE TABLE orders (id serial, name text)')).toEqual([]);
      this.written.set(service, []);
    }
    await this.checkAndAdd(...services);
  }

  /** Expects all rows in the first answer of each database. */
  async check(...services: string[]): Promise<void> {
    for (const service of services) await this.expectAfter(service, '');
  }

  /** Also adds a row, so that no older copy of the files has them all. */
  async checkAndAdd(...services: string[]): Promise<void> {
    for (const service of services) {
      const rows = this.written.get(service) ?? [];
      const row = `${service} ${rows.length + 1}`;
      rows.push(row);
      await this.expectAfter(service, `INSERT INTO orders (name) VALUES ('${row}');`);
    }
  }

  /** Deletes the rows. They are still expected, as a restore has to bring them back. */
  async delete(service: string): Promise<void> {
    expect(await this.ask(service, 'DELETE FROM orders')).toEqual([]);
  }

  private async expectAfter(service: string, statement: string): Promise<void> {
    const rows = await this.ask(service, `${statement} SELECT name FROM orders ORDER BY id`);
    expect(rows).toEqual(this.written.get(service));
  }

  /** Waits until the database accepts connections, and runs the statements once. @returns the rows, or the error */
  async ask(service: string, statements: string): Promise<string[]> {
    // Over TCP, which the entrypoint's temporary server doesn't accept.
    const psql = `psql --host 127.0.0.1 --username postgres -qAt --command "${statements}"`;
    const command = `for id in $(${containersOf(service)}); do docker exec $id ${psql} 2>&1 && echo answered; done; true`;
    return eventually(async () => {
      const lines = (await Promise.all(this.numbers.map((number) => this.machines.run(number, command)))).flat();
      const hasAnswered = lines.some((line) => line === 'answered' || line.startsWith('ERROR:'));
      if (!hasAnswered) throw new Error(`${service} doesn't answer:\n${lines.join('\n')}`);
      return lines.filter((line) => line !== 'answered');
    });
  }
}
