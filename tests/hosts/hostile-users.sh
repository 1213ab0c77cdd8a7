#!/bin/bash
# What other users of the host can do to a running cluster: nothing. They read no secret, on disk, in memory or on the
# bus, write nothing that millrace reads, and do not get into ZooKeeper. (What user millrace can do: hostd.sh.)
# level: ci
KAFKA_VERSION=3.9.1 quorum=zookeeper
. "$(dirname "$0")/../worlds/one-host.sh"

put() { cat >"$root/etc/millrace/$1" && mv "$root/etc/millrace/$1" "$root/etc/millrace/resources.d"; } # FILE
unharmed() { pids millraced && all_pids && claims; }
never_crashed() {
        lacks -E 'code=(killed|dumped)|SIGABRT|SIGSEGV|Watchdog timeout|Assertion|Failed with result' -- \
                h1 journalctl -q -u millraced -u millrace-hostd --no-pager -o cat
}
is_exposed_at_most() { h1 systemd-analyze security --no-pager "--threshold=$2" "$1" | tail -n 1; } # UNIT TENTHS

as() { # USER CMD...
        local user=$1
        shift
        h1 runuser -u "$user" -- "$@"
}

# Configuration of the host and logs of the fetcher are no secrets; what is below is all there is of the cluster.
private="/etc/millrace/nodes /etc/millrace/resources.d /var/lib/millrace /run/kafka /run/zookeeper"
ours="/etc/millrace /var/lib/millrace /var/lib/millrace-dist /var/lib/millrace-data /run/millrace /run/kafka /run/zookeeper
/usr/lib/millrace /usr/libexec/millrace /usr/bin/millraced /usr/bin/millctl /etc/systemd/system"

# Status 1 is how find, cat and journalctl report a denied access.
try_as() { as "$1" sh -c '"$@" 2>/dev/null; [ $? -le 1 ]' - "${@:2}"; } # USER CMD...
readable() { try_as "$1" find $private /var/lib/millrace-data/*/data -type f -readable; } # USER
writable() { try_as "$1" find $ours ! -type l -writable; }
reads_all() { [ "$(readable root | wc -l)" -ge 15 ]; }

keys() { # a line of each private key that there is
        h1 sh -c "grep -h -A2 'PRIVATE KEY' /etc/millrace/nodes/*/*.pem | grep -v -e '-----' -e '^--'"
        h1 sh -c "strings -n 40 /var/lib/millrace/state.db.backup | grep -A2 'BEGIN PRIVATE KEY' | grep -v -e '-----' -e '^--'"
}
leaks_of() { grep -cF -f "$scratch/keys"; } # of what stdin says
quiet() { lacks -F -f "$scratch/keys" -- "$@"; }

our_pids() { h1 pgrep -f 'millraced|millrace-hostd|millctl|java' | sort; }
told_by_processes() { # FILE of /proc, as root sees it
        local pid
        for pid in $(our_pids); do
                h1 cat "/proc/$pid/$1" | tr '\0' '\n' || h1 test ! -e "/proc/$pid" || return
        done
}
environments() { # that USER can read
        local pids pid
        pids=$(our_pids) || return
        for pid in $pids; do try_as "$1" cat "/proc/$pid/environ" | tr '\0' '\n' || return; done
}

