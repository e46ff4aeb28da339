# Each alert is quiet just before it is due, then fires for the troubled series only.
# A sample a minute. Run with: promtool test rules FILE
rule_files: [../alerts.yaml]
tests:
  - interval: 1m
    input_series:
      - series: thalweg_group_lag_records{job="thalweg", instance="b1", group="billing", topic="orders"}
        values: 2000+10x14 stale
      - series: thalweg_group_lag_records{job="thalweg", instance="b2", group="billing", topic="orders"}
        values: _x15 3000x15
      - series: thalweg_group_lag_records{job="thalweg", instance="b1", group="catching-up", topic="orders"}
        values: 90000-100x30
      - series: thalweg_group_lag_records{job="thalweg", instance="b1", group="near", topic="orders"}
        values: 0+10x30
      - series: thalweg_group_lag_records{job="thalweg", instance="b1", group="thalweg-copy-mirror", topic="orders"}
        values: 5000x30
    alert_rule_test:
      - {alertname: ThalwegGroupFallsBehind, eval_time: 24m, exp_alerts: []}
      - alertname: ThalwegGroupFallsBehind
        eval_time: 25m
        exp_alerts:
          - exp_labels: {severity: warning, job: thalweg, group: billing, topic: orders}
            exp_annotations:
              summary: Group billing is falling behind on topic orders.
              runbook: docs/operations/monitoring.md#thalweggroupfallsbehind

  - interval: 1m
    input_series:
      - series: thalweg_group_expired_records{job="thalweg", instance="b1", group="billing", topic="orders"}
        values: 0x4 90x5
      - series: thalweg_group_expired_records{job="thalweg", instance="b1", group="audit", topic="orders"}
        values: 0x10
      - series: thalweg_retention_unread_records_total{job="thalweg", instance="b2"}
        values: 0x4 90x5
    alert_rule_test:
      - {alertname: ThalwegUnreadRecordsExpired, eval_time: 5m, exp_alerts: []}
      - alertname: ThalwegUnreadRecordsExpired
        eval_time: 6m
        exp_alerts:
          - exp_labels: {severity: warning, job: thalweg, group: billing, topic: orders}
            exp_annotations: &expired
              summary: Retention has deleted records that a group had not read.
              runbook: docs/operations/monitoring.md#thalwegunreadrecordsexpired
          - exp_labels: {severity: warning, job: thalweg, instance: b2}
            exp_annotations: *expired

  - interval: 1m
    input_series:
      - series: thalweg_group_stalled_members{job="thalweg", instance="b1", group="billing"}
        values: 1x12
      - series: thalweg_group_stalled_members{job="thalweg", instance="b1", group="slow"}
        values: 1x4 0 1x6
    alert_rule_test:
      - {alertname: ThalwegGroupMemberStalled, eval_time: 9m, exp_alerts: []}
      - alertname: ThalwegGroupMemberStalled
        eval_time: 10m
        exp_alerts:
          - exp_labels: {severity: warning, job: thalweg, group: billing}
            exp_annotations:
              summary: Group billing has a member that makes no progress.
              runbook: docs/operations/monitoring.md#thalweggroupmemberstalled

  - interval: 1m
    input_series:
      - series: thalweg_group_failing_records{job="thalweg", instance="b1", group="billing"}
        values: 1x12
      - series: thalweg_group_failing_records{job="thalweg", instance="b1", group="recovered"}
        values: 1x4 0x7
    alert_rule_test:
      - {alertname: ThalwegGroupRecordFails, eval_time: 9m, exp_alerts: []}
      - alertname: ThalwegGroupRecordFails
        eval_time: 10m
        exp_alerts:
          - exp_labels: {severity: warning, job: thalweg, group: billing}
            exp_annotations:
              summary: Group billing keeps retrying a record.
              runbook: docs/operations/monitoring.md#thalweggrouprecordfails

  - interval: 1m
    input_series:
      - series: thalweg_group_stalled_holds{job="thalweg", instance="b1", group="billing"}
        values: 2x7
      - series: thalweg_group_stalled_holds{job="thalweg", instance="b1", group="released"}
        values: 1x2 0x4
    alert_rule_test:
      - {alertname: ThalwegGroupPartitionHeld, eval_time: 4m, exp_alerts: []}
      - alertname: ThalwegGroupPartitionHeld
        eval_time: 5m
        exp_alerts:
          - exp_labels: {severity: warning, job: thalweg, group: billing}
            exp_annotations:
              summary: Group billing does not read an added partition.
              runbook: docs/operations/monitoring.md#thalweggrouppartitionheld

  - interval: 1m
    input_series:
      - series: thalweg_produce_latency_seconds_bucket{job="thalweg", instance="b1", le="0.5"}
        values: 0+95x20
      - series: thalweg_produce_latency_seconds_bucket{job="thalweg", instance="b1", le="1.0"}
        values: 0+100x20
      - series: thalweg_produce_latency_seconds_bucket{job="thalweg", instance="b1", le="+Inf"}
        values: 0+100x20
      - series: thalweg_produce_latency_seconds_bucket{job="thalweg", instance="b2", le="0.5"}
        values: 0+100x20
      - series: thalweg_produce_latency_seconds_bucket{job="thalweg", instance="b2", le="1.0"}
        values: 0+100x20
      - series: thalweg_produce_latency_seconds_bucket{job="thalweg", instance="b2", le="+Inf"}
        values: 0+100x20
    alert_rule_test:
      - {alertname: ThalwegSlowProduce, eval_time: 10m, exp_alerts: []}
      - alertname: ThalwegSlowProduce
        eval_time: 11m
        exp_alerts:
          - exp_labels: {severity: warning, job: thalweg, instance: b1}
            exp_annotations:
              summary: The p99 produce latency of b1 is above 500 ms.
              runbook: docs/operations/monitoring.md#thalwegslowproduce

  - interval: 1m
    input_series:
      - series: thalweg_connections{job="thalweg", instance="b1", port="client"}
        values: 80 81x9
      - series: thalweg_connections_limit{job="thalweg", instance="b1", port="client"}
        values: 100x9
      - series: process_files_open_files{job="thalweg", instance="b2"}
        values: 80 81x9
      - series: process_files_max_files{job="thalweg", instance="b2"}
        values: 100x9
      - series: process_files_open_files{job="shop", instance="b2"}
        values: 80 81x9
      - series: process_files_max_files{job="shop", instance="b2"}
        values: 100x9
    alert_rule_test:
      - {alertname: ThalwegConnectionsNearLimit, eval_time: 5m, exp_alerts: []}
      - alertname: ThalwegConnectionsNearLimit
        eval_time: 6m
        exp_alerts:
          - exp_labels: {severity: warning, job: thalweg, instance: b1, port: client}
            exp_annotations:
              summary: b1 is close to its connection or open file limit.
              runbook: docs/operations/monitoring.md#thalwegconnectionsnearlimit
          - exp_labels: {severity: warning, job: thalweg, instance: b2}
            exp_annotations:
              summary: b2 is close to its connection or open file limit.
              runbook: docs/operations/monitoring.md#thalwegconnectionsnearlimit

  - interval: 1m
    input_series:
      - series: thalweg_transactions_oldest_age_seconds{job="thalweg", instance="b1"}
        values: 0+60x20
      - series: thalweg_log_blocked_seconds{job="thalweg", instance="b2"}
        values: 0+60x20
      # Its coordinator is down, so only the partition reports it.
      - series: thalweg_log_blocked_seconds{job="thalweg-2", instance="b1"}
        values: 0+60x20
      - series: thalweg_transactions_oldest_age_seconds{job="thalweg-3", instance="b1"}
        values: 300x20
    alert_rule_test:
      - {alertname: ThalwegTransactionOpenTooLong, eval_time: 15m, exp_alerts: []}
      - alertname: ThalwegTransactionOpenTooLong
        eval_time: 16m
        exp_alerts:
          - exp_labels: {severity: warning, job: thalweg}
            exp_annotations:
              summary: A transaction has held back consumers for more than 15 minutes.
              runbook: docs/operations/monitoring.md#thalwegtransactionopentoolong
          - exp_labels: {severity: warning, job: thalweg-2}
            exp_annotations:
              summary: A transaction has held back consumers for more than 15 minutes.
              runbook: docs/operations/monitoring.md#thalwegtransactionopentoolong
