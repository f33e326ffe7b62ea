/** The shell commands and texts that the jobs of GitHub and GitLab have in common. */
import { PACKAGE } from '../../../../core/command-line';
import { quote } from '../../../../core/ssh/shell';

/** A job without secrets, as for a fork, compares the two revisions. */
export function reviewScript(base: string): [string, string] {
  return [
    '[ -n "${PULUMI_CONFIG_PASSPHRASE:-}${PULUMI_ACCESS_TOKEN:-}" ] || set -- --without-state',
    `OUTPUT=review.md npx ${PACKAGE} review "$${base}" "$@"`,
  ];
}

/** Both SSH clients find the key in this file. A runner of one's own keeps the key that it has. */
export const INSTALL_KEY =
  '[ -z "${SSH_PRIVATE_KEY:-}" ] || [ -e ~/.ssh/id_ed25519 ] || ' +
  '(umask 077 && mkdir -p ~/.ssh && printenv SSH_PRIVATE_KEY >~/.ssh/id_ed25519)';

export const lines = (indent: number, texts: readonly string[]): string =>
  texts.map((text) => `${' '.repeat(indent)}${text}`).join('\n');

export const listOf = (names: readonly string[]): string => `[${names.map((name) => `'${name}'`).join(', ')}]`;

/** Without `--yes`, the job fails where `up` would ask, also in an environment with `confirm: false`. */
export const DEPLOY = `SWARM_CONFIRM=1 npx ${PACKAGE} up "$ENVIRONMENT"`;

export const AGREES_TO = 'remove or replace nodes and stacks, and to undo a newer commit';

/** The job fails if either command does, with the exit status of the first failure. */
export const NIGHTLY = [
  'failure=',
  `npx ${PACKAGE} drift "$ENVIRONMENT" || failure=$?`,
  `npx ${PACKAGE} status "$ENVIRONMENT" || failure=\${failure:-$?}`,
  'exit "${failure:-0}"',
];

/** With `--yes`, as a pull request may remove a stack, or replace its commits. */
export function previewCommand(verb: 'up' | 'down', template: string): string {
  return `npx ${PACKAGE} ${verb} "$ENVIRONMENT" --like ${quote(template)} --yes`;
}

export const COMMENT_PREVIEW = `npx ${PACKAGE} previews comment "$ENVIRONMENT"`;

export const PREVIEWS_PAGE = 'applications.md#a-preview-for-each-pull-request';

/** The swarm is the job's own, and so is its state. Only encrypted values need the project's passphrase. */
export const TRIAL = [
  'PULUMI_BACKEND_URL="file://$(pwd -P)/.state"',
  'export PULUMI_BACKEND_URL',
  '[ -n "${PULUMI_CONFIG_PASSPHRASE:-}" ] || unset PULUMI_CONFIG_PASSPHRASE',
  `trap 'npx ${PACKAGE} down "$ENVIRONMENT" --yes' EXIT`,
  `npx ${PACKAGE} up "$ENVIRONMENT"`,
  `npx ${PACKAGE} status "$ENVIRONMENT"`,
];
