/** A problem in the user's input. `path` is where the user wrote it, such as `nodes[1].address`. */
export interface Problem {
  path: string;
  message: string;
  /** Only for the problems that a caller tells apart. */
  code?: 'missing' | 'unknown-key' | 'wrong-type' | 'missing-env-file' | 'undecided-mount';
}
