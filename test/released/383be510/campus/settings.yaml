# The owner of a swarm with guests. Of its two folders with data, only one is listed for backups.
guests: true
stacks:
  campus: { compose: test/released/383be510/campus/compose.yaml }
https:
  issuer: internal
  sites: { campus.localhost: 'campus_web:80' }
backup:
  repository: s3:https://s3.example.org/backups
  folders:
    /var/lib/letters: { nodes: [n1] }
