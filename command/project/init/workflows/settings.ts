/** What `init --ci` knows about a project when it writes the workflows, and the rules that GitHub and GitLab share. */

export interface WorkflowSettings {
  /** Path of the project in its repository; `.` at the top. */
  folder: string;
  /** URL of the shared state. Without one, a job can review changes, but neither deploy them nor find drift. */
  backend?: string;
  /** Environments whose machines a job can reach. */
  environments: readonly string[];
  /** True if an environment has machines on AWS. */
  usesAws: boolean;
  /** Environments on containers, which a job brings up for each pull request. Default: none. */
  onContainers?: readonly string[];
  /** For each environment with `build.from`, the environment that it takes its images from. Default: none. */
  origins?: Readonly<Record<string, string>>;
  /** The temporary environment of which each pull request gets a copy. It needs `backend`. Default: no previews. */
  template?: string;
}

const AWS = ['AWS_ACCESS_KEY_ID', 'AWS_SECRET_ACCESS_KEY'];

/** Variables from which Pulumi takes the login to a backend, by the scheme of its URL. */
const LOGINS: Readonly<Record<string, readonly string[]>> = {
  s3: AWS,
  gs: ['GOOGLE_CREDENTIALS'],
  azblob: ['AZURE_STORAGE_ACCOUNT', 'AZURE_STORAGE_KEY'],
  postgres: ['PGPASSWORD'],
  http: ['PULUMI_ACCESS_TOKEN'],
  https: ['PULUMI_ACCESS_TOKEN'],
};

export function canDeploy({ backend, environments }: WorkflowSettings): boolean {
  return backend !== undefined && environments.length > 0;
}

/** An environment on the way from a commit to production. */
export interface Stage {
  environment: string;
  /** The environment that is deployed first, and whose images this one takes. Undefined for one that builds. */
  after?: string;
}

/**
 * Lists the environments that `build.from` links, with those that build first: staging, then production after staging.
 * A link only counts if jobs can reach both environments.
 */
export function promotionStages(settings: WorkflowSettings): Stage[] {
  if (!canDeploy(settings)) return [];
  const { environments, origins = {} } = settings;
  const links = Object.entries(origins).filter((pair) => pair.every((name) => environments.includes(name)));
  const linked = environments.filter((name) => links.flat().includes(name));
  const stages = linked.map((environment) => ({ environment, after: new Map(links).get(environment) }));
  return stages.sort((one, other) => Number(one.after !== undefined) - Number(other.after !== undefined));
}

/** Lists the secrets with which a job opens the state. */
export function stateSecrets({ backend, usesAws }: WorkflowSettings): string[] {
  if (backend === undefined) return [];
  const login = LOGINS[backend.split(':')[0] ?? ''] ?? [];
  return [...new Set(['PULUMI_CONFIG_PASSPHRASE', ...login, ...(usesAws ? AWS : [])])];
}
