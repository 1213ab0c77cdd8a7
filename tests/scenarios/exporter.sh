# spec.kafkaExporter gives the lag of groups on the daemon's port, without a pod or a restart.
# worlds: installed
# needs: tenants
# leaves: cluster

# As Prometheus does, by the Service in packaging/kubernetes/monitoring.
scrape() { client curl -sf http://millrace.millrace.svc:8085/metrics; }
exports_lag() { scrape | grep -xF "kafka_consumergroup_lag_sum{namespace=\"default\",strimzi_io_cluster=\"my-cluster\",consumergroup=\"readers\",topic=\"lagging\"} $1"; }
lag_becomes() { wait_for 60 "a lag of $1" exports_lag "$1"; }
commit() { millctl kafka groups reset "$1" --topic lagging --to "$2" --yes; } # GROUP OFFSET
exporter() { kubectl patch kafka my-cluster --type merge -p "{\"spec\": {\"kafkaExporter\": $1}}"; } # JSON

before=$(processes)
must "the daemon gets a Service for its metrics" in_millrace apply -f "$MILLRACE_REPOSITORY/packaging/kubernetes/monitoring/service.yaml"
must "a topic takes 100 messages" eval 'new_topic lagging 1 1 && fill lagging 100'
check "millctl kafka sets offsets from the daemon's pod" eval 'commit readers 40 && commit test-1 40'
must "the exporter is turned on" exporter '{"groupRegex": "^[a-z]+$"}'
check "the daemon's Service exports the lag of a group" lag_becomes 60
check "groupRegex leaves out a group that does not match" lacks test-1 -- scrape
check "the exported lag follows a commit" eval 'commit readers 90 && lag_becomes 10'
must "the exporter is turned off" exporter null
check "the exporter's metrics go when it is turned off" wait_for 30 "their end" lacks -e ^kafka_ -e ^millrace_exporter -- scrape
check "the exporter needs no pod and no restart" same "$before" "$(processes)"
must "the scenario's topic is deleted" delete_topics lagging
