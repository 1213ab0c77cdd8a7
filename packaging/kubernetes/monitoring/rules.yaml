# The alerts for all platforms. The packages for hosts install what is below `spec` as a plain rule file.
# The rules drop `instance` and `pod`, so that an alert goes on when another replica of the daemon leads.
# packaging/site/reference copies the comment of each alert into the manual.
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: millrace
spec:
  groups:
  - name: millrace
    rules:
    - alert: MillraceAway
      # Fires when the daemon is not scraped.
      # Replaces Strimzi's `ClusterOperatorContainerDown`, `TopicOperatorContainerDown`, `UserOperatorContainerDown`.
      expr: absent(millrace_platform_reachable)
      for: 5m
      labels: {severity: warning}
      annotations:
        summary: "The daemon is down or is not scraped"
        description: Nodes keep running, but nothing is repaired and no other alert of millrace can fire.
        runbook_url: file:///usr/share/doc/millrace/manual/troubleshooting.md#the-daemon-is-down
    - alert: MillraceSeesNothing
      # Fires when the daemon cannot reach its platform.
      expr: max by (namespace) (millrace_platform_reachable) == 0
      for: 5m
      labels: {severity: warning}
      annotations:
        summary: "The daemon cannot reach the API server or millrace-hostd"
        description: Its readiness probe and its log say why.
        runbook_url: file:///usr/share/doc/millrace/manual/troubleshooting.md#the-daemon-is-down
    - alert: MillraceResourceRefused
      # Fires when a spec or file is invalid.
      expr: max by (namespace) (millrace_files_refused + millrace_resources_refused or millrace_files_refused) > 0
      for: 10m
      labels: {severity: warning}
      annotations:
        summary: "{{ $value }} resources or files of them are not valid"
        description: What was there before stays in force. The status of the resource, or the log, names the field.
        runbook_url: file:///usr/share/doc/millrace/manual/troubleshooting.md#a-resource-was-refused
    - alert: MillraceNodesNotReady
      # Fires when any node is not ready.
      expr: >-
        max by (namespace) (millrace_nodes - millrace_nodes_ready - on (instance) group_left () sum by (instance) (millrace_node_progressing)
        or millrace_nodes - millrace_nodes_ready) > 0
      for: 15m
      labels: {severity: warning}
      annotations:
        summary: "{{ $value }} nodes are not ready"
        description: See the conditions of their resource, and millctl describe.
        runbook_url: file:///usr/share/doc/millrace/manual/troubleshooting.md#a-cluster-is-not-ready
    - alert: MillraceUnsettled
      # Fires when work is pending.
      expr: max by (namespace) (millrace_resources) - max by (namespace) (millrace_resources_settled) > 0
      for: 1h
      labels: {severity: info}
      annotations:
        summary: "{{ $value }} resources have had pending work for an hour"
        description: millctl plan says what it waits for.
        runbook_url: file:///usr/share/doc/millrace/manual/troubleshooting.md#a-change-is-stuck
    - alert: MillraceClusterNotReady
      # Fires when a cluster is not ready.
      expr: >-
        max without (instance, pod, reason) (strimzi_resource_state{kind=~"Kafka|KafkaConnect|KafkaMirrorMaker2?|KafkaBridge"}) == 0
        unless ignoring (instance, pod) millrace_resource_progressing == 1
      for: 15m
      labels: {severity: warning}
      annotations:
        summary: "{{ $labels.kind }} {{ $labels.resource_namespace }}/{{ $labels.name }} is not ready"
        runbook_url: file:///usr/share/doc/millrace/manual/troubleshooting.md#a-cluster-is-not-ready
    - alert: MillraceOutage
      # Fires when the verdict is `Offline` or `WritesRefused`, or has been `Unknown` for 3 minutes.
      expr: >-
        max without (instance, pod) (millrace_verdict{verdict=~"Offline|WritesRefused"}
        or (millrace_verdict{verdict="Unknown"} and millrace_verdict{verdict="Unknown"} offset 3m)) == 1
      for: 2m
      labels: {severity: critical}
      annotations:
        summary: >-
          {{ $labels.kind }} {{ $labels.resource_namespace }}/{{ $labels.name }} has the verdict {{ $labels.verdict }}
          {{- range $i, $one := printf "max by (affected) (millrace_verdict_affected{kind=%q,resource_namespace=%q,name=%q})"
          $labels.kind $labels.resource_namespace $labels.name | query | sortByLabel "affected" }}
          {{- if $i }},{{ else }}:{{ end }} {{ $one.Labels.affected }}{{ end }}
        runbook_url: file:///usr/share/doc/millrace/manual/troubleshooting.md#the-verdict-is-not-healthy
    - alert: MillraceAtRisk
      # Fires when the verdict is `Failed`, `Unknown` or `RedundancyLost`, or a rolling restart stands still.
      expr: >-
        max without (instance, pod) (millrace_verdict{verdict=~"Failed|Unknown"}
        or (millrace_verdict{verdict="RedundancyLost"} unless ignoring (verdict) millrace_resource_progressing == 1)
        or (millrace_verdict{verdict="WaitingForYou"} and ignoring (verdict) millrace_resource_roll_stalled == 1)) == 1
      for: 15m
      labels: {severity: warning}
      annotations:
        summary: >-
          {{ $labels.kind }} {{ $labels.resource_namespace }}/{{ $labels.name }} has the verdict {{ $labels.verdict }}
          {{- range $i, $one := printf "max by (affected) (millrace_verdict_affected{kind=%q,resource_namespace=%q,name=%q})"
          $labels.kind $labels.resource_namespace $labels.name | query | sortByLabel "affected" }}
          {{- if $i }},{{ else }}:{{ end }} {{ $one.Labels.affected }}{{ end }}
        runbook_url: file:///usr/share/doc/millrace/manual/troubleshooting.md#the-verdict-is-not-healthy
    - alert: MillraceWaitingForYou
      # Fires when the verdict is `WaitingForYou`.
      expr: max without (instance, pod) (millrace_verdict{verdict="WaitingForYou"}) == 1
      for: 30m
      labels: {severity: info}
      annotations:
        summary: >-
          {{ $labels.kind }} {{ $labels.resource_namespace }}/{{ $labels.name }} has the verdict {{ $labels.verdict }}
          {{- range $i, $one := printf "max by (affected) (millrace_verdict_affected{kind=%q,resource_namespace=%q,name=%q})"
          $labels.kind $labels.resource_namespace $labels.name | query | sortByLabel "affected" }}
          {{- if $i }},{{ else }}:{{ end }} {{ $one.Labels.affected }}{{ end }}
        runbook_url: file:///usr/share/doc/millrace/manual/troubleshooting.md#the-verdict-is-not-healthy
    - alert: MillraceTwoOperators
      # Fires when Strimzi acts on a cluster too.
      expr: max without (instance, pod, reason) (millrace_resource_warnings{reason="TwoOperators"}) > 0
      labels: {severity: critical}
      annotations:
        summary: "Strimzi acts on {{ $labels.kind }} {{ $labels.resource_namespace }}/{{ $labels.name }} too"
        runbook_url: file:///usr/share/doc/millrace/manual/troubleshooting.md#two-operators-act-on-a-cluster
    - alert: MillraceResourceWarning
      # Fires when a resource has a warning other than `VulnerableRelease`.
      # No release with ZooKeeper is free of that warning, so its alert could never be ended.
      expr: max without (instance, pod) (millrace_resource_warnings{reason!="VulnerableRelease"}) > 0
      for: 30m
      labels: {severity: info}
      annotations:
        summary: "{{ $labels.kind }} {{ $labels.resource_namespace }}/{{ $labels.name }} has the warning {{ $labels.reason }}"
        runbook_url: file:///usr/share/doc/millrace/manual/troubleshooting.md#warnings
    - alert: MillraceNodeDown
      # Fires when the named node is not ready.
      # Replaces Strimzi's `KafkaBrokerContainersDown`, `ConnectContainersDown`, `MirrorMaker2ContainerDown`, `BridgeContainersDown`.
      expr: >-
        max without (instance, pod) (millrace_node_ready) == 0
        unless ignoring (instance, pod) millrace_node_progressing == 1
      for: 5m
      labels: {severity: warning}
      annotations:
        summary: "Node {{ $labels.node }} of {{ $labels.kind }} {{ $labels.resource_namespace }}/{{ $labels.name }} is not ready"
        runbook_url: file:///usr/share/doc/millrace/manual/troubleshooting.md#a-cluster-is-not-ready
    - alert: MillraceNodeExited
      # Fires when a node exited in the last 10 minutes.
      # Replaces Strimzi's `KafkaContainerRestartedInTheLast5Minutes`.
      expr: max without (instance, pod) (increase(millrace_node_restarts_total[10m])) > 0
      labels: {severity: warning}
      annotations:
        summary: "Node {{ $labels.node }} of {{ $labels.kind }} {{ $labels.resource_namespace }}/{{ $labels.name }} exited and was restarted"
        runbook_url: file:///usr/share/doc/millrace/manual/troubleshooting.md#a-node-keeps-exiting
    - alert: MillracePartitionsUnderReplicated
      # Fires when replicas are out of sync.
      # Replaces Strimzi's `UnderReplicatedPartitions`, `UnderReplicatedPartition`.
      expr: >-
        max without (instance, pod) (millrace_partitions_under_replicated) > 0
        unless ignoring (instance, pod) millrace_resource_progressing == 1
      for: 10m
      labels: {severity: warning}
      annotations:
        summary: "{{ $value }} partitions of {{ $labels.kind }} {{ $labels.resource_namespace }}/{{ $labels.name }} are under-replicated"
        runbook_url: file:///usr/share/doc/millrace/manual/troubleshooting.md#partitions-lack-replicas
    - alert: MillracePartitionsUnderMinIsr
      # Fires when the ISR is too small for `acks=all`.
      # Replaces Strimzi's `UnderMinIsrPartitionCount`.
      expr: max without (instance, pod) (millrace_partitions_under_min_isr) > 0
      for: 2m
      labels: {severity: critical}
      annotations:
        summary: "{{ $value }} partitions of {{ $labels.kind }} {{ $labels.resource_namespace }}/{{ $labels.name }} are below min.insync.replicas"
        runbook_url: file:///usr/share/doc/millrace/manual/troubleshooting.md#partitions-lack-replicas
    - alert: MillracePartitionsOffline
      # Fires when partitions have no leader.
      # Replaces Strimzi's `OfflinePartitions`.
      expr: max without (instance, pod) (millrace_partitions_offline) > 0
      for: 2m
      labels: {severity: critical}
      annotations:
        summary: "{{ $value }} partitions of {{ $labels.kind }} {{ $labels.resource_namespace }}/{{ $labels.name }} have no leader"
        runbook_url: file:///usr/share/doc/millrace/manual/troubleshooting.md#partitions-lack-replicas
    - alert: MillraceClusterUnreachable
      # Fires when a cluster's partitions cannot be read.
      expr: max without (instance, pod) (millrace_resource_nodes{kind="Kafka"} unless millrace_partitions) > 0
      for: 5m
      labels: {severity: critical}
      annotations:
        summary: "The daemon cannot read the partitions of {{ $labels.kind }} {{ $labels.resource_namespace }}/{{ $labels.name }}"
        runbook_url: file:///usr/share/doc/millrace/manual/troubleshooting.md#a-cluster-is-not-ready
    - alert: MillraceCaExpiring
      # Fires when a CA's certificate has less than 14 days left.
      # Replaces Strimzi's `CertificateExpiration`.
      expr: max without (instance, pod) (strimzi_certificate_expiration_timestamp_ms{name!=""}) / 1000 - time() < 14 * 86400
      for: 15m
      labels: {severity: warning}
      annotations:
        summary: "The {{ $labels.type }} of {{ $labels.kind }} {{ $labels.resource_namespace }}/{{ $labels.name }} expires within 14 days"
        runbook_url: file:///usr/share/doc/millrace/manual/troubleshooting.md#a-certificate-expires
    - alert: MillraceCertificateExpiring
      # Fires when a port's certificate has less than 14 days left.
      # Replaces Strimzi's `CertificateExpiration`.
      expr: min without (instance, pod, node, host) (millrace_certificate_expiration_timestamp_seconds) - time() < 14 * 86400
      for: 15m
      labels: {severity: warning}
      annotations:
        summary: "A certificate on port {{ $labels.port }} of {{ $labels.kind }} {{ $labels.resource_namespace }}/{{ $labels.name }} expires within 14 days"
        runbook_url: file:///usr/share/doc/millrace/manual/troubleshooting.md#a-certificate-expires
    - alert: MillraceIssuerFailing
      # Fires when an issuer does not sign for the nodes.
      expr: max without (instance, pod) (clamp_min(millrace_issuer_deadline_timestamp_seconds - time(), 0))
      for: 15m
      labels: {severity: warning}
      annotations:
        summary: "The issuer {{ $labels.issuer }} of {{ $labels.kind }} {{ $labels.resource_namespace }}/{{ $labels.name }} does not sign, with {{ $value | humanizeDuration }} left: {{ $labels.message }}"
        runbook_url: file:///usr/share/doc/millrace/manual/troubleshooting.md#a-certificate-expires
    - alert: MillraceUserCertificateExpiring
      # Fires when a user's certificate has less than 14 days left.
      expr: min without (instance, pod) (millrace_user_certificate_expiration_timestamp_seconds) - time() < 14 * 86400
      for: 15m
      labels: {severity: warning}
      annotations:
        summary: "The certificate of {{ $labels.kind }} {{ $labels.resource_namespace }}/{{ $labels.name }} expires within 14 days"
        runbook_url: file:///usr/share/doc/millrace/manual/troubleshooting.md#a-certificate-expires
    - alert: MillraceLagGrowing
      # Fires when a group's lag keeps growing, after about 20 minutes in all.
      # The lowest lag of the last ten minutes is above the highest of an earlier ten. So bursts that are caught up do not count.
      # Replaces Strimzi's `TooLargeConsumerGroupLag`.
      expr: |-
        max by (namespace, strimzi_io_cluster, consumergroup) (
          min_over_time(millrace_group_lag[10m]) - max_over_time(millrace_group_lag[10m] offset 15m)
          or min_over_time(kafka_consumergroup_lag_sum[10m]) - max_over_time(kafka_consumergroup_lag_sum[10m] offset 15m)
        ) > 1000
      for: 10m
      labels: {severity: warning}
      annotations:
        summary: "The lag of the group {{ $labels.consumergroup }} in {{ $labels.strimzi_io_cluster }} keeps growing"
        runbook_url: file:///usr/share/doc/millrace/manual/troubleshooting.md#a-group-falls-behind
    - alert: MillraceLogCleanerFailed
      # Fires when a broker's log cleaner has given up a partition, or has lost a thread.
      # It needs the metrics of the brokers, with those of kafka.log. Their names are in either case.
      expr: |-
        max by (namespace, strimzi_io_cluster, node) (
          {__name__=~"(?i)kafka_log_logcleaner(manager_uncleanable_partitions_count|_deadthreadcount)"}
        ) > 0
      for: 15m
      labels: {severity: warning, reason: LogCleanerFailed}
      annotations:
        summary: "The log cleaner of {{ $labels.node }} in {{ $labels.namespace }} has given up, so compacted topics grow; see 'millctl explain LogCleanerFailed'"
        runbook_url: file:///usr/share/doc/millrace/manual/troubleshooting.md#a-disk-is-nearly-full
    - alert: MillraceDiskFilling
      # Fires when a disk is full within a day.
      # Only hosts raise the warning. The forecast waits until it has two hours of samples.
      expr: |-
        count without (instance, pod, reason, node, host, claim) (
          millrace_resource_warnings{reason="DiskFilling"} > 0
          or predict_linear(millrace_claim_available_bytes[2h], 86400) < 0 and millrace_claim_available_bytes offset 2h
        )
      for: 1m
      labels: {severity: warning}
      annotations:
        summary: "A disk of {{ $labels.kind }} {{ $labels.resource_namespace }}/{{ $labels.name }} is full within a day, or sooner"
        runbook_url: file:///usr/share/doc/millrace/manual/troubleshooting.md#a-disk-is-nearly-full
    - alert: MillraceDiskFullSoon
      # Fires when a disk is full within ten minutes.
      expr: min without (instance, pod) (predict_linear(millrace_claim_available_bytes[5m], 600)) < 0
      for: 1m
      labels: {severity: critical}
      annotations:
        summary: "The disk of {{ $labels.claim }} of {{ $labels.kind }} {{ $labels.resource_namespace }}/{{ $labels.name }} is full within ten minutes"
        runbook_url: file:///usr/share/doc/millrace/manual/troubleshooting.md#a-disk-is-nearly-full
    - alert: MillraceProducersSlowed
      # Fires while millrace slows the producers, because a disk would be full otherwise.
      expr: min without (instance, pod) (millrace_producers_slowed_seconds_left)
      labels: {severity: critical}
      annotations:
        summary: "Producers of {{ $labels.kind }} {{ $labels.resource_namespace }}/{{ $labels.name }} are slowed: {{ $labels.claim }} has {{ $value | humanizeDuration }} left, and these topics grow most: {{ $labels.topics }}"
        runbook_url: file:///usr/share/doc/millrace/manual/troubleshooting.md#a-disk-is-nearly-full
    - alert: MillraceBrokerSlow
      # Fires when a broker has answered much slower than its peers for over a minute.
      expr: max without (instance, pod) (millrace_node_slow) == 1
      for: 1m
      labels: {severity: warning}
      annotations:
        summary: "Broker {{ $labels.node_id }} of {{ $labels.kind }} {{ $labels.resource_namespace }}/{{ $labels.name }} is slow, and holds up writes with acks=all"
        runbook_url: file:///usr/share/doc/millrace/manual/troubleshooting.md#one-broker-is-slow
    - alert: MillraceDiskLow
      # Fires when less than 15% of a disk is free.
      # Replaces Strimzi's `KafkaRunningOutOfSpace`.
      expr: |-
        max without (instance, pod) (
          millrace_claim_available_bytes / millrace_claim_capacity_bytes
          or 0 * millrace_claim_requested_bytes + on (namespace, claim) group_left ()
            max by (namespace, claim) (label_replace(kubelet_volume_stats_available_bytes / kubelet_volume_stats_capacity_bytes,
              "claim", "$1", "persistentvolumeclaim", "(.*)"))
        ) < 0.15
      for: 5m
      labels: {severity: warning}
      annotations:
        summary: "The disk of {{ $labels.claim }} of {{ $labels.kind }} {{ $labels.resource_namespace }}/{{ $labels.name }} has {{ $value | humanizePercentage }} free"
        runbook_url: file:///usr/share/doc/millrace/manual/troubleshooting.md#a-disk-is-nearly-full
    - alert: MillraceHostDown
      # Fires when a host is offline or misconfigured.
      expr: max without (instance, pod) (millrace_host_state{state=~"Offline|Misconfigured"}) == 1
      for: 5m
      labels: {severity: warning}
      annotations:
        summary: "Host {{ $labels.host }} is {{ $labels.state }}"
        runbook_url: file:///usr/share/doc/millrace/manual/troubleshooting.md#a-host-is-down
    - alert: MillraceBackupOld
      # Fires when the last good backup is older than 7 days. If there has never been one, a current standby is enough.
      expr: >-
        time() - millrace_last_backup_timestamp_seconds > 7 * 86400
        unless (millrace_last_backup_timestamp_seconds == 0 and on (instance) millrace_standby_current == 1)
      for: 1h
      labels: {severity: warning}
      annotations:
        summary: "{{ $labels.instance }} has no good backup of the last 7 days"
        runbook_url: file:///usr/share/doc/millrace/manual/troubleshooting.md#there-is-no-recent-backup
    - alert: MillraceStandbyStale
      # Fires when a standby lacks the current state.
      expr: millrace_standby_current == 0
      for: 30m
      labels: {severity: warning}
      annotations:
        summary: "Standby {{ $labels.host }} lacks the current state"
        runbook_url: file:///usr/share/doc/millrace/manual/troubleshooting.md#there-is-no-recent-backup
    - alert: MillraceConnectorFailed
      # Fires when a connector or task of a resource has failed.
      # Replaces Strimzi's `ConnectFailedConnector`, `ConnectFailedTask`.
      expr: max without (instance, pod) (millrace_connectors_failed + millrace_connector_tasks_failed) > 0
      for: 5m
      labels: {severity: warning}
      annotations:
        summary: "{{ $value }} connectors or tasks of {{ $labels.resource_namespace }}/{{ $labels.strimzi_io_cluster }} have failed"
        runbook_url: file:///usr/share/doc/millrace/manual/troubleshooting.md#a-topic-user-or-connector-is-not-ready
    - alert: MillraceResourcesNotReady
      # Fires when topics, users or connectors are not ready.
      expr: max without (instance, pod) (millrace_resources_not_ready) > 0
      for: 15m
      labels: {severity: warning}
      annotations:
        summary: "{{ $value }} {{ $labels.kind }} resources of {{ $labels.resource_namespace }}/{{ $labels.strimzi_io_cluster }} are not ready"
        runbook_url: file:///usr/share/doc/millrace/manual/troubleshooting.md#a-topic-user-or-connector-is-not-ready
    - alert: MillraceProcedureStalled
      # Fires when a reassignment makes no progress, after 40 minutes in all.
      expr: max without (instance, pod) (changes(millrace_procedure_done_bytes[10m]) and millrace_procedure_done_bytes < millrace_procedure_planned_bytes) == 0
      for: 30m
      labels: {severity: warning}
      annotations:
        summary: "The procedure of {{ $labels.resource }} moves no data"
        runbook_url: file:///usr/share/doc/millrace/manual/troubleshooting.md#a-change-is-stuck
    - alert: MillraceDrainsWait
      # Fires when the condition `Drainable` is `False`.
      expr: >-
        max without (instance, pod) (millrace_drainable) == 0
        unless ignoring (instance, pod) millrace_resource_progressing == 1
      for: 30m
      labels: {severity: warning}
      annotations:
        summary: "{{ $labels.kind }} {{ $labels.resource_namespace }}/{{ $labels.name }} has kept drains waiting for half an hour"
        runbook_url: file:///usr/share/doc/millrace/manual/troubleshooting.md#a-drain-waits
    - alert: MillraceScrapeFailed
      # Fires when a node's metrics port does not answer.
      # Replaces Strimzi's `ScrapeProblem`.
      expr: >-
        up{strimzi_io_pod_name!="", strimzi_io_kind!="KafkaBridge", node!=""} == 0
        unless on (namespace, node) label_replace(millrace_node_progressing == 1, "namespace", "$1", "resource_namespace", "(.*)")
      for: 10m
      labels: {severity: warning}
      annotations:
        summary: "Prometheus cannot scrape node {{ $labels.node }} in {{ $labels.namespace }}"
        runbook_url: file:///usr/share/doc/millrace/manual/troubleshooting.md#a-node-is-not-scraped
