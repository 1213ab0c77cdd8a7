# The first commands of mirroring.md work with the installed examples.
# worlds: one-host
# needs: nothing
# leaves: changed
# releases: 4.3.2

must "the example's cluster starts" settle apply example kraft-single-node
must "a topic takes a message" eval 'find_bootstrap && new_topic orders 1 1 && echo hello | kcat -P -t orders'
must "the manual's commands start a second cluster and a mirror" follow_manual mirroring first-mirror
check "the copy has the source's prefix" wait_for 60 "the copy" slowly prints hello ctl kafka -c my-backup consume main.orders
