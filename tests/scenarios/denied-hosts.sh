# A deny rule stops a client in each spelling of its address. An allow rule grants only in Kafka's spelling, which its warning names.
# worlds: one-host
# needs: tenants
# leaves: cluster
. "$worlds/../stack/tenants.sh"

mtls=$(status 'listeners[1].bootstrapServers')
rule() { echo "{type: $1, host: '$2', resource: {type: topic, name: orders}, operations: [Write]}"; } # TYPE HOST
user_may() { put KafkaUser dora "authentication: {type: tls}, $(may "$@")"; } # OPERATIONS [RULE]
# The client runs on the host, and finds the brokers at this local address. So that is its own address too.
writes_from() { # ADDRESS
        h1 unshare --mount sh -c "echo '$1 h1' >/root/hosts && mount --bind /root/hosts /etc/hosts &&
                echo hello | timeout 60 kcat -P -b $mtls -t orders $(tls_options dora)" </dev/null
}
is_allowed() { wait_for 10 "the right" writes_from "$1"; } # ADDRESS
is_denied() { wait_for 10 "the refusal" refuses "uthorization failed" writes_from "$1"; } # ADDRESS

# With ::1 alone, the resolver answers 127.0.0.1 instead.
set_up "an IPv6 address" h1 ip address replace 2001:db8::5/128 dev lo
must "a user may write" eval 'user_may Write && secret_files dora'
while read -ru 3 written denied other; do
        check "a deny rule for $written stops $denied, and not $other" eval 'user_may Write "$(rule deny "$written")" && is_denied $denied && is_allowed $other'
done 3<<'EOF'
::1 ::1 127.0.0.1
::FFFF:7f00:1 127.0.0.1 ::1
[2001:0DB8::5] 2001:db8::5 ::1
EOF
check "an allow rule for ::1 grants nothing" eval 'user_may Describe "$(rule allow ::1)" && is_denied 127.0.0.1 && is_denied ::1'
advice=$(field kafkauser/dora '.status.conditions[] | select(.reason == "IneffectiveRule").message | split("\"")[1]')
check "the address in its warning grants the right" eval 'differs ::1 "$advice" && user_may Describe "$(rule allow "$advice")" && is_allowed ::1'
must "the user is deleted" res delete kafkauser dora

by_command() { ctl kafka acls "$1" User:CN=dora --operation Write --topic orders "${@:2}"; } # add|remove OPTION...
check "a deny rule of millctl kafka stops ::1" eval 'by_command add && is_allowed ::1 && by_command add --deny --host ::1 && is_denied ::1'
check "the same spelling removes that rule" eval 'by_command remove --deny --host ::1 && is_allowed ::1 && by_command remove'
