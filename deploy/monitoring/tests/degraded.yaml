# Sick brokers and careless clients. Run with: promtool test rules FILE
rule_files: [../alerts.yaml]
tests:
  - interval: 1m
    input_series:
      - series: thalweg_cluster_broker_degraded{job="thalweg", instance="b1", broker_id="1", cause="none"}
        values: 0x5
      - series: thalweg_cluster_broker_degraded{job="thalweg", instance="b1", broker_id="3", cause="slow_disk"}
        values: _ 1 1 stale
      - series: thalweg_cluster_broker_degraded{job="thalweg", instance="b2", broker_id="3", cause="slow_disk"}
        values: _ 1 1 stale
    alert_rule_test:
      - {alertname: ThalwegBrokerDegraded, eval_time: 1m, exp_alerts: []}
      - alertname: ThalwegBrokerDegraded
        eval_time: 2m
        exp_alerts:
          - exp_labels: {severity: warning, job: thalweg, broker_id: "3", cause: slow_disk}
            exp_annotations:
              summary: "Broker 3 is degraded: slow_disk."
              runbook: docs/operations/monitoring.md#thalwegbrokerdegraded
      - {alertname: ThalwegBrokerDegraded, eval_time: 3m, exp_alerts: []}

  - interval: 1m
    input_series:
      - series: thalweg_disk_delay_seconds{job="thalweg", instance="hung"}
        values: 30+60x10
      - series: thalweg_disk_delay_seconds{job="thalweg", instance="idle"}
        values: 0.3x10
      - series: thalweg_store_sync_seconds_max{job="thalweg", instance="stalls"}
        values: 5 5 0 0 0 5 5 0 0 0 5
      - series: thalweg_store_sync_seconds_max{job="thalweg", instance="once"}
        values: 5 5 5 0x7
      - series: thalweg_disk_delay_seconds{job="thalweg", instance="once"}
        values: 5 0x9
    alert_rule_test:
      - {alertname: ThalwegSlowDisk, eval_time: 9m, exp_alerts: []}
      - alertname: ThalwegSlowDisk
        eval_time: 10m
        exp_alerts:
          - exp_labels: {severity: warning, job: thalweg, instance: hung}
            exp_annotations:
              summary: The disk of hung is slow, stalls or hangs.
              runbook: docs/operations/monitoring.md#thalwegslowdisk
          - exp_labels: {severity: warning, job: thalweg, instance: idle}
            exp_annotations:
              summary: The disk of idle is slow, stalls or hangs.
              runbook: docs/operations/monitoring.md#thalwegslowdisk
          - exp_labels: {severity: warning, job: thalweg, instance: stalls}
            exp_annotations:
              summary: The disk of stalls is slow, stalls or hangs.
              runbook: docs/operations/monitoring.md#thalwegslowdisk

  # The client id changes with each producer.
  - interval: 1m
    input_series:
      - series: thalweg_client_top_events{job="thalweg", kind="producer_ids", user="shop", address="h", client_id="p-1"}
        values: 2000x2 stale
      - series: thalweg_client_top_events{job="thalweg", kind="producer_ids", user="shop", address="h", client_id="p-9"}
        values: _x3 2000x5
    alert_rule_test:
      - {alertname: ThalwegClientOveruse, eval_time: 4m, exp_alerts: []}
      - alertname: ThalwegClientOveruse
        eval_time: 5m
        exp_alerts:
          - exp_labels: {severity: warning, job: thalweg, kind: producer_ids}
            exp_annotations:
              summary: "Too many producer_ids, most from client 'p-9' of user 'shop' at h."
              runbook: docs/operations/monitoring.md#thalwegclientoveruse

  - interval: 1m
    input_series:
      - series: thalweg_memory_bytes{job="thalweg", instance="b1", part="groups"}
        values: 50 71x10
      - series: thalweg_memory_limit_bytes{job="thalweg", instance="b1", part="groups"}
        values: 100x10
      - series: thalweg_memory_bytes{job="thalweg", instance="b1", part="producers"}
        values: 100x10
      - series: thalweg_memory_limit_bytes{job="thalweg", instance="b1", part="producers"}
        values: 100x10
    alert_rule_test:
      - {alertname: ThalwegClientStateNearLimit, eval_time: 5m, exp_alerts: []}
      - alertname: ThalwegClientStateNearLimit
        eval_time: 6m
        exp_alerts:
          - exp_labels: {severity: warning, job: thalweg, instance: b1, part: groups}
            exp_annotations:
              summary: b1 will soon reject new groups.
              runbook: docs/operations/monitoring.md#thalwegclientstatenearlimit

  - interval: 1m
    input_series:
      - series: thalweg_cluster_rack_critical{job="thalweg", instance="b1", rack="a"}
        values: 1x20
      - series: thalweg_cluster_rack_critical{job="thalweg", instance="b2", rack="a"}
        values: 1x20
      - series: thalweg_cluster_rack_critical{job="thalweg", instance="b1", rack="b"}
        values: 0x20
    alert_rule_test:
      - {alertname: ThalwegRackCritical, eval_time: 14m, exp_alerts: []}
      - alertname: ThalwegRackCritical
        eval_time: 15m
        exp_alerts:
          - exp_labels: {severity: warning, job: thalweg, rack: a}
            exp_annotations:
              summary: The loss of rack a would stop writes.
              runbook: docs/operations/monitoring.md#thalwegrackcritical
