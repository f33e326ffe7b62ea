/** The inputs of a Stack resource that hold its compose files, and everything else that is needed to parse those files. */
export const COMPOSE_INPUTS = [
  'compose',
  'layers',
  'files',
  'profiles',
  'variables',
  'variablesFrom',
  'envFiles',
  'envFileFormat',
  'mounts',
  'mountedFiles',
] as const;
