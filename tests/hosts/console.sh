#!/bin/bash
# A first day in the Cockpit page, on one host that begins without Kafka. The steps are in tests/console.
# level: gate-code
# patience: 1200
. "$(dirname "$0")/../worlds/three-hosts.sh"
. "$(dirname "$0")/../stack/browser.sh"

browser_prepare
MILLRACE_START=no hosts_fresh h1
echo "address: h1" >"$(root_of h1)/etc/millrace/hostd.yaml"
check "the daemon starts without a release of Kafka" on h1 systemctl enable --now millraced
page_install
browser_steps fresh
