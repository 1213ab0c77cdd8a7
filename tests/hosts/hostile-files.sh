#!/bin/bash
# Files of resources.d as they should not be: each is refused with its place and what to do, and what runs stays as it is.
. "$(dirname "$0")/../worlds/one-host.sh"
. "$(dirname "$0")/../stack/hostile.sh"

other() { sed "s/name: my-cluster/name: ${1:-other}/"; } # NAME: the example as another cluster
altered() { example kafka-single | sed "s|, -XX.*|}|" | other | sed "$1"; }   # SED

refused() { # FILE TEXT...: with its content from stdin
        local file=$1
        shift
        mark
        put "$file"
        gets_logged "$file" "$@" "Its previous content stays in effect" && nothing_harmed && same "$kinds" "$(kinds)" &&
                lacks "create " -- said && gone "$file"
}
kinds() { ctl get kafka -o json | jq -c '[.items[] | .metadata.name + .metadata.resourceVersion]'; }

ignored() { # FILE: nothing is said, and nothing done
        sleep 1
        prints_nothing said && nothing_harmed && gone "$1"
}

bomb() {
        local letter last=a
        echo "a: &a [x, x, x, x, x, x, x, x, x, x]"
        for letter in b c d e f g h i j; do
                echo "$letter: &$letter [*$last, *$last, *$last, *$last, *$last, *$last, *$last, *$last, *$last, *$last]"
                last=$letter
        done
}

retained() { example kafka-single | sed "s/^    config:/&\n      log.retention.ms: $1/"; } # MSEC: altered while running
file_has() { h1 grep -q "$1" /etc/millrace/nodes/my-cluster-kafka-0/server.properties; }
has_process() { [ "$(property "$1" MainPID)" -gt 0 ]; }
nothing_of() { # CLUSTER
        ctl get kafka -A -o json | jq -r '.items[].metadata.name' | prints_nothing matching -x "$1" &&
                prints_nothing h1 find /etc/millrace/nodes /var/lib/millrace-data /etc/systemd/system -name '.aside-*' -prune -o -name "*$1-*" -print
}

source_is() { ctl describe kafka my-cluster | contains "$(printf 'source      /etc/millrace/resources.d/%s' "$1")"; }
memory() { h1 awk '/^RssAnon/ {print $2}' "/proc/$(h1 systemctl show -P MainPID millraced)/status"; }
small_memory() { [ "$(memory)" -lt 35000 ] || { echo "millraced has $(memory) KiB"; return 1; }; }
kept() { sleep 1; nothing_harmed && is_ready my-cluster && prints_nothing eval 'said | matching "taken down"'; }

world_up
root=$(root_of h1)
# Here a removed file deletes at once; files.sh tests the grace time.
echo "file_grace_seconds: 0" >>"$root/etc/millrace/millraced.yaml"
h1 systemctl reload millraced

# --- a resource that changes while its plan runs

for n in {1..20}; do
        retained "$n"000000 | put cluster.yaml
        sleep .1
done
check "a cluster that was edited twenty times while it started runs" ready my-cluster 120
check "a cluster that was edited twenty times has the value of the last edit" wait_for 20 "the file" file_has log.retention.ms=20000000
remember
for n in {1..10}; do
        example kafka-single | other brief | sed "s/-Xmx: 256m/-Xmx: 2${n}0m/" | put brief.yaml
        sleep ".0$n"
        gone brief.yaml
        sleep ".0$n"
done
example kafka-single | other brief | put brief.yaml
sleep .2
gone brief.yaml
check "a cluster whose file comes and goes while it starts leaves nothing behind" wait_for 120 "its end" nothing_of brief
check "a cluster whose file comes and goes does not disturb another cluster" nothing_harmed

# --- names that look odd and are right

altered "s/name: other/name: a.b-1.c\\n  namespace: team-a/" | put odd.yaml
check "a cluster with a namespace and with dots and dashes in its name gets a claim" wait_for 40 "the claim" h1 test -d /var/lib/millrace-data/team-a_data-a.b-1.c-kafka-0/data
check "a cluster with dots and dashes in its name gets a unit that starts" wait_for 40 "the unit" has_process kafka@team-a_a.b-1.c-kafka-0
gone odd.yaml
check "a cluster with dots and dashes in its name goes when its file is removed" wait_for 120 "their end" nothing_of a.b-1.c
retained 20000000 | put cluster.yaml
kinds=$(kinds)

# --- texts that are no YAML

