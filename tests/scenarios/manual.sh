# Each page of the manual does what it says on the cluster of "millctl init", and leaves that cluster healthy.
# Kubernetes is the world "installed", because kubectl millrace needs the daemon's pod.
# worlds: one-host installed
# needs: nothing
# leaves: changed
# releases: 4.3.2
. "$worlds/pages.sh"

# shellcheck disable=SC2046 # a list of pages
if on_hosts; then
        follow_pages $(pages_with hosts | grep -vxF "${rolling_pages[@]/#/-e}")
else
        follow_pages $(pages_with pods | grep -vx listeners) listeners
fi
