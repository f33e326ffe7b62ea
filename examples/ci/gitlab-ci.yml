# Adds a comment to each merge request with its effects on the swarm. Merged changes are deployed when somebody starts
# the job `deploy`. Copy this file to .gitlab-ci.yml, and replace `production` with the name of your environment.
# docs/teams.md explains the set-up.
stages: [preview, deploy]

preview:
  stage: preview
  image: node:22
  rules:
    - if: $CI_PIPELINE_SOURCE == "merge_request_event"
  interruptible: true
  variables:
    GIT_DEPTH: '0'
    # Without credentials of AWS, the comment says that its changes are unknown.
    MAY_FAIL: aws
  script:
    - |
      status=0
      OUTPUT=review.md make review BASE="$CI_MERGE_REQUEST_DIFF_BASE_SHA" || status=$?
      setup/command comment review.md || [ "$status" != 0 ] || status=78
      exit "$status"
  # The job ends with a warning if only the comment is missing. It needs GITLAB_TOKEN, without "Protect variable".
  allow_failure:
    exit_codes: 78
  artifacts:
    when: always
    paths: [review.md]

deploy:
  stage: deploy
  tags: [swarm]
  rules:
    - if: $CI_COMMIT_BRANCH == $CI_DEFAULT_BRANCH
      when: manual
  # Only one run at a time. A running one is never cancelled, as it may be changing managers.
  resource_group: production
  interruptible: false
  environment: production
  variables:
    # The history shows whether a newer commit has been deployed.
    GIT_DEPTH: '0'
  script:
    # Fails where `up` would ask. To agree to removals, start the job with the variable AGREE set to true.
    - SWARM_CONFIRM=1 make up ENV=production YES="$AGREE"
