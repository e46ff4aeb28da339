# Each alert is quiet just before it is due, then fires for the troubled series only.
# A sample a minute. Run with: promtool test rules FILE
rule_files: [../alerts.yaml]
tests:
  - interval: 1m
    input_series:
      - series: thalweg_disk_free_bytes{job="thalweg", instance="b1"}
        values: _x60 1e9x20
      - series: thalweg_disk_size_bytes{job="thalweg", instance="b1"}
        values: 100e9x80
      - series: thalweg_disk_free_bytes{job="thalweg", instance="b2"}
        values: 30e9-1e8x80
      - series: thalweg_disk_size_bytes{job="thalweg", instance="b2"}
        values: 100e9x80
      - series: thalweg_disk_free_bytes{job="thalweg", instance="steady"}
        values: 30e9x80
      - series: thalweg_disk_size_bytes{job="thalweg", instance="steady"}
        values: 100e9x80
      - series: thalweg_disk_free_bytes{job="thalweg", instance="roomy"}
        values: 90e9-1e8x80
      - series: thalweg_disk_size_bytes{job="thalweg", instance="roomy"}
        values: 100e9x80
    alert_rule_test:
      - {alertname: ThalwegDiskNearlyFull, eval_time: 69m, exp_alerts: []}
      - alertname: ThalwegDiskNearlyFull
        eval_time: 70m
        exp_alerts:
          - exp_labels: {severity: critical, job: thalweg, instance: b1}
            exp_annotations:
              summary: The disk of b1 is nearly full, or will be within a day.
              runbook: docs/operations/monitoring.md#thalwegdisknearlyfull
          - exp_labels: {severity: critical, job: thalweg, instance: b2}
            exp_annotations:
              summary: The disk of b2 is nearly full, or will be within a day.
              runbook: docs/operations/monitoring.md#thalwegdisknearlyfull

  - interval: 1m
    input_series:
      - series: thalweg_store_sync_seconds_bucket{job="thalweg", instance="b1", le="0.1"}
        values: 0+95x20
      - series: thalweg_store_sync_seconds_bucket{job="thalweg", instance="b1", le="0.5"}
        values: 0+100x20
      - series: thalweg_store_sync_seconds_bucket{job="thalweg", instance="b1", le="+Inf"}
        values: 0+100x20
      - series: thalweg_store_sync_seconds_bucket{job="thalweg", instance="b2", le="0.1"}
        values: 0+100x20
      - series: thalweg_store_sync_seconds_bucket{job="thalweg", instance="b2", le="0.5"}
        values: 0+100x20
      - series: thalweg_store_sync_seconds_bucket{job="thalweg", instance="b2", le="+Inf"}
        values: 0+100x20
    alert_rule_test:
      - {alertname: ThalwegSlowDisk, eval_time: 10m, exp_alerts: []}
      - alertname: ThalwegSlowDisk
        eval_time: 11m
        exp_alerts:
          - exp_labels: {severity: warning, job: thalweg, instance: b1}
            exp_annotations:
              summary: The disk of b1 is slow, stalls or hangs.
              runbook: docs/operations/monitoring.md#thalwegslowdisk

  - interval: 1m
    input_series:
      - series: thalweg_partition_faults_total{job="thalweg", instance="b1"}
        values: 0 0 0 1x5
      - series: thalweg_partition_faults_total{job="thalweg", instance="b2"}
        values: 7x8
      - series: process_uptime_seconds{job="thalweg", instance="b2"}
        values: 9000+60x8
      - series: thalweg_partition_faults_total{job="thalweg", instance="new"}
        values: _x3 1x5
      - series: process_uptime_seconds{job="thalweg", instance="new"}
        values: _x3 9+60x5
    alert_rule_test:
      - {alertname: ThalwegReplicaDamaged, eval_time: 2m, exp_alerts: []}
      - alertname: ThalwegReplicaDamaged
        eval_time: 3m
        exp_alerts:
          - exp_labels: {severity: warning, job: thalweg, instance: b1}
            exp_annotations:
              summary: A replica on b1 is damaged or has stopped.
              runbook: docs/operations/monitoring.md#thalwegreplicadamaged
          - exp_labels: {severity: warning, job: thalweg, instance: new}
            exp_annotations:
              summary: A replica on new is damaged or has stopped.
              runbook: docs/operations/monitoring.md#thalwegreplicadamaged

  - interval: 1m
    input_series:
      - series: thalweg_quarantine_records_total{job="thalweg", instance="b1"}
        values: 0 0 0 1x5
      - series: thalweg_quarantine_records_total{job="thalweg", instance="b2"}
        values: 7x8
      - series: process_uptime_seconds{job="thalweg", instance="b2"}
        values: 9000+60x8
      - series: thalweg_quarantine_records_total{job="thalweg", instance="new"}
        values: _x3 1x5
      - series: process_uptime_seconds{job="thalweg", instance="new"}
        values: _x3 9+60x5
    alert_rule_test:
      - {alertname: ThalwegRecordsQuarantined, eval_time: 2m, exp_alerts: []}
      - alertname: ThalwegRecordsQuarantined
        eval_time: 3m
        exp_alerts:
          - exp_labels: {severity: critical, job: thalweg, instance: b1}
            exp_annotations:
              summary: b1 quarantined records after a recovery.
              runbook: docs/operations/monitoring.md#thalwegrecordsquarantined
          - exp_labels: {severity: critical, job: thalweg, instance: new}
            exp_annotations:
              summary: new quarantined records after a recovery.
              runbook: docs/operations/monitoring.md#thalwegrecordsquarantined

  - interval: 1m
    input_series:
      - series: thalweg_store_live_bytes{job="thalweg", instance="b1"}
        values: 100e9x70
      - series: thalweg_store_dead_bytes{job="thalweg", instance="b1"}
        values: 32e9x70
      - series: thalweg_store_live_bytes{job="thalweg", instance="b2"}
        values: 100e9x70
      - series: thalweg_store_dead_bytes{job="thalweg", instance="b2"}
        values: 12e9x70
      - series: thalweg_store_erasure_overdue_seconds{job="thalweg", instance="b1"}
        values: 0+60x70
      - series: thalweg_store_erasure_overdue_seconds{job="thalweg", instance="b2"}
        values: 0x70
    alert_rule_test:
      - {alertname: ThalwegGarbageNotCollected, eval_time: 59m, exp_alerts: []}
      - alertname: ThalwegGarbageNotCollected
        eval_time: 60m
        exp_alerts:
          - exp_labels: {severity: warning, job: thalweg, instance: b1}
            exp_annotations:
              summary: Deleted records accumulate on the disk of b1.
              runbook: docs/operations/monitoring.md#thalweggarbagenotcollected
      - {alertname: ThalwegErasureOverdue, eval_time: 5m, exp_alerts: []}
      - alertname: ThalwegErasureOverdue
        eval_time: 6m
        exp_alerts:
          - exp_labels: {severity: warning, job: thalweg, instance: b1}
            exp_annotations:
              summary: b1 keeps deleted records for longer than storage.erase.after.
              runbook: docs/operations/monitoring.md#thalwegerasureoverdue
