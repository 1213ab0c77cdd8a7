# One node with limits: they change in the cgroup of the running process, and yield to an administrator's. Meanwhile millctl waits
# for conditions, watches, and reads what the node wrote.
# worlds: one-host
# needs: nothing
# leaves: nothing

node=my-cluster-dual-0
unit=kafka@$node.service
dropins=/etc/systemd/system/$unit.d

cluster_limits() { # MEMORY CPU [SECONDS-TO-STOP]
        resource KafkaNodePool dual "replicas: 1, roles: [controller, broker], $jvm, storage: {type: ephemeral},
                resources: {limits: {memory: $1, cpu: $2}}, template: {pod: {terminationGracePeriodSeconds: ${3:-300}}}"
        kafka_resource ""
}
limits_are() { same "$*" "$(memory_limit "$unit") $(processors "$unit")"; } # BYTES PROCESSORS
waits() { ctl wait kafka/my-cluster "$@" >"$scratch/waited" 2>&1; }
times_out() { waits --timeout 2s --for "$1"; same 3 $?; } # CONDITION
http() { h1 curl -s -o /dev/null -w '%{http_code}' "http://127.0.0.1:8085$1"; } # TARGET
follow() { # NAME ARGUMENT...: millctl prints to $scratch/NAME until the scenario ends
        h1 sh -c 'echo $$ >"/run/$0.pid" && exec millctl "$@"' "$@" >"$scratch/$1" 2>&1 &
        at_exit "h1 sh -c 'kill \$(cat /run/$1.pid)'"
}
watched() { grep -c '^my-cluster ' "$scratch/watched"; }
watch_shows() { wait_for 30 "$1 lines" eval "[ \$(watched) -ge $1 ]"; } # LINES

test_waits() {
        must "wait ends when the cluster is Ready" waits --for condition=Ready --timeout 600s
        check "wait prints the node that it waited for" contains "$node: " <"$scratch/waited"
        check "wait times out for an unknown condition, and says why" eval 'times_out condition=Happy && contains "no such condition" <"$scratch/waited"'
        check "wait times out for a condition with another value" times_out condition=Ready=False
}

test_tools() {
        follow watched get kafka -w
        check "millctl get -w first prints the existing cluster" watch_shows 1
        check "a wide table has more columns" [ "$(ctl get kafka -o wide | wc -c)" -gt "$(ctl get kafka | wc -c)" ]
        check "millctl and the daemon have the same version" eval 'same 1 "$(ctl version | cut -d" " -f2 | sort -u | wc -l)" && ctl version | grep -x "millraced [0-9.]*"'
        check "the HTTP port serves health, readiness and metrics" same "200 200 200" "$(http /healthz) $(http /readyz) $(http /metrics)"
        check "the HTTP port serves no resources" same "403 403" "$(http /api/v1/namespaces/default/secrets) $(http /apis/kafka.strimzi.io/v1beta2/kafkas)"
        mark
        h1 sed -i 's/^http: .*/http: {port: 8086}/' /etc/millrace/millraced.yaml
        setting "grace_seconds: 33"
        check "a reload says that a new HTTP port needs a restart" wait_for 20 "the journal" journal_says "http change only with a restart"
        h1 systemctl stop "$unit"
        check "a reload puts a new grace period in force" \
                wait_for 20 "the plan" eval 'ctl plan | grep -E "stopped by hand, starts again in ([12][0-9]|3[0-3]) s"'
        ctl hold "$node" --reason "a test" >/dev/null
        check "Ready becomes False for a node that is held and stopped" waits --for condition=Ready=False --timeout 60s
        check "a watch shows that the cluster is not ready" watch_shows 2
        local lines=$(watched)
        ctl release "$node" >/dev/null
        must "a released node is started, and the cluster is Ready again" eval 'waits --for condition=Ready --timeout 360s && settles'
        check "a watch shows that the cluster is ready again" watch_shows $((lines + 1))
        h1 millctl check >"$scratch/preflight"
        for text in "systemd is version" "OK    Java 17 in " "OK    kafka $release is in " "name h1 " " with a warning, 0 failed."; do
                check "millctl check prints '$text'" contains "$text" <"$scratch/preflight"
        done
}

test_limits() {
        check "the kernel has the limits that the node started with" limits_are 943718400 1.50
        mark
        must "new limits and a new time to stop are applied" eval 'apply cluster_limits 1000Mi 2 120 && settles'
        check "the journal calls the new limits live" step_logged "* update unit $node: *memory limit*live limit?"
        check "the kernel has the new limits" limits_are 1048576000 2.00
        check "systemd has the new time to stop" same 2min "$(property "$unit" TimeoutStopUSec)"

        h1 sh -c "printf '[Service]\nMemoryMax=1200M\n' >$dropins/override.conf; systemctl daemon-reload"
        check "an administrator's drop-in overrides the spec's limit" eval 'settles && limits_are 1258291200 2.00'
        must "the limits change below an administrator's drop-in" eval 'apply cluster_limits 1100Mi 1 && settles'
        check "the spec sets only what the administrator's drop-in does not" limits_are 1258291200 1.00
        h1 sh -c "rm $dropins/override.conf; systemctl daemon-reload"
        check "the spec's limit is in force without the administrator's drop-in" limits_are 1153433600 1.00
        check "systemd keeps no limit in system.control" h1 test ! -e "/etc/systemd/system.control/$unit.d" -a ! -e "/run/systemd/system.control/$unit.d"
}

test_logs() {
        check "logs prints what a node wrote" outputs "Kafka Server started" ctl logs "$node"
        check "describe prints a node's file" outputs node.id= ctl describe node "$node" server.properties
        check "logs --lines 3 prints three lines" same 3 "$(ctl logs "$node" --lines 3 | wc -l)"
        check "logs --since leaves out what is older" eval 'outputs "Kafka Server started" ctl logs "$node" --since "1 hour ago" &&
                prints_nothing eval "ctl logs $node --since now | matching \"Kafka Server started\""'
        follow followed logs "$node" -f --lines 1
        check "logs -f prints what a node goes on to write" eval 'wait_for 20 "a line" test -s "$scratch/followed" &&
                ctl kafka topics create followed -p 1 -r 1 && wait_for 40 "the line" grep followed-0 "$scratch/followed"'
        check "logs names the nodes when it gets an unknown one" outputs "no resource has a node my-cluster-dual-7 now; there are: $node" ctl logs my-cluster-dual-7
}

configure millraced "http: {port: 8085}"
must "a node with limits is applied" apply cluster_limits 900Mi 1500m
test_waits
test_tools
before=$(processes)
test_limits
check "new limits restart no node" still_run "$before"
test_logs

waits --for delete --timeout 240s &
waiting=$!
cluster_down cluster_limits 1100Mi 1
check "wait --for delete ends with the cluster" wait "$waiting"
