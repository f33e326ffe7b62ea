/**
 * Is a disk of the machine nearly full? If so, `followUp` runs du to name the largest folders. The fault is mild until
 * the disk is really full. The first script, usage.sh, also reads the load and the other figures that `status` shows.
 */
import { page } from '../../../command-line';
import { type DiskUsage, isNearlyFull, lacksInodes } from '../../../hosts/usage';
import usageScript from '../../../hosts/usage.sh';
import { quote } from '../../../ssh/shell';
import { sizeText } from '../../../text/sizes';
import { fullDisk } from '../../causes/node';
import { type Check, valuesOf } from '../evidence';

/** Time limit for du, which leaves time for the other scripts. If du doesn't finish, the fix tells how to run it. */
const DU_SECONDS = 2;

/** With less free space, a disk is full: a manager reserves 64 MB for each file of its Raft log, or fails to start. */
const FULL_BYTES = 64e6;

const NAMED_FOLDERS = 3;

export const space: Check = {
  question: { about: 'how full its disks are', script: usageScript },
  followUp({ answers: { usage } }) {
    if (!usage?.disk || !isNearlyFull(usage.disk)) return undefined;
    const unit = lacksInodes(usage.disk) ? '--inodes' : '--block-size=1';
    const du = `du -x --max-depth=3 ${unit} ${quote(usage.disk.path)}`;
    return `timeout ${DU_SECONDS} ${du} 2>/dev/null | sort -rn | head -n 40 | sed -u 's/^/folder=/'`;
  },
  judge({ name, answers }) {
    const disk = answers.usage?.disk;
    if (!disk || !isNearlyFull(disk)) return undefined;
    const { cause, fix } = fullDisk(name, disk);
    const largest = largestFolders(valuesOf(answers, 'folder'), disk);
    const severity = isFull(disk) ? {} : { isMild: true as const };
    if (largest.length === 0) return { cause, fix, ...severity };
    return {
      cause: `${cause}; the largest folders are ${largest.join(', ')}`,
      fix: `free some space there; for Docker’s own folder, see ${page('recovery.md#full-disk')}`,
      ...severity,
    };
  },
};

function isFull({ free, inodesUsed }: DiskUsage): boolean {
  return free < FULL_BYTES || inodesUsed === 1;
}

/**
 * Names the largest folders. If one subfolder has more than half of a folder's size, the subfolder is named instead:
 * /var/log rather than /var.
 * @param lines of du, the largest first
 * @returns nothing if du hasn't finished. The line of the top folder, which du prints last, is then missing
 */
function largestFolders(lines: readonly string[], disk: DiskUsage): string[] {
  const folders = lines.map((line) => ({ size: parseInt(line, 10), path: line.replace(/^\d+\s/, '') }));
  if (folders[0]?.path !== disk.path) return [];
  const named: typeof folders = [];
  for (const folder of folders.slice(1)) {
    const hasDominantSubfolder = folders.some(
      ({ path, size }) => path.startsWith(`${folder.path}/`) && size > folder.size / 2,
    );
    const isInNamedFolder = named.some(({ path }) => folder.path.startsWith(`${path}/`));
    if (!hasDominantSubfolder && !isInNamedFolder) named.push(folder);
  }
  const amount = (size: number): string => (lacksInodes(disk) ? `${size} files` : sizeText(size));
  return named.slice(0, NAMED_FOLDERS).map(({ path, size }) => `${path} (${amount(size)})`);
}
