# A sample a minute. Run with: promtool test rules FILE
rule_files: [../alerts.yaml]
tests:
  - interval: 1m
    input_series:
      - series: up{job="thalweg", instance="healthy", component="mirror"}
        values: 1x60
      - series: thalweg_mirror_records_total{job="thalweg", instance="healthy", component="mirror"}
        values: 0x60
      - series: up{job="thalweg", instance="never-started", component="mirror"}
        values: 0x60
      - series: up{job="thalweg", instance="removed", component="mirror"}
        values: 1 stale
      - series: thalweg_mirror_records_total{job="thalweg", instance="removed", component="mirror"}
        values: 0 stale
    alert_rule_test:
      - {alertname: ThalwegMirrorDown, eval_time: 1m, exp_alerts: []}
      - alertname: ThalwegMirrorDown
        eval_time: 60m
        exp_alerts:
          - exp_labels: {severity: critical, job: thalweg, instance: never-started}
            exp_annotations:
              summary: The mirror never-started is not running.
              runbook: docs/operations/monitoring.md#thalwegmirrordown
          - exp_labels: {severity: critical, job: thalweg, instance: removed}
            exp_annotations:
              summary: The mirror removed is not running.
              runbook: docs/operations/monitoring.md#thalwegmirrordown
      - {alertname: ThalwegBrokerDown, eval_time: 60m, exp_alerts: []}
  - interval: 1m
    input_series:
      - series: up{job="thalweg", instance="only", component="mirror"}
        values: 0x5
    alert_rule_test:
      - {alertname: ThalwegClusterDown, eval_time: 5m, exp_alerts: []}
  - interval: 1m
    input_series:
      - series: thalweg_mirror_cut_age_seconds{job="thalweg", instance="healthy", component="mirror"}
        values: 60x10
      - series: thalweg_mirror_cut_age_seconds{job="thalweg", instance="stalled", component="mirror"}
        values: 61+60x10
      - series: thalweg_mirror_cut_age_seconds{job="thalweg", instance="crashing", component="mirror"}
        values: Inf stale Inf stale Inf stale Inf
    alert_rule_test:
      - {alertname: ThalwegMirrorBehind, eval_time: 4m, exp_alerts: []}
      - alertname: ThalwegMirrorBehind
        eval_time: 5m
        exp_alerts:
          - exp_labels: {severity: critical, job: thalweg, instance: stalled}
            exp_annotations:
              summary: The mirror stalled has no complete cut of the last minute.
              runbook: docs/operations/monitoring.md#thalwegmirrorbehind
          - exp_labels: {severity: critical, job: thalweg, instance: crashing}
            exp_annotations:
              summary: The mirror crashing has no complete cut of the last minute.
              runbook: docs/operations/monitoring.md#thalwegmirrorbehind
  - interval: 1m
    input_series:
      - series: thalweg_mirror_access_age_seconds{job="thalweg", instance="m", component="mirror"}
        values: 5 65+60x10
    alert_rule_test:
      - {alertname: ThalwegMirrorAccessStale, eval_time: 5m, exp_alerts: []}
      - alertname: ThalwegMirrorAccessStale
        eval_time: 6m
        exp_alerts:
          - exp_labels: {severity: warning, job: thalweg, instance: m}
            exp_annotations:
              summary: The mirror m cannot follow users and ACLs.
              runbook: docs/operations/monitoring.md#thalwegmirroraccessstale
  - interval: 1m
    input_series:
      - series: thalweg_mirror_topics_behind{job="thalweg", instance="healthy", component="mirror"}
        values: 0x10
      - series: thalweg_mirror_topics_behind{job="thalweg", instance="m", component="mirror"}
        values: 1x10
    alert_rule_test:
      - {alertname: ThalwegMirrorTopicBehind, eval_time: 4m, exp_alerts: []}
      - alertname: ThalwegMirrorTopicBehind
        eval_time: 5m
        exp_alerts:
          - exp_labels: {severity: critical, job: thalweg, instance: m}
            exp_annotations:
              summary: The mirror m leaves topics out of its cuts.
              runbook: docs/operations/monitoring.md#thalwegmirrortopicbehind
  - interval: 1m
    input_series:
      - series: thalweg_mirror_topics_keeping_more{job="thalweg", instance="healthy", component="mirror"}
        values: 0x20
      - series: thalweg_mirror_topics_keeping_more{job="thalweg", instance="m", component="mirror"}
        values: 1x20
    alert_rule_test:
      - {alertname: ThalwegMirrorKeepsMore, eval_time: 14m, exp_alerts: []}
      - alertname: ThalwegMirrorKeepsMore
        eval_time: 15m
        exp_alerts:
          - exp_labels: {severity: warning, job: thalweg, instance: m}
            exp_annotations:
              summary: The mirror m has not copied a lower retention.
              runbook: docs/operations/monitoring.md#thalwegmirrorkeepsmore
