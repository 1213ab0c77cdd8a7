# Removed options leave a running broker in steps that Kafka accepts. A removed volume leaves the cordon that a user has set.
# worlds: one-host pods
# needs: nothing
# leaves: changed

cluster_tuned() { # OPTIONS VOLUME-ID...
        local id volumes=
        for id in "${@:2}"; do volumes+="{id: $id, $claim}, "; done
        pool dual 1 "controller, broker" "type: jbod, volumes: [$volumes]"
        kafka_resource "$1"
}
described() { kafka_tool kafka.admin.ConfigCommand --describe --entity-type brokers --entity-name 0 --all; }
runs_with() { # KEY=VALUE...
        local now option
        now=$(described) || return
        for option; do contains "  $option sensitive" <<<"$now" || return; done
}
gets() { wait_for 120 "$*" runs_with "$@"; } # KEY=VALUE...
path_of() { millctl kafka log-dirs list | grep -oE "/[^ ]*data-$1[-/][^ ]*"; } # VOLUME-ID
cordon() { kafka_tool kafka.admin.ConfigCommand --alter --entity-type brokers --entity-name 0 --add-config "cordoned.log.dirs=[$1]"; } # PATHS

cluster_up tuned "background.threads: 30, message.max.bytes: 500000" 0 1 2
before=$(processes)
must "two thread counts are raised" settle apply cluster_tuned "background.threads: 30, message.max.bytes: 500000, num.io.threads: 20, num.replica.fetchers: 4" 0 1 2
check "the broker has the raised thread counts" gets num.io.threads=20 num.replica.fetchers=4
must "all options are removed" settle apply cluster_tuned "" 0 1 2
check "the broker has Kafka's defaults, also for the options of its file" gets num.io.threads=8 num.replica.fetchers=1 background.threads=10 message.max.bytes=1048588
check "the removal of the options restarts no node" still_run "$before"

kept=$(path_of 1)
must "two volumes are cordoned by hand" cordon "$kept,$(path_of 2)"
must "one cordoned volume is removed" apply cluster_tuned "" 0 1
must "the broker restarts without the volume" wait_for 300 "the restart" has_restarted "$before"
check "only the remaining volume is cordoned" gets "cordoned.log.dirs=$kept"
must "an option is changed after the removal" settle apply cluster_tuned "message.max.bytes: 2000000" 0 1
check "the broker takes dynamic changes after the removal" gets message.max.bytes=2000000
check "the restarted broker has no override for the removed options" lacks threads -- options_of brokers
