# The manual's pages that restart every node of the cluster of "millctl init": a stop, a new listener and an upgrade.
# worlds: one-host
# needs: nothing
# leaves: changed
# releases: 4.3.2 4.4.0
. "$worlds/pages.sh"

follow_pages "${rolling_pages[@]}"
