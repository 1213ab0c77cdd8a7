# Two brokers replace their JBOD volume, which has the metadata log, by two others under load. The move is cancelled once, and the
# daemon is killed. KafkaRebalances then empty and level volumes. On a host, a target disk fills up and an empty volume is lost. In
# pods, a dropped volume on which the reader pod finds records stays until an approval.
# worlds: one-host pods
# needs: nothing
# leaves: changed

small=/var/lib/millrace-disks second=data-2-my-cluster-kafka-0 class=
! on_hosts || class='class: small,'
volume() { echo "{id: $1, ${2:-} type: persistent-claim, size: 50Mi, deleteClaim: true}"; } # ID [FIELD,]
new="$(volume 1 "$class"), $(volume 2 "$class")"
brokers() { pool kafka 2 broker "type: jbod, volumes: [$1]"; } # VOLUMES
cluster_jbod() {
        brokers "$(volume 0)"
        has_zookeeper || pool voter 1 controller
        kafka_resource "min.insync.replicas: 1, offsets.topic.replication.factor: 2, replica.fetch.max.bytes: 65536,
                log.segment.delete.delay.ms: 1000" "" "cruiseControl: {}"
}
new_folders() { for name in data-{1,2}-my-cluster-kafka-{0,1}; do in_claim "$name" 'ls -d kafka-log* kafka-log*/*' || :; done; }
copies() { wait_for 300 "a copy" eval 'new_folders | grep "single-.*-future"'; }
copies_nothing() { lacks '[0-9a-f]-future' -- new_folders; }
replicas_on_second() { in_claim $second 'ls kafka-log0' | matching -E '^(single|counted)-[0-9]$'; }
rebalance() { # NAME SPEC
        apply resource KafkaRebalance "$1" "$2" && res wait "kafkarebalance/$1" --for=condition=ProposalReady --timeout 240s &&
                annotate kafkarebalance "$1" strimzi.io/rebalance=approve && res wait "kafkarebalance/$1" --for=condition=Ready --timeout 720s
}

! on_hosts || must "the host gets a storage class with a small disk" eval 'h1 mount -m -t tmpfs -o size=256m,mode=755 small $small &&
        configure hostd "storage_classes: [{name: directory, path: /var/lib/millrace-data}, {name: small, path: $small}]"'
cluster_up jbod
must "topics with two replicas and with one are created" eval 'new_topic counted 2 2 && new_topic single 4 1'
must "the topic with one replica takes 40 MB, and a group reads every message" eval 'fill single 10000 && group_reads single 40000'
must "the load starts" load_start counted
check "a preview of the new volumes shows the bytes to move" previews "the volume removal moves 38." brokers "$new"

must "replicas are copied to the new volumes at a limited rate" eval 'throttle 20Ki && apply brokers "$new" && copies'
check "the status counts the copied bytes" status_becomes 'procedure.progress.bytesDone > 0' true
check "Kafka's own tool shows the throttle of the copy" eval 'options_of brokers | contains log.dirs.io.max.bytes.per.second=20480'
check "a topic with one replica takes writes during the copy" fill single 10
must "an annotation cancels the volume's removal" eval 'annotate kafka my-cluster millrace.io/procedure=cancel && status_becomes procedure.phase null'
check "no copy remains after the cancellation" copies_nothing
must "replicas are copied again once the cancel annotation is removed" eval 'annotate kafka my-cluster millrace.io/procedure- && copies'
if on_hosts; then
        before=$(processes_of 'kafka-.')
        must "another program leaves 3 MiB of the target disk" \
                h1 sh -c "fallocate -l \$((\$(df --output=avail $small | tail -n 1) - 3072))K $small/.filler"
        check "a warning names the lack of space" warns "have too little space"
        check "no copy remains on the full disk" copies_nothing
        check "no volume has run out of space" lacks "No space left" -- h1 journalctl -q -u 'kafka@*'
        # An older Kafka is restarted after a cancelled copy.
        [[ $release =~ ^(3|4\.[01])\. ]] || check "no broker fails on the full disk" still_run "$before"
        must "the copies go on when there is space again" eval 'h1 rm $small/.filler && copies'
fi
must "the next daemon resumes the procedure when one is killed during the copy" eval 'kill_daemon && status_becomes procedure.phase Moving'
must "millctl wait returns after the removal at a higher rate" eval 'throttle 20Mi && millctl wait kafka my-cluster --timeout 900s'
check "the cluster settles on the new volumes" settled
check "the old claims are deleted, as the spec says" wait_for 60 "their end" lacks data-0- -- claims
check "each broker has two log directories" same 4 "$(millctl kafka log-dirs list | grep -c kafka-log)"

check "broker 0 has replicas on its second volume" eval 'replicas_on_second | grep .'
must "a rebalance with remove-disks runs" rebalance empty 'mode: remove-disks, moveReplicasOffVolumes: [{brokerId: 0, volumeIds: [2]}]'
check "the volume that remove-disks named is empty" prints_nothing replicas_on_second
if on_hosts; then
        must "an empty volume loses its files while its broker is stopped" \
                eval 'h1 systemctl mask --now "$(kafka 0)" && in_claim $second "rm -r kafka-log0" && h1 systemctl unmask "$(kafka 0)"'
        check "the plan names the lost volume" plan_says "$second has lost its data"
        must "the broker with a lost volume returns when an empty start is allowed" settle ctl start-empty --yes my-cluster-kafka-0
fi
must "a rebalance with rebalanceDisk runs" rebalance level 'rebalanceDisk: true'
check "the empty volume has replicas after rebalanceDisk" eval 'replicas_on_second | grep .'
check "the status has no procedure after the last rebalance" status_becomes procedure.phase null
if ! on_hosts; then
        must "a volume is dropped on which records stay behind" \
                eval 'in_claim $second "cd kafka-log0 && mkdir lost-0.0123-stray && echo x >lost-0.0123-stray/0.log" && apply brokers "$(volume 1)"'
        must "an approval names what the reader pod found" status_becomes 'approvals[0].loss // "" | contains("lost-0.0123-stray/0.log")' true 300
        check "the claim with records stays without the approval" prints_nothing kubectl get pvc/$second -o 'jsonpath={.metadata.deletionTimestamp}'
        must "an annotation approves the claim's deletion" annotate kafka my-cluster "millrace.io/approve=$(status 'approvals[0].token')"
        check "the approved claim goes with its reader pod" wait_for 200 "their end" lacks data-2-my-cluster -- kubectl get pvc,pods -o name
        check "the cluster settles on one volume" settled
fi

check "no throttle remains" lacks bytes.per.second -- options_of brokers
check "the group goes on from its offsets" group_reads single 40
check "the topic with one replica has every message" holds single 40040
load_stop
