#!/bin/bash
# What troubles those that manage three brokers troubles no client. While a producer in a pod counts what is acknowledged, there is
# no room for a pod; a policy, and then a missing right, stands in the way of a roll; somebody else writes a file; the API server
# refuses much of what it is asked, and connections are cut, while brokers restart; and the replica that leads dies in the middle.
# The clock of the other one is an hour ahead.
. "$(dirname "$0")/../worlds/pods.sh"
. "$(dirname "$0")/daemons-lib.sh"

nodes_up 3 4.3.1

# --- two replicas, with the rights of an installation

leader=a
replica() { # WHO
        prepare "$1" "[default]" "lease: {namespace: default, identity: $1, duration_seconds: 10, renew_deadline_seconds: 8, retry_period_seconds: 1}
  launcher_image: localhost/millrace/millraced:test
  images: {kafka: {$(images_of)}}" nobodies && give "$1"
}
daemon_config() { replica a && replica b && skew; }
daemon_up() {
        up a && wait_for 10 "the lease" leads a && up b "LD_PRELOAD=$scratch/skew.so" MILLRACE_SKEW=3600
}
daemon_down() {
        local status=0
        down "$leader" || status=$?
        all_down
        return "$status"
}
leads() { same "$1" "$(kubectl get lease millrace -o 'jsonpath={.spec.holderIdentity}')"; } # WHO
millctl() { "$MILLRACE_BUILD/millctl" --socket "$scratch/$leader/api.sock" "$@"; }
daemon_log() { cat "$scratch/$leader/log"; }
status_says() { condition Ready | contains "$1"; } # WORDS

brokers_up

# --- a quota

counts() { kubectl get quota small -o json | jq -e .status.used.pods; }
# A drain gets no second one while one of three cannot be made.
is_spared() { # POD
        refuses "disruption budget" kubectl create --raw "/api/v1/namespaces/default/pods/$1/eviction" -f - \
                <<<"{\"apiVersion\": \"policy/v1\", \"kind\": \"Eviction\", \"metadata\": {\"name\": \"$1\"}}"
}
crowded() {
        kubectl create quota small --hard=pods=4 && wait_for 10 "the quota" counts && remove pod/my-cluster-dual-0-0 &&
                wait_for 60 "the status" status_says "exceeded quota: small" && are_ready 2 && is_spared my-cluster-dual-1-0 && goes_on && kubectl delete quota small
}
survives "a quota that blocks a broker's pod is reported, and no other is evicted" crowded

# --- a roll that is in somebody's way: it waits where it is

is_forbidden() { refuses "in this place" kubectl annotate cm load --overwrite probe=yes --dry-run=server; }
untouched() { # WORDS: it is told, and no broker restarts
        local before
        before=$(uids)
        wait_for 30 "the status" status_says "$1" && goes_on && same "$before" "$(uids)"
}
without_pods() { jq '(.items[] | select(.metadata.name == "millrace" and .rules) | .rules) |= map(select(.resources != ["pods/eviction"]) |
        if .resources == ["pods"] then .verbs -= ["delete"] else . end)' "$scratch/rights" | kubectl apply -f -; }
may_not() { same no "$(kubectl auth can-i delete pods --as=a | cut -d' ' -f1)"; }
forbidden() { forbid default "" configmaps && wait_for 20 "it" is_forbidden && roll_begin 401 && untouched "no configmaps in this place"; }
unable() { without_pods && wait_for 10 "it" may_not && forbid_no_more && untouched 'cannot delete resource "pods"'; }
check "a policy against ConfigMaps holds a roll, and the status names it" forbidden
check "a missing right to delete pods holds a roll, and the status names it" unable
survives "a held roll completes once the daemon may delete pods" eval 'kubectl apply -f "$scratch/rights" && roll_end'
check "a roll that was held: no write waits for a session timeout" is_gentle

# --- a file that somebody else writes

file_is_right() { kubectl get cm my-cluster-dual-1 -o json | jq -r '.data["server.properties"]' | contains process.roles; }
overwritten() {
        kubectl apply --server-side --force-conflicts --field-manager=other -f - <<<'{"apiVersion": "v1", "kind": "ConfigMap",
                "metadata": {"name": "my-cluster-dual-1"}, "data": {"server.properties": "broker.id=7"}}' && wait_for 10 "the file" file_is_right
}
harms_no_pod "a ConfigMap that another field manager overwrote is restored" overwritten

# --- rolls over a bad way

refused() {
        level 0 "{kind: User, user: {name: a}}" "" apps policy networking.k8s.io kafka.strimzi.io && roll_begin 403 && roll_end &&
                [ "$(refusals)" -gt 0 ] && level_no_more
}
survives "a roll completes under API throttling" refused
check "a roll under API throttling: no write waits for a session timeout" is_gentle

cut_roll() { mode a cut 2 && roll_begin 404 && roll_end && mode a pass; }
survives "a roll completes while connections to the API server are cut" cut_roll
check "a roll when connections are cut: no write waits for a session timeout" is_gentle

# --- the replica that leads dies in a roll

followed() {
        roll_begin 405 && wait_for 60 "the first restart" is_rolling && kill -KILL "${pid[a]}" && wait_for 20 "the lease" leads b &&
                leader=b && roll_end
}
survives "another replica completes the roll after the leader is killed" followed
check "another replica ends the roll: no write waits for a session timeout" is_gentle

brokers_down
