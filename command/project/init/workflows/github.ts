/**
 * The texts of the workflows for GitHub Actions that `init --ci github` writes. Each begins with a comment that says
 * what it does.
 */
import { PACKAGE, page } from '../../../../core/command-line';
import { PREVIEW_PREFIX } from '../../templates';
import { type WorkflowSettings, canDeploy, type Stage, promotionStages, stateSecrets } from './settings';
import {
  reviewScript,
  INSTALL_KEY,
  lines,
  listOf,
  DEPLOY,
  AGREES_TO,
  NIGHTLY,
  previewCommand,
  COMMENT_PREVIEW,
  PREVIEWS_PAGE,
  TRIAL,
} from './steps';

export function gitHubFiles(settings: WorkflowSettings): Record<string, string> {
  const { onContainers = [], template } = settings;
  const stages = promotionStages(settings);
  return {
    '.github/workflows/swarm-review.yml': gitHubReview(settings),
    ...(onContainers.length > 0 && { '.github/workflows/swarm-trial.yml': gitHubTrial(settings, onContainers) }),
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

const fromSecrets = (names: readonly string[]): string[] => names.map((name) => `${name}: \${{ secrets.${name} }}`);

/** Returns a job's working directory and first steps: checkout, Node.js and `npm ci`. */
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

/**
 * Returns the end of a job that connects to the machines: its runner, the set-up, the SSH key, and the step that runs
 * `script`.
 * @param variables lines for `env` of that step
 */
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

/**
 * Returns the body of a job that runs `up`.
 * @param environment the environment's name, or an expression of GitHub Actions that gives it
 */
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
  // GitHub requires the id of a job to begin with a letter, and to have no dots.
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
