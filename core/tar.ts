/** Calls this computer's `tar` so that GNU tar and bsdtar, which macOS has, make the same archive. */

export interface TarCall {
  args: string[];
  env: NodeJS.ProcessEnv;
  /** For standard input. */
  input: string;
}

/**
 * Returns the call that writes an archive to standard output. There are no patterns: bsdtar matches `./dist` at any depth.
 * @param places relative to the working directory of the call
 */
export function tarCall(places: readonly string[], ...options: ('--gzip' | '--no-recursion')[]): TarCall {
  return {
    // macOS would add extended attributes, which Linux refuses, and files named ._*.
    args: ['-cf', '-', ...options, '--no-xattrs', '--null', '-T', '-'],
    env: { ...process.env, COPYFILE_DISABLE: '1' },
    input: listOf(places),
  };
}

/** Ends each path with NUL. With `./`, no program takes a name for an option. */
export function listOf(places: readonly string[]): string {
  return places.map((place) => `./${place}\0`).join('');
}
