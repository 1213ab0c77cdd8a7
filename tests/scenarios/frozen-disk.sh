# A broker's frozen file system is named, and the advice ends the outage. Short freezes restart nothing. A full or read-only disk
# under the daemon's state is named too.
# worlds: three-hosts
# needs: nothing
# leaves: changed

. "$worlds/../stack/loop-disks.sh"
verdict_says() { status verdict | contains "$1"; } # TEXT
takes_writes() { for partition in 0 1 2; do echo new | kcat -P -t spare -p "$partition" -X acks=all -X message.timeout.ms=5000 || return; done; }
readiness() { h1 curl -s -w '%{http_code}' --unix-socket /run/millrace/api.sock http://localhost/readyz; }

for name in h2 h3; do must "$name gets a data disk" eval "disk_new $name 3G && disk_mount $name $name /var/lib/millrace-data"; done
must "the daemon's state gets a disk" eval 'disk_new state 32M -e remount-ro && h1 systemctl stop millraced &&
        disk_take_over state h1 /var/lib/millrace && h1 systemctl start millraced && wait_for 60 "the daemon" ctl get kafka'
# By default, Kafka drops a frozen follower from the in-sync replicas after 30 s. ok-to-stop would then name that, not the disk.
small_options="$small_options, replica.lag.time.max.ms: 300000" cluster_up brokers 3
must "the load starts" eval 'new_topic counted 3 3 && new_topic spare 3 3 && load_start counted'
stuck=h2
[ "$(host_of my-cluster-voter-100)" != h2 ] || stuck=h3
victim=$(on "$stuck" ls /etc/millrace/nodes)
must "one host has only a broker" eval '[[ $victim == my-cluster-kafka-? ]]'
before=$(processes) others=$(processes | grep -v "^$victim ")

for _ in 1 2 3 4 5; do disk_freeze "$stuck" && sleep 6 && disk_thaw "$stuck" && sleep .5; done
check "a slow disk is not called silent" lacks "does not answer" -- on "$stuck" journalctl -q -u millrace-hostd
check "a slow disk restarts no node" eval 'settled && still_run "$before"'

must "the disk is frozen" disk_freeze "$stuck"
from=$SECONDS
must "the verdict names the frozen disk" wait_for 60 "the verdict" verdict_says "the disk of /var/lib/millrace-data/data-$victim on $stuck does not answer"
note "after $((SECONDS - from)) s: $(status verdict)"
check "the verdict of a frozen broker is WritesRefused" status_is verdict.state WritesRefused
check "a warning names the frozen disk" warns "DiskUnresponsive: $victim"
check "clients cannot write while the broker hangs" refuses "timed out" takes_writes
check "no other host is ok to stop meanwhile" outputs "the disk of $victim does not answer" ctl host ok-to-stop "h$((5 - ${stuck#h}))"
check "hostd restarts beside a frozen disk" on "$stuck" systemctl restart millrace-hostd
check "a frozen disk restarts no node" still_run "$before"
check "the next hostd finds the frozen disk" wait_for 60 "its log" eval 'same 2 "$(on "$stuck" journalctl -q -u millrace-hostd | grep -c "does not answer")"'
must "the verdict has a command" wait_for 60 "the verdict" verdict_says "run '"
check "the advice names its condition" verdict_says "If nodes on other disks have its data"
must "the advice is followed" on "$stuck" sh -c "$(status verdict.details | cut -d"'" -f2)"
from=$SECONDS
check "the advice ends the outage" wait_for 60 "writes" takes_writes
note "writes succeed $((SECONDS - from)) s after the advice"
check "the verdict then is RedundancyLost" status_becomes verdict.state RedundancyLost
check "the verdict still names the disk" verdict_says "does not answer"
note "$(status verdict)"
must "the disk is thawed" disk_thaw "$stuck"
check "the cluster recovers by itself after the thaw" status_becomes verdict.state Healthy 180
check "no other node has restarted" still_run "$others"
load_stop

shows_state_disk() { # WORD
        check "/readyz names a $1 state disk" eval "readiness | tr '\n' ' ' | grep 'is $1;.* 503'"
        check "millctl check fails on a $1 state disk" refuses "/var/lib/millrace is $1" ctl check
        check "the cluster warns of a $1 state disk" warns "state.db is $1"
}
h1 dd if=/dev/zero of=/var/lib/millrace/fill bs=4k 2>/dev/null
shows_state_disk full
h1 rm /var/lib/millrace/fill
check "the warning ends when the state disk has space" wait_for 60 "the status" lacks StateNotStored -- status conditions
check "/readyz passes when the state disk has space" says 200 readiness
must "the state disk has an error" disk_fail state
shows_state_disk read-only
