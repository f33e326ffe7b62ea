/** The shell scripts around ssh. They are no files of their own, as tools load the pool of connections unbundled. */

/**
 * Runs ssh in a process group of its own; the arguments are a folder, then those of ssh. File descriptor 3 closes when the
 * parent is done with it, or has ended in whatever way. Then the folder is removed, and ssh ends with all that it has started.
 */
export const SUPERVISE = `folder=$1; shift
{ read -r _ <&3; rm -rf "$folder"; kill 0; } >/dev/null 2>&1 &
SWARM_SSH_PID=$$ exec ssh "$@" 3<&-`;

/**
 * Answers a question of ssh from the files beside it. The ssh of a ProxyJump asks here too, and gets no answer: the password
 * is not meant for the jump host.
 */
export const ANSWER = `#!/bin/sh
[ "$PPID" = "$SWARM_SSH_PID" ] || exit 1
case $1 in
  'Enter passphrase for key '*) exec cat "\${0%/*}/passphrase" ;;
  *) exec cat "\${0%/*}/password" ;;
esac
`;
