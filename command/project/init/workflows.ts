/** Creates the files for GitHub Actions and GitLab CI that `init --ci` writes (docs/teams.md). */
import { PACKAGE, page } from '../../../core/command-line';
import { quote } from '../../../core/ssh/shell';
import { PREVIEW_PREFIX } from '../templates';

export const CI_SYSTEMS = ['github', 'gitlab'] as const;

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
  /** The value of `build.from`, by the environments that have one. Default: none. */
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

/** Returns the contents of the files, by their path in the repository. */
export function workflowFiles(system: (typeof CI_SYSTEMS)[number], settings: WorkflowSettings): Record<string, string> {
  const { onContainers = [], template } = settings;
  const hasTrial = onContainers.length > 0;
  const stages = canDeploy(settings) ? promotionStages(settings) : [];
  if (system === 'gitlab') {
    const trial = hasTrial ? gitLabTrial(onContainers) : '';
    const previews = template === undefined ? '' : gitLabPreviews(template);
    return { '.gitlab-ci.yml': gitLabJobs(settings) + stages.map(gitLabPromotion).join('') + trial + previews };
  }
  return {
    '.github/workflows/swarm-review.yml': gitHubReview(settings),
    ...(hasTrial && { '.github/workflows/swarm-trial.yml': gitHubTrial(settings, onContainers) }),
    ...(template !== undefined && {
      '.github/workflows/swarm-preview.yml': gitHubPreview(settings, template),
      '.github/workflows/swarm-preview-cleanup.yml': gitHubPreviewCleanup(settings, template),
    }),
    ...(stages.length > 0 && { '.github/workflows/swarm-promote.yml': gitHubPromotion(settings, stages) }),
    ...(canDeploy(settings) && {
      '.github/workflows/swarm-deploy.yml': gitHubDeploy(settings),
      '.github/workflows/swarm-drift.yml': gitHubDrift(settings),
    }),
  };
}

export function canDeploy({ backend, environments }: WorkflowSettings): boolean {
  return backend !== undefined && environments.length > 0;
}

/** An environment on the way from a commit to production. */
interface Stage {
  environment: string;
  /** Undefined for the environment that builds. */
  after?: string;
}

