# Cases for monitoring.py. Each series has its first value for two hours, and then its second. @ stands for the labels of a cluster.
# `summary` is what the alert says after `minutes` of the fault, and `labels` are those that it keeps.
- alert: MillraceAway
  series:
  - millrace_platform_reachable 1 _
  minutes: 11
  summary: The daemon is down or is not scraped
# An idle partition hides no late one.
- alert: MirrorBehind
  series:
  - mirror_delay_seconds{topic="orders",partition="0"} NaN NaN
  - mirror_delay_seconds{topic="orders",partition="1"} 2 90
  - mirror_delay_seconds{topic="east.heartbeats",partition="0"} 1 1
  minutes: 2
  labels: topic="orders"
  summary: The copy of orders is 1m 30s behind
# The worker runs without its source. An idle topic alone fires nothing.
- alert: MirrorStopped
  series:
  - mirror_delay_seconds{topic="orders",partition="0"} NaN NaN
  - mirror_delay_seconds{topic="east.heartbeats",partition="0"} 0 NaN
  minutes: 2
  summary: No heartbeat comes through the mirror
# The worker is dead.
- alert: MirrorStopped
  series:
  - mirror_delay_seconds{topic="west.heartbeats",partition="0"} 1 _
  minutes: 8
  summary: No heartbeat comes through the mirror
- alert: MillraceSeesNothing
  series:
  - millrace_platform_reachable 1 0
  minutes: 5
  summary: The daemon cannot reach the API server or millrace-hostd
- alert: MillraceResourceRefused
  series:
  - millrace_files_refused 0 2
  minutes: 10
  summary: 2 resources or files of them are not valid
- alert: MillraceResourceRefused
  series:
  - millrace_files_refused 0 0
  - millrace_resources_refused 0 3
  minutes: 10
  summary: 3 resources or files of them are not valid
- alert: MillraceNodesNotReady
  series:
  - millrace_nodes 3 3
  - millrace_nodes_ready 3 2
  minutes: 15
  summary: 1 nodes are not ready
- alert: MillraceUnsettled
  series:
  - millrace_resources 3 3
  - millrace_resources_settled 3 1
  minutes: 60
  summary: 2 resources have had pending work for an hour
- alert: MillraceClusterNotReady
  series:
  - strimzi_resource_state{@,reason="none"} 1 _
  - strimzi_resource_state{@,reason="Error"} _ 0
  - strimzi_resource_state{kind="KafkaRebalance"} 0 0
  minutes: 20
  labels: '@'
  summary: Kafka ns/c is not ready
- alert: MillraceOutage
  series:
  - millrace_verdict{@,verdict="Changing"} 1 _
  - millrace_verdict{@,verdict="Offline"} _ 1
  - millrace_verdict_affected{@,verdict="Offline",affected="orders"} _ 1
  - millrace_verdict_affected{@,verdict="Offline",affected="logs"} _ 1
  - millrace_verdict_affected{kind="Kafka",resource_namespace="ns",name="other",affected="mail"} _ 1
  minutes: 2
  labels: '@,verdict="Offline"'
  summary: 'Kafka ns/c has the verdict Offline: logs, orders'
- alert: MillraceOutage
  series:
  - millrace_verdict{@,verdict="Healthy"} 1 _
  - millrace_verdict{@,verdict="Unknown"} _ 1
  minutes: 5
  labels: '@,verdict="Unknown"'
  summary: Kafka ns/c has the verdict Unknown
- alert: MillraceAtRisk
  series:
  - millrace_verdict{@,verdict="Healthy"} 1 _
  - millrace_verdict{@,verdict="Failed"} _ 1
  - millrace_verdict_affected{@,verdict="Failed",affected="KafkaConnector/sink"} _ 1
  minutes: 15
  labels: '@,verdict="Failed"'
  summary: 'Kafka ns/c has the verdict Failed: KafkaConnector/sink'
- alert: MillraceWaitingForYou
  series:
  - millrace_verdict{@,verdict="Changing"} 1 _
  - millrace_verdict{@,verdict="WaitingForYou"} _ 1
  minutes: 30
  labels: '@,verdict="WaitingForYou"'
  summary: Kafka ns/c has the verdict WaitingForYou
