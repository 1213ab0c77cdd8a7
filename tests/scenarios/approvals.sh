# "millctl delete" loses no topic before the guard acts, and says what it waits for. A token approves one loss, also for a
# resource from a file. A request can be withdrawn.
# worlds: one-host
# needs: nothing
# leaves: nothing

node=my-cluster-dual-0
advice="millctl approve kafkatopic t1 "
file=$(root_of h1)/etc/millrace/resources.d/t2.yaml

cluster_approvals() { # DELETE-CLAIM
        pool dual 1 "controller, broker" "type: persistent-claim, size: 1Gi, deleteClaim: $1"
        kafka_resource "" "" "entityOperator: {topicOperator: {}}" | sed 's|annotations: {|&millrace.io/topic-sync: one-way|'
}
topics() { for name; do resource KafkaTopic "$name" "partitions: 1, replicas: 1"; done; } # NAME...
has_topics() { partitions_have "$1[0-9]+" length "$2"; }                                   # PREFIX NUMBER
token() { field "kafkatopic/$1" '.status.approvals[0].token'; }                            # TOPIC
goes() { wait_for 30 "$1 to go" is kafkatopic "any(.items[]; .metadata.name == \"$1\")" false; } # TOPIC

cluster_up approvals false
must "twelve topics become ready" eval 'apply topics t{1..12} && ctl wait kafkatopic t{1..12} && has_topics t 12'

check "the deletion of twelve topics prints what it waits for" outputs "waits for an approval: topic t1 (0 messages) would be deleted" \
        eval 'topics t{1..12} | ctl delete -f - --timeout 15s'
check "no topic is lost before the approval" has_topics t 12
check "describe prints the command that approves" outputs "to approve: $advice" ctl describe kafkatopic t1
check "plan prints the command that approves" outputs "$advice" ctl plan kafkatopic t1
check "wait prints the command that approves" outputs "$advice" ctl wait kafkatopic/t1 --for delete --timeout 2s
check "approve lists all twelve deletions" same 12 "$(ctl approve | grep -c "to approve:")"
check "the approval token of another topic is refused" refuses "has no approval with the token" ctl approve kafkatopic t2 "$(token t1)"
check "a topic's own approval token deletes only that topic" eval 'ctl approve kafkatopic t1 "$(token t1)" && goes t1 && partitions_get "t[0-9]+" length 11'
check "topics whose deletion is declined stay in Kafka" eval \
        'ctl annotate kafkatopic t{2..12} millrace.io/confirm-deletion=false && goes t2 && goes t12 && has_topics t 11'

resource KafkaTopic t2 "config: {retention.ms: 60000}" >"$file.new" && mv "$file.new" "$file"
check "a shorter retention from a file waits for an approval" becomes kafkatopic/t2 \
        'any(.status.conditions[]?; .status == "False" and (.message | contains("millctl approve")))' true
check "the approved retention from a file is set" eval 'ctl approve kafkatopic/t2 "$(token t2)" &&
        wait_for 30 "the topic" is_resource_ready kafkatopic/t2 && outputs 60000 ctl kafka topics config t2'
check "approve lists nothing when all is decided" wait_for 30 "the list" outputs "Nothing waits for an approval." ctl approve

before=$(processes)
check "the discard of the only node is accepted" ctl delete-data --yes "$node"
check "a discard that waits can be withdrawn" same "the request to discard $node is withdrawn" "$(ctl withdraw "$node")"
check "a discard cannot be withdrawn twice" refuses "no request or approval to withdraw" ctl withdraw "$node"
check "a withdrawn discard leaves the node running" eval 'settled && still_run "$before"'

must "two more topics become ready" eval 'apply topics kept1 kept2 && ctl wait kafkatopic kept1 kept2 && has_topics kept 2'
must "two topics are deleted with their cluster" delete eval 'cluster_approvals false && topics kept1 kept2'
must "a KafkaTopic from a file is removed when the file is deleted" eval 'rm "$file" && goes t2'
must "the cluster becomes ready on its kept storage" settle apply cluster_approvals true
check "topics that were deleted with their cluster are still in its storage" has_topics kept 2
cluster_down cluster_approvals true
