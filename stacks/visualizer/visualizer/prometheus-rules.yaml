# Example alerting rules for the metrics of the visualizer. Add this file to `rule_files` of Prometheus, and a job that
# reads the metrics. Prometheus can run in another stack or on any computer that can connect to port 8080:
#
#   scrape_configs:
#     - job_name: swarm
#       static_configs: [{ targets: ['node1:8080', 'node2:8080'] }]
#
# The routing mesh answers on every node, so all targets have the same values. `max without (instance)` combines them
# into a single alert.
groups:
  - name: swarm
    rules:
      - alert: SwarmNotMonitored
        expr: absent(swarm_last_read_timestamp_seconds) or time() - max(swarm_last_read_timestamp_seconds) > 120
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: The visualizer doesn't answer, or can't read the swarm.

      - alert: SwarmWithoutQuorum
        expr: max without (instance) (swarm_alarms{kind="no-quorum"}) > 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: The swarm has no quorum. Tasks keep running, but nothing is moved, restarted or changed.

      - alert: SwarmQuorumAtRisk
        expr: >-
          max without (instance) (swarm_managers_reachable) <= max without (instance) (swarm_managers_quorum)
          and max without (instance) (swarm_managers_reachable) < max without (instance) (swarm_managers)
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: 'Only {{ $value }} managers are reachable: if one more fails, the swarm has no quorum.'

      - alert: SwarmNodeDown
        expr: max without (instance) (swarm_nodes{state="down"}) > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: '{{ $value }} of the {{ $labels.role }}s are down.'

      - alert: SwarmServiceTasksMissing
        expr: >-
          max without (instance) (swarm_service_tasks_running) < max without (instance) (swarm_service_tasks_desired)
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.service }} runs {{ $value }} tasks, fewer than it should.'

      - alert: SwarmUpdatePaused
        expr: max without (instance) (swarm_alarms{kind="update"}) > 0
        labels: { severity: warning }
        annotations:
          summary: Swarm has paused the update of a service, or its rollback.

      # These three need stacks/home/alarms/nodes.yaml.
      - alert: SwarmDiskNearlyFull
        expr: max without (instance) (swarm_alarms{kind="disk"}) > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: '{{ $value }} disks are nearly full.'

      - alert: SwarmCertificateNotRenewed
        expr: max without (instance) (swarm_alarms{kind="certificate"}) > 0
        for: 1h
        labels: { severity: warning }
        annotations:
          summary: '{{ $value }} certificates of nodes or sites are about to end.'

      - alert: SwarmBackupFailed
        expr: max without (instance) (swarm_alarms{kind="backup"}) > 0
        labels: { severity: warning }
        annotations:
          summary: 'The last backup of {{ $value }} nodes has failed, or is missing.'

      - alert: SwarmJobFailed
        expr: max without (instance) (swarm_alarms{kind="job"}) > 0
        labels: { severity: warning }
        annotations:
          summary: 'The last run of {{ $value }} jobs has failed, or was missed.'
