# Comments on each merge request what it changes in the swarm: docs/teams.md#pull-requests-and-ci
.swarm:
  image: node:26
  variables:
    GIT_DEPTH: '0'
    PROJECT_FOLDER: "my cluster"
  before_script:
    - cd "$PROJECT_FOLDER"
    - npm ci

swarm review:
  extends: .swarm
  rules:
    - if: $CI_PIPELINE_SOURCE == "merge_request_event"
  interruptible: true
  script:
    - |
      [ -n "${PULUMI_CONFIG_PASSPHRASE:-}${PULUMI_ACCESS_TOKEN:-}" ] || set -- --without-state
      [ $# = 0 ] || echo 'This job has no secret for a shared state, so it compares the two revisions.'
      status=0
      OUTPUT=review.md npx pulumi-swarm review "$CI_MERGE_REQUEST_DIFF_BASE_SHA" "$@" || status=$?
      cat review.md
      if [ -n "${GITLAB_TOKEN:-}" ]; then
        npx pulumi-swarm comment review.md || [ "$status" != 0 ] || status=78
      elif [ "$CI_MERGE_REQUEST_SOURCE_PROJECT_ID" = "$CI_MERGE_REQUEST_PROJECT_ID" ]; then
        echo 'No comment: add the CI/CD variable GITLAB_TOKEN, without "Protect variable".'
        [ "$status" != 0 ] || status=78
      fi
      exit "$status"
  # The job ends with a warning if only the comment is missing.
  allow_failure:
    exit_codes: 78

# For machines in a private network, add the tag of a runner there.
.swarm machines:
  extends: .swarm
  parallel:
    matrix:
      - ENVIRONMENT: ['production', 'staging']
  # A running job is never cancelled, as it may be changing managers.
  resource_group: swarm-$ENVIRONMENT

swarm deploy:
  extends: .swarm machines
  stage: deploy
  rules:
    - if: $CI_PIPELINE_SOURCE == "push" && $CI_COMMIT_BRANCH == $CI_DEFAULT_BRANCH
      when: manual
      allow_failure: true
  environment: $ENVIRONMENT
  script:
    - |
      [ -z "${SSH_PRIVATE_KEY:-}" ] || [ -e ~/.ssh/id_ed25519 ] || (umask 077 && mkdir -p ~/.ssh && printenv SSH_PRIVATE_KEY >~/.ssh/id_ed25519)
      SWARM_CONFIRM=1 npx pulumi-swarm up "$ENVIRONMENT"

# Whoever starts this job agrees to remove or replace nodes and stacks, and to undo a newer commit.
swarm deploy --yes:
  extends: swarm deploy
  script:
    - |
      [ -z "${SSH_PRIVATE_KEY:-}" ] || [ -e ~/.ssh/id_ed25519 ] || (umask 077 && mkdir -p ~/.ssh && printenv SSH_PRIVATE_KEY >~/.ssh/id_ed25519)
      SWARM_CONFIRM=1 npx pulumi-swarm up "$ENVIRONMENT" --yes

# Runs in a scheduled pipeline. Reports manual changes in one issue, and fails if an environment is not healthy.
swarm drift:
  extends: .swarm machines
  rules:
    - if: $CI_PIPELINE_SOURCE == "schedule"
  script:
    - |
      [ -z "${SSH_PRIVATE_KEY:-}" ] || [ -e ~/.ssh/id_ed25519 ] || (umask 077 && mkdir -p ~/.ssh && printenv SSH_PRIVATE_KEY >~/.ssh/id_ed25519)
      failure=
      npx pulumi-swarm drift "$ENVIRONMENT" || failure=$?
      npx pulumi-swarm status "$ENVIRONMENT" || failure=${failure:-$?}
      exit "${failure:-0}"

# Brings a commit to production: docs/teams.md#from-a-commit-to-production
swarm promote staging:
  extends: .swarm
  stage: deploy
  rules:
    - if: $CI_PIPELINE_SOURCE == "push" && $CI_COMMIT_BRANCH == $CI_DEFAULT_BRANCH
      when: manual
      allow_failure: false
  needs: []
  variables:
    ENVIRONMENT: 'staging'
  resource_group: swarm-$ENVIRONMENT
  environment: $ENVIRONMENT
  script:
    - |
      [ -z "${SSH_PRIVATE_KEY:-}" ] || [ -e ~/.ssh/id_ed25519 ] || (umask 077 && mkdir -p ~/.ssh && printenv SSH_PRIVATE_KEY >~/.ssh/id_ed25519)
      SWARM_CONFIRM=1 npx pulumi-swarm up "$ENVIRONMENT"

# Brings a commit to production: docs/teams.md#from-a-commit-to-production
swarm promote production:
  extends: .swarm
  stage: deploy
  rules:
    - if: $CI_PIPELINE_SOURCE == "push" && $CI_COMMIT_BRANCH == $CI_DEFAULT_BRANCH
  needs: ['swarm promote staging']
  variables:
    ENVIRONMENT: 'production'
  resource_group: swarm-$ENVIRONMENT
  environment: $ENVIRONMENT
  script:
    - |
      [ -z "${SSH_PRIVATE_KEY:-}" ] || [ -e ~/.ssh/id_ed25519 ] || (umask 077 && mkdir -p ~/.ssh && printenv SSH_PRIVATE_KEY >~/.ssh/id_ed25519)
      SWARM_CONFIRM=1 npx pulumi-swarm up "$ENVIRONMENT"

# Tries each merge request on a swarm of containers, and removes it: docs/containers.md#in-ci
# Set the variable SWARM_DOCKER_RUNNER to the tag of a shell runner with Docker and Node.js.
swarm trial:
  extends: .swarm
  rules:
    - if: $CI_PIPELINE_SOURCE == "merge_request_event" && $SWARM_DOCKER_RUNNER
  tags: [$SWARM_DOCKER_RUNNER]
  parallel:
    matrix:
      - ENVIRONMENT: ['local']
  # Two jobs would need the same ports.
  resource_group: swarm-trial
  script:
    - |
      PULUMI_BACKEND_URL="file://$(pwd -P)/.state"
      export PULUMI_BACKEND_URL
      [ -n "${PULUMI_CONFIG_PASSPHRASE:-}" ] || unset PULUMI_CONFIG_PASSPHRASE
      trap 'npx pulumi-swarm down "$ENVIRONMENT" --yes' EXIT
      npx pulumi-swarm up "$ENVIRONMENT"
      npx pulumi-swarm status "$ENVIRONMENT"

# Gives each merge request an environment until it is closed, unless it comes from a fork: docs/applications.md#a-preview-for-each-pull-request
.swarm preview:
  extends: .swarm
  stage: deploy
  variables:
    ENVIRONMENT: pr-$CI_MERGE_REQUEST_IID
  resource_group: swarm-pr-$CI_MERGE_REQUEST_IID

swarm preview:
  extends: .swarm preview
  rules:
    - if: $CI_PIPELINE_SOURCE == "merge_request_event" && $CI_MERGE_REQUEST_SOURCE_PROJECT_ID == $CI_MERGE_REQUEST_PROJECT_ID
  environment:
    name: preview/pr-$CI_MERGE_REQUEST_IID
    on_stop: swarm remove preview
  script:
    - |
      [ -z "${SSH_PRIVATE_KEY:-}" ] || [ -e ~/.ssh/id_ed25519 ] || (umask 077 && mkdir -p ~/.ssh && printenv SSH_PRIVATE_KEY >~/.ssh/id_ed25519)
      npx pulumi-swarm up "$ENVIRONMENT" --like 'preview' --yes
      npx pulumi-swarm previews comment "$ENVIRONMENT"

swarm remove preview:
  extends: .swarm preview
  rules:
    - if: $CI_PIPELINE_SOURCE == "merge_request_event" && $CI_MERGE_REQUEST_SOURCE_PROJECT_ID == $CI_MERGE_REQUEST_PROJECT_ID
      when: manual
      allow_failure: true
  environment:
    name: preview/pr-$CI_MERGE_REQUEST_IID
    action: stop
  script:
    - |
      [ -z "${SSH_PRIVATE_KEY:-}" ] || [ -e ~/.ssh/id_ed25519 ] || (umask 077 && mkdir -p ~/.ssh && printenv SSH_PRIVATE_KEY >~/.ssh/id_ed25519)
      npx pulumi-swarm down "$ENVIRONMENT" --like 'preview' --yes

# Runs in a scheduled pipeline. Removes the previews of closed merge requests, as events get lost.
swarm preview cleanup:
  extends: .swarm
  rules:
    - if: $CI_PIPELINE_SOURCE == "schedule"
  script:
    - |
      [ -z "${SSH_PRIVATE_KEY:-}" ] || [ -e ~/.ssh/id_ed25519 ] || (umask 077 && mkdir -p ~/.ssh && printenv SSH_PRIVATE_KEY >~/.ssh/id_ed25519)
      closed=$(npx pulumi-swarm previews closed)
      failure=0
      for ENVIRONMENT in $closed; do
        npx pulumi-swarm down "$ENVIRONMENT" --like 'preview' --yes || failure=$?
      done
      exit "$failure"
