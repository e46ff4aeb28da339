# A sample a minute. Run with: promtool test rules FILE
rule_files: [../alerts.yaml]
tests:
  - interval: 1m
    input_series:
      - series: thalweg_resource_near_limit{job="thalweg", instance="b1", resource="heap"}
        values: 0 1x10
      # ThalwegConnectionsNearLimit covers open files.
      - series: thalweg_resource_near_limit{job="thalweg", instance="b2", resource="open_files"}
        values: 1x10
    alert_rule_test:
      - {alertname: ThalwegHeapNearlyFull, eval_time: 2m, exp_alerts: []}
      - alertname: ThalwegHeapNearlyFull
        eval_time: 3m
        exp_alerts:
          - exp_labels: {severity: warning, job: thalweg, instance: b1, resource: heap}
            exp_annotations:
              summary: The heap of b1 stays nearly full after garbage collection.
              runbook: docs/operations/monitoring.md#thalwegheapnearlyfull

  - interval: 1m
    input_series:
      - series: thalweg_connections_out_of_memory_total{job="thalweg", instance="b1", port="kafka"}
        values: 0 0 3x20
      - series: thalweg_connections_out_of_memory_total{job="thalweg", instance="b1", port="client"}
        values: 0 0 1x20
    alert_rule_test:
      - {alertname: ThalwegDirectMemoryExhausted, eval_time: 1m, exp_alerts: []}
      - alertname: ThalwegDirectMemoryExhausted
        eval_time: 2m
        exp_alerts:
          - exp_labels: {severity: warning, job: thalweg, instance: b1}
            exp_annotations:
              summary: b1 has closed connections for lack of direct memory.
              runbook: docs/operations/monitoring.md#thalwegdirectmemoryexhausted
      - {alertname: ThalwegDirectMemoryExhausted, eval_time: 20m, exp_alerts: []}