check "broken YAML is refused" refused bad.yaml "bad.yaml:3:5: " "is not closed" \
        < <(printf 'kind: Kafka\nmetadata: {name: a\nspec: ]\n')
check "a line that is indented with a tab is refused" refused bad.yaml "bad.yaml:3:1: a tab starts the line; indent with spaces" \
        < <(printf 'kind: Kafka\nmetadata:\n\tname: a\n')
check "a duplicate key is refused" refused bad.yaml \
        'bad.yaml:10:5: the key "replicas" is written twice, first on line 9; remove one' \
        < <(altered 's/^    replicas: 1/&\n    replicas: 3/')
check "a YAML alias bomb is refused" refused bad.yaml "once its aliases are copied; split it" \
        < <(bomb)
check "a hundred thousand nested brackets are refused" refused bad.yaml "nested deeper than 64 levels" \
        < <(printf '[%.0s' {1..100000})
check "a file of 100 MB is refused" refused bad.yaml \
        "larger than 4194304 bytes; make it smaller" \
        < <({ example kafka-single | other; head -c 104857600 /dev/zero | tr '\0' '#'; })
check "the daemon's memory stays small after it has refused huge files" small_memory
check "a binary file is refused" refused bad.yaml "bad.yaml:1:1: a control character; remove it" \
        < <(head -c 100000 /bin/bash)
check "a file in Latin-1 is refused" refused bad.yaml "save the file as UTF-8" \
        < <(printf '# f\xfcr\n' && example kafka-single)
check "a truncated JSON file is refused" refused bad.json "bad.json:" \
        < <(printf '{"kind": "Kafka",')
check "a file that holds only a word is refused" refused bad.yaml "a resource is a map" \
        < <(echo hello)

# --- wrong types and values

check "a string in place of an integer is refused" refused bad.yaml \
        'bad.yaml:9:15: spec.kafka.replicas: must be an integer, is a string ("many"); write a number' \
        < <(altered '0,/replicas: 1/s//replicas: many/')
check "a list in place of an integer is refused" refused bad.yaml "spec.kafka.replicas: must be an integer, is a list" \
        < <(altered '0,/replicas: 1/s//replicas: [1]/')
check "a string in place of a boolean is refused" refused bad.yaml "write true or false" \
        < <(altered '0,/tls: false/s//tls: maybe/')
check "an unknown storage type is refused" refused bad.yaml "use one of ephemeral" \
        < <(altered 's/type: ephemeral/type: ephemerall/')
check "an unknown kind is refused" refused bad.yaml "'millctl explain' lists the kinds" \
        < <(altered 's/kind: Kafka/kind: Kafkka/')
check "a Kafka version that is a relative path is refused" refused bad.yaml "spec.kafka.version: " \
        < <(altered 's/version: 3.9.1/version: "..\/..\/x"/')

# --- names that would escape

check "a name that is a path is refused" refused bad.yaml 'metadata.name: "../../etc" is not a name; use at most' \
        < <(example kafka-single | other '..\/..\/etc')
check "a name with systemd's special characters is refused" refused bad.yaml 'metadata.name: "a@b%i" is not a name' \
        < <(example kafka-single | other 'a@b%i')
check "a name with a newline is refused" refused bad.yaml 'metadata.name: "a\nExecStart=b" is not a name' \
        < <(example kafka-single | other '"a\\nExecStart=b"')
check "a name with a terminal escape sequence is refused" refused bad.yaml 'is not a name' \
        < <(example kafka-single | other '"a\\e[31mb"')
check "a name with an underscore, which separates namespaces, is refused" refused bad.yaml 'is not a name' \
        < <(example kafka-single | other 'a_b')
check "a name of 300 characters is refused" refused bad.yaml 'is not a name; use at most 200' \
        < <(example kafka-single | other "$(printf 'x%.0s' {1..300})")
check "a namespace that is a path is refused" refused bad.yaml 'metadata.namespace: "../x" is not a name' \
        < <(altered 's/name: other/&\n  namespace: ..\/x/')
check "a listener name with a newline is refused" refused bad.yaml 'spec.kafka.listeners[0].name: "p\nx=y"' \
        < <(altered '0,/name: plain/s//name: "p\\nx=y"/')
check "a JVM option that runs a command is refused" refused bad.yaml "OnError: this flag runs commands or reads other files; remove it" \
        < <(altered 's/-Xmx: 256m/-XX: {OnError: "touch \/x"}/')
