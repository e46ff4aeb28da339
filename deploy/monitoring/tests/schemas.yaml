# A sample a minute. Run with: promtool test rules FILE
rule_files: [../alerts.yaml]
tests:
  - interval: 1m
    input_series:
      - series: thalweg_schema_registry_usage_ratio{job="thalweg", instance="b1"}
        values: 0.8 0.81x10
      - series: thalweg_schema_registry_usage_ratio{job="thalweg", instance="b2"}
        values: 0.8 0.81x10
    alert_rule_test:
      - {alertname: ThalwegSchemaRegistryNearlyFull, eval_time: 5m, exp_alerts: []}
      - alertname: ThalwegSchemaRegistryNearlyFull
        eval_time: 6m
        exp_alerts:
          - exp_labels: {severity: warning, job: thalweg}
            exp_annotations:
              summary: The schema registry is nearly full.
              runbook: docs/operations/monitoring.md#thalwegschemaregistrynearlyfull
