# Each cause lasts from minute 21 to minute 61. The alert is silent before it, fires during it, and ends after it.
rule_files:
  - alerts.yml

tests:
  - interval: 1m
    input_series:
      - series: up{job="replicatedstate",instance="n1"}
        values: 1x20 0x40 1x40
    alert_rule_test:
      - { alertname: ReplicatedStateNodeDown, eval_time: 21m }
      - alertname: ReplicatedStateNodeDown
        eval_time: 50m
        exp_alerts:
          - exp_labels: { severity: warning, job: replicatedstate, instance: n1 }
            exp_annotations:
              summary: "n1 doesn't answer Prometheus"
              runbook: docs/runbook.md#replicatedstatenodedown
      - { alertname: ReplicatedStateNodeDown, eval_time: 90m }

  - interval: 1m
    input_series:
      - series: replicatedstate_ready{job="replicatedstate",instance="n1"}
        values: 1x20 0x40 1x40
    alert_rule_test:
      - { alertname: ReplicatedStateNotReady, eval_time: 21m }
      - alertname: ReplicatedStateNotReady
        eval_time: 50m
        exp_alerts:
          - exp_labels: { severity: warning, job: replicatedstate, instance: n1 }
            exp_annotations:
              summary: "n1 can't take calls"
              runbook: docs/runbook.md#replicatedstatenotready
      - { alertname: ReplicatedStateNotReady, eval_time: 90m }

  - interval: 1m
    input_series:
      - series: replicatedstate_cluster_healthy_nodes{job="replicatedstate",instance="n1"}
        values: 3x20 2x40 3x40
      - series: replicatedstate_cluster_size{job="replicatedstate",instance="n1"}
        values: 3x20 3x40 3x40
    alert_rule_test:
      - { alertname: ReplicatedStateMemberUnreachable, eval_time: 21m }
      - alertname: ReplicatedStateMemberUnreachable
        eval_time: 50m
        exp_alerts:
          - exp_labels: { severity: warning, job: replicatedstate, instance: n1 }
            exp_annotations:
              summary: "n1 can't reach every member"
              runbook: docs/runbook.md#replicatedstatememberunreachable
      - { alertname: ReplicatedStateMemberUnreachable, eval_time: 90m }

  - interval: 1m
    input_series:
      - series: replicatedstate_has_quorum{job="replicatedstate",instance="n1",group="kv"}
        values: 1x20 0x40 1x40
    alert_rule_test:
      - { alertname: ReplicatedStateNoLeader, eval_time: 21m }
      - alertname: ReplicatedStateNoLeader
        eval_time: 50m
        exp_alerts:
          - exp_labels: { severity: critical, job: replicatedstate, instance: n1, group: kv }
            exp_annotations:
              summary: "n1 knows no leader with a majority in group kv"
              runbook: docs/runbook.md#replicatedstatenoleader
      - { alertname: ReplicatedStateNoLeader, eval_time: 90m }

  - interval: 1m
    input_series:
      - series: replicatedstate_leader_elections_total{job="replicatedstate",instance="n1",group="kv"}
        values: 1x20 2+1x40 42x40
    alert_rule_test:
      - { alertname: ReplicatedStateFrequentElections, eval_time: 21m }
      - alertname: ReplicatedStateFrequentElections
        eval_time: 50m
        exp_alerts:
          - exp_labels: { severity: warning, job: replicatedstate, instance: n1, group: kv }
            exp_annotations:
              summary: "n1 has seen more than 6 elections of group kv in 15 minutes"
              runbook: docs/runbook.md#replicatedstatefrequentelections
      - { alertname: ReplicatedStateFrequentElections, eval_time: 90m }

  - interval: 1m
    input_series:
      - series: replicatedstate_replication_lag_entries{job="replicatedstate",instance="n1",group="kv",peer="n2"}
        values: 300x20 9000x40 300x40
    alert_rule_test:
      - { alertname: ReplicatedStateFollowerLagging, eval_time: 21m }
      - alertname: ReplicatedStateFollowerLagging
        eval_time: 50m
        exp_alerts:
          - exp_labels: { severity: warning, job: replicatedstate, instance: n1, group: kv, peer: n2 }
            exp_annotations:
              summary: "n2 lacks more than 5000 entries of group kv"
              runbook: docs/runbook.md#replicatedstatefollowerlagging
      - { alertname: ReplicatedStateFollowerLagging, eval_time: 90m }

  - interval: 1m
    input_series:
      - series: replicatedstate_operations_failed{job="replicatedstate",instance="n1",group="kv"}
        values: 0+1x20 30+10x40 430x40
      - series: replicatedstate_operations_total{job="replicatedstate",instance="n1",group="kv"}
        values: 0+100x102
    alert_rule_test:
      - { alertname: ReplicatedStateHighErrorRate, eval_time: 21m }
      - alertname: ReplicatedStateHighErrorRate
        eval_time: 50m
        exp_alerts:
          - exp_labels: { severity: critical, job: replicatedstate, instance: n1, group: kv }
            exp_annotations:
              summary: "More than 5% of the calls to group kv fail on n1"
              runbook: docs/runbook.md#replicatedstatehigherrorrate
      - { alertname: ReplicatedStateHighErrorRate, eval_time: 90m }

  # n2 follows a busy leader, and refuses a call in each of two elections. The group "rare" gets a call every three minutes, which fails.
  - interval: 1m
    input_series:
      - series: replicatedstate_operations_failed{job="replicatedstate",instance="n1",group="kv"}
        values: 0x20
      - series: replicatedstate_operations_total{job="replicatedstate",instance="n1",group="kv"}
        values: 0+1000x20
      - series: replicatedstate_operations_failed{job="replicatedstate",instance="n2",group="kv"}
        values: 0x5 1x2 2x11
      - series: replicatedstate_operations_total{job="replicatedstate",instance="n2",group="kv"}
        values: 0x5 1x2 2x11
      - series: replicatedstate_operations_failed{job="replicatedstate",instance="n1",group="rare"}
        values: 0x2 1x2 2x2 3x2 4x2 5x2 6x2
      - series: replicatedstate_operations_total{job="replicatedstate",instance="n1",group="rare"}
        values: 0x2 1x2 2x2 3x2 4x2 5x2 6x2
    alert_rule_test:
      - alertname: ReplicatedStateHighErrorRate
        eval_time: 12m
        exp_alerts:
          - exp_labels: { severity: critical, job: replicatedstate, instance: n1, group: rare }
            exp_annotations:
              summary: "More than 5% of the calls to group rare fail on n1"
              runbook: docs/runbook.md#replicatedstatehigherrorrate

  - interval: 1m
    input_series:
      - series: replicatedstate_fsync_latency_seconds_bucket{job="replicatedstate",instance="n1",le="0.25"}
        values: 0+100x20 2050+50x40 4150+100x40
      - series: replicatedstate_fsync_latency_seconds_bucket{job="replicatedstate",instance="n1",le="0.5"}
        values: 0+100x102
      - series: replicatedstate_fsync_latency_seconds_bucket{job="replicatedstate",instance="n1",le="+Inf"}
        values: 0+100x102
    alert_rule_test:
      - { alertname: ReplicatedStateSlowDisk, eval_time: 21m }
      - alertname: ReplicatedStateSlowDisk
        eval_time: 50m
        exp_alerts:
          - exp_labels: { severity: warning, job: replicatedstate, instance: n1 }
            exp_annotations:
              summary: "Syncs of the log take more than 250 ms on n1"
              runbook: docs/runbook.md#replicatedstateslowdisk
      - { alertname: ReplicatedStateSlowDisk, eval_time: 90m }

  - interval: 1m
    input_series:
      - series: replicatedstate_storage_wait_seconds{job="replicatedstate",instance="n1"}
        values: 0x10 3 0x9 30+60x20 0x20
    alert_rule_test:
      - { alertname: ReplicatedStateSlowDisk, eval_time: 17m }
      - alertname: ReplicatedStateSlowDisk
        eval_time: 30m
        exp_alerts:
          - exp_labels: { severity: warning, job: replicatedstate, instance: n1 }
            exp_annotations:
              summary: "Syncs of the log take more than 250 ms on n1"
              runbook: docs/runbook.md#replicatedstateslowdisk
      - { alertname: ReplicatedStateSlowDisk, eval_time: 50m }

  - interval: 1m
    input_series:
      - series: replicatedstate_storage_free_bytes{job="replicatedstate",instance="n1"}
        values: 2100x20 1900x40 2100x40
      - series: replicatedstate_storage_low_space_bytes{job="replicatedstate",instance="n1"}
        values: 1000x20 1000x40 1000x40
    alert_rule_test:
      - { alertname: ReplicatedStateDiskNearlyFull, eval_time: 21m }
      - alertname: ReplicatedStateDiskNearlyFull
        eval_time: 50m
        exp_alerts:
          - exp_labels: { severity: warning, job: replicatedstate, instance: n1 }
            exp_annotations:
              summary: "n1 will soon lack the space to take writes"
              runbook: docs/runbook.md#replicatedstatedisknearlyfull
      - { alertname: ReplicatedStateDiskNearlyFull, eval_time: 90m }

  - interval: 1m
    input_series:
      - series: replicatedstate_heap_live_bytes{job="replicatedstate",instance="n1"}
        values: 300x4 800x9 590x9 610x40 300x40
      - series: replicatedstate_heap_limit_bytes{job="replicatedstate",instance="n1"}
        values: 1000x110
    alert_rule_test:
      - { alertname: ReplicatedStateHeapNearlyFull, eval_time: 14m }
      - { alertname: ReplicatedStateHeapNearlyFull, eval_time: 24m }
      - alertname: ReplicatedStateHeapNearlyFull
        eval_time: 50m
        exp_alerts:
          - exp_labels: { severity: warning, job: replicatedstate, instance: n1 }
            exp_annotations:
              summary: "Live objects fill more than 60% of the heap of n1"
              runbook: docs/runbook.md#replicatedstateheapnearlyfull
      - { alertname: ReplicatedStateHeapNearlyFull, eval_time: 90m }

  - interval: 1m
    input_series:
      - series: replicatedstate_storage_full{job="replicatedstate",instance="n1"}
        values: 0x20 1x40 0x40
    alert_rule_test:
      - { alertname: ReplicatedStateDiskFull, eval_time: 21m }
      - alertname: ReplicatedStateDiskFull
        eval_time: 50m
        exp_alerts:
          - exp_labels: { severity: critical, job: replicatedstate, instance: n1 }
            exp_annotations:
              summary: "n1 takes no writes for lack of space"
              runbook: docs/runbook.md#replicatedstatediskfull
      - { alertname: ReplicatedStateDiskFull, eval_time: 90m }

  - interval: 1m
    input_series:
      - series: replicatedstate_certificate_expiry_seconds{job="replicatedstate",instance="n1",file="security.cert_file"}
        values: 1300000x20 1200000x40 1300000x40
    alert_rule_test:
      - { alertname: ReplicatedStateCertificateExpiring, eval_time: 21m }
      - alertname: ReplicatedStateCertificateExpiring
        eval_time: 50m
        exp_alerts:
          - exp_labels: { severity: warning, job: replicatedstate, instance: n1, file: security.cert_file }
            exp_annotations:
              summary: "A certificate in security.cert_file of n1 has less than 14 days left"
              runbook: docs/runbook.md#replicatedstatecertificateexpiring
      - { alertname: ReplicatedStateCertificateExpiring, eval_time: 90m }

  - interval: 1m
    input_series:
      - series: replicatedstate_clock_skew_seconds{job="replicatedstate",instance="n1",group="kv",peer="n2"}
        values: 0.1x20 -2x40 0.1x40
    alert_rule_test:
      - { alertname: ReplicatedStateClockSkew, eval_time: 21m }
      - alertname: ReplicatedStateClockSkew
        eval_time: 50m
        exp_alerts:
          - exp_labels: { severity: warning, job: replicatedstate, instance: n1, group: kv, peer: n2 }
            exp_annotations:
              summary: "The clock of n2 is more than 500 ms from that of the other voters"
              runbook: docs/runbook.md#replicatedstateclockskew
      - { alertname: ReplicatedStateClockSkew, eval_time: 90m }

  - interval: 1m
    input_series:
      - series: replicatedstate_quarantined{job="replicatedstate",instance="n1",group="kv"}
        values: 0x20 1x40 0x40
    alert_rule_test:
      - { alertname: ReplicatedStateQuarantine, eval_time: 21m }
      - alertname: ReplicatedStateQuarantine
        eval_time: 50m
        exp_alerts:
          - exp_labels: { severity: critical, job: replicatedstate, instance: n1, group: kv }
            exp_annotations:
              summary: "The state of group kv on n1 isn't trusted"
              runbook: docs/runbook.md#replicatedstatequarantine
      - { alertname: ReplicatedStateQuarantine, eval_time: 90m }

  - interval: 1m
    input_series:
      - series: replicatedstate_machine_halted{job="replicatedstate",instance="n1",group="kv"}
        values: 0x20 1x40 0x40
    alert_rule_test:
      - { alertname: ReplicatedStateMachineHalted, eval_time: 21m }
      - alertname: ReplicatedStateMachineHalted
        eval_time: 50m
        exp_alerts:
          - exp_labels: { severity: critical, job: replicatedstate, instance: n1, group: kv }
            exp_annotations:
              summary: "The machine of group kv answers nothing on n1"
              runbook: docs/runbook.md#replicatedstatemachinehalted
      - { alertname: ReplicatedStateMachineHalted, eval_time: 90m }

  - interval: 1m
    input_series:
      - series: replicatedstate_snapshot_failing{job="replicatedstate",instance="n1",group="kv"}
        values: 0x20 1x40 0x40
    alert_rule_test:
      - { alertname: ReplicatedStateSnapshotFailing, eval_time: 21m }
      - alertname: ReplicatedStateSnapshotFailing
        eval_time: 50m
        exp_alerts:
          - exp_labels: { severity: warning, job: replicatedstate, instance: n1, group: kv }
            exp_annotations:
              summary: "n1 can't take snapshots of group kv, so its log grows"
              runbook: docs/runbook.md#replicatedstatesnapshotfailing
      - { alertname: ReplicatedStateSnapshotFailing, eval_time: 90m }

  - interval: 1m
    input_series:
      - series: replicatedstate_backup_failing{job="replicatedstate",instance="n1"}
        values: 0x20 1x40 0x40
    alert_rule_test:
      - { alertname: ReplicatedStateBackupFailing, eval_time: 21m }
      - alertname: ReplicatedStateBackupFailing
        eval_time: 50m
        exp_alerts:
          - exp_labels: { severity: warning, job: replicatedstate, instance: n1 }
            exp_annotations:
              summary: "n1 can't save its scheduled backup"
              runbook: docs/runbook.md#replicatedstatebackupfailing
      - { alertname: ReplicatedStateBackupFailing, eval_time: 90m }
