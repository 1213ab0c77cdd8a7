#!/bin/bash
# The manual's reference is current and complete.
# level: short
. "$(dirname "$0")/../lint/tap.sh"

pages=packaging/doc/reference
millctl() { MILLRACE_PLUGINS=$build "$build/millctl" "$@"; }
# Prints each line of standard input that is not a match in the page.
missing() { { grep . || echo "the list is empty"; } | grep -vxFf <(grep -oP "$2" "$pages/$1"); } # PAGE PATTERN

verdict "the reference is current; packaging/site/reference regenerates it" "$(
        packaging/site/reference --build "$build" --output "$scratch/new" && diff -ru -x '*-details.md' $pages "$scratch/new" | head -n 40
)"
verdict "each CRD has a page" "$(grep -ohP '^    kind: \K\w+' packaging/kubernetes/crds/*.yaml | missing kinds.md '^\| \[\K\w+')"
verdict "each verb has a heading" "$(millctl completion verbs | missing verbs.md '^### \K.*')"
verdict "each subcommand has a heading" "$(for verb in $(millctl completion verbs | grep -vxE 'help|list'); do
        millctl completion commands "$verb" | sed "s/^/$verb /"
done | missing verbs.md '^#### \K\S+ \S+')"
verdict "each reason has a heading" "$(millctl list reasons | cut -d' ' -f1 | missing reasons.md '^## \K.*')"
verdict "each alert has a heading" "$(grep -oP 'alert: \K\w+' packaging/kubernetes/monitoring/rules.yaml | missing alerts.md '^## \K.*')"
verdict "each metric has a row" "$(grep -rohP '("|HELP )\K(millrace|strimzi|kafka)_(?!io_)\w+' daemon/{engine,kafka/view,site.c} |
        missing metrics.md '^\| `\K\w+')"
verdict "regenerating the reference keeps a page that is written by hand" "$(
        cp $pages/install-details.md "$scratch/new/" && packaging/site/reference --build "$build" --output "$scratch/new" &&
                cmp $pages/install-details.md "$scratch/new/install-details.md"
)"
