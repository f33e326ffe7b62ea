/** Simulates what a restore asks of a machine. test/unit/provider/backup runs the real backup program. */
import { type SimulatedMachine } from './machine';

const step = (name: string, run: (machine: SimulatedMachine) => string = () => '') => ({
  name,
  matches: (command: string) => new RegExp(`\\b${name}\\b`).test(command),
  run,
});

export const RESTORE_SCRIPTS = [
  step('LocalNodeState', (machine) => `${machine.info().Swarm.LocalNodeState}\n`),
  step('snapshots', ({ snapshots }) => JSON.stringify(snapshots)),
  step('require_no_swarm'),
  step('place_volume'),
  step('place_folder'),
];
