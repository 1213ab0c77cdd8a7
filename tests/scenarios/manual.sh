# Each page of the manual does what it says on the cluster of "millctl init", and leaves that cluster healthy.
# Kubernetes is the world "installed", because kubectl millrace needs the daemon's pod.
# worlds: one-host installed
# needs: nothing
# leaves: changed
# releases: 4.3.2
. "$worlds/pages.sh"

# A broker that was added and removed leaves its volume, which the other pages do not show.
# shellcheck disable=SC2046 # a list of pages
if on_hosts; then
        follow_pages $(pages_with hosts | grep -vx -e add-brokers "${rolling_pages[@]/#/-e}") add-brokers
else
        follow_pages $(pages_with pods | grep -vx -e add-brokers -e listeners) add-brokers listeners
fi
