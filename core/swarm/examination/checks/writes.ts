/** Can the machine write to the system's disk and to Docker's? */
import { commandLine } from '../../../command-line';
import { type Check, valuesOf } from '../evidence';

/**
 * Tries to create a file on each disk, and prints `unwritable=<mount point>: <error>` for a failure. Reading the list
 * of mounts isn't enough: it still says "rw" for an ext4 that has stopped after an error.
 */
const SCRIPT = `
for folder in /var/lib "$data_root"; do
  file=$folder/.pulumi-swarm-write-test
  # Only a failure pays for the process that catches the message.
  if true 2>/dev/null >"$file" || error=$({ true >"$file"; } 2>&1); then continue; fi
  echo "unwritable=$(findmnt -n -o TARGET -T "$folder" || echo "$folder"): \${error##*: }"
done
rm -f /var/lib/.pulumi-swarm-write-test "$data_root/.pulumi-swarm-write-test" 2>/dev/null`;

/** The errors that show a broken disk, and their wording in the fault. Others, such as "Permission denied", don't. */
const DISK_ERRORS = new Map([
  ['Read-only file system', 'is read-only'],
  ['Input/output error', 'fails with I/O errors'],
]);

export const writes: Check = {
  question: { about: 'whether it can write to its disks', script: SCRIPT },
  followUp: (machine) =>
    failuresIn(valuesOf(machine.answers, 'unwritable')).length > 0
      ? `dmesg --notime --level=emerg,alert,crit,err | tail -n 1 | sed 's/^/kernel=/'`
      : undefined,
  judge({ name, answers }, { environment }) {
    const failures = failuresIn(valuesOf(answers, 'unwritable'));
    if (failures.length === 0) return undefined;
    const kernel = valuesOf(answers, 'kernel').map((line) => ` (the kernel’s last error: ${line})`);
    return {
      cause: `${failures.join(' and ')}, so no write is saved and no task can start${kernel.join('')}`,
      fix: `check the disk, and reboot the machine: ${commandLine('ssh', environment, name, '--', 'systemctl reboot')}`,
      isFinal: true,
    };
  },
};

/** @param values such as `/: Read-only file system` */
function failuresIn(values: readonly string[]): string[] {
  return [...new Set(values)].flatMap((value) => {
    const [, mountPoint, error = ''] = /^(.*): (.*)$/.exec(value) ?? [];
    return DISK_ERRORS.has(error) ? `${mountPoint} ${DISK_ERRORS.get(error)}` : [];
  });
}
