#!/usr/bin/env bash
# Generates prometheusrule.yaml from deploy/monitoring/alerts.yaml, because kustomize cannot embed a file in an object.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")"

cat >prometheusrule.yaml <<END
# Generated from deploy/monitoring/alerts.yaml. Change that file, then run generate.sh.
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: thalweg
spec:
$(sed -e '/^#/d' -e 's/^./  &/' ../../../monitoring/alerts.yaml)
END
