/** What all scripts share that run a package manager. */
export { default as packageManagerScript } from './package-manager.sh';

/** Returns a listener for the standard error of such a script, which reports what the script waits for. */
export function reportWaiting(context: { status(text: string): void }): (line: string) => void {
  return (line) => {
    if (line.startsWith('waiting for ')) context.status(line);
  };
}
