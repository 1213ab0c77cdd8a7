# The disks of a running cluster are copied, and the whole world is lost. The commands of snapshots.md restore the cluster in a new one.
# A copy of frozen nodes stands for a snapshot. In pods, a volume that is reserved for the claim stands for the CSI driver.
# worlds: three-hosts pods
# needs: nothing
# leaves: changed
. "$worlds/manual.sh"

CHECK_LINES=80
size=1
! on_hosts || size=${#machines[@]}
saved=$scratch/saved
mkdir "$saved"

signal_all() { for one in $(nodes); do signal_node "$1" "$one" || return; done; } # SIGNAL
identity() { status clusterId | grep -vx null && for key in 'my-cluster-cluster-ca-cert ca.crt' 'shop password'; do
        field "secret/${key% *}" ".data[\"${key#* }\"]" | grep -vx null | sha256sum || return
done; }
cluster() {
        pool dual "$size" "controller, broker" "type: persistent-claim, size: 1Gi"
        kafka_resource "offsets.topic.replication.factor: $size"
        resource KafkaUser shop "authentication: {type: scram-sha-512}"
}

if on_hosts; then
        back_up() {
                echo "a passphrase for the test" >"$(root_of h1)/root/passphrase" && follow_manual backups backup &&
                        cp "$(root_of h1)"/root/{passphrase,millrace.backup} "$saved"
        }
        # The copies lose their owner, as on a machine with other user ids.
        copy_disks() { for machine in "${machines[@]}"; do cp -r "$(root_of "$machine")/var/lib/millrace-data" "$saved/$machine" || return; done; }
        take_id() { # HOST
                jq -er --arg name "$1" '.items[] | select(.metadata.name == $name).spec.machineId' "$saved/hosts" >"$(root_of "$1")/etc/machine-id" &&
                        host crash "$1" && host boot "$1" && host_sshd "$1"
        }
        new_world() {
                ctl get hosts -o json >"$saved/hosts"
                hosts_remove
                MILLRACE_START=no host_with_package "${machines[@]}"
                for machine in "${machines[@]}"; do set_up "the former id of $machine" take_id "$machine"; done
        }
        restore() {
                for machine in "${machines[@]}"; do
                        cp -rT "$saved/$machine" "$(root_of "$machine")/var/lib/millrace-data" &&
                                "$worlds/../stack/manual.py" snapshot-disks "$MILLRACE_REPOSITORY/packaging/doc/snapshots.md" -- \
                                        "$worlds/../stack/host" exec "$machine" sh -c || return
                done
                cp "$saved"/{passphrase,millrace.backup} "$(root_of h1)/root" && follow_manual snapshots snapshot-backup &&
                        follow_manual snapshots snapshot-hosts && follow_manual snapshots snapshot-start
        }
else
        back_up() {
                sed 's/ -n kafka / /' "$MILLRACE_REPOSITORY/packaging/doc/backups.md" >"$saved/backups.md" &&
                        "$worlds/../stack/manual.py" restore "$saved/backups.md" -- env -C "$scratch" bash -c
        }
        copy_disks() { in_claim data-my-cluster-dual-0 "cp -a . $saved/volume"; }
        new_world() { world_up; }
        restore() {
                cp -aT "$saved/volume" "/var/tmp/millrace-kube/$MILLRACE_STACK/volumes/7" &&
                        kubectl patch pv volume-7 -p '{"spec": {"claimRef": {"namespace": "default", "name": "data-my-cluster-dual-0"}}}' &&
                        cp "$MILLRACE_REPOSITORY/etc/examples/two-sites/claim-from-snapshot.yaml" "$scratch" && follow_manual snapshots snapshot-pods
        }
fi

must "a cluster with a user starts" eval 'settle apply cluster && find_bootstrap'
must "a group reads 300 messages, and 150 more arrive" eval 'new_topic orders 3 $size && fill orders 100 && group_reads orders 300 && fill orders 50'
must "the resources and keys are saved" eval 'before=$(identity) && back_up'
must "the disks are copied at one instant" eval 'signal_all STOP && copy_disks && signal_all CONT'
must "the group reads on after the copy" group_reads orders 150

new_world
must "the new world has no claims" prints_nothing claims
must "the manual's commands restore the cluster" restore
must "the restored cluster settles" eval 'settled 60 && find_bootstrap'
check "the cluster has its id, its CA and the user's password" prints "$before" identity
check "the topic has each message of the snapshot" holds orders 450
check "the group reads again what it read after the snapshot" group_reads orders 150
check "the restored cluster takes writes" eval 'fill orders 10 && holds orders 480'
check "the topic and the user are ready" wait_for 30 "both" eval 'is_resource_ready kafkatopic/orders && is_resource_ready kafkauser/shop'