/** Lists the environments that take images from another one or give it theirs, if jobs can reach both. */
function promotionStages({ environments, origins = {} }: WorkflowSettings): Stage[] {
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

/** A job without secrets, as for a fork, compares the two revisions. */
function reviewScript(base: string): [string, string] {
  return [
    '[ -n "${PULUMI_CONFIG_PASSPHRASE:-}${PULUMI_ACCESS_TOKEN:-}" ] || set -- --without-state',
    `OUTPUT=review.md npx ${PACKAGE} review "$${base}" "$@"`,
  ];
}

/** Both SSH clients find the key in this file. A runner of one's own keeps the key that it has. */
const INSTALL_KEY =
  '[ -z "${SSH_PRIVATE_KEY:-}" ] || [ -e ~/.ssh/id_ed25519 ] || ' +
  '(umask 077 && mkdir -p ~/.ssh && printenv SSH_PRIVATE_KEY >~/.ssh/id_ed25519)';

const lines = (indent: number, texts: readonly string[]): string =>
  texts.map((text) => `${' '.repeat(indent)}${text}`).join('\n');

const listOf = (names: readonly string[]): string => `[${names.map((name) => `'${name}'`).join(', ')}]`;

const fromSecrets = (names: readonly string[]): string[] => names.map((name) => `${name}: \${{ secrets.${name} }}`);

function gitHubSetUp({ folder }: WorkflowSettings): string {
  return `    defaults:
      run:
        working-directory: ${JSON.stringify(folder)}
    steps:
      - uses: actions/checkout@08c6903cd8c0fde910a37f88322edcfb5dd907a8 # v5.0.0
        with:
          fetch-depth: 0
          persist-credentials: false
      - uses: actions/setup-node@820762786026740c76f36085b0efc47a31fe5020 # v7.0.0
        with:
          node-version: 26
      - run: npm ci`;
}

function gitHubReview(settings: WorkflowSettings): string {
  return `# Comments on each pull request what it changes in the swarm: ${page('teams.md#pull-requests-and-ci')}
name: swarm review
on: pull_request

permissions:
  contents: read
  pull-requests: write

concurrency:
  group: swarm-review-\${{ github.event.pull_request.number }}
  cancel-in-progress: true

jobs:
  review:
    runs-on: ubuntu-latest
    timeout-minutes: 30
${gitHubSetUp(settings)}
      - name: Review
        env:
${lines(10, ['BASE: ${{ github.event.pull_request.base.sha }}', ...fromSecrets(stateSecrets(settings))])}
        run: |
${lines(10, reviewScript('BASE'))}
      - name: Show it in the summary
        if: \${{ !cancelled() }}
        run: cat review.md >>"$GITHUB_STEP_SUMMARY"
      - name: Comment
        # The token of a fork's pull request may not write.
        if: \${{ !cancelled() && github.event.pull_request.head.repo.full_name == github.repository }}
        env:
          GITHUB_TOKEN: \${{ github.token }}
          PULL_REQUEST: \${{ github.event.pull_request.number }}
        run: npx ${PACKAGE} comment review.md
`;
}

/** Returns the rest of a job that connects to the machines. */
function gitHubConnected(settings: WorkflowSettings, variables: readonly string[], script: readonly string[]): string {
  return `    # For machines in a private network, set this variable of the repository to the label of a runner there.
    runs-on: \${{ vars.SWARM_RUNNER || 'ubuntu-latest' }}
${gitHubSetUp(settings)}
      - name: Install the SSH key
        env:
${lines(10, fromSecrets(['SSH_PRIVATE_KEY']))}
        run: |
          ${INSTALL_KEY}
      - env:
${lines(10, [...variables, ...fromSecrets(stateSecrets(settings))])}
        run: ${script.length === 1 ? script.join('') : `|\n${lines(10, script)}`}
`;
}

/** Without `--yes`, the job fails where `up` would ask, also in an environment with `confirm: false`. */
const DEPLOY = `SWARM_CONFIRM=1 npx ${PACKAGE} up "$ENVIRONMENT"`;

const AGREES_TO = 'remove or replace nodes and stacks, and to undo a newer commit';

/** @param environment its name, or an expression */
function gitHubDeployJob(settings: WorkflowSettings, environment: string): string {
  const variables = [`ENVIRONMENT: ${environment}`, 'AGREE: ${{ inputs.agree }}'];
  return `    # Reviewers of the GitHub environment with this name have to approve the run.
    environment: ${environment}
    # A running job is never cancelled, as it may be changing managers.
    concurrency: swarm-${environment}
${gitHubConnected(settings, variables, ['[ "$AGREE" != true ] || set -- --yes', `${DEPLOY} "$@"`])}`;
}

const GITHUB_AGREE = `      agree:
        description: '--yes: agree to ${AGREES_TO}'
        type: boolean
        default: false`;

function gitHubDeploy(settings: WorkflowSettings): string {
  return `# Deploys an environment when somebody starts this workflow: ${page('teams.md#pull-requests-and-ci')}
name: swarm deploy
on:
  workflow_dispatch:
    inputs:
      environment:
        type: choice
        options: ${listOf(settings.environments)}
${GITHUB_AGREE}

permissions:
  contents: read

jobs:
  deploy:
${gitHubDeployJob(settings, '${{ inputs.environment }}')}`;
}

function gitHubPromotion(settings: WorkflowSettings, stages: readonly Stage[]): string {
  // The id of a job begins with a letter, and has no dots.
  const idOf = (environment: string): string => `deploy-${environment.replaceAll('.', '_')}`;
  const jobs = stages.map(({ environment, after }) => {
    const needs = after === undefined ? '' : `    needs: ${idOf(after)}\n`;
    return `  ${idOf(environment)}:\n${needs}${gitHubDeployJob(settings, environment)}`;
  });
  return `# Brings a commit to production when somebody starts this workflow: ${page('teams.md#from-a-commit-to-production')}
name: swarm promote
on:
  workflow_dispatch:
    inputs:
${GITHUB_AGREE}

permissions:
  contents: read

jobs:
${jobs.join('\n')}`;
}

/** The job fails if either command does, with the exit status of the first failure. */
const NIGHTLY = [
  'failure=',
  `npx ${PACKAGE} drift "$ENVIRONMENT" || failure=$?`,
  `npx ${PACKAGE} status "$ENVIRONMENT" || failure=\${failure:-$?}`,
  'exit "${failure:-0}"',
];

function gitHubDrift(settings: WorkflowSettings): string {
  const variables = ['ENVIRONMENT: ${{ matrix.environment }}', 'GITHUB_TOKEN: ${{ github.token }}'];
  return `# Every night, reports manual changes in one issue, and fails if an environment is not healthy:
# ${page('teams.md#pull-requests-and-ci')}
name: swarm drift
on:
  schedule:
    - cron: '17 3 * * *'
  workflow_dispatch:

permissions:
  contents: read
  issues: write

jobs:
  drift:
    strategy:
      fail-fast: false
      matrix:
        environment: ${listOf(settings.environments)}
    concurrency: swarm-\${{ matrix.environment }}
    timeout-minutes: 30
${gitHubConnected(settings, variables, NIGHTLY)}`;
}

/** With `--yes`, as a pull request may remove a stack, or replace its commits. */
function previewCommand(verb: 'up' | 'down', template: string): string {
  return `npx ${PACKAGE} ${verb} "$ENVIRONMENT" --like ${quote(template)} --yes`;
}

const COMMENT_PREVIEW = `npx ${PACKAGE} previews comment "$ENVIRONMENT"`;

const PREVIEWS_PAGE = 'applications.md#a-preview-for-each-pull-request';

function gitHubPreview(settings: WorkflowSettings, template: string): string {
  const number = '${{ github.event.pull_request.number }}';
  const environment = `ENVIRONMENT: ${PREVIEW_PREFIX}${number}`;
  const script = [
    'if [ "$ACTION" = closed ]; then',
    `  ${previewCommand('down', template)}`,
    'else',
    `  ${previewCommand('up', template)}`,
    'fi',
  ];
  const forComment = [environment, 'GITHUB_TOKEN: ${{ github.token }}', `PULL_REQUEST: ${number}`];
  return `# Gives each pull request an environment until it is closed: ${page(PREVIEWS_PAGE)}
name: swarm preview
on:
  pull_request:
    types: [opened, reopened, synchronize, closed]

permissions:
  contents: read
  pull-requests: write

jobs:
  preview:
    # The pull requests of forks and of Dependabot get no secrets.
    if: >-
      github.event.pull_request.head.repo.full_name == github.repository &&
      github.event.pull_request.user.login != 'dependabot[bot]'
    # A run waits for the one before it, which is never cancelled.
    concurrency: swarm-${PREVIEW_PREFIX}${number}
${gitHubConnected(settings, [environment, 'ACTION: ${{ github.event.action }}'], script)}      - name: Comment
        if: github.event.action != 'closed'
        env:
${lines(10, [...forComment, ...fromSecrets(stateSecrets(settings))])}
        run: ${COMMENT_PREVIEW}
`;
}

function gitHubPreviewCleanup(settings: WorkflowSettings, template: string): string {
  return `# Every night, removes the previews of closed pull requests, as events get lost: ${page(PREVIEWS_PAGE)}
name: swarm preview cleanup
on:
  schedule:
    - cron: '43 3 * * *'
  workflow_dispatch:

permissions:
  contents: read
  pull-requests: read

jobs:
  find:
    runs-on: \${{ vars.SWARM_RUNNER || 'ubuntu-latest' }}
    timeout-minutes: 30
    outputs:
      closed: \${{ steps.list.outputs.closed }}
${gitHubSetUp(settings)}
      - id: list
        env:
${lines(10, ['GITHUB_TOKEN: ${{ github.token }}', ...fromSecrets(stateSecrets(settings))])}
        run: |
          closed=$(npx ${PACKAGE} previews closed --json)
          echo "closed=$closed" >>"$GITHUB_OUTPUT"

  remove:
    needs: find
    if: needs.find.outputs.closed != '[]'
    strategy:
      fail-fast: false
      # Each removal needs the swarm's lock.
      max-parallel: 1
      matrix:
        environment: \${{ fromJSON(needs.find.outputs.closed) }}
    concurrency: swarm-\${{ matrix.environment }}
${gitHubConnected(settings, ['ENVIRONMENT: ${{ matrix.environment }}'], [previewCommand('down', template)])}`;
}

/** GitLab starts the job that `on_stop` names when the merge request is merged or closed. */
function gitLabPreviews(template: string): string {
  const environment = `${PREVIEW_PREFIX}$CI_MERGE_REQUEST_IID`;
  const inOwnMergeRequest =
    '$CI_PIPELINE_SOURCE == "merge_request_event" && $CI_MERGE_REQUEST_SOURCE_PROJECT_ID == $CI_MERGE_REQUEST_PROJECT_ID';
  const cleanup = [
    `closed=$(npx ${PACKAGE} previews closed)`,
    'failure=0',
    'for ENVIRONMENT in $closed; do',
    `  ${previewCommand('down', template)} || failure=$?`,
    'done',
    'exit "$failure"',
  ];
  return `
# Gives each merge request an environment until it is closed, unless it comes from a fork: ${page(PREVIEWS_PAGE)}
.swarm preview:
  extends: .swarm
  stage: deploy
  variables:
    ENVIRONMENT: ${environment}
  resource_group: swarm-${environment}

swarm preview:
  extends: .swarm preview
  rules:
    - if: ${inOwnMergeRequest}
  environment:
    name: preview/${environment}
    on_stop: swarm remove preview
  script:
    - |
${lines(6, [INSTALL_KEY, previewCommand('up', template), COMMENT_PREVIEW])}

swarm remove preview:
  extends: .swarm preview
  rules:
    - if: ${inOwnMergeRequest}
      when: manual
      allow_failure: true
  environment:
    name: preview/${environment}
    action: stop
  script:
    - |
${lines(6, [INSTALL_KEY, previewCommand('down', template)])}

# Runs in a scheduled pipeline. Removes the previews of closed merge requests, as events get lost.
swarm preview cleanup:
  extends: .swarm
  rules:
    - if: $CI_PIPELINE_SOURCE == "schedule"
  script:
    - |
${lines(6, [INSTALL_KEY, ...cleanup])}
`;
}

/** The swarm is the job's own, and so is its state. Only encrypted values need the project's passphrase. */
const TRIAL = [
  'PULUMI_BACKEND_URL="file://$(pwd -P)/.state"',
  'export PULUMI_BACKEND_URL',
  '[ -n "${PULUMI_CONFIG_PASSPHRASE:-}" ] || unset PULUMI_CONFIG_PASSPHRASE',
  `trap 'npx ${PACKAGE} down "$ENVIRONMENT" --yes' EXIT`,
  `npx ${PACKAGE} up "$ENVIRONMENT"`,
  `npx ${PACKAGE} status "$ENVIRONMENT"`,
];

function gitHubTrial(settings: WorkflowSettings, environments: readonly string[]): string {
  return `# Tries each pull request on a swarm of containers, and removes it: ${page('containers.md#in-ci')}
name: swarm trial
on: pull_request

permissions:
  contents: read

jobs:
  trial:
    strategy:
      matrix:
        environment: ${listOf(environments)}
    runs-on: ubuntu-latest
    timeout-minutes: 30
${gitHubSetUp(settings)}
      - env:
${lines(10, ['ENVIRONMENT: ${{ matrix.environment }}', ...fromSecrets(['PULUMI_CONFIG_PASSPHRASE'])])}
        run: |
${lines(10, TRIAL)}
`;
}

function gitLabTrial(environments: readonly string[]): string {
  return `
# Tries each merge request on a swarm of containers, and removes it: ${page('containers.md#in-ci')}
# Set the variable SWARM_DOCKER_RUNNER to the tag of a shell runner with Docker and Node.js.
swarm trial:
  extends: .swarm
  rules:
    - if: $CI_PIPELINE_SOURCE == "merge_request_event" && $SWARM_DOCKER_RUNNER
  tags: [$SWARM_DOCKER_RUNNER]
  parallel:
    matrix:
      - ENVIRONMENT: ${listOf(environments)}
  # Two jobs would need the same ports.
  resource_group: swarm-trial
  script:
    - |
${lines(6, TRIAL)}
`;
}

const ON_DEFAULT_BRANCH = '$CI_PIPELINE_SOURCE == "push" && $CI_COMMIT_BRANCH == $CI_DEFAULT_BRANCH';

/** The first job is manual, and must not be allowed to fail: the next one would start after its failure too. */
function gitLabPromotion({ environment, after }: Stage): string {
  const start =
    after === undefined
      ? ['    when: manual', '    allow_failure: false', 'needs: []']
      : [`needs: ${listOf([`swarm promote ${after}`])}`];
  return `
# Brings a commit to production: ${page('teams.md#from-a-commit-to-production')}
swarm promote ${environment}:
  extends: .swarm
  stage: deploy
  rules:
    - if: ${ON_DEFAULT_BRANCH}
${lines(2, start)}
  variables:
    ENVIRONMENT: '${environment}'
  resource_group: swarm-$ENVIRONMENT
  environment: $ENVIRONMENT
  script:
    - |
${lines(6, [INSTALL_KEY, DEPLOY])}
`;
}

/** An exit status that no command of the job has. */
const NO_COMMENT = 78;

/** The comment is not in `after_script`, whose failures GitLab ignores. */
function gitLabReviewScript(): string[] {
  const [chooseState, review] = reviewScript('CI_MERGE_REQUEST_DIFF_BASE_SHA');
  const missing = `[ "$status" != 0 ] || status=${NO_COMMENT}`;
  return [
    chooseState,
    `[ $# = 0 ] || echo 'This job has no secret for a shared state, so it compares the two revisions.'`,
    'status=0',
    `${review} || status=$?`,
    'cat review.md',
    'if [ -n "${GITLAB_TOKEN:-}" ]; then',
    `  npx ${PACKAGE} comment review.md || ${missing}`,
    'elif [ "$CI_MERGE_REQUEST_SOURCE_PROJECT_ID" = "$CI_MERGE_REQUEST_PROJECT_ID" ]; then',
    `  echo 'No comment: add the CI/CD variable GITLAB_TOKEN, without "Protect variable".'`,
    `  ${missing}`,
    'fi',
    'exit "$status"',
  ];
}

function gitLabJobs(settings: WorkflowSettings): string {
  const script = (texts: readonly string[]): string => `    - |\n${lines(6, texts)}`;
  const review = `# Comments on each merge request what it changes in the swarm: ${page('teams.md#pull-requests-and-ci')}
.swarm:
  image: node:26
  variables:
    GIT_DEPTH: '0'
    PROJECT_FOLDER: ${JSON.stringify(settings.folder)}
  before_script:
    - cd "$PROJECT_FOLDER"
    - npm ci

swarm review:
  extends: .swarm
  rules:
    - if: $CI_PIPELINE_SOURCE == "merge_request_event"
  interruptible: true
  script:
${script(gitLabReviewScript())}
  # The job ends with a warning if only the comment is missing.
  allow_failure:
    exit_codes: ${NO_COMMENT}
`;
  if (!canDeploy(settings)) return review;
  return `${review}
# For machines in a private network, add the tag of a runner there.
.swarm machines:
  extends: .swarm
  parallel:
    matrix:
      - ENVIRONMENT: ${listOf(settings.environments)}
  # A running job is never cancelled, as it may be changing managers.
  resource_group: swarm-$ENVIRONMENT

swarm deploy:
  extends: .swarm machines
  stage: deploy
  rules:
    - if: ${ON_DEFAULT_BRANCH}
      when: manual
      allow_failure: true
  environment: $ENVIRONMENT
  script:
${script([INSTALL_KEY, DEPLOY])}

# Whoever starts this job agrees to ${AGREES_TO}.
swarm deploy --yes:
  extends: swarm deploy
  script:
${script([INSTALL_KEY, `${DEPLOY} --yes`])}

# Runs in a scheduled pipeline. Reports manual changes in one issue, and fails if an environment is not healthy.
swarm drift:
  extends: .swarm machines
  rules:
    - if: $CI_PIPELINE_SOURCE == "schedule"
  script:
${script([INSTALL_KEY, ...NIGHTLY])}
`;
}
