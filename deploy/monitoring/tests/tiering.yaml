# Each alert is quiet just before it is due, then fires for the troubled series only.
# A sample a minute. Run with: promtool test rules FILE
rule_files: [../alerts.yaml]
tests:
  - interval: 1m
    input_series:
      - series: thalweg_tier_upload_failing_seconds{job="thalweg", instance="b1"}
        values: 0+60x10
      - series: thalweg_tier_upload_failing_seconds{job="thalweg", instance="b2"}
        values: 0 60 0x9
    alert_rule_test:
      - {alertname: ThalwegTierUploadsFailing, eval_time: 5m, exp_alerts: []}
      - alertname: ThalwegTierUploadsFailing
        eval_time: 6m
        exp_alerts:
          - exp_labels: {severity: critical, job: thalweg, instance: b1}
            exp_annotations:
              summary: b1 cannot upload to the bucket.
              runbook: docs/operations/monitoring.md#thalwegtieruploadsfailing

  - interval: 1m
    input_series:
      - series: thalweg_tier_request_failures_total{job="thalweg", instance="b1", operation="get"}
        values: 0+5x15
      - series: thalweg_tier_request_failures_total{job="thalweg", instance="b2", operation="get"}
        values: 0 1x15
    alert_rule_test:
      - {alertname: ThalwegTierReadsFailing, eval_time: 10m, exp_alerts: []}
      - alertname: ThalwegTierReadsFailing
        eval_time: 11m
        exp_alerts:
          - exp_labels: {severity: warning, job: thalweg, instance: b1, operation: get}
            exp_annotations:
              summary: Reads of b1 from the bucket keep failing.
              runbook: docs/operations/monitoring.md#thalwegtierreadsfailing

  - interval: 1m
    input_series:
      - series: thalweg_tier_damaged_reads_total{job="thalweg", instance="b1"}
        values: 0x4 1x5
      - series: thalweg_tier_damaged_reads_total{job="thalweg", instance="b2"}
        values: 0x10
    alert_rule_test:
      - {alertname: ThalwegTierObjectDamaged, eval_time: 4m, exp_alerts: []}
      - alertname: ThalwegTierObjectDamaged
        eval_time: 5m
        exp_alerts:
          - exp_labels: {severity: critical, job: thalweg, instance: b1}
            exp_annotations:
              summary: b1 found a missing or corrupt object in the bucket.
              runbook: docs/operations/monitoring.md#thalwegtierobjectdamaged

  - interval: 1m
    input_series:
      - series: thalweg_tier_damaged_partitions{job="thalweg", instance="b1"}
        values: 0 1
    alert_rule_test:
      - {alertname: ThalwegTierObjectDamaged, eval_time: 0m, exp_alerts: []}
      - alertname: ThalwegTierObjectDamaged
        eval_time: 1m
        exp_alerts:
          - exp_labels: {severity: critical, job: thalweg, instance: b1}
            exp_annotations:
              summary: b1 found a missing or corrupt object in the bucket.
              runbook: docs/operations/monitoring.md#thalwegtierobjectdamaged

  - interval: 1m
    input_series:
      - series: thalweg_tier_catalog_overdue_seconds{job="thalweg", instance="b1"}
        values: 0+60x20
      - series: thalweg_tier_catalog_overdue_seconds{job="thalweg", instance="b2"}
        values: 1x20
    alert_rule_test:
      - {alertname: ThalwegTierCatalogStale, eval_time: 15m, exp_alerts: []}
      - alertname: ThalwegTierCatalogStale
        eval_time: 16m
        exp_alerts:
          - exp_labels: {severity: warning, job: thalweg, instance: b1}
            exp_annotations:
              summary: b1 cannot write the catalog of the tier.
              runbook: docs/operations/monitoring.md#thalwegtiercatalogstale

  - interval: 1m
    input_series:
      - series: thalweg_tier_sweep_failures_total{job="thalweg", instance="b1"}
        values: 0+1x40
      - series: thalweg_tier_sweep_failures_total{job="thalweg", instance="b2"}
        values: 0 1x40
    alert_rule_test:
      - {alertname: ThalwegTierDeletionsFailing, eval_time: 30m, exp_alerts: []}
      - alertname: ThalwegTierDeletionsFailing
        eval_time: 31m
        exp_alerts:
          - exp_labels: {severity: warning, job: thalweg, instance: b1}
            exp_annotations:
              summary: b1 cannot delete objects from the bucket.
              runbook: docs/operations/monitoring.md#thalwegtierdeletionsfailing

  # With tiering, a disk normally fills to 70%.
  - interval: 1m
    input_series:
      - series: thalweg_disk_free_bytes{job="thalweg", instance="b1"}
        values: 40050000000-100000000x220
      - series: thalweg_disk_size_bytes{job="thalweg", instance="b1"}
        values: 100000000000x220
      - series: thalweg_tier_enabled{job="thalweg", instance="b1"}
        values: 1x220
    alert_rule_test:
      - {alertname: ThalwegDiskNearlyFull, eval_time: 160m, exp_alerts: []}
      - alertname: ThalwegDiskNearlyFull
        eval_time: 161m
        exp_alerts:
          - exp_labels: {severity: critical, job: thalweg, instance: b1}
            exp_annotations:
              summary: The disk of b1 is nearly full, or will be within a day.
              runbook: docs/operations/monitoring.md#thalwegdisknearlyfull

  # b2 is cut off from the metadata, and b3 has not received any yet.
  - interval: 1m
    input_series:
      - series: thalweg_backup_age_seconds{job="thalweg", instance="b1"}
        values: 20x4 80+60x5
      - series: thalweg_backup_age_seconds{job="thalweg", instance="b2"}
        values: 100+60x10
      - series: thalweg_backup_age_seconds{job="thalweg", instance="b3"}
        values: 0x10
      - series: thalweg_backup_enabled{job="thalweg", instance="b1"}
        values: 1x10
      - series: thalweg_backup_enabled{job="thalweg", instance="b2"}
        values: 1x10
      - series: thalweg_backup_enabled{job="thalweg", instance="b3"}
        values: 0x10
    alert_rule_test:
      - {alertname: ThalwegContinuousBackupBehind, eval_time: 6m, exp_alerts: []}
      - alertname: ThalwegContinuousBackupBehind
        eval_time: 7m
        exp_alerts:
          - exp_labels: {severity: critical, job: thalweg}
            exp_annotations:
              summary: The continuous backup lacks the last 3m 20s.
              runbook: docs/operations/monitoring.md#thalwegcontinuousbackupbehind

  # The writer repairs the first loss with its next cut.
  - interval: 1m
    input_series:
      - series: thalweg_backup_damaged{job="thalweg", instance="b1"}
        values: 0 1 0 1x5
    alert_rule_test:
      - {alertname: ThalwegContinuousBackupDamaged, eval_time: 4m, exp_alerts: []}
      - alertname: ThalwegContinuousBackupDamaged
        eval_time: 5m
        exp_alerts:
          - exp_labels: {severity: critical, job: thalweg}
            exp_annotations:
              summary: The bucket lacks objects of the continuous backup.
              runbook: docs/operations/monitoring.md#thalwegcontinuousbackupdamaged
