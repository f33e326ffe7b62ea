/** Simulates what a restore asks of a machine. test/system/provider/backup runs the real backup program. */
import { type SimulatedMachine } from './machine';

/** Returns a command of the backup program, which gets its name as the first parameter. */
const step = (name: string, run: (machine: SimulatedMachine) => string = () => '') => ({
  name,
  matches: (_command: string, stdin: string) => /^set -- '?(\w+)/m.exec(stdin)?.[1] === name,
  run,
});

export const RESTORE_SCRIPTS = [
  {
    name: 'swarm state',
    matches: (command: string) => command.includes('.Swarm.LocalNodeState'),
    run: (machine: SimulatedMachine) => `${machine.info().Swarm.LocalNodeState}\n`,
  },
  {
    name: 'find Docker',
    matches: (command: string) => command.includes('command -v dockerd; true'),
    run: ({ installed }: SimulatedMachine) => (installed === undefined ? '' : '/usr/sbin/dockerd\n'),
  },
  step('check_disk'),
  step('snapshots', ({ snapshots }) => JSON.stringify(snapshots)),
  {
    name: 'receive_project',
    matches: (command: string) => command.includes('swarm-backup receive_project'),
    run: () => '',
  },
  step('require_no_swarm'),
  step('has_survived'),
  step('place_volume'),
  step('place_folder'),
];
