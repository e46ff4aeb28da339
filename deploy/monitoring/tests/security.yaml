# Each alert is quiet just before it is due, then fires for the troubled series only.
# A sample a minute. Run with: promtool test rules FILE
rule_files: [../alerts.yaml]
tests:
  - interval: 1m
    input_series:
      - series: thalweg_access_mode{job="thalweg", instance="b1", mode="enforce"}
        values: 0x60
      - series: thalweg_insecure{job="thalweg-2", instance="b1"}
        values: 1x60
      - series: thalweg_access_mode{job="safe", instance="b1", mode="enforce"}
        values: 1x60
      - series: thalweg_access_mode{job="safe", instance="b1", mode="open"}
        values: 0x60
    alert_rule_test:
      - {alertname: ThalwegNotSecured, eval_time: 59m, exp_alerts: []}
      - alertname: ThalwegNotSecured
        eval_time: 60m
        exp_alerts:
          - exp_labels: {severity: warning, job: thalweg}
            exp_annotations:
              summary: The cluster does not enforce ACLs.
              runbook: docs/operations/monitoring.md#thalwegnotsecured
          - exp_labels: {severity: warning, job: thalweg-2}
            exp_annotations:
              summary: The cluster does not enforce ACLs.
              runbook: docs/operations/monitoring.md#thalwegnotsecured

  - interval: 1m
    input_series:
      - series: thalweg_certificate_expires_seconds{job="thalweg", instance="b1", certificate="tls.certificate"}
        values: 345660-60x3
      - series: thalweg_certificate_expires_seconds{job="thalweg", instance="b1", certificate="tls.authorities"}
        values: 5184060-60x3
    alert_rule_test:
      - {alertname: ThalwegCertificateExpires, eval_time: 1m, exp_alerts: []}
      - alertname: ThalwegCertificateExpires
        eval_time: 2m
        exp_alerts:
          - exp_labels: {severity: warning, job: thalweg, instance: b1, certificate: tls.certificate}
            exp_annotations:
              summary: tls.certificate of b1 expires soon.
              runbook: docs/operations/monitoring.md#thalwegcertificateexpires
          - exp_labels: {severity: warning, job: thalweg, instance: b1, certificate: tls.authorities}
            exp_annotations:
              summary: tls.authorities of b1 expires soon.
              runbook: docs/operations/monitoring.md#thalwegcertificateexpires

  - interval: 1m
    input_series:
      - series: thalweg_tls_reload_failing{job="thalweg", instance="b1"}
        values: 0 1x9
    alert_rule_test:
      - {alertname: ThalwegCertificateNotTaken, eval_time: 5m, exp_alerts: []}
      - alertname: ThalwegCertificateNotTaken
        eval_time: 6m
        exp_alerts:
          - exp_labels: {severity: warning, job: thalweg, instance: b1}
            exp_annotations:
              summary: b1 cannot use its new TLS files.
              runbook: docs/operations/monitoring.md#thalwegcertificatenottaken

  - interval: 1m
    input_series:
      - series: thalweg_oidc_keys{job="thalweg", instance="b1"}
        values: 2 0x9
      - series: thalweg_oidc_keys_age_seconds{job="thalweg", instance="b2"}
        values: 3600+60x9
    alert_rule_test:
      - {alertname: ThalwegOidcKeysStale, eval_time: 5m, exp_alerts: []}
      - alertname: ThalwegOidcKeysStale
        eval_time: 6m
        exp_alerts:
          - exp_labels: {severity: warning, job: thalweg, instance: b1}
            exp_annotations:
              summary: b1 cannot load the keys of the OIDC issuer.
              runbook: docs/operations/monitoring.md#thalwegoidckeysstale
          - exp_labels: {severity: warning, job: thalweg, instance: b2}
            exp_annotations:
              summary: b2 cannot load the keys of the OIDC issuer.
              runbook: docs/operations/monitoring.md#thalwegoidckeysstale

  - interval: 1m
    input_series:
      - series: thalweg_sso_keys{job="thalweg", instance="b1"}
        values: 2 0x9
      - series: thalweg_sso_keys_age_seconds{job="thalweg", instance="b2"}
        values: 3600+60x9
    alert_rule_test:
      - {alertname: ThalwegOidcKeysStale, eval_time: 5m, exp_alerts: []}
      - alertname: ThalwegOidcKeysStale
        eval_time: 6m
        exp_alerts:
          - exp_labels: {severity: warning, job: thalweg, instance: b1}
            exp_annotations:
              summary: b1 cannot load the keys of the OIDC issuer.
              runbook: docs/operations/monitoring.md#thalwegoidckeysstale
          - exp_labels: {severity: warning, job: thalweg, instance: b2}
            exp_annotations:
              summary: b2 cannot load the keys of the OIDC issuer.
              runbook: docs/operations/monitoring.md#thalwegoidckeysstale

  - interval: 1m
    input_series:
      - series: thalweg_oidc_ci_keys{job="thalweg", instance="b1"}
        values: 2 0x9
      - series: thalweg_oidc_ci_keys_age_seconds{job="thalweg", instance="b2"}
        values: 3600+60x9
    alert_rule_test:
      - {alertname: ThalwegOidcKeysStale, eval_time: 5m, exp_alerts: []}
      - alertname: ThalwegOidcKeysStale
        eval_time: 6m
        exp_alerts:
          - exp_labels: {severity: warning, job: thalweg, instance: b1}
            exp_annotations:
              summary: b1 cannot load the keys of the OIDC issuer.
              runbook: docs/operations/monitoring.md#thalwegoidckeysstale
          - exp_labels: {severity: warning, job: thalweg, instance: b2}
            exp_annotations:
              summary: b2 cannot load the keys of the OIDC issuer.
              runbook: docs/operations/monitoring.md#thalwegoidckeysstale

  - interval: 1m
    input_series:
      - series: thalweg_audit_dropped_total{job="thalweg", instance="b1"}
        values: 0 0 0 1x5
      - series: thalweg_audit_dropped_total{job="thalweg", instance="b2"}
        values: 7x8
    alert_rule_test:
      - {alertname: ThalwegAuditLinesLost, eval_time: 2m, exp_alerts: []}
      - alertname: ThalwegAuditLinesLost
        eval_time: 3m
        exp_alerts:
          - exp_labels: {severity: warning, job: thalweg, instance: b1}
            exp_annotations:
              summary: The audit log of b1 has dropped events.
              runbook: docs/operations/monitoring.md#thalwegauditlineslost

  - interval: 1m
    input_series:
      - series: thalweg_rest_responses_total{job="thalweg", instance="b1", status="503"}
        values: 0+6x15
      - series: thalweg_rest_responses_total{job="thalweg", instance="b1", status="429"}
        values: 0+6x15
      - series: thalweg_rest_responses_total{job="thalweg", instance="b2", status="400"}
        values: 0 1x14
    alert_rule_test:
      - {alertname: ThalwegHttpRequestsRejected, eval_time: 10m, exp_alerts: []}
      - alertname: ThalwegHttpRequestsRejected
        eval_time: 12m
        exp_alerts:
          - exp_labels: {severity: warning, job: thalweg, instance: b1, status: "503"}
            exp_annotations:
              summary: The REST port of b1 keeps responding with status 503.
              runbook: docs/operations/monitoring.md#thalweghttprequestsrejected
