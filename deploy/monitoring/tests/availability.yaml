# Each alert is quiet just before it is due, then fires for the troubled series only.
# A sample a minute. Run with: promtool test rules FILE
rule_files: [../alerts.yaml]
tests:
  - interval: 1m
    input_series:
      - series: up{job="thalweg", instance="b1"}
        values: 1x9 stale
      - series: up{job="shop", instance="b1"}
        values: 1x20
    alert_rule_test:
      - {alertname: ThalwegNotScraped, eval_time: 14m, exp_alerts: []}
      - alertname: ThalwegNotScraped
        eval_time: 15m
        exp_alerts:
          - exp_labels: {severity: critical}
            exp_annotations:
              summary: Prometheus has no Thalweg targets.
              runbook: docs/operations/monitoring.md#thalwegnotscraped

  - interval: 1m
    input_series:
      - series: up{job="thalweg", instance="b1"}
        values: 1 0x5
      - series: up{job="thalweg", instance="b2"}
        values: 1 1 0 0 1
      - series: up{job="shop", instance="b1"}
        values: 0x5
    alert_rule_test:
      - {alertname: ThalwegClusterDown, eval_time: 2m, exp_alerts: []}
      - alertname: ThalwegClusterDown
        eval_time: 3m
        exp_alerts:
          - exp_labels: {severity: critical, job: thalweg}
            exp_annotations:
              summary: No broker of thalweg responds to scrapes.
              runbook: docs/operations/monitoring.md#thalwegclusterdown
      - {alertname: ThalwegBrokerDown, eval_time: 2m, exp_alerts: []}
      - alertname: ThalwegBrokerDown
        eval_time: 3m
        exp_alerts:
          - exp_labels: {severity: warning, job: thalweg, instance: b1}
            exp_annotations:
              summary: b1 does not respond to scrapes.
              runbook: docs/operations/monitoring.md#thalwegbrokerdown

  - interval: 1m
    input_series:
      - series: thalweg_cluster_brokers{job="thalweg", instance="b1"}
        values: 3x20
      - series: thalweg_cluster_brokers_active{job="thalweg", instance="b1"}
        values: 3x9 2x10
    alert_rule_test:
      - {alertname: ThalwegBrokerNotActive, eval_time: 14m, exp_alerts: []}
      - alertname: ThalwegBrokerNotActive
        eval_time: 15m
        exp_alerts:
          - exp_labels: {severity: warning, job: thalweg}
            exp_annotations:
              summary: "Brokers that are not active: 1."
              runbook: docs/operations/monitoring.md#thalwegbrokernotactive

  - interval: 1m
    input_series:
      - series: thalweg_cluster_partitions_offline{job="thalweg", instance="b1"}
        values: 0 0 3x20
      - series: thalweg_cluster_partitions_offline{job="thalweg", instance="b2"}
        values: 0 0 3x20
      - series: thalweg_cluster_partitions_offline{job="thalweg-2", instance="b1"}
        values: 0x22
    alert_rule_test:
      - {alertname: ThalwegPartitionOffline, eval_time: 2m, exp_alerts: []}
      - alertname: ThalwegPartitionOffline
        eval_time: 3m
        exp_alerts:
          - exp_labels: {severity: critical, job: thalweg}
            exp_annotations:
              summary: 3 partitions have no leader.
              runbook: docs/operations/monitoring.md#thalwegpartitionoffline

  - interval: 1m
    input_series:
      - series: thalweg_cluster_partitions_under_min_insync{job="thalweg", instance="b1"}
        values: 0 0 3x20
      - series: thalweg_cluster_partitions_under_min_insync{job="thalweg", instance="b2"}
        values: 0 0 3x20
      - series: thalweg_cluster_partitions_under_min_insync{job="thalweg-2", instance="b1"}
        values: 0x22
    alert_rule_test:
      - {alertname: ThalwegTooFewInSync, eval_time: 2m, exp_alerts: []}
      - alertname: ThalwegTooFewInSync
        eval_time: 3m
        exp_alerts:
          - exp_labels: {severity: critical, job: thalweg}
            exp_annotations:
              summary: 3 partitions are below min.insync.replicas and reject writes.
              runbook: docs/operations/monitoring.md#thalwegtoofewinsync

  - interval: 1m
    input_series:
      - series: thalweg_cluster_partitions_under_replicated{job="thalweg", instance="b1"}
        values: 0 0 3x20
      - series: thalweg_cluster_partitions_under_replicated{job="thalweg", instance="b2"}
        values: 0 0 3x20
      - series: thalweg_cluster_partitions_under_replicated{job="thalweg-2", instance="b1"}
        values: 0x22
    alert_rule_test:
      - {alertname: ThalwegUnderReplicated, eval_time: 11m, exp_alerts: []}
      - alertname: ThalwegUnderReplicated
        eval_time: 12m
        exp_alerts:
          - exp_labels: {severity: warning, job: thalweg}
            exp_annotations:
              summary: 3 partitions are under-replicated.
              runbook: docs/operations/monitoring.md#thalwegunderreplicated

  - interval: 1m
    input_series:
      - series: thalweg_metadata_leader{job="thalweg", instance="b1"}
        values: 1 1 0x5
      - series: thalweg_metadata_leader{job="thalweg", instance="b2"}
        values: 0x7
      - series: thalweg_metadata_leader{job="thalweg-2", instance="b1"}
        values: 1x7
    alert_rule_test:
      - {alertname: ThalwegNoMetadataLeader, eval_time: 2m, exp_alerts: []}
      - alertname: ThalwegNoMetadataLeader
        eval_time: 3m
        exp_alerts:
          - exp_labels: {severity: critical, job: thalweg}
            exp_annotations:
              summary: The cluster has no metadata leader.
              runbook: docs/operations/monitoring.md#thalwegnometadataleader

  - interval: 1m
    input_series:
      - series: thalweg_metadata_voters{job="thalweg", instance="b1"}
        values: 3x9
      - series: thalweg_metadata_voters{job="thalweg", instance="b2"}
        values: 3x9
      - series: thalweg_metadata_voters_live{job="thalweg", instance="b1"}
        values: 3 3 2x7
      - series: thalweg_metadata_voters_live{job="thalweg", instance="b2"}
        values: 0x9
    alert_rule_test:
      - {alertname: ThalwegVoterMissing, eval_time: 6m, exp_alerts: []}
      - alertname: ThalwegVoterMissing
        eval_time: 7m
        exp_alerts:
          - exp_labels: {severity: warning, job: thalweg}
            exp_annotations:
              summary: "A voter is missing. Live voters: 2."
              runbook: docs/operations/monitoring.md#thalwegvotermissing

  - interval: 1m
    input_series:
      - series: thalweg_cluster_oldest_move_seconds{job="thalweg", instance="b1"}
        values: 0+60x20
      - series: thalweg_cluster_oldest_move_seconds{job="thalweg-2", instance="b1"}
        values: 0+60x20
      - series: thalweg_replication_sent_bytes_total{job="thalweg", instance="b1", lane="bulk"}
        values: 5x20
      - series: thalweg_replication_sent_bytes_total{job="thalweg", instance="b1", lane="hot"}
        values: 0+9x20
      - series: thalweg_replication_sent_bytes_total{job="thalweg-2", instance="b1", lane="bulk"}
        values: 0+9x20
    alert_rule_test:
      - {alertname: ThalwegMoveStuck, eval_time: 15m, exp_alerts: []}
      - alertname: ThalwegMoveStuck
        eval_time: 16m
        exp_alerts:
          - exp_labels: {severity: warning, job: thalweg}
            exp_annotations:
              summary: A reassignment is making no progress.
              runbook: docs/operations/monitoring.md#thalwegmovestuck

  - interval: 1m
    input_series:
      - series: thalweg_replication_lagging_copies{job="thalweg", instance="b1"}
        values: 3x20
      - series: thalweg_replication_lagging_copies{job="thalweg-2", instance="b1"}
        values: 0 0 0 0 1 1 1 1 0 1 1 1
    alert_rule_test:
      - alertname: ThalwegMoveStuck
        eval_time: 10m
        exp_alerts:
          - exp_labels: {severity: warning, job: thalweg}
            exp_annotations:
              summary: A reassignment is making no progress.
              runbook: docs/operations/monitoring.md#thalwegmovestuck

  - interval: 1m
    input_series:
      - series: thalweg_cluster_oldest_drain_seconds{job="thalweg", instance="b1"}
        values: 0+60x20
      - series: thalweg_cluster_oldest_drain_seconds{job="thalweg-2", instance="b1"}
        values: 0+60x20
      - series: thalweg_cluster_moves{job="thalweg", instance="b1"}
        values: 0x20
      - series: thalweg_cluster_moves{job="thalweg-2", instance="b1"}
        values: 4x20
    alert_rule_test:
      - {alertname: ThalwegDrainStuck, eval_time: 10m, exp_alerts: []}
      - alertname: ThalwegDrainStuck
        eval_time: 11m
        exp_alerts:
          - exp_labels: {severity: warning, job: thalweg}
            exp_annotations:
              summary: A draining broker still leads partitions.
              runbook: docs/operations/monitoring.md#thalwegdrainstuck
