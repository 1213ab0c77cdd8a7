#!/bin/bash
# The manual as a site: it shows what the pages say, its search works in Chromium without a network, and alerts can link to it.
# level: gate-code
. "$(dirname "$0")/../stack/lib.sh"

cd "$MILLRACE_REPOSITORY" || exit
set_up "MkDocs and Chromium" packaging/dependencies manual commonmark browser
set_up Playwright tests/console/workspace "$scratch/work"
programs=$(tests/stack/programs) || bail "Helm is missing"
site=$scratch/www/millrace url=https://docs.example.com/millrace rules=packaging/kubernetes/monitoring/rules.yaml

build() { mkdir -p "$site" && tar -C "$site" --strip-components 1 -xf "$(packaging/build --manual "$scratch")"; }
chart() {
        "$programs/helm" template millrace packaging/helm/millrace --api-versions monitoring.coreos.com/v1/PrometheusRule \
                --set monitoring=true "$@"
}
by_hand() { cp $rules "$scratch/" && env -C "$scratch" sh -c "$(grep '^sed .*file:' packaging/doc/reference/monitoring-details.md)" && cat "$scratch/rules.yaml"; }
alerts_lead_to_site() { # CMD...: prints the rules
        local links link
        links=$("$@" | sed -n "s|.*runbook_url: $url/\b||p")
        same "$(grep -c -e '- alert:' $rules)" "$(wc -w <<<"$links")" || return
        for link in $links; do
                grep -q "id=\"${link#*#}\"" "$site/${link%#*}" || { echo "the site lacks $link"; return 1; }
        done
}

must "MkDocs builds the site without a warning" build
check "each page has the text and the blocks that CommonMark gives it, and its links work" \
        /usr/bin/python3 tests/golden/site-pages.py packaging/doc "$site"
check "Chromium searches the site, and asks no other server" \
        unshare --net sh -c 'ip link set lo up && exec "$@"' sh node "$scratch/work/tests/console/site-test.js" "$scratch/www"
check "with manualUrl, each alert of the chart links to a heading of the site" alerts_lead_to_site chart --set manualUrl=$url
check "manualUrl may end in a slash" alerts_lead_to_site chart --set manualUrl=$url/
check "without manualUrl, the alerts link to the installed manual" says "runbook_url: file:///usr/share/doc" chart
check "the chart refuses a manualUrl without a scheme" refuses manualUrl chart --set manualUrl=docs.example.com
check "after the manual's command, each alert of the rule file links to a heading of the site" alerts_lead_to_site by_hand
