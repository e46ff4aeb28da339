# Each alert is quiet just before it is due, then fires for the troubled series only.
# A sample a minute. Run with: promtool test rules FILE
rule_files: [../alerts.yaml]
tests:
  - interval: 1m
    input_series:
      - series: thalweg_queue_oldest_due_seconds{job="thalweg", instance="b1", group="mail", topic="mails"}
        values: 0+60x30
      - series: thalweg_queue_oldest_due_seconds{job="thalweg", instance="b1", group="busy", topic="mails"}
        values: 600x30
    alert_rule_test:
      - {alertname: ThalwegQueueBacklogOld, eval_time: 20m, exp_alerts: []}
      - alertname: ThalwegQueueBacklogOld
        eval_time: 21m
        exp_alerts:
          - exp_labels: {severity: warning, job: thalweg, group: mail, topic: mails}
            exp_annotations:
              summary: A record of topic mails is overdue in queue mail.
              runbook: docs/operations/monitoring.md#thalwegqueuebacklogold

  - interval: 1m
    input_series:
      - series: thalweg_queue_stalled_partitions{job="thalweg", instance="b1", group="mail", topic="mails"}
        values: 1x15
      - series: thalweg_queue_stalled_partitions{job="thalweg", instance="b1", group="briefly", topic="mails"}
        values: 1x4 0x10
    alert_rule_test:
      - {alertname: ThalwegQueueStalled, eval_time: 9m, exp_alerts: []}
      - alertname: ThalwegQueueStalled
        eval_time: 10m
        exp_alerts:
          - exp_labels: {severity: warning, job: thalweg, group: mail, topic: mails}
            exp_annotations:
              summary: Queue mail has too many unfinished records of topic mails.
              runbook: docs/operations/monitoring.md#thalwegqueuestalled

  - interval: 1m
    input_series:
      - series: thalweg_queue_events_total{job="thalweg", instance="b1", event="expired"}
        values: 0x4 7x10
      - series: thalweg_queue_events_total{job="thalweg", instance="b1", event="accepted"}
        values: 0+100x15
    alert_rule_test:
      - {alertname: ThalwegQueueRecordsExpired, eval_time: 4m, exp_alerts: []}
      - alertname: ThalwegQueueRecordsExpired
        eval_time: 5m
        exp_alerts:
          - exp_labels: {severity: critical, job: thalweg}
            exp_annotations:
              summary: Records were deleted before a queue had finished them.
              runbook: docs/operations/monitoring.md#thalwegqueuerecordsexpired

  - interval: 1m
    input_series:
      - series: thalweg_queue_pending_dead_letters{job="thalweg", instance="b1"}
        values: 3x15
      - series: thalweg_queue_dead_letter_failures_total{job="thalweg", instance="b1"}
        values: 0+6x15
      - series: thalweg_queue_pending_dead_letters{job="thalweg", instance="b2"}
        values: 3x15
      - series: thalweg_queue_dead_letter_failures_total{job="thalweg", instance="b2"}
        values: 4x15
    alert_rule_test:
      - {alertname: ThalwegDeadLettersBlocked, eval_time: 10m, exp_alerts: []}
      - alertname: ThalwegDeadLettersBlocked
        eval_time: 11m
        exp_alerts:
          - exp_labels: {severity: warning, job: thalweg, instance: b1}
            exp_annotations:
              summary: b1 cannot write the dead letters of a queue.
              runbook: docs/operations/monitoring.md#thalwegdeadlettersblocked