api_as() { # USER[:GROUP] PATH
        local group=${1#*:}
        h1 setpriv --reuid "${1%:*}" --regid "${group:-nogroup}" --clear-groups \
                curl -sS --unix-socket /run/millrace/api.sock "http://localhost$2" 2>&1
}
secrets() { api_as "$1" /api/v1/namespaces/default/secrets; }
ca() { api_as "$1" /api/v1/namespaces/default/secrets/my-cluster-cluster-ca; }

denied() { # USER ARGUMENT...: of busctl
        local user=$1
        shift
        ! as "$user" timeout 5 busctl "$@" >"$scratch/denied" 2>&1 || return 1
        grep -iE 'denied|not permitted|not allowed|rejected' "$scratch/denied" || { cat "$scratch/denied"; return 1; }
}

zookeeper_write() { # USER HOW
        cp "$MILLRACE_REPOSITORY/tests/stack/zookeeper-write" "$root/usr/local/bin/" 2>/dev/null
        as "$1" python3 /usr/local/bin/zookeeper-write h1 2181 "/hostile-$RANDOM" "$2"
}
shut_out() { # HOW
        local answer
        answer=$(zookeeper_write nobody "$1") && { echo "$answer"; return 1; }
        echo "$answer" | contains "refused: "
}
certificate_make() { # self-signed, but with the name of the node
        h1 openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 1 -subj "$(node_subject)" \
                -keyout /tmp/own.key -out /tmp/own.crt
        h1 sh -c 'cat /tmp/own.key /tmp/own.crt >/tmp/own.pem; chown nobody /tmp/own.pem'
}
node_subject() { h1 openssl x509 -noout -subject -nameopt compat -in /etc/millrace/nodes/my-cluster-kafka-0/my-cluster-kafka-0.pem | sed 's/^subject=//'; }
user_certificate() { # a certificate of the clients' CA
        user somebody tls | put user.yaml
        wait_for 30 "the user's secret" h1 millctl secret get somebody -o /tmp/somebody &&
                h1 sh -c 'cat /tmp/somebody/user.key /tmp/somebody/user.crt >/tmp/user.pem; chown nobody /tmp/user.pem'
}

# A hundred clients that hear of every change, each with a connection of its own.
watchers=100
watch_begin() {
        h1 systemd-run -q --unit=watchers sh -c "mkdir /run/watched && for n in \$(seq $watchers); do
                curl -sN --unix-socket /run/millrace/api.sock 'http://localhost/apis/kafka.strimzi.io/v1beta2/namespaces/default/kafkausers?watch=true' >/run/watched/\$n &
                done; wait"
}
all_heard_of() { same "$watchers" "$(h1 sh -c "grep -l '\"$1\"' /run/watched/* | wc -l")"; } # NAME of a user
watched() {
        local from
        watch_begin && wait_for 60 "what there is" all_heard_of somebody || return
        from=$(seconds)
        user listened tls | put listened.yaml
        wait_for 60 "what is new" all_heard_of listened || return
        took=$(since "$from")
        h1 systemctl stop watchers
}

world_up
root=$(root_of h1)
example kafka-single | put cluster.yaml
must "a cluster with ZooKeeper becomes ready" settled
before=$(unharmed)
keys >"$scratch/keys"
check "the test has collected private keys to search for" [ "$(grep -c . "$scratch/keys")" -ge 4 ]
check "root reads the files of the cluster" reads_all
check "the search for keys finds them in the nodes' PEM files" [ "$(h1 sh -c 'cat /etc/millrace/nodes/*/*.pem' | leaks_of)" -ge 2 ]

# --- files and processes

check "another user reads no file of the cluster" prints_nothing readable nobody
check "another user writes no file of millrace" prints_nothing writable nobody
check "user kafka reads no file of ZooKeeper, the daemon's state or the resources" prints_nothing eval 'readable kafka | matching -E "zookeeper|/var/lib/millrace/|resources"'
check "user kafka writes only its volume and its run-time directory" \
        lacks -vE '^(/var/lib/millrace-data/data-my-cluster-kafka-0/data|/run/kafka/my-cluster-kafka-0)(/|$)' -- writable kafka
check "no private key is in a process's command line" quiet told_by_processes cmdline
check "no private key is in a process's environment" quiet told_by_processes environ
check "another user reads the environment of no millrace or Java process" prints_nothing environments nobody
check "user kafka cannot read the daemon's environment" refuses "Permission denied" as kafka cat "/proc/$(property millraced MainPID)/environ"
check "no private key is in the journal" quiet h1 journalctl -q --no-pager -o cat
check "another user cannot read the daemon's journal" prints_nothing try_as nobody journalctl -q --no-pager -u millraced
check "the daemon's unit has core dumps disabled" same 0 "$(property millraced LimitCORE)"
# systemd counts the launcher's right to a user namespace. It cannot see that Java loses that right, which isolation.sh checks.
for limit in "$(kafka 0) 17" "$(zookeeper 0) 17" "millraced 15" "millrace-fetch@x-1 15" "millrace-hostd 25"; do
        check "systemd rates the exposure of ${limit% *} at most ${limit#* } of 100" is_exposed_at_most "${limit% *}" "${limit#* }"
done

# --- the local API and the bus

check "user nobody cannot connect to the local API" same "curl: (7)" "$(api_as nobody:nogroup /apis | cut -c1-9)"
check "user kafka cannot connect to the local API" same "curl: (7)" "$(api_as kafka:kafka /apis | cut -c1-9)"
check "millctl points a user without access to group millrace" contains "group millrace" < <(as nobody millctl get kafka 2>&1)
check "a member of group millrace can list Secrets through the local API" eval 'secrets nobody:millrace | contains my-cluster-cluster-ca'
check "the local API gives group millrace no CA key" eval 'ca nobody:millrace | contains my-cluster && lacks -F ca.key -- ca nobody:millrace'
check "the local API gives root no CA key" eval 'ca root:root | contains my-cluster && lacks -F ca.key -- ca root:root'
check "the local API's list of Secrets has no CA key" eval 'secrets root:root | contains my-cluster && lacks -F ca.key\" -- secrets root:root'
check "millctl describe, get and plan print no private key" quiet eval 'ctl describe kafka my-cluster && ctl get kafka -o yaml && ctl plan kafka my-cluster'
check "user nobody may not call hostd" denied nobody call org.millrace.Host1 /org/millrace/Host1 org.millrace.Host1 Observe
check "user nobody may not monitor hostd on the bus" denied nobody monitor org.millrace.Host1
check "user kafka may not call hostd" denied kafka call org.millrace.Host1 /org/millrace/Host1 org.millrace.Host1 Observe
check "hostd's answer to Observe has no private key" quiet h1 busctl call org.millrace.Host1 /org/millrace/Host1 org.millrace.Host1 Observe

# --- ZooKeeper

check "ZooKeeper accepts a write with a broker's certificate" eval 'zookeeper_write root /etc/millrace/nodes/my-cluster-kafka-0/my-cluster-kafka-0.pem | contains written'
check "ZooKeeper refuses a client without TLS" shut_out plain
check "ZooKeeper refuses a TLS client without a certificate" shut_out tls
check "a self-signed certificate with a broker's subject is created" certificate_make
check "ZooKeeper refuses a self-signed certificate with a broker's subject" shut_out /tmp/own.pem
check "a KafkaUser gets a certificate" user_certificate
check "ZooKeeper refuses a KafkaUser's certificate" shut_out /tmp/user.pem

# --- the port between brokers

# TLS 1.3 refuses a certificate only after the handshake, so the client sends something, and waits for the end.
handshake() { h1 sh -c "echo hello | timeout 20 openssl s_client -ign_eof -connect h1:9091 ${1:+-cert $1 -key $1}"; } # [PEM]
check "the port between brokers refuses a client without a certificate" refuses "SSL alert" handshake
check "the port between brokers refuses a KafkaUser's certificate" refuses "SSL alert" handshake /tmp/user.pem

# --- many who listen

check "each of $watchers watches gets an existing KafkaUser and a new one" watched
note "the last of them heard of it ${took:-?} s after it was written"

check "the daemon and the nodes kept their processes and claims throughout" prints "$before" unharmed
check "neither the daemon nor hostd crashed" never_crashed
