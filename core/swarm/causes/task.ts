/** What to do about the errors that swarm itself reports for a task. */

export const MISSING_PATH_FIX = 'create that path on the node, or keep the service off it by a constraint';
export const RESERVATION_FIX = 'lower deploy.resources.reservations, or add a node';
const SLOW_PULL_FIX =
  'a task is preparing while its node pulls the image: if that is large, or the node slow, raise startTimeoutSeconds of the stack';

const FIXES: readonly [RegExp, string][] = [
  [/bind source path does not exist/, MISSING_PATH_FIX],
  [/insufficient resources/, RESERVATION_FIX],
  [/max replicas per node/, 'lower the replicas, raise max_replicas_per_node, or add a node'],
  [/host-mode port already in use/, 'run at most one task with this port on each node, and update it with stop-first'],
  [/when swarm is not active/, 'restart Docker on that node, which has lost its overlay networks'],
  // It can follow a restart of Docker (moby/libnetwork issue 1765).
  [
    /error creating vxlan interface: file exists/,
    'reboot that node, on which Docker has left a network interface behind',
  ],
  [/unsupported platform/, 'push the image for the platform of these nodes too'],
  [
    /no node of the swarm matches|scheduling constraints not satisfied/,
    'if its nodes are down or drained, bring them back; otherwise correct deploy.placement or the labels of the nodes',
  ],
  [/address already in use/, 'stop the program that has this port on the node, or publish another one'],
  // Docker itself counts the port as taken. After a power cut, Docker 26 may do so until its next restart.
  [
    /port is already allocated/,
    'stop the container that has this port on the node, or publish another one; if none has it, restart Docker there',
  ],
  [
    /executable file not found|exec: .*no such file or directory/,
    'correct command or entrypoint, or add the program to the image',
  ],
];

/**
 * Returns the first fix in FIXES that matches any of the errors. Without a match, a task that was still `preparing` at
 * the time limit gets the advice for a slow pull.
 * @param overdueState the state in which a task has reached the time limit. Default: none has
 */
export function fixForErrors(errors: readonly string[], overdueState?: string): string | undefined {
  const known = FIXES.find(([pattern]) => errors.some((error) => pattern.test(error)))?.[1];
  return known ?? (overdueState === 'preparing' ? SLOW_PULL_FIX : undefined);
}

/**
 * True if an error or a line of a log says that a disk has no space or inodes left, in the words of libc, Node.js or a
 * database.
 */
export function reportsFullDisk(text: string): boolean {
  return /no space left|ENOSPC|disk (is )?full/i.test(text);
}
