#!/bin/bash
# The page in Debian's Cockpit and headless Chromium, against a real cluster on three hosts. The steps are in tests/console.
# patience: 2400
MILLRACE_VERSIONS=4.3.1
. "$(dirname "$0")/../worlds/three-hosts.sh"
. "$(dirname "$0")/../stack/browser.sh"

start_cluster() {
        on h1 millctl host add root@h1 root@h2 root@h3 --zones a,b,c &&
                on h1 millctl apply -f - <"$MILLRACE_REPOSITORY/tests/console/cluster.yaml" &&
                on h1 millctl wait kafka/shop kafkatopic/orders kafkauser/ann --timeout=10m
}

browser_prepare
hosts_fresh h1 h2 h3
check "the main package has no Cockpit page" lacks /cockpit -- on h1 dpkg -L millrace
page_install
check "a cluster starts on three hosts" start_cluster || bail "there is no cluster"

browser_steps running
