# Only the required keys, and a backup of one of the databases.
stacks:
  plain: { compose: test/released/14a0a8a3/plain/compose.yaml }
backup:
  repository: s3:https://s3.example.org/backups
  volumes: { plain_data: {} }
