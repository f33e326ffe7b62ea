# Volumes that backup.volumes doesn't list.
x-on-node2: &on-node2
  constraints: [node.hostname == node2]

services:
  notes:
    image: registry.lab:5000/swarm/demo:1
    volumes:
      - notes:/notes
  site:
    image: registry.lab:5000/swarm/demo:1
    volumes:
      - slot:/slot
      - cache:/cache
      - big:/big
    deploy:
      placement: *on-node2
  # Its image has a VOLUME, which stays empty.
  queue:
    image: registry.lab:5000/swarm/redis:7
    deploy:
      placement: *on-node2
  report:
    image: registry.lab:5000/swarm/demo:1
    command: [sh, -c, 'echo report >/reports/file']
    volumes:
      - reports:/reports
    deploy:
      mode: replicated-job
      placement: *on-node2

volumes:
  notes:
  cache:
  big:
  reports:
  slot:
    name: 'more_slot-{{.Task.Slot}}'
