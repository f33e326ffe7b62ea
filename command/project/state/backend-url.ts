/** Checks the backend that a user names for a shared state, as in `init --state` and `state move`. */
import { usageError } from '../../../core/errors';

const PULUMI_CLOUD = 'https://api.pulumi.com';

export const BACKEND_HELP = 'a bucket (s3://…, gs://…, azblob://…), or cloud for Pulumi Cloud';

/**
 * Returns the URL for Pulumi.yaml.
 * @throws Failure (`usage`), without quoting the text, which may contain a password
 */
export function backendUrl(text: string): string {
  if (text === 'cloud') return PULUMI_CLOUD;
  if (!/^(s3|gs|azblob|postgres|file|https?):\/\/\S/.test(text)) {
    throw usageError('that URL is not a supported backend for the state', `name ${BACKEND_HELP}`);
  }
  if (/^\w+:\/\/[^/?]*:[^/?]*@|[?&]password=/.test(text)) {
    throw usageError(
      'the URL contains a password, which would be committed with Pulumi.yaml',
      "leave it out, and set it in the backend's own variables",
    );
  }
  return text;
}

export function isPulumiCloud(url: string): boolean {
  return /^https?:/.test(url);
}

/** Returns what each member of a team needs for this backend. */
export function backendNeeds(url: string, hasPassphrase: boolean): string {
  const login = isPulumiCloud(url)
    ? 'a login to Pulumi Cloud (PULUMI_ACCESS_TOKEN, or pulumi login)'
    : "the backend's credentials (for S3: AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY)";
  const passphrase = '\n  and the file .state/passphrase; keep it in a password manager, not in git';
  return `Everybody who works on the swarm needs\n  ${login}${hasPassphrase ? passphrase : ''}`;
}
