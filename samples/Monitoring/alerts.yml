# With another observability.metrics.namespace, replace the prefix replicatedstate_.
groups:
  - name: replicatedstate
    rules:
      - alert: ReplicatedStateNodeDown
        expr: up{job=~"replicatedstate.*"} == 0
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} doesn't answer Prometheus"
          runbook: docs/runbook.md#replicatedstatenodedown

      - alert: ReplicatedStateNotReady
        expr: replicatedstate_ready == 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} can't take calls"
          runbook: docs/runbook.md#replicatedstatenotready

      - alert: ReplicatedStateMemberUnreachable
        expr: replicatedstate_cluster_healthy_nodes < replicatedstate_cluster_size
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} can't reach every member"
          runbook: docs/runbook.md#replicatedstatememberunreachable

      - alert: ReplicatedStateNoLeader
        expr: replicatedstate_has_quorum == 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} knows no leader with a majority in group {{ $labels.group }}"
          runbook: docs/runbook.md#replicatedstatenoleader

      - alert: ReplicatedStateFrequentElections
        expr: increase(replicatedstate_leader_elections_total[15m]) > 6
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} has seen more than 6 elections of group {{ $labels.group }} in 15 minutes"
          runbook: docs/runbook.md#replicatedstatefrequentelections

      - alert: ReplicatedStateFollowerLagging
        expr: replicatedstate_replication_lag_entries > 5000
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.peer }} lacks more than 5000 entries of group {{ $labels.group }}"
          runbook: docs/runbook.md#replicatedstatefollowerlagging

      - alert: ReplicatedStateHighErrorRate
        # A follower counts only the commands that fail, so its share stays high after an election. Then the group's share decides.
        expr: >-
          rate(replicatedstate_operations_failed[5m]) / rate(replicatedstate_operations_total[5m]) > 0.05
          and (rate(replicatedstate_operations_failed[2m]) > 0 or (replicatedstate_operations_failed and on (job, group)
          sum by (job, group) (rate(replicatedstate_operations_failed[5m]))
          / sum by (job, group) (rate(replicatedstate_operations_total[5m])) > 0.05))
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: "More than 5% of the calls to group {{ $labels.group }} fail on {{ $labels.instance }}"
          runbook: docs/runbook.md#replicatedstatehigherrorrate

      - alert: ReplicatedStateSlowDisk
        # The histogram has only syncs that have ended.
        expr: >-
          histogram_quantile(0.99, rate(replicatedstate_fsync_latency_seconds_bucket[5m])) > 0.25
          or replicatedstate_storage_wait_seconds > 0.25
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "Syncs of the log take more than 250 ms on {{ $labels.instance }}"
          runbook: docs/runbook.md#replicatedstateslowdisk

      - alert: ReplicatedStateDiskNearlyFull
        expr: replicatedstate_storage_free_bytes < 2 * replicatedstate_storage_low_space_bytes
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} will soon lack the space to take writes"
          runbook: docs/runbook.md#replicatedstatedisknearlyfull

      - alert: ReplicatedStateDiskFull
        expr: replicatedstate_storage_full == 1
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} takes no writes for lack of space"
          runbook: docs/runbook.md#replicatedstatediskfull

      - alert: ReplicatedStateHeapNearlyFull
        # A collection during a snapshot counts the copies of the state. Unless that could block, the node collects again soon.
        expr: replicatedstate_heap_live_bytes > 0.6 * replicatedstate_heap_limit_bytes
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "Live objects fill more than 60% of the heap of {{ $labels.instance }}"
          runbook: docs/runbook.md#replicatedstateheapnearlyfull

      - alert: ReplicatedStateCertificateExpiring
        expr: replicatedstate_certificate_expiry_seconds < 14 * 86400
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "A certificate in {{ $labels.file }} of {{ $labels.instance }} has less than 14 days left"
          runbook: docs/runbook.md#replicatedstatecertificateexpiring

      - alert: ReplicatedStateClockSkew
        expr: abs(replicatedstate_clock_skew_seconds) > 0.5
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "The clock of {{ $labels.peer }} is more than 500 ms from that of the other voters"
          runbook: docs/runbook.md#replicatedstateclockskew

      - alert: ReplicatedStateQuarantine
        expr: replicatedstate_quarantined == 1 or increase(replicatedstate_quarantines_total[5m]) > 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "The state of group {{ $labels.group }} on {{ $labels.instance }} isn't trusted"
          runbook: docs/runbook.md#replicatedstatequarantine

      - alert: ReplicatedStateMachineHalted
        expr: replicatedstate_machine_halted == 1
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "The machine of group {{ $labels.group }} answers nothing on {{ $labels.instance }}"
          runbook: docs/runbook.md#replicatedstatemachinehalted

      - alert: ReplicatedStateSnapshotFailing
        expr: replicatedstate_snapshot_failing == 1
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} can't take snapshots of group {{ $labels.group }}, so its log grows"
          runbook: docs/runbook.md#replicatedstatesnapshotfailing

      - alert: ReplicatedStateBackupFailing
        expr: replicatedstate_backup_failing == 1
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} can't save its scheduled backup"
          runbook: docs/runbook.md#replicatedstatebackupfailing
