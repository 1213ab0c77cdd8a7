# The commands of mirroring-details.md work with the quickstart's cluster. With the setting of large-messages.md, the mirror copies a large message.
# worlds: one-host
# needs: quickstart
# leaves: changed
# releases: 4.3.2
. "$worlds/manual.sh"

for_large_messages() {
        sed "/offset-syncs.topic.replication.factor/a\        $(grep -m1 -o 'producer.override[^`]*' "$MILLRACE_REPOSITORY/packaging/doc/large-messages.md")" \
                "$MILLRACE_REPOSITORY/etc/examples/mirror-maker-2.yaml"
}
has_large_copy() { same 5000007 "$(ctl kafka -c my-backup consume main.orders | wc -c)"; }

must "a topic takes a message" eval 'new_topic orders 1 1 "max.message.bytes: 10485760" && echo hello | kcat -P -t orders'
must "the manual's commands start a second cluster and a mirror" follow_manual reference/mirroring-details first-mirror
check "the copy has the source's prefix" wait_for 60 "the copy" slowly prints hello ctl kafka -c my-backup consume main.orders
must "the mirror gets the setting for large messages" eval 'apply for_large_messages && ctl wait kafkamirrormaker2/my-mirror --timeout 5m'
must "the source takes 5 MB" eval 'printf "%05000000d\n" 0 | kcat -P -t orders -X message.max.bytes=10485760'
check "the mirror copies the large message" wait_for 120 "the copy" slowly has_large_copy
