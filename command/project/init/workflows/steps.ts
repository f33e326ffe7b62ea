/** The shell commands and texts that the jobs of GitHub and GitLab have in common. */
import { PACKAGE } from '../../../../core/command-line';
import { quote } from '../../../../core/ssh/shell';

/**
 * Returns the two shell lines that review a pull request. A job without secrets, as for a fork, can't open the state,
 * so `--without-state` makes it compare the two revisions.
 * @param base name of the variable with the commit to compare with
 */
export function reviewScript(base: string): [string, string] {
  return [
    '[ -n "${PULUMI_CONFIG_PASSPHRASE:-}${PULUMI_ACCESS_TOKEN:-}" ] || set -- --without-state',
    `OUTPUT=review.md npx ${PACKAGE} review "$${base}" "$@"`,
  ];
}

/**
 * Writes the secret SSH_PRIVATE_KEY to ~/.ssh/id_ed25519, where both OpenSSH and the built-in SSH client find it. A
 * self-hosted runner that has this file keeps it.
 */
export const INSTALL_KEY =
  '[ -z "${SSH_PRIVATE_KEY:-}" ] || [ -e ~/.ssh/id_ed25519 ] || ' +
  '(umask 077 && mkdir -p ~/.ssh && printenv SSH_PRIVATE_KEY >~/.ssh/id_ed25519)';

export const lines = (indent: number, texts: readonly string[]): string =>
  texts.map((text) => `${' '.repeat(indent)}${text}`).join('\n');

export const listOf = (names: readonly string[]): string => `[${names.map((name) => `'${name}'`).join(', ')}]`;

/**
 * Deploys. Unless `--yes` is appended, the job fails where `up` would ask a question. SWARM_CONFIRM makes that so even
 * in an environment with `confirm: false`.
 */
export const DEPLOY = `SWARM_CONFIRM=1 npx ${PACKAGE} up "$ENVIRONMENT"`;

/** What `--yes` allows, for the texts of the jobs that pass it. */
export const AGREES_TO = 'remove or replace nodes and stacks, and to undo a newer commit';

/** Checks for drift, and then the health. The job fails if either does, with the exit status of the first failure. */
export const NIGHTLY = [
  'failure=',
  `npx ${PACKAGE} drift "$ENVIRONMENT" || failure=$?`,
  `npx ${PACKAGE} status "$ENVIRONMENT" || failure=\${failure:-$?}`,
  'exit "${failure:-0}"',
];

/**
 * Returns the command that creates or removes the environment of a pull request, as a copy of `template`. It has
 * `--yes`, as a pull request may remove a stack, or replace its commits.
 */
export function previewCommand(verb: 'up' | 'down', template: string): string {
  return `npx ${PACKAGE} ${verb} "$ENVIRONMENT" --like ${quote(template)} --yes`;
}

export const COMMENT_PREVIEW = `npx ${PACKAGE} previews comment "$ENVIRONMENT"`;

export const PREVIEWS_PAGE = 'applications.md#a-preview-for-each-pull-request';

/**
 * Brings up a swarm of containers on the runner, checks it, and removes it. The state is a local one, as the swarm
 * belongs to this job alone. Only encrypted values need the project's passphrase.
 */
export const TRIAL = [
  'PULUMI_BACKEND_URL="file://$(pwd -P)/.state"',
  'export PULUMI_BACKEND_URL',
  '[ -n "${PULUMI_CONFIG_PASSPHRASE:-}" ] || unset PULUMI_CONFIG_PASSPHRASE',
  `trap 'npx ${PACKAGE} down "$ENVIRONMENT" --yes' EXIT`,
  `npx ${PACKAGE} up "$ENVIRONMENT"`,
  `npx ${PACKAGE} status "$ENVIRONMENT"`,
];
