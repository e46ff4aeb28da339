# Alerting rules for Prometheus. Use one job per cluster, with "thalweg" in the job name.
# Give the target of a mirror the label component="mirror".
# docs/operations/monitoring.md#alerts is the runbook. Test: promtool test rules tests/*.yaml
groups:
  - name: thalweg-availability
    rules:
      - alert: ThalwegNotScraped
        expr: absent(up{job=~".*thalweg.*", component!="mirror"})
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "Prometheus has no Thalweg targets."
          runbook: docs/operations/monitoring.md#thalwegnotscraped
      - alert: ThalwegClusterDown
        expr: max by (job) (up{job=~".*thalweg.*", component!="mirror"}) == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "No broker of {{ $labels.job }} responds to scrapes."
          runbook: docs/operations/monitoring.md#thalwegclusterdown
      - alert: ThalwegBrokerDown
        expr: up{job=~".*thalweg.*", component!="mirror"} == 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} does not respond to scrapes."
          runbook: docs/operations/monitoring.md#thalwegbrokerdown
      - alert: ThalwegBrokerNotActive
        expr: max by (job) (thalweg_cluster_brokers - thalweg_cluster_brokers_active) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Brokers that are not active: {{ $value }}."
          runbook: docs/operations/monitoring.md#thalwegbrokernotactive
      - alert: ThalwegBrokerDegraded
        expr: max by (job, broker_id, cause) (thalweg_cluster_broker_degraded) > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "Broker {{ $labels.broker_id }} is degraded: {{ $labels.cause }}."
          runbook: docs/operations/monitoring.md#thalwegbrokerdegraded
      - alert: ThalwegRackCritical
        expr: max by (job, rack) (thalweg_cluster_rack_critical) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "The loss of rack {{ $labels.rack }} would stop writes."
          runbook: docs/operations/monitoring.md#thalwegrackcritical
      - alert: ThalwegPartitionOffline
        expr: max by (job) (thalweg_cluster_partitions_offline) > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $value }} partitions have no leader."
          runbook: docs/operations/monitoring.md#thalwegpartitionoffline
      - alert: ThalwegTooFewInSync
        expr: max by (job) (thalweg_cluster_partitions_under_min_insync) > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $value }} partitions are below min.insync.replicas and reject writes."
          runbook: docs/operations/monitoring.md#thalwegtoofewinsync
      - alert: ThalwegUnderReplicated
        expr: max by (job) (thalweg_cluster_partitions_under_replicated) > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} partitions are under-replicated."
          runbook: docs/operations/monitoring.md#thalwegunderreplicated
      - alert: ThalwegNoMetadataLeader
        expr: sum by (job) (thalweg_metadata_leader) == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "The cluster has no metadata leader."
          runbook: docs/operations/monitoring.md#thalwegnometadataleader
      - alert: ThalwegVoterMissing
        expr: max by (job) (thalweg_metadata_voters_live > 0 < thalweg_metadata_voters)
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "A voter is missing. Live voters: {{ $value }}."
          runbook: docs/operations/monitoring.md#thalwegvotermissing
      - alert: ThalwegMoveStuck
        expr: >-
          max by (job) (thalweg_cluster_oldest_move_seconds) > 600
          unless sum by (job) (rate(thalweg_replication_sent_bytes_total{lane="bulk"}[5m])) > 0
          or max by (job) (min_over_time(thalweg_replication_lagging_copies[5m])) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "A reassignment is making no progress."
          runbook: docs/operations/monitoring.md#thalwegmovestuck
      - alert: ThalwegDrainStuck
        expr: >-
          max by (job) (thalweg_cluster_oldest_drain_seconds) > 300
          unless max by (job) (thalweg_cluster_moves) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "A draining broker still leads partitions."
          runbook: docs/operations/monitoring.md#thalwegdrainstuck
  - name: thalweg-clients
    rules:
      - alert: ThalwegGroupFallsBehind
        expr: >-
          max by (job, group, topic) (thalweg_group_lag_records{group!~"thalweg-copy-.*"}) > 1000
          >= max by (job, group, topic) (thalweg_group_lag_records offset 10m)
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "Group {{ $labels.group }} is falling behind on topic {{ $labels.topic }}."
          runbook: docs/operations/monitoring.md#thalweggroupfallsbehind
      - alert: ThalwegUnreadRecordsExpired
        expr: >-
          max by (job, group, topic) (thalweg_group_expired_records{group!~"thalweg-copy-.*"}) > 0
          or sum by (job, instance) (increase(thalweg_retention_unread_records_total[1h])) > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "Retention has deleted records that a group had not read."
          runbook: docs/operations/monitoring.md#thalwegunreadrecordsexpired
      - alert: ThalwegGroupMemberStalled
        expr: max by (job, group) (thalweg_group_stalled_members) > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "Group {{ $labels.group }} has a member that makes no progress."
          runbook: docs/operations/monitoring.md#thalweggroupmemberstalled
      - alert: ThalwegGroupRecordFails
        expr: max by (job, group) (thalweg_group_failing_records) > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "Group {{ $labels.group }} keeps retrying a record."
          runbook: docs/operations/monitoring.md#thalweggrouprecordfails
      - alert: ThalwegGroupPartitionHeld
        expr: max by (job, group) (thalweg_group_stalled_holds) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Group {{ $labels.group }} does not read an added partition."
          runbook: docs/operations/monitoring.md#thalweggrouppartitionheld
      - alert: ThalwegSlowProduce
        expr: histogram_quantile(0.99, rate(thalweg_produce_latency_seconds_bucket[5m])) > 0.5
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "The p99 produce latency of {{ $labels.instance }} is above 500 ms."
          runbook: docs/operations/monitoring.md#thalwegslowproduce
      - alert: ThalwegConnectionsNearLimit
        expr: >-
          thalweg_connections / thalweg_connections_limit > 0.8
          or process_files_open_files{job=~".*thalweg.*"} / process_files_max_files > 0.8
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} is close to its connection or open file limit."
          runbook: docs/operations/monitoring.md#thalwegconnectionsnearlimit
      # The client is not a label: the instances of a service take turns as the busiest, which would reset the alert.
      - alert: ThalwegClientOveruse
        expr: max by (job, kind) (thalweg_client_top_events) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: >-
            Too many {{ $labels.kind }}
            {{- range printf "topk(1, thalweg_client_top_events{job=%q,kind=%q})" $labels.job $labels.kind | query }},
            most from client '{{ .Labels.client_id }}' of user '{{ .Labels.user }}' at {{ .Labels.address }}{{ end }}.
          runbook: docs/operations/monitoring.md#thalwegclientoveruse
      - alert: ThalwegClientStateNearLimit
        expr: thalweg_memory_bytes{part=~"groups|members|queues"} / thalweg_memory_limit_bytes > 0.7
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} will soon reject new {{ $labels.part }}."
          runbook: docs/operations/monitoring.md#thalwegclientstatenearlimit
      - alert: ThalwegTransactionOpenTooLong
        expr: >-
          max by (job) (thalweg_transactions_oldest_age_seconds) > 900
          or max by (job) (thalweg_log_blocked_seconds) > 900
        labels: {severity: warning}
        annotations:
          summary: "A transaction has held back consumers for more than 15 minutes."
          runbook: docs/operations/monitoring.md#thalwegtransactionopentoolong
  - name: thalweg-queues
    rules:
      - alert: ThalwegQueueBacklogOld
        expr: max by (job, group, topic) (thalweg_queue_oldest_due_seconds) > 900
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "A record of topic {{ $labels.topic }} is overdue in queue {{ $labels.group }}."
          runbook: docs/operations/monitoring.md#thalwegqueuebacklogold
      - alert: ThalwegQueueStalled
        expr: max by (job, group, topic) (thalweg_queue_stalled_partitions) > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "Queue {{ $labels.group }} has too many unfinished records of topic {{ $labels.topic }}."
          runbook: docs/operations/monitoring.md#thalwegqueuestalled
      - alert: ThalwegQueueRecordsExpired
        expr: sum by (job) (increase(thalweg_queue_events_total{event="expired"}[15m])) > 0
        labels: {severity: critical}
        annotations:
          summary: "Records were deleted before a queue had finished them."
          runbook: docs/operations/monitoring.md#thalwegqueuerecordsexpired
      - alert: ThalwegDeadLettersBlocked
        expr: >-
          thalweg_queue_pending_dead_letters > 0
          and increase(thalweg_queue_dead_letter_failures_total[5m]) > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} cannot write the dead letters of a queue."
          runbook: docs/operations/monitoring.md#thalwegdeadlettersblocked
  - name: thalweg-disks
    rules:
      - alert: ThalwegDiskNearlyFull
        expr: >-
          thalweg_disk_free_bytes < 2e9
          or thalweg_disk_free_bytes < 0.4 * thalweg_disk_size_bytes
          and predict_linear(thalweg_disk_free_bytes[6h], 86400) < 0 and thalweg_disk_free_bytes offset 1h
          unless (thalweg_disk_free_bytes > 0.25 * thalweg_disk_size_bytes and thalweg_tier_enabled == 1)
        for: 10m
        labels: {severity: critical}
        annotations:
          summary: "The disk of {{ $labels.instance }} is nearly full, or will be within a day."
          runbook: docs/operations/monitoring.md#thalwegdisknearlyfull
      - alert: ThalwegGarbageNotCollected
        expr: thalweg_store_dead_bytes > 0.3 * thalweg_store_live_bytes + 1e9
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: "Deleted records accumulate on the disk of {{ $labels.instance }}."
          runbook: docs/operations/monitoring.md#thalweggarbagenotcollected
      - alert: ThalwegErasureOverdue
        expr: thalweg_store_erasure_overdue_seconds > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} keeps deleted records for longer than storage.erase.after."
          runbook: docs/operations/monitoring.md#thalwegerasureoverdue
      - alert: ThalwegSlowDisk
        expr: >-
          histogram_quantile(0.99, rate(thalweg_store_sync_seconds_bucket[5m])) > 0.1
          or quantile_over_time(0.5, thalweg_disk_delay_seconds[5m]) > 0.1
          or max_over_time(thalweg_disk_delay_seconds[5m]) > 1
          or max_over_time(thalweg_store_sync_seconds_max[5m]) > 1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "The disk of {{ $labels.instance }} is slow, stalls or hangs."
          runbook: docs/operations/monitoring.md#thalwegslowdisk
      - alert: ThalwegReplicaDamaged
        expr: >-
          increase(thalweg_partition_faults_total[15m]) > 0
          or thalweg_partition_faults_total > 0 and process_uptime_seconds < 900
        labels: {severity: warning}
        annotations:
          summary: "A replica on {{ $labels.instance }} is damaged or has stopped."
          runbook: docs/operations/monitoring.md#thalwegreplicadamaged
      - alert: ThalwegRecordsQuarantined
        expr: >-
          increase(thalweg_quarantine_records_total[15m]) > 0
          or thalweg_quarantine_records_total > 0 and process_uptime_seconds < 900
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} quarantined records after a recovery."
          runbook: docs/operations/monitoring.md#thalwegrecordsquarantined
  - name: thalweg-memory
    rules:
      - alert: ThalwegHeapNearlyFull
        expr: thalweg_resource_near_limit{resource="heap"} == 1
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "The heap of {{ $labels.instance }} stays nearly full after garbage collection."
          runbook: docs/operations/monitoring.md#thalwegheapnearlyfull
      - alert: ThalwegDirectMemoryExhausted
        expr: sum by (job, instance) (increase(thalweg_connections_out_of_memory_total[15m])) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has closed connections for lack of direct memory."
          runbook: docs/operations/monitoring.md#thalwegdirectmemoryexhausted
  - name: thalweg-schemas
    rules:
      - alert: ThalwegSchemaRegistryNearlyFull
        expr: max by (job) (thalweg_schema_registry_usage_ratio) > 0.8
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: The schema registry is nearly full.
          runbook: docs/operations/monitoring.md#thalwegschemaregistrynearlyfull
  - name: thalweg-tiering
    rules:
      - alert: ThalwegTierUploadsFailing
        expr: thalweg_tier_upload_failing_seconds > 300
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} cannot upload to the bucket."
          runbook: docs/operations/monitoring.md#thalwegtieruploadsfailing
      - alert: ThalwegTierReadsFailing
        expr: increase(thalweg_tier_request_failures_total{operation="get"}[2m]) > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "Reads of {{ $labels.instance }} from the bucket keep failing."
          runbook: docs/operations/monitoring.md#thalwegtierreadsfailing
      - alert: ThalwegTierObjectDamaged
        expr: >-
          increase(thalweg_tier_damaged_reads_total[15m]) > 0
          or thalweg_tier_damaged_reads_total > 0 and process_uptime_seconds < 900
          or thalweg_tier_damaged_partitions > 0
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} found a missing or corrupt object in the bucket."
          runbook: docs/operations/monitoring.md#thalwegtierobjectdamaged
      - alert: ThalwegTierCatalogStale
        expr: thalweg_tier_catalog_overdue_seconds > 900
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} cannot write the catalog of the tier."
          runbook: docs/operations/monitoring.md#thalwegtiercatalogstale
      - alert: ThalwegTierDeletionsFailing
        expr: increase(thalweg_tier_sweep_failures_total[10m]) > 0
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} cannot delete objects from the bucket."
          runbook: docs/operations/monitoring.md#thalwegtierdeletionsfailing
      - alert: ThalwegContinuousBackupBehind
        # A broker that is cut off from the metadata reports too high an age.
        expr: min by (job) (thalweg_backup_age_seconds and thalweg_backup_enabled == 1) > 60
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "The continuous backup lacks the last {{ $value | humanizeDuration }}."
          runbook: docs/operations/monitoring.md#thalwegcontinuousbackupbehind
      - alert: ThalwegContinuousBackupDamaged
        expr: max by (job) (thalweg_backup_damaged) == 1
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: The bucket lacks objects of the continuous backup.
          runbook: docs/operations/monitoring.md#thalwegcontinuousbackupdamaged
  - name: thalweg-security
    rules:
      - alert: ThalwegNotSecured
        expr: count by (job) (thalweg_insecure == 1 or thalweg_access_mode{mode="enforce"} == 0)
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: "The cluster does not enforce ACLs."
          runbook: docs/operations/monitoring.md#thalwegnotsecured
      - alert: ThalwegCertificateExpires
        expr: >-
          thalweg_certificate_expires_seconds < 4 * 86400
          or thalweg_certificate_expires_seconds{certificate=~".*authorities"} < 60 * 86400
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.certificate }} of {{ $labels.instance }} expires soon."
          runbook: docs/operations/monitoring.md#thalwegcertificateexpires
      - alert: ThalwegCertificateNotTaken
        expr: thalweg_tls_reload_failing == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} cannot use its new TLS files."
          runbook: docs/operations/monitoring.md#thalwegcertificatenottaken
      - alert: ThalwegOidcKeysStale
        expr: thalweg_oidc_keys == 0 or thalweg_oidc_keys_age_seconds > 3600 or thalweg_sso_keys == 0 or thalweg_sso_keys_age_seconds > 3600 or thalweg_oidc_ci_keys == 0 or thalweg_oidc_ci_keys_age_seconds > 3600
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} cannot load the keys of the OIDC issuer."
          runbook: docs/operations/monitoring.md#thalwegoidckeysstale
      - alert: ThalwegAuditLinesLost
        expr: increase(thalweg_audit_dropped_total[15m]) > 0
        labels: {severity: warning}
        annotations:
          summary: "The audit log of {{ $labels.instance }} has dropped events."
          runbook: docs/operations/monitoring.md#thalwegauditlineslost
      - alert: ThalwegHttpRequestsRejected
        expr: increase(thalweg_rest_responses_total{status=~"400|413|415|503"}[5m]) > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "The REST port of {{ $labels.instance }} keeps responding with status {{ $labels.status }}."
          runbook: docs/operations/monitoring.md#thalweghttprequestsrejected
  - name: thalweg-mirror
    rules:
      - alert: ThalwegMirrorDown
        expr: >-
          max by (job, instance) (up{job=~".*thalweg.*", component="mirror"}
          or last_over_time(thalweg_mirror_records_total[1d]))
          unless on (job, instance) thalweg_mirror_records_total
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "The mirror {{ $labels.instance }} is not running."
          runbook: docs/operations/monitoring.md#thalwegmirrordown
      - alert: ThalwegMirrorBehind
        expr: max by (job, instance) (last_over_time(thalweg_mirror_cut_age_seconds[5m])) > 60
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "The mirror {{ $labels.instance }} has no complete cut of the last minute."
          runbook: docs/operations/monitoring.md#thalwegmirrorbehind
      - alert: ThalwegMirrorTopicBehind
        expr: max by (job, instance) (max_over_time(thalweg_mirror_topics_behind[1m])) > 0
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "The mirror {{ $labels.instance }} leaves topics out of its cuts."
          runbook: docs/operations/monitoring.md#thalwegmirrortopicbehind
      - alert: ThalwegMirrorKeepsMore
        expr: max by (job, instance) (max_over_time(thalweg_mirror_topics_keeping_more[1m])) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "The mirror {{ $labels.instance }} has not copied a lower retention."
          runbook: docs/operations/monitoring.md#thalwegmirrorkeepsmore
      - alert: ThalwegMirrorAccessStale
        expr: max by (job, instance) (thalweg_mirror_access_age_seconds) > 60
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The mirror {{ $labels.instance }} cannot follow users and ACLs."
          runbook: docs/operations/monitoring.md#thalwegmirroraccessstale
