# What the scenarios of Connect and of mirrors share. Their KafkaConnect is "c".
. "$worlds/../stack/tenants.sh"
. "$worlds/../stack/connectors.sh"

single_copies='replication.factor: 1, offset-syncs.topic.replication.factor: 1, sync.topic.acls.enabled: false'

status_says() { gets "$1" "any(.status.conditions[]?; .message // \"\" | contains(\"$2\"))"; } # KIND/NAME WORDS
workers() { processes | grep -E '^[^ ]*-(connect|mirrormaker2)-'; }
if on_hosts; then
        worker_is_absent() { h1 test ! -e "/etc/millrace/nodes/$1"; } # NODE
        work_file() { h1 cat "/proc/$(property "connect@$1" MainPID)/cwd/$2"; } # NODE FILE
else
        worker_is_absent() { is_absent kubectl get pod "$1-0"; }
        work_file() { kubectl exec "$1-0" -- cat "/run/millrace/work/$2"; }
fi
# A sink writes into the working directory of the worker that has its task.
written() { for i in 0 1; do work_file "c-connect-$i" "$1" 2>/dev/null || :; done; } # FILE
workers_log() { h1 journalctl -u 'connect@*' --no-pager -o cat; } # on hosts
worker_goes() { wait_for 60 "$1 to go" worker_is_absent "$1"; } # NODE

# Connect and the mirrors make their topics without a KafkaTopic.
connect_end() {
        [ "$world" != installed ] || check "the daemon has never crashed" daemon_never_crashed
        must "the scenario's topics are deleted" kafka_tool org.apache.kafka.tools.TopicCommand --delete --topic '[^_].*'
}
