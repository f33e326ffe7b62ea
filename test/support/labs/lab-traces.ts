/** Finds the processes and mounts of a running lab on this computer. */
import { readdirSync, readFileSync } from 'node:fs';

/**
 * Lists the processes of the lab in this folder, such as `machines/m1/kernel`, each with its session id, which changes
 * when it is restarted.
 */
export function labProcesses(folder: string): string[] {
  const found = readdirSync('/proc')
    .filter((name) => /^\d+$/.test(name))
    .flatMap((number) => {
      try {
        const environment = readFileSync(`/proc/${number}/environ`, 'utf8').split('\0');
        const mark = environment.find((entry) => entry.startsWith(`LAB_PROCESS=${folder}/`));
        const session = readFileSync(`/proc/${number}/stat`, 'utf8')
          .replace(/^.*\) /s, '')
          .split(' ')[3];
        return mark === undefined ? [] : [`${mark.replace(`LAB_PROCESS=${folder}/`, '')} ${session}`];
      } catch {
        return []; // it has ended after it was listed
      }
    });
  return [...new Set(found)].sort();
}

/** Lists the mounts of a lab, and the mount of `ip netns` if no namespace needs it any more. */
export function labMounts(name: string): string[] {
  const places = readFileSync('/proc/mounts', 'utf8')
    .split('\n')
    .map((line) => line.split(' ')[1] ?? '');
  return places.filter((place) => place.includes(name) || (place === '/run/netns' && readdirSync(place).length === 0));
}
