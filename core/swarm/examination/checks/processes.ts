/**
 * Does each running task of the machine still have a live process? Docker goes on listing a container whose end it has
 * missed, or that is frozen. So this check compares Docker's list with the processes in /proc.
 */
import { commandLine } from '../../../command-line';
import { type Check, type MachineAnswers, valuesOf } from '../evidence';
import { type TaskContainer, taskName } from '../task-containers';

/**
 * Prints `alive=<container id>` for the processes that are neither stopped nor zombies; the id is in the name of their
 * cgroup. The last line, `listed=processes`, shows that the list is complete.
 */
const SCRIPT = `
files='' last=''
# shellcheck disable=SC2013 # the paths have no spaces
for file in $(grep -ls '^State:.[RSD]' /proc/[0-9]*/status); do files="$files \${file%status}cgroup"; done
# shellcheck disable=SC2013,SC2086 # nor have the ids
for id in $(grep -hsoE '[0-9a-f]{64}' $files); do
  [ "$id" = "$last" ] || echo "alive=$id"
  last=$id
done
echo listed=processes`;

export const processes: Check = {
  question: { about: 'whether its tasks run', script: SCRIPT },
  // A task may just have been starting or ending, so it is only dead if a second list lacks it too.
  followUp: ({ answers }) => (deadTasks(answers).length > 0 ? `sleep 1\n${SCRIPT}` : undefined),
  judge({ answers }, { environment }) {
    const dead = completeLists(answers) >= 2 ? deadTasks(answers) : [];
    if (!dead[0]) return undefined;
    return {
      cause: `Docker lists ${dead.map(taskName).join(', ')} as running, but the processes are frozen or gone`,
      fix: `replace the tasks: ${commandLine('restart', environment, dead[0].service)}`,
    };
  },
};

function completeLists(answers: MachineAnswers): number {
  return valuesOf(answers, 'listed').length;
}

/** Returns the tasks for which no run of the script has found a live process; none before a run is complete. */
function deadTasks(answers: MachineAnswers): TaskContainer[] {
  if (completeLists(answers) === 0) return [];
  const alive = new Set(valuesOf(answers, 'alive'));
  return answers.engine?.tasks.filter(({ id }) => !alive.has(id)) ?? [];
}