- alert: MillraceTwoOperators
  series:
  - millrace_resource_warnings{@,reason="TwoOperators"} _ 1
  minutes: 0
  labels: '@'
  summary: Strimzi acts on Kafka ns/c too
- alert: MillraceResourceWarning
  series:
  - millrace_resource_warnings{@,reason="DiskFull"} _ 1
  - millrace_resource_warnings{@,reason="VulnerableRelease"} 1 1
  minutes: 30
  labels: '@,reason="DiskFull"'
  summary: Kafka ns/c has the warning DiskFull
- alert: MillraceNodeDown
  series:
  - millrace_node_ready{@,node="c-1",pod="daemon"} 1 0
  - millrace_node_ready{@,node="c-2"} 1 1
  minutes: 5
  labels: '@,node="c-1"'
  summary: Node c-1 of Kafka ns/c is not ready
- alert: MillraceNodeExited
  series:
  - millrace_node_restarts_total{@,node="c-1"} 2 3
  - millrace_node_restarts_total{@,node="c-2"} 2 0
  minutes: 1
  labels: '@,node="c-1"'
  summary: Node c-1 of Kafka ns/c exited and was restarted
- alert: MillracePartitionsUnderReplicated
  series:
  - millrace_partitions_under_replicated{@} 0 4
  minutes: 10
  labels: '@'
  summary: 4 partitions of Kafka ns/c are under-replicated
- alert: MillracePartitionsUnderMinIsr
  series:
  - millrace_partitions_under_min_isr{@} 0 4
  minutes: 2
  labels: '@'
  summary: 4 partitions of Kafka ns/c are below min.insync.replicas
- alert: MillracePartitionsOffline
  series:
  - millrace_partitions_offline{@} 0 4
  minutes: 2
  labels: '@'
  summary: 4 partitions of Kafka ns/c have no leader
- alert: MillraceClusterUnreachable
  series:
  - millrace_resource_nodes{@} 3 3
  - millrace_partitions{@} 0 _
  - millrace_resource_nodes{kind="KafkaConnect"} 1 1
  minutes: 11
  labels: '@'
  summary: The daemon cannot read the partitions of Kafka ns/c
- alert: MillraceCaExpiring
  series:
  - strimzi_certificate_expiration_timestamp_ms{@,type="cluster-ca"} 1300000000 1200000000
  minutes: 15
  labels: '@,type="cluster-ca"'
  summary: The cluster-ca of Kafka ns/c expires within 14 days
- alert: MillraceCertificateExpiring
  series:
  - millrace_certificate_expiration_timestamp_seconds{@,port="tls",node="c-1"} 1300000 1200000
  - millrace_certificate_expiration_timestamp_seconds{@,port="tls",node="c-2"} 1300000 1300000
  minutes: 15
  labels: '@,port="tls"'
  summary: A certificate on port tls of Kafka ns/c expires within 14 days
- alert: MillraceIssuerFailing
  series:
  - millrace_issuer_deadline_timestamp_seconds{@,issuer="vault",state="denied",message="forbidden"} _ 94500
  minutes: 15
  labels: '@,issuer="vault",state="denied",message="forbidden"'
  summary: "The issuer vault of Kafka ns/c does not sign, with 1d 0h 0m 0s left: forbidden"
- alert: MillraceDiskLow
  series:
  - millrace_claim_available_bytes{@,claim="d"} 16 10
  - millrace_claim_capacity_bytes{@,claim="d"} 100 100
  minutes: 5
  labels: '@,claim="d"'
  summary: The disk of d of Kafka ns/c has 10% free
- alert: MillraceDiskLow
  series:
  - millrace_claim_requested_bytes{@,claim="d"} 100 100
  - kubelet_volume_stats_available_bytes{namespace="ns",persistentvolumeclaim="d"} 16 5
  - kubelet_volume_stats_capacity_bytes{namespace="ns",persistentvolumeclaim="d"} 100 100
  minutes: 5
  labels: '@,claim="d"'
  summary: The disk of d of Kafka ns/c has 5% free
