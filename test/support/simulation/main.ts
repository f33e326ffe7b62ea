/**
 * Runs a simulation in a separate process, so that its processor time isn't counted for the measured program. The
 * argument is the number of machines. Prints a line of JSON with their addresses ({@link Announcement}), and another
 * one with statistics for each line on standard input ({@link Account}). Ends when standard input is closed.
 */
import '../../../tools/scripts-as-text';
import { createInterface } from 'node:readline';
import { Lan, type ReachableMachine } from './lan';
import { Simulation } from './simulation';

export interface Announcement {
  machines: ReachableMachine[];
  /** For logging in to all machines. */
  privateKey: string;
}

export interface Account {
  /** Number of requested changes of membership. */
  steps: number;
  violations: string[];
  /** Number of SSH connections so far. */
  connections: number;
}

function say(line: Announcement | Account): void {
  process.stdout.write(`${JSON.stringify(line)}\n`);
}

async function main(count: number): Promise<void> {
  const simulation = new Simulation();
  simulation.addMachines(count);
  const lan = await new Lan(simulation).connect();
  say({ machines: lan.machines, privateKey: lan.clientKey.private });
  const { record } = simulation;
  for await (const line of createInterface(process.stdin)) {
    if (line === '') continue;
    say({ steps: record.steps.length, violations: record.violations, connections: lan.accepted });
  }
  await lan.close();
}

void main(Number(process.argv[2]));