check "a Java system property with a space in its name is refused" refused bad.yaml "javaSystemProperties[0].name" \
        < <(altered 's/-Xmx: 256m/javaSystemProperties: [{name: "a b", value: x}]/')

two_lines() { # each stays one line of server.properties
        altered 's/^    config:/&\n      some.plugin: "1\\nauthorizer.class.name=x"\n      "a\\nlisteners": "x"/' \
                >"$root/root/two.yaml"
        ctl plan --platform rhel-baremetal -f /root/two.yaml -o manifests >"$scratch/two"
        contains 'some.plugin=1\nauthorizer.class.name=x' <"$scratch/two" && contains 'a\nlisteners=x' <"$scratch/two"
}
check "a newline in a Kafka option is escaped in server.properties" two_lines

# --- a file of which only a part is refused

taken() { printf '%s\n' 'apiVersion: v1' 'kind: ConfigMap' 'metadata: {name: taken}' 'immutable: true' "data: {a: ${1:-first}}"; }
taken | ctl apply -f - >/dev/null
check "a file with one refused resource is refused as a whole" refused both.yaml "both.yaml:" \
        "the ConfigMap taken is immutable" \
        < <(example kafka-single | other; echo ---; taken second)
ctl delete configmap taken >/dev/null

# --- things that are no files, or cannot be read

mark
mkdir "$(resources)/dir.yaml"
check "a directory in resources.d is ignored" ignored dir.yaml
mkfifo "$(resources)/pipe.yaml"
check "a named pipe in resources.d is ignored" ignored pipe.yaml
ln -s /dev/zero "$(resources)/zero.yaml"
check "a link to a device in resources.d is ignored" ignored zero.yaml
ln -s loop.yaml "$(resources)/loop.yaml"
check "a link to itself in resources.d is ignored" ignored loop.yaml
example kafka-single | other >"$(resources)/.private" && chmod 600 "$(resources)/.private" && mv "$(resources)/.private" "$(resources)/private.yaml"
check "the journal names a file that only root can read, and the remedy" gets_logged "private.yaml" "chgrp millrace"
gone private.yaml

# --- files under way

mark
{ retained 36000000 | head -n 12; sleep 2; retained 36000000 | tail -n +13; } \
        >"$(resources)/cluster.yaml" &
sleep 1
check "half a file is not read while it is being written" prints_nothing said
wait $!
check "a slowly written file takes effect once it is complete" wait_for 20 "the file" file_has log.retention.ms=36000000
example kafka-single >"$(resources)/cluster.yaml"
mark
example kafka-single | head -n 8 >"$(resources)/cluster.yaml"
check "a file that was left half written is refused" gets_logged "cluster.yaml:" "Its previous content stays in effect"
: >"$(resources)/cluster.yaml"
check "the journal says to remove or rewrite an emptied file" gets_logged "remove the file, otherwise write it again"
example kafka-single >"$(resources)/cluster.yaml"
check "a truncated or emptied file takes nothing down" kept
mark
example kafka-single | put twin.yaml
check "the same resource twice is refused, with both places" gets_logged "twin.yaml:2:1: " "is in /etc/millrace/resources.d/cluster.yaml:2 already; remove one of the two"
gone cluster.yaml
check "a duplicate resource takes over when the first file is removed" wait_for 10 "the source" source_is twin.yaml
mv "$(resources)/twin.yaml" "$(resources)/a.yaml"
check "a renamed file keeps its cluster" wait_for 10 "the source" source_is a.yaml
mv "$(resources)/a.yaml" "$(resources)/z.yaml"
check "a file that is renamed a second time keeps its cluster" wait_for 10 "the source" source_is z.yaml
check "the cluster keeps running while its file is duplicated and renamed" kept

# --- a spec that would make another cluster of a running one

kraft() { sed 's/version: 4.3.2/version: 3.9.1/' "$MILLRACE_REPOSITORY/etc/examples/kraft-single-node.yaml"; }
mark
kraft | put z.yaml
check "a running cluster is not converted by another file" shows my-cluster "belongs to a cluster with ZooKeeper"
check "the journal says how to take back a conversion" gets_logged "put spec.zookeeper and the annotation strimzi.io/kraft back"
check "a refused conversion to KRaft restarts nothing and keeps the claims" nothing_harmed
example kafka-single | put z.yaml
check "the cluster is ready when the refused conversion is taken back" ready my-cluster
check "taking back the refused conversion restarts nothing" nothing_harmed
check "neither the daemon nor the host service has crashed" never_crashed