- alert: MillraceHostDown
  series:
  - millrace_host_state{host="h2",state="Offline"} _ 1
  - millrace_host_state{host="h3",state="Drained"} 1 1
  minutes: 5
  labels: 'host="h2",state="Offline"'
  summary: Host h2 is Offline
- alert: MillraceBackupOld
  series:
  - millrace_last_backup_timestamp_seconds{instance="h1"} -500000 -700000
  - millrace_standby_current{instance="h1",host="h2"} 1 1
  - millrace_last_backup_timestamp_seconds{instance="other"} -500000 -500000
  minutes: 60
  labels: 'instance="h1"'
  summary: h1 has no good backup of the last 7 days
- alert: MillraceUserCertificateExpiring
  series:
  - millrace_user_certificate_expiration_timestamp_seconds{@} 2000000 1000000
  minutes: 15
  labels: '@'
  summary: The certificate of Kafka ns/c expires within 14 days
- alert: MillraceLagGrowing
  series:
  - millrace_group_lag{strimzi_io_cluster="c",consumergroup="slow"} 0 0+1000
  - millrace_group_lag{strimzi_io_cluster="c",consumergroup="behind-but-steady"} 0 900000
  minutes: 22
  labels: 'strimzi_io_cluster="c",consumergroup="slow"'
  summary: The lag of the group slow in c keeps growing
- alert: MillraceLagGrowing
  series:
  - kafka_consumergroup_lag_sum{strimzi_io_cluster="c",consumergroup="slow",topic="t"} 0 0+1000
  minutes: 22
  labels: 'strimzi_io_cluster="c",consumergroup="slow"'
  summary: The lag of the group slow in c keeps growing
- alert: MillraceDiskFilling
  series:
  - millrace_resource_warnings{@,reason="DiskFilling"} _ 1
  minutes: 1
  labels: '@'
  summary: A disk of Kafka ns/c is full within a day, or sooner
- alert: MillraceDiskFilling
  series:
  - millrace_claim_available_bytes{@,claim="data"} 1000 1000+-2
  minutes: 60
  labels: '@'
  summary: A disk of Kafka ns/c is full within a day, or sooner
- alert: MillraceDiskFullSoon
  series:
  - millrace_claim_available_bytes{@,claim="data"} 1000 1000+-100
  - millrace_claim_available_bytes{@,claim="slower"} 1000 1000+-20
  minutes: 5
  labels: '@,claim="data"'
  summary: The disk of data of Kafka ns/c is full within ten minutes
- alert: MillraceProducersSlowed
  series:
  - millrace_producers_slowed_seconds_left{@,claim="data",topics="logs"} _ 90
  minutes: 2
  labels: '@,claim="data",topics="logs"'
  summary: 'Producers of Kafka ns/c are slowed: data has 1m 30s left, and these topics grow most: logs'
- alert: MillraceBrokerSlow
  series:
  - millrace_node_slow{@,node_id="2"} 0 1
  minutes: 1
  labels: '@,node_id="2"'
  summary: Broker 2 of Kafka ns/c is slow, and holds up writes with acks=all
- alert: MillraceStandbyStale
  series:
  - millrace_standby_current{host="h2"} 1 0
  minutes: 30
  labels: 'host="h2"'
  summary: Standby h2 lacks the current state
- alert: MillraceConnectorFailed
  series:
  - millrace_connectors_failed{@} 0 0
  - millrace_connector_tasks_failed{@} 0 2
  minutes: 5
  labels: '@'
  summary: 2 connectors or tasks of ns/c have failed
- alert: MillraceResourcesNotReady
  series:
  - millrace_resources_not_ready{@} 0 7
  minutes: 15
  labels: '@'
  summary: 7 Kafka resources of ns/c are not ready
- alert: MillraceProcedureStalled
  series:
  - millrace_procedure_done_bytes{resource="Kafka/ns/c"} 0+1 120
  - millrace_procedure_planned_bytes{resource="Kafka/ns/c"} 500 500
  minutes: 41
  labels: 'resource="Kafka/ns/c"'
  summary: The procedure of Kafka/ns/c moves no data
