# What the tests of backups and standbys on hosts share.

typed() { # MARK HOST: runs the blocks of the manual that have this mark
        "$MILLRACE_REPOSITORY/tests/stack/manual.py" "$1" "$MILLRACE_REPOSITORY"/packaging/doc/{backups,restore,standby,lost-control-host}.md -- \
                "$MILLRACE_REPOSITORY/tests/stack/host" exec "$2" env -C /root sh -c
}

retained() { resource KafkaTopic "$1" "partitions: 1, replicas: ${3:-1}, config: {retention.ms: $2}"; } # NAME MILLISECONDS [REPLICAS]
retention_is() { ctl kafka topics config "$1" | grep -E "retention\.ms[ =:]+$2\b"; }                     # TOPIC MILLISECONDS

# One node, whose retention runs at once.
one_node() { # ANNOTATIONS [FIELDS-OF-KAFKA]
        pool dual 1 "controller, broker" "type: persistent-claim, size: 1Gi"
        kafka_resource "log.retention.check.interval.ms: 1000, log.initial.task.delay.ms: 1000" "${2:-}" | sed "s|annotations: {|&$1|"
}
replace_key() { ctl apply -f - <<<"{apiVersion: v1, kind: Secret, metadata: {name: $1, annotations: {strimzi.io/force-replace: 'true'}}}"; } # SECRET

saved_after() { # HOST SECONDS
        local said
        said=$(on "$1" millctl host standby) && said=${said##* } && [ "$(date -d "${said%.}" +%s)" -gt "$2" ]
}
# A change in the next second makes a copy that is certain to have all earlier ones.
copy_follows() { # HOST KIND NAME
        local second=$EPOCHSECONDS
        until [ "$EPOCHSECONDS" -gt "$second" ]; do sleep .1; done
        ctl annotate "$2" "$3" "changed=$second" && wait_for 30 "the copy" saved_after "$1" "$second"
}
