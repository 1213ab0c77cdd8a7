#!/bin/bash
# A backup is restored on a spare machine while the control host runs. That daemon takes nothing until it is promoted. A deposed daemon
# refuses writes, Prometheus finds a promoted standby by itself, and a restore after a real loss needs no other command.
# level: gate-hosts
. "$(dirname "$0")/../worlds/three-hosts.sh"
. "$(dirname "$0")/../stack/several-cluster.sh"
. "$(dirname "$0")/../stack/recovery.sh"

backup=(/root/millrace.backup --passphrase-file /root/passphrase)
followed() { jq -r .name "$(root_of h1)"/var/lib/millrace-host/brain.json "$(root_of h2)"/var/lib/millrace-host/brain.json | xargs; }
all_follow() { same "$1 $1" "$(followed)"; } # HOST
state_says() { on "$1" systemctl show -P StatusText millraced | contains "$2"; } # HOST TEXT
refuses_edit() { refuses "$2" on "$1" millctl apply -f - < <(retained orders 1000); } # HOST TEXT
query() { on h3 curl -sf http://127.0.0.1:9900/api/v1/query --data-urlencode "query=$1" | jq -e '.data.result[]'; }
# The shipped configuration, with the address of the control host.
prometheus_start() {
        cp "$programs/prometheus" "$(root_of h3)/usr/local/bin/" &&
                { echo 'global: {scrape_interval: 2s}' && h1 cat /usr/share/millrace/monitoring/prometheus.yaml; } |
                sed "s/127.0.0.1/$(host address h1)/; s/^  - url: .*/&\n    refresh_interval: 2s/" >"$(root_of h3)/etc/prometheus.yaml" &&
                on h3 systemd-run -q -u scraper /usr/local/bin/prometheus --config.file /etc/prometheus.yaml \
                        --storage.tsdb.path /var/tmp/prometheus --web.listen-address 127.0.0.1:9900
}

programs=$("$MILLRACE_REPOSITORY/tests/stack/prometheus") || bail "there is no Prometheus"
hosts_fresh h1 h2 h3
echo "http: {address: $(host address h1), port: 8085}" >>"$(root_of h1)/etc/millrace/millraced.yaml"
must "the daemon restarts with its TCP port" h1 systemctl restart millraced
must "h2 is added" ctl host add root@h2
must "a cluster is applied" ctl apply -f - < <(cluster_combined 1 && retained orders 86400000)
must "the node is placed on h2" wait_for 30 "the node" eval 'same my-cluster-dual-0 "$(nodes_on h2)"'
must "h1 is added, and h2 is a standby" eval 'ctl host add root@h1 && ctl host standby h1 h2'
must "h3 gets the package, and stays a spare" eval 'ctl host add root@h3 && ctl host remove h3 && on h3 millctl host leave'
must "Prometheus starts on h3" prometheus_start
must "the cluster becomes ready" settled 200
must "the topic becomes ready" ctl wait kafkatopic/orders
pids=$(pids_on h2)

h1 sh -c 'umask 077; echo correct horse >/root/passphrase'
must "a backup is made" typed backup h1
check "the manual's command checks it while the daemon runs" typed backup-check h1
h1 sh -c 'head -c 2000 /root/millrace.backup >/root/cut'
check "the check fails for a truncated backup" refuses "the file was changed" ctl restore --dry-run /root/cut "${backup[@]:1}"
check "the check leaves no copy of the state" lacks millctl- -- h1 ls -a /tmp
cp -p "$(root_of h1)"/root/{millrace.backup,passphrase} "$(root_of h3)/root/"

# --- the drill

must "the backup is restored on the spare" on h3 sh -c "systemctl stop millraced && millctl restore ${backup[*]} && systemctl start millraced"
check "the restored daemon names the control host" wait_for 30 "the refusal" state_says h3 "the millraced on h1"
check "it refuses an edit, and names the command that takes over" refuses_edit h3 "millctl host promote"
check "the control host still changes a topic" eval 'ctl apply -f - < <(retained orders -1) && ctl wait kafkatopic/orders'
check "the control host names the restored daemon" wait_for 20 "the warning" says "h3 (restored from a backup)" h1 journalctl -u millraced -o cat
check "Prometheus knows the standby" wait_for 30 "the target" query 'count(up{job="millrace"}) == 2'
check "the standby's copy has the change" copy_follows h2 kafkatopic orders
h1 systemctl stop millraced
on h3 systemctl restart millraced
check "the restored daemon remembers the control host while that pauses" wait_for 30 "the refusal" state_says h3 "still answered after this restore"
check "a pause of the control host hands nothing over" all_follow h1
check "the restored daemon has not claimed its own machine either" on h3 test ! -e /var/lib/millrace-host/brain.json
check "it has carried out no step" same 0 "$(brain=h3 metric steps_total)"

# --- a promotion

brain=h2
check "the standby takes over" typed takeover h2
check "the drill has left the retention alone" retention_is orders -1
check "Prometheus gets the verdicts from the new control host" wait_for 60 "the metrics" query 'millrace_verdict{instance!~"'"$(host address h1)"':.*"}'
on h1 systemctl start millraced
check "the former daemon refuses an edit, and names its successor" eval 'wait_for 30 "the refusal" state_says h1 "on h2" && refuses_edit h1 "the millraced on h2"'
check "it still answers reads" on h1 millctl get kafkas
check "it exports nothing that would end or repeat an alert" lacks -E '^millrace_(platform_reachable|verdict)' -- on h1 curl -sf "http://$(host address h1):8085/metrics"

check "the named command lets the restored daemon take over" says "This is the control host now" on h3 millctl host promote --timeout 20s
check "the hosts follow it" wait_for 30 "the hosts" all_follow h3
check "the running daemon that it has deposed refuses an edit" refuses_edit h2 "the millraced on h3"

# --- a real loss

host crash h3
brain=h1
must "the backup is restored after the loss of the control host" h1 sh -c "systemctl stop millraced && millctl restore ${backup[*]} && systemctl start millraced"
check "the restored daemon takes over by itself" wait_for 40 "the hosts" all_follow h1
check "its review shows the difference" says "retention.ms: -1 → 86400000" ctl review --timeout 1m
check "it took no host for offline meanwhile" lacks "is offline" -- h1 journalctl -q -o cat "_SYSTEMD_INVOCATION_ID=$(property millraced InvocationID)"
check "the retention stays to the end" retention_is orders -1
check "the node has not restarted" same "$pids" "$(pids_on h2)"
