/** The shell code that all scripts which run apt or dnf share, and the handling of its progress messages. */
export { default as packageManagerScript } from './package-manager.sh';

/** Returns a listener for the standard error of such a script. It shows each line `waiting for …` as the status. */
export function reportWaiting(context: { status(text: string): void }): (line: string) => void {
  return (line) => {
    if (line.startsWith('waiting for ')) context.status(line);
  };
}
