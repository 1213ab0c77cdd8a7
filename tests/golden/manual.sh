#!/bin/bash
# The manual's examples are true, each page and heading that a file names exists, and journalctl -x explains each message.
. "$(dirname "$0")/../lint/tap.sh"

repository=$PWD
build=$(realpath "$build")
doc=$repository/packaging/doc

missing=$(sed -n 's/^#define MSG_[A-Z_]* "\(.*\)"/\1/p' "$repository/daemon/base/message-ids.h" | while read -r id; do
        grep -q "^-- $id" "$repository/units/millrace.catalog" || echo "$id"
done)
verdict "the journal's catalog explains every message" "$missing"
unsaid=$(sed -n 's/^#define \(MSG_[A-Z_]*\) .*/\1/p' "$repository/daemon/base/message-ids.h" | while read -r id; do
        grep -rqw "$id" --include='*.c' "$repository/daemon" || echo "$id"
done)
verdict "every journal message id is used in the daemon's code" "$unsaid"
unmarked=$(awk '/^```console$/ && before !~ /^<!-- checked: / {print FILENAME ":" FNR} {before = $0}' \
        "$doc"/*.md "$repository/README.md")
verdict "every command of the manual is run by a test" "$unmarked"
verdict "Flux takes back no annotation that the manual or a message advises" \
        "$(grep -rnE '(kubectl|oc) annotate [^`]|"annotate --overwrite' "$doc" daemon plugins platforms | grep -v -e --field-manager= -e KUBECTL_MANAGER)"

# An earlier entry of the changelog names the manual of its own release.
sed '/^ -- /q' packaging/debian/changelog >"$scratch/changelog"
mapfile -t naming < <(project_files | grep -vx -e tests/golden/manual.sh -e packaging/debian/changelog | xargs -d '\n' grep -lI '\.md\b\|](')
verdict "every page and heading that a file names exists" "$(errors_of tests/golden/links.py "${naming[@]}" "$scratch/changelog")"
printf '%s\n' '[a](#nowhere) [b](gone.png)' >"$scratch/page.md"
printf '%s\n' 'f("gone.md, hosts.md#ports, hosts.md#no"' '  "where, \"Ports\" in hosts.md, \"No such\" in hosts.md");' >"$scratch/code.c"
verdict "the link check finds a missing file, page, anchor and title" "$(diff <(tests/golden/links.py "$scratch"/{page.md,code.c} | cut -d' ' -f2) \
        <(printf '%s\n' '#nowhere' gone.png gone.md hosts.md#nowhere hosts.md#no-such))"
verdict "no link leaves the installed manual" "$(grep -n '](\.\./' "$doc"/*.md)"
verdict "each diagram has a title, and a page shows it with a text in its place" "$(cd "$doc" && for diagram in *.svg; do
        grep -q '<title>' "$diagram" && grep -qP "!\[[^]]{20,}\]\($diagram\)" <(cat ./*.md | tr '\n' ' ') || echo "$diagram"
done)"
verdict "the manual's index links to every page" "$(cd "$doc" && for page in [a-z]*.md; do grep -qF "($page)" README.md || echo "$page"; done)"

# Runs the commands of listeners.md that store a certificate, and keeps the Secret that they make.
mkdir "$scratch/own"
certificate=$(sed -n '/checked: certificate/,/^```$/p' "$doc/listeners.md" | sed '1,2d; $d')
verdict "the manual's commands make a certificate" \
        "$(errors_of env -C "$scratch/own" sh -ec "millctl() { '$build/millctl' \"\$@\" --dry-run -o yaml >secret.yaml; }; $certificate")"
sed '1,/^```yaml$/d; /^```$/,$d' "$doc/listeners.md" >"$scratch/own/kafka.yaml"

# The file of listeners.md ends within spec.kafka, with its listeners. Only the lack of routes may cause a warning.
plans_everywhere() { # FRAGMENT of spec.kafka
        local platform fragment end=''
        fragment=$(cat "$1")
        [[ $fragment != "    listeners:"* ]] || end="/^    listeners:/,\$d"
        [[ ! $fragment =~ ^(\ {4}(version|authorization):) ]] || end="/^${BASH_REMATCH[1]}/d"
        sed "$end" "$scratch/own/kafka.yaml" | cat - <(echo "$fragment") >"$scratch/own/whole.yaml"
        for platform in rhel-baremetal kubernetes openshift; do
                MILLRACE_PLUGINS=$build "$build/millctl" plan --platform "$platform" -o manifests \
                        -f "$scratch/own/whole.yaml" -f "$scratch/own/secret.yaml" 2>&1 >"$scratch/own/$platform" |
                        grep -v 'Kubernetes has no routes'
                [ "${PIPESTATUS[0]}" = 0 ] || echo "$platform has no plan"
        done
}
# Some examples are for pods alone.
ignored_on_hosts='ignored here: .*\(nodes of a host\|hosts run units\|systemd restarts\)\|has no effect on a host unless'
advertises() { # PLATFORM ADDRESS...: in the last plan
        local addresses
        addresses=$(grep -oP 'advertised.listeners=.*EXTERNAL-9094://\K[^,]+' "$scratch/own/$1" | xargs)
        [ "$addresses" = "${*:2}" ] || echo "$1: $addresses"
}
verdict "the exposed cluster has the names and ports that the manual gives" "$(
        plans_everywhere /dev/null
        advertises rhel-baremetal broker-0.kafka.example.com:9094 broker-1.kafka.example.com:9104 broker-2.kafka.example.com:9114
        advertises kubernetes broker-{0,1,2}.kafka.example.com:9094
        for service in my-cluster-kafka-{0,external-bootstrap}; do
                grep -qx "# Service default/$service" "$scratch/own/kubernetes" || echo "there is no Service $service"
        done
        plans_everywhere <(sed -n '/^On OpenShift, end/,/^```$/p' "$doc/listeners.md" | grep '^    ')
        advertises openshift broker-{0,1,2}.kafka.example.com:443
        plans_everywhere <(sed -n '/^### An ingress/,/^```$/p' "$doc/listeners.md" | grep '^    ') | grep -v "$ignored_on_hosts"
        advertises kubernetes broker-{0,1,2}.kafka.example.com:443
        grep -q 'host: bootstrap.kafka.example.com' "$scratch/own/kubernetes" || echo "there is no Ingress for the bootstrap"
)"

sites=$repository/etc/examples/two-sites
verdict "the examples for two sites have a plan on every platform" "$(for platform in rhel-baremetal kubernetes openshift; do
        errors_of env "MILLRACE_PLUGINS=$build" "$build/millctl" plan --platform "$platform" \
                -f "$sites/cluster.yaml" -f "$sites/topics-and-users.yaml" -f "$sites/east-to-west.yaml"
done)"
verdict "the mirrors of the two sites differ only in their direction" \
        "$(sed 's/east/@/g; s/west/east/g; s/@/west/g' "$sites/east-to-west.yaml" | diff - "$sites/west-to-east.yaml" 2>&1)"

# A YAML example must be part of a tested spec or of spec.kafka, the overlay that tests/cluster/packaging.sh applies, a valid resource
# valid settings, or an example of the shipped hostd.yaml.
stands_somewhere() { # FRAGMENT
        local spec
        [[ $(<"$1") != "# kustomization.yaml"* ]] || return 0
        [[ $(sed 's/^#//' "$repository/etc/hostd.yaml") != *$'\n'"$(<"$1")"$'\n'* ]] || return 0
        for spec in "$repository"/etc/examples/{,teams/}*.yaml "$repository"/tests/golden/specs/*.yaml; do
                [[ $(<"$spec") != *"$(<"$1")"* ]] || return 0
        done
        if [[ $(<"$1") == "    "* ]]; then
                ! plans_everywhere "$1" | grep -v -e "$ignored_on_hosts" -e 'listener laptop has no authentication' | grep .
        elif [[ $(<"$1") == apiVersion:* ]]; then
                MILLRACE_PLUGINS=$build "$build/millctl" plan --platform kubernetes -f "$1"
        else
                MILLRACE_PLUGINS=$build "$build/millraced" --check -c "$1"
        fi
}
awk -v at="$scratch" '/^```yaml$/ {part = at "/" ++n ".yaml"; next} /^```$/ {part = ""} part {print >part}' \
        "$doc"/*.md "$repository/README.md"
for part in "$scratch"/*.yaml; do
        verdict "the manual's YAML example is valid: $(head -n 1 "$part")" "$(errors_of stands_somewhere "$part")"
done
mkdir "$scratch/readme"
sed '1,/^```yaml$/d; /^```$/,$d' README.md >"$scratch/readme/kafka.yaml"
verdict "the README's plan is that of its spec" "$(errors_of tests/stack/manual.py readme README.md -- \
        env -C "$scratch/readme" "PATH=$build:$PATH" "MILLRACE_PLUGINS=$build" LC_ALL=C.UTF-8 sh -c)"
cd "$repository/etc/examples" || exit 1
PATH=$build:$PATH MILLRACE_PLUGINS=$build LC_ALL=C.UTF-8 "$repository/tests/stack/manual.py" offline \
        "$doc"/*.md "$repository/README.md" -- sh -c
