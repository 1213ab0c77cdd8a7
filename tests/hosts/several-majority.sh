#!/bin/bash
# millctl recover-quorum over ssh. Two of four voters with two volumes each are lost with their host, which is replaced; the first
# recovery is interrupted. Then the only controller of a static quorum loses its disk, and gets the log of a broker.
. "$(dirname "$0")/../worlds/three-hosts.sh"
. "$(dirname "$0")/../stack/majority.sh"

spec=$scratch/spec.yaml
client() { h1 sh -c "$1"; }
host_of() { own describe | jq -r --arg name "$1" '.nodes[] | select(.name == $name) | .host'; } # NODE

cluster_begin() { # REPLICATION
        check "the cluster is applied" ctl apply -f - <"$spec"
        check "the cluster becomes ready" settled 300 || bail "there is no cluster"
        bootstrap=$(ctl get kafka my-cluster -o json | jq -r '.status.listeners[0].bootstrapServers')
        check "a topic is created" ctl kafka topics create orders -p 3 -r "$1"
        check "messages are written" orders_write
}

recovers() { # WHAT
        check "$1: recover succeeds" ctl recover-quorum my-cluster --yes || bail "there is no quorum"
        sed 's/^/# /' "$scratch/check"
        calm "$1: the cluster is ready"
        check "$1: no node is held" says "No node is held" on h1 millctl hold
        check "$1: every message is there" orders_are 300
}

# Ends the command in its first wait after this line of its output.
interrupt_at() { # TEXT
        h1 sh -c 'millctl recover-quorum my-cluster --yes >/root/said 2>&1 & echo $! >/root/pid'
        wait_for 120 "the recovery" h1 sh -c "cat /root/said; grep -A1 '$1' /root/said | grep -q Waiting" && h1 sh -c 'kill $(cat /root/pid)'
}

hosts_fresh h1 h2 h3
check "two hosts are added" ctl host add root@h1 root@h2

volume="type: persistent-claim, size: 1Gi, deleteClaim: true"
{ pool_spec dual 4 "controller, broker" "{type: jbod, volumes: [{id: 0, $volume}, {id: 1, $volume}]}" && kafka_spec 4.3.1; } >"$spec"
cluster_begin 3
# A shutdown would fence its brokers, and the recovery would have nothing to wait for.
host crash h2 && host down h2
check "the lost host is noticed" wait_for 60 "h2" host_is_down h1 h2 ""
check "recover refuses while a host may come back" refuses "may have the newest log" on h1 millctl recover-quorum my-cluster --yes
check "the host is replaced" ctl host replace h2 root@h3 --lose-data
check "the status reports the lost majority" wait_for 60 "the warning" warning "QuorumLost: 2 of 4"
check "a recovery is interrupted" interrupt_at "temporary controllers"
check "the lost nodes stay held" same 2 "$(ctl hold | grep -c 'recover has not finished')"
recovers "two of four voters lost"
check "the cluster is deleted" ctl delete --timeout 15m -f - <"$spec"

{ pool_spec a 1 controller && pool_spec b 1 broker && kafka_spec 3.9.1; } >"$spec"
cluster_begin 1
on "$(host_of my-cluster-a-0)" sh -c 'systemctl stop kafka@my-cluster-a-0; rm -rf /var/lib/millrace-data/data-my-cluster-a-0'
check "the status reports the lost controller" wait_for 60 "the warning" warning "QuorumLost: 1 of 1"
recovers "a static quorum's only voter lost"
