/**
 * Returns a shell command that reboots or powers off a machine a second later, in the background. The command itself
 * ends at once, so its exit status still arrives over SSH.
 */
export function powerCommand(action: 'reboot' | 'poweroff'): string {
  return `nohup sh -c 'sleep 1; systemctl ${action}' >/dev/null 2>&1 </dev/null &`;
}
