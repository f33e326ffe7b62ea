/** The text of the .gitlab-ci.yml that `init --ci gitlab` writes. The comments in that text say what the jobs do. */
import { PACKAGE, page } from '../../../../core/command-line';
import { PREVIEW_PREFIX } from '../../templates';
import { type WorkflowSettings, canDeploy, type Stage, promotionStages } from './settings';
import {
  reviewScript,
  INSTALL_KEY,
  NIGHTLY,
  lines,
  listOf,
  DEPLOY,
  AGREES_TO,
  previewCommand,
  COMMENT_PREVIEW,
  PREVIEWS_PAGE,
  TRIAL,
} from './steps';

export function gitLabFiles(settings: WorkflowSettings): Record<string, string> {
  const { onContainers = [], template } = settings;
  const promotion = promotionStages(settings).map(gitLabPromotion).join('');
  const trial = onContainers.length > 0 ? gitLabTrial(onContainers) : '';
  const previews = template === undefined ? '' : gitLabPreviews(template);
  return { '.gitlab-ci.yml': gitLabJobs(settings) + promotion + trial + previews };
}

/**
 * Returns the jobs that create and remove an environment for each merge request. GitLab starts the job that `on_stop`
 * names when the merge request is merged or closed.
 */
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

/**
 * Returns the job that deploys one environment on the way to production. The first job is started by hand, and each
 * further one follows the job before it. The first sets `allow_failure: false`: otherwise the next job would start
 * after its failure too.
 */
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

/**
 * The exit status of a review that has passed, but couldn't post its comment. No command of the job has this status.
 */
const NO_COMMENT = 78;

/**
 * Returns the script that reviews a merge request and posts the result as a comment. Posting isn't done in
 * `after_script`, whose failures GitLab ignores.
 */
function gitLabReviewScript(): string[] {
  const [chooseState, review] = reviewScript('CI_MERGE_REQUEST_DIFF_BASE_SHA');
  const noteMissingComment = `[ "$status" != 0 ] || status=${NO_COMMENT}`;
  return [
    chooseState,
    `[ $# = 0 ] || echo 'This job has no secret for a shared state, so it compares the two revisions.'`,
    'status=0',
    `${review} || status=$?`,
    'cat review.md',
    'if [ -n "${GITLAB_TOKEN:-}" ]; then',
    `  npx ${PACKAGE} comment review.md || ${noteMissingComment}`,
    'elif [ "$CI_MERGE_REQUEST_SOURCE_PROJECT_ID" = "$CI_MERGE_REQUEST_PROJECT_ID" ]; then',
    `  echo 'No comment: add the CI/CD variable GITLAB_TOKEN, without "Protect variable".'`,
    `  ${noteMissingComment}`,
    'fi',
    'exit "$status"',
  ];
}

/** Returns the review job and, if jobs can deploy, the jobs for deployment and drift. */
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
