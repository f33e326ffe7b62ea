/**
 * The shell scripts with which process.ts runs this computer's `ssh`. They are strings, not .sh files, because tools
 * load the SSH code (pool.ts) without the bundler, and so couldn't import such files.
 */

/**
 * Runs ssh, and cleans up after it. The arguments are a temporary folder, then the arguments of ssh. The script must be
 * started in a process group of its own, with a pipe from its parent as file descriptor 3. When the parent closes that
 * pipe, or dies, the script removes the folder, and kills the group: ssh, and all that ssh has started.
 */
export const SUPERVISE = `folder=$1; shift
{ read -r _ <&3; rm -rf "$folder"; kill 0; } >/dev/null 2>&1 &
SWARM_SSH_PID=$$ exec ssh "$@" 3<&-`;

/**
 * The program for SSH_ASKPASS: answers a prompt of ssh with the file `passphrase` or `password` in its own folder.
 * It only answers the ssh that SUPERVISE has started. The second ssh of a ProxyJump asks too, and gets no answer, as
 * the password is not meant for the jump host.
 */
export const ANSWER = `#!/bin/sh
[ "$PPID" = "$SWARM_SSH_PID" ] || exit 1
case $1 in
  'Enter passphrase for key '*) exec cat "\${0%/*}/passphrase" ;;
  *) exec cat "\${0%/*}/password" ;;
esac
`;