- alert: MillraceDrainsWait
  series:
  - millrace_drainable{@} 1 0
  minutes: 30
  labels: '@'
  summary: Kafka ns/c has kept drains waiting for half an hour
- alert: MillraceLogCleanerFailed
  series:
  - kafka_log_logcleanermanager_uncleanable_partitions_count{namespace="ns",strimzi_io_cluster="c",node="n",logdirectory="/a"} 0 1
  - kafka_log_logcleaner_deadthreadcount{namespace="ns",strimzi_io_cluster="c",node="n"} 0 0
  minutes: 15
  labels: namespace="ns",strimzi_io_cluster="c",node="n"
  summary: The log cleaner of n in ns has given up, so compacted topics grow; see 'millctl explain LogCleanerFailed'
- alert: MillraceLogCleanerFailed
  series:
  - kafka_log_logcleanermanager_uncleanable_partitions_count{namespace="ns",strimzi_io_cluster="c",node="n",logdirectory="/a"} 0 0
  - kafka_log_LogCleaner_DeadThreadCount{namespace="ns",strimzi_io_cluster="c",node="n"} 0 1
  minutes: 15
  labels: namespace="ns",strimzi_io_cluster="c",node="n"
  summary: The log cleaner of n in ns has given up, so compacted topics grow; see 'millctl explain LogCleanerFailed'
- alert: MillraceScrapeFailed
  series:
  - up{namespace="ns",node="c-1",strimzi_io_pod_name="c-1"} 1 0
  - up{job="other"} 0 0
  minutes: 10
  labels: 'namespace="ns",node="c-1",strimzi_io_pod_name="c-1"'
  summary: Prometheus cannot scrape node c-1 in ns
# A roll makes progress for two hours, and then stands still.
- alert: MillraceAtRisk
  series:
  - millrace_verdict{@,verdict="RedundancyLost"} 1 1
  - millrace_resource_progressing{@} 1 0
  minutes: 15
  labels: '@,verdict="RedundancyLost"'
  summary: Kafka ns/c has the verdict RedundancyLost
- alert: MillraceAtRisk
  series:
  - millrace_verdict{@,verdict="WaitingForYou"} 1 1
  - millrace_resource_roll_stalled{@} 0 1
  minutes: 15
  labels: '@,verdict="WaitingForYou"'
  summary: Kafka ns/c has the verdict WaitingForYou
- alert: MillraceClusterNotReady
  series:
  - strimzi_resource_state{@,reason="NotReady"} 0 0
  - millrace_resource_progressing{@} 1 0
  minutes: 15
  labels: '@'
  summary: Kafka ns/c is not ready
- alert: MillraceNodeDown
  series:
  - millrace_node_ready{@,node="n"} 0 0
  - millrace_node_progressing{@,node="n"} 1 0
  minutes: 5
  labels: '@,node="n"'
  summary: Node n of Kafka ns/c is not ready
- alert: MillraceNodesNotReady
  series:
  - millrace_nodes 3 3
  - millrace_nodes_ready 2 2
  - millrace_node_progressing{@,node="n"} 1 0
  minutes: 15
  summary: 1 nodes are not ready
- alert: MillracePartitionsUnderReplicated
  series:
  - millrace_partitions_under_replicated{@} 9 9
  - millrace_resource_progressing{@} 1 0
  minutes: 10
  labels: '@'
  summary: 9 partitions of Kafka ns/c are under-replicated
- alert: MillraceDrainsWait
  series:
  - millrace_drainable{@} 0 0
  - millrace_resource_progressing{@} 1 0
  minutes: 30
  labels: '@'
  summary: Kafka ns/c has kept drains waiting for half an hour
- alert: MillraceScrapeFailed
  series:
  - up{strimzi_io_pod_name="n",node="n",namespace="ns"} 0 0
  - millrace_node_progressing{@,node="n"} 1 0
  minutes: 10
  labels: 'strimzi_io_pod_name="n",node="n",namespace="ns"'
  summary: Prometheus cannot scrape node n in ns
