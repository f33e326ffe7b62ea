/** Calls this computer's `tar` so that GNU tar and bsdtar, which macOS has, make the same archive. */

export interface TarCall {
  args: string[];
  env: NodeJS.ProcessEnv;
  /** For standard input. */
  input: string;
}

/**
 * Returns the call that writes an archive of these paths to standard output. The call uses no patterns, as bsdtar would
 * match a pattern such as `./dist` at any depth.
 * @param paths relative to the working directory of the call
 */
export function tarCall(paths: readonly string[], ...options: ('--gzip' | '--no-recursion')[]): TarCall {
  return {
    // Without `--no-xattrs` and COPYFILE_DISABLE, macOS would add extended attributes, which Linux refuses, and files
    // named ._*.
    args: ['-cf', '-', ...options, '--no-xattrs', '--null', '-T', '-'],
    env: { ...process.env, COPYFILE_DISABLE: '1' },
    input: listOf(paths),
  };
}

/**
 * Returns the paths as a list for `tar --null` or `xargs -0`. Each begins with `./`, so that none looks like an option.
 */
export function listOf(paths: readonly string[]): string {
  return paths.map((path) => `./${path}\0`).join('');
}
