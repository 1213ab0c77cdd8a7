#!/bin/bash
# The review applies the rules for teams to edits of the manual's example.
# level: short
. "$(dirname "$0")/../lint/tap.sh"

export MILLRACE_PLUGINS=$build
old=etc/examples/teams new=$scratch/new
edit() { rm -rf "$new" && cp -r "$old" "$new" && sed -i "$2" "$new/$1.yaml"; } # FILE SCRIPT
add() { # KIND NAME SPEC
        echo "--- {apiVersion: kafka.strimzi.io/v1, kind: $1, spec: {$3}," \
                "metadata: {name: $2, namespace: shop, labels: {strimzi.io/cluster: shared}}}" >>"$new/more.yaml"
}

review() { # NAME CODE PATTERN [OLD]
        local output code=0
        output=$("$build/millctl" plan --fail-on-loss --platform rhel-baremetal --before "${4:-$old}" -f "$new" 2>&1) || code=$?
        verdict "$1" "$([ "$code" = "$2" ] && grep -q -- "$3" <<<"$output" || printf '%s\n' "exit code $code" "$output")"
}

edit shop ''
review "the example passes as a new cluster" 0 '0 unknown' /dev/null
add KafkaTopic shop.a 'partitions: 194'
review "a topic may fill the budget" 0 'shop.a'
add KafkaTopic shop.b 'partitions: 1'
review "old and new topics count together" 1 'maxPartitions of the team shop is 200, it uses 200'
edit shop 's/partitions: 6/partitions: 201/'
review "a topic cannot outgrow the budget" 1 'it uses 6, and this topic adds 195'
edit shop 's/partitions: 6/&\n  config: {retention.ms: -1}/'
review "an endless retention is refused" 1 'maxRetention of the team shop is 30d'
edit shop 's/name: billing.invoices/name: billing.salaries/'
review "a right on a foreign topic is refused" 1 'would allow Read on topic "billing.salaries"'
edit shop ''
add KafkaTopic billing.invoices ''
review "a foreign topic is refused" 1 'the team shop has only the prefixes'
edit shop ''
add KafkaConnect k 'version: 4.3.2, replicas: 0, bootstrapServers: "other:9092", groupId: g, configStorageTopic: c, statusStorageTopic: s, offsetStorageTopic: billing.invoices'
review "a team's workers have no say in another team's topic" 0 '0 warnings' /dev/null
edit shop ''
for i in {1..9}; do add KafkaUser "shop.$i" 'authentication: {type: tls}'; done
review "a team gets its ten users" 0 '0 unknown'
add KafkaUser shop.x 'authentication: {type: tls}'
review "the eleventh user is refused" 1 'maxUsers of the team shop is 10, and it has 10'

edit cluster 's/maxPartitions: 200/maxPartitions: 1/; s/30d/1d/; /reads:/d'
review "tighter rules only warn" 0 'maxRetention of the team shop is 1d'
edit cluster 's/^        maxUsers: 10/&\n        groupOptions: true/'
review "a team may get the options of its groups" 0 '0 warnings' /dev/null
sed -i 's/version: 4.3.2/version: 4.4.0/' "$new/cluster.yaml"
review "from Kafka 4.4, the options of groups do not separate teams" 0 'dead letters, and these teams may set them: shop;' /dev/null
edit cluster 's/version: 4.3.2/version: 4.4.0/'
review "Kafka 4.4 separates teams without the options of groups" 0 '0 warnings' /dev/null
edit cluster 's/maxUsers/maxUser/'
review "unreadable rules are an error" 1 'error.*shop.maxUser'
edit cluster '/^      billing:/,+2d'
review "a team that loses its entry needs a decision" 1 'no longer accepts'
rm "$new"/{shop,billing}.yaml
review "a lost entry is named without the team's files" 0 '^warning .*the team billing loses its entry' "$old/cluster.yaml"
edit cluster 's/^      billing:/      finance:/'
rm "$new"/{shop,billing}.yaml
review "a team that gets a removed team's names is warned of" 0 '^warning .*finance gets names on which users of the former team billing' "$old/cluster.yaml"
edit cluster 's|^  annotations:|&\n    millrace.io/namespaces: billing|; /^      billing:/,+2d'
review "a team that stays accepted without limits needs a decision" 1 'billing loses its entry'
review "a team that stays accepted keeps its certificates" 1 '0 errors'

edit shop 's/^  name: shop.app/&\n  annotations: {millrace.io\/username: admin}/'
review "a refused user loses nothing" 1 '0 losses'
verdict "a plain plan names the refusal" "$("$build/millctl" plan --platform kubernetes -f "$new" 2>&1 | grep -q 'is named admin, but' || echo 'it does not')"
