# The commands of keystores.md make JKS stores, with which Java's client logs in.
# worlds: one-host
# needs: quickstart
# leaves: cluster
# releases: 4.3.2
. "$worlds/manual.sh"

at=$(root_of h1)/root
store() { printf '%s\n' "ssl.$1.type=JKS" "ssl.$1.location=$at/$2.jks" "ssl.$1.password=$(<"$at/$2.password")"; } # OPTION FILE

must "the manual's commands run" h1 env -C /root sh -ec "$(manual_block keystores jks)"
check "both stores are JKS, and not PKCS12" same "feedfeed feedfeed" "$(for file in ca/ca user/user; do od -An -N4 -tx1 "$at/$file.jks" | tr -d ' '; done | xargs)"
{ echo security.protocol=SSL && store truststore ca/ca && store keystore user/user; } >"$scratch/jks.properties"
bootstrap=$(status 'listeners[1].bootstrapServers')
check "Java's client logs in with them" kafka_tool org.apache.kafka.tools.TopicCommand --list --command-config "$scratch/jks.properties"
