#!/bin/bash
# The Kerberos recipe of kerberos.md, with Debian's KDC and kcat. Then a hand-made broker with such a listener is adopted.
# level: gate-hosts
. "$(dirname "$0")/../worlds/one-host.sh"
. "$worlds/manual.sh"
. "$(dirname "$0")/own-units-lib.sh"

# Only the test host gets the packages.
kdc_install() {
        local apt=("$MILLRACE_REPOSITORY/packaging/dependencies" --wait apt-get -q)
        local download=(-y --download-only --reinstall --no-install-recommends -o "Dir::Cache::archives=$scratch/kdc"
                install krb5-kdc krb5-admin-server krb5-user libsasl2-modules-gssapi-mit)
        mkdir -p "$scratch/kdc/partial" "$root/srv"
        "${apt[@]}" "${download[@]}" || { "${apt[@]}" update && "${apt[@]}" "${download[@]}"; } || return
        cp "$scratch"/kdc/*.deb "$root/srv/"
        printf '%s\n' '[libdefaults]' 'default_realm = EXAMPLE.COM' {rdns,dns_canonicalize_hostname,dns_lookup_kdc}' = false' \
                '[realms]' 'EXAMPLE.COM = {' 'kdc = 127.0.0.1' '}' >"$root/etc/krb5.conf"
        h1 sh -ec 'DEBIAN_FRONTEND=noninteractive dpkg -i --force-unsafe-io --no-triggers /srv/*.deb
                kdb5_util create -s -P master; kadmin.local addprinc -pw wonder alice; systemctl restart krb5-kdc'
}
# Each call gives the principal a new key.
store_keytab() { h1 env -C /root sh -c "$(manual_block kerberos keytab | sed "s/broker-0.kafka.example.com/$fqdn/; s/^kadmin/&.local/")"; }
cluster() {
        example kraft-single-node | sed '/^    listeners:/,/tls: true/d'
        manual_block kerberos kerberos | sed '1,/^  kafka:/d; /name: tls,/d'
        manual_block kerberos kerberos-pool | sed '1,/^spec:/d; s/^/  /' | sed 's/^    jvmOptions:/&\n      -Xmx: 256m\n      -XX: {TieredStopAtLevel: 1}/'
}
as_alice() { h1 timeout 120 kcat -b "$fqdn:$port" -X sasl.kerberos.min.time.before.relogin=0 "${security[@]}" "$@"; }
# It gets fresh tickets.
is_served() { h1 kinit alice <<<wonder && seq 100 | as_alice -P -t "$1" && prints "$(seq 100)" as_alice -C -t "$1" -e -q; } # TOPIC
serves() { ctl wait kafka/my-cluster --for=condition=Ready --timeout=4m; }

node=my-cluster-dual-role-0 fqdn=h1.millrace.test port=9097
security=(-X security.protocol=SASL_SSL -X ssl.ca.location=/root/ca/ca.crt)
world_up
root=$(root_of h1)
sed -i "s/^address: .*/address: $fqdn/" "$root/etc/millrace/hostd.yaml"
set_up "the KDC" kdc_install
mkdir -p "$root/mnt/other" "$root/root/ca"

must "the recipe stores a keytab" store_keytab
must "the recipe's cluster gets ready" eval 'apply cluster && serves && ctl secret get my-cluster-cluster-ca-cert -o /root/ca'
check "a client without a ticket cannot log in" contains "No Kerberos credentials" < <(as_alice -L 2>&1)
check "a client with a ticket writes and reads" is_served first
before=$(property kafka@$node MainPID)
check "the broker still sees the rest of /mnt" h1 test -d "/proc/$before/root/mnt/other"
check "the host's /mnt has no keytab" prints_nothing h1 find /mnt -name keytab

must "a new key is stored" store_keytab
check "the new keytab reaches the node" wait_for 10 "the keytab" h1 cmp /root/0.keytab /etc/millrace/nodes/$node/secret_kerberos-0_keytab
check "a ticket for the new key works" is_served second
must "the Secret is deleted" ctl delete secret kerberos-0
check "the missing Secret gives a warning" warns "needs the Secret kerberos-0"
check "the cluster stays ready and serves" eval 'serves && is_served third'
check "neither change restarts the broker" prints "$before" property kafka@$node MainPID
must "a change that needs a restart is applied" eval 'cluster | sed s/256m/260m/ | ctl apply -f -'
check "the missing Secret blocks no restart" eval 'wait_for 30 "the restart" started_anew kafka@$node "$before" && serves && is_served fourth'
must "the cluster is deleted" eval 'cluster | ctl delete -f - && wait_for 30 "the removal" h1 test ! -e /etc/millrace/nodes/$node'

# A node sees a home directory only if the adoption has found a file in it.
own_kerberos() {
        own_install h1 4.3.1 && h1 install -D -o "$OWN_USER" -m 0600 /root/0.keytab /home/streams/keytab &&
                own_kraft h1 1 MkU3OEVBNTcwNTJENDM2Qg controller.quorum.voters=1@h1:9093 sasl.kerberos.service.name=kafka \
                        listeners=PLAINTEXT://h1:9092,CONTROLLER://h1:9093,SASL_PLAINTEXT://$fqdn:$port \
                        listener.security.protocol.map=PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,SASL_PLAINTEXT:SASL_PLAINTEXT \
                        "listener.name.sasl_plaintext.gssapi.sasl.jaas.config=com.sun.security.auth.module.Krb5LoginModule required \
                                useKeyTab=true storeKey=true keyTab=\"/home/streams/keytab\" principal=\"kafka/$fqdn\";" &&
                own_start h1 kafka && wait_for 60 "the broker" h1 kcat -L -b h1:9092
}
# The deleted cluster keeps its ports with its data.
port=9098
security=(-X security.protocol=SASL_PLAINTEXT)
set_up "a hand-made broker" own_kerberos
check "the hand-made broker serves a client with a ticket" is_served before
must "a Kerberos listener blocks no adoption" h1 sh -c 'millctl adopt inspect --name old >/root/old.yaml && millctl adopt start -f /root/old.yaml --timeout 4m'
check "the old unit has stopped" prints 0 property kafka MainPID
check "the adopted broker serves a client with a ticket" is_served fifth
