# A cluster with deleteClaim: true is deleted, and a new one uses its name. It is then brought back with all its messages and its CA.
# worlds: one-host
# needs: nothing
# leaves: nothing

authority() { field secret/my-cluster-cluster-ca-cert '.data["ca.crt"]' | grep -vx null | sha256sum; }
lists() { same "$1" "$(count_of my-cluster ctl list set-aside)"; } # CLAIMS

cluster_up brokers 1 1
must "a topic takes 300 messages" eval 'ctl kafka topics create orders -p 3 -r 1 && partitions_get orders "map(.leader)" "[0,0,0]" && fill orders 100'
ca=$(authority)
must "a cluster with messages is deleted" delete cluster_brokers 1 1
check "both claims of the deleted cluster are set aside, even the metadata-only one" lists 2
first=$(set_aside_ids)

must "a new cluster takes the deleted one's name" settle apply cluster_brokers 1 1
check "the new cluster has no topic of the deleted one" lacks orders -- ctl kafka topics list
check "the new cluster has a CA of its own" differs "$ca" "$(authority)"
check "nothing is restored over the new cluster" refuses "nothing is restored over it" ctl undelete my-cluster
must "the new cluster is deleted" delete cluster_brokers 1 1
check "undelete refuses a name that two deleted clusters had" refuses "more than once" ctl undelete my-cluster

h1 systemctl restart millraced millrace-hostd
must "the first cluster is brought back by its id" ctl undelete "$first"
must "the undeleted cluster settles" eval 'apply cluster_brokers 1 1 && settles'
check "the undeleted cluster has every message" holds orders 300
check "the undeleted cluster has its CA" same "$ca" "$(authority)"

check "a discard by id says that it deletes at once" eval 'ctl delete-data --yes "$(set_aside_ids)" | contains "deleted now"'
check "the discarded data is not listed any more" wait_for 30 "the purge" lists 0
check "the discarded data has left the disk" wait_for 30 "the purge" lacks aside -- h1 ls -A /var/lib/millrace-data
must "the undeleted cluster is deleted again" delete cluster_brokers 1 1
check "a discard by node name fails, and purges no set-aside data" eval 'refuses "only data that is set aside" ctl delete-data --yes my-cluster-voter-100 && lists 2'

h1 systemctl stop millraced
echo "set_aside_hours: 0" >>"$(root_of h1)/etc/millrace/hostd.yaml"
check "set_aside_hours: 0 purges the data without the daemon" wait_for 60 "the purge" has_no_data
h1 sh -c 'sed -i /^set_aside_hours/d /etc/millrace/hostd.yaml && systemctl start millraced'
check "the list of set-aside data is empty after the purge" wait_for 30 "the list" outputs "No data is set aside" ctl list set-aside
