#!/bin/bash
# The manual's examples are true, each page and heading that a file names exists, and journalctl -x explains each message.
# level: short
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
pages=("$doc"/*.md "$doc"/reference/*-details.md)
export PATH=$build:$PATH MILLRACE_PLUGINS=$build

verdict "each page outside the reference has at most 1,200 words" \
        "$(cd "$doc" && wc -w -- *.md | awk '$1 > 1200 && $2 != "total"')"
verdict "the README has at most 650 words" "$(wc -w README.md | awk '$1 > 650')"
verdict "every command with an output is marked for a test" \
        "$(awk '/^ *```console$/ && before !~ /^ *<!-- checked: / {print FILENAME ":" FNR} {before = $0}' "${pages[@]}" README.md)"
verdict "a test reads each mark" "$(grep -ohP '<!-- checked: \K\S+(?<!\.yaml)(?= )' "${pages[@]}" | sort -u | while read -r mark; do
        grep -rqE --include='*.sh' "(^|[ \"'/])(${mark#site-}|$mark)([ \"'/;)]|\$)" tests || echo "$mark"
done)"
verdict "each mark is right before its block" "$(awk 'mark && !/^ *```[a-z]/ {print FILENAME ":" FNR} {mark = /^ *<!-- (edit|checked)/}
        /^ *<!-- edit/ && !/<!-- edit(: hosts|: pods)? -->$/ {print FILENAME ":" FNR}' "${pages[@]}")"
verdict "Flux takes back no annotation that the manual or a message advises" \
        "$(grep -rnE '(kubectl|oc) annotate [^`]|"annotate --overwrite' "$doc" daemon plugins platforms | grep -v -e --field-manager= -e KUBECTL_MANAGER)"

# An earlier entry of the changelog names the manual of its own release.
sed '/^ -- /q' packaging/debian/changelog >"$scratch/changelog"
mapfile -t naming < <(project_files | grep -vx -e tests/golden/manual.sh -e packaging/debian/changelog | xargs -d '\n' grep -lI '\.md\b\|](')
verdict "every page and heading that a file names exists" "$(errors_of tests/golden/links.py "${naming[@]}" "$scratch/changelog")"
printf '%s\n' '[a](#nowhere) [b](gone.png) [c](#here) <a id="here"></a>' >"$scratch/page.md"
printf '%s\n' 'f("gone.md, production.md#7-rehearse, production.md#no"' '  "where, \"Sizes\" in install-details.md, \"No such\" in production.md");' >"$scratch/code.c"
verdict "the link check finds a missing file, page, anchor and title" "$(diff <(tests/golden/links.py "$scratch"/{page.md,code.c} | cut -d' ' -f2) \
        <(printf '%s\n' '#nowhere' gone.png gone.md production.md#nowhere production.md#no-such))"
verdict "the links of released alerts and messages work" "$(errors_of tests/golden/links.py tests/golden/released-links.txt)"
verdict "no link leaves the installed manual" "$(grep -n '](\.\./' "$doc"/*.md; grep -n '](\.\./\.\./' "$doc"/reference/*.md)"
verdict "each diagram has a title, and a page shows it with a text in its place" "$(cd "$doc" && for diagram in *.svg; do
        grep -q '<title>' "$diagram" && grep -qP "!\[[^]]{20,}\]\((\.\./)?$diagram\)" <(cat "${pages[@]}" | tr '\n' ' ') || echo "$diagram"
done)"
# The site's menu is made from these tables.
verdict "a table of the manual's index links to every page" "$(cd "$doc" && for page in [a-z]*.md reference/*-details.md; do
        grep -q "^|.*($page)" README.md || echo "$page"
done)"

# --- the example cluster, and its edits

# No daemon of this machine may have a say in the names that init chooses.
mkdir "$scratch/bin"
printf '#!/bin/sh\nexec %q --socket %q "$@"\n' "$build/millctl" "$scratch/no-daemon" | install -m 755 /dev/stdin "$scratch/bin/millctl"
PATH=$scratch/bin:$PATH
for platform in hosts kubernetes openshift; do
        millctl init my-cluster --platform $platform >"$scratch/$platform.yaml"
done
verdict "each init command of the manual prints a spec" "$(grep -ohP '^ *(\$ )?(millctl|kubectl millrace) \Kinit [^>|#]*' "${pages[@]}" README.md |
        grep -v PLATFORM | sort -u | while read -ra words; do errors_of millctl "${words[@]}"; done)"
verdict "each edit merges into the example cluster, and plans on its platforms" \
        "$(errors_of tests/stack/pages.py plan "$scratch" "$build/millctl" "${pages[@]}")"

edit() { printf '%s\n' "<!-- $1 -->" '```yaml' "$2" '```'; } # MARK YAML
{
        edit edit '{kind: KafkaTopic, metadata: {name: orders}, spec: {partitions: 12}}'
        edit 'edit: hosts' '{kind: KafkaNodePool, metadata: {name: brokers}, spec: {storage: null}}'
        edit 'edit: pods' '{kind: KafkaTopic, metadata: {name: other}}'
} >"$scratch/edits.md"
verdict "the check of edits finds a spec that cannot be planned, and a patch without its resource" "$(
        tests/stack/pages.py plan "$scratch" "$build/millctl" "$scratch/edits.md" | grep -oP 'edits.md:\K\d+: on \w+' |
                diff - <(printf '%s\n' '6: on hosts' '10: on kubernetes' '10: on openshift')
)"

followed() { # LINE...: of a block, after an edit
        mkdir -p "$scratch/reader" && cp "$scratch/hosts.yaml" "$scratch/reader/kafka.yaml"
        { head -n 4 "$scratch/edits.md" && printf '%s\n' '<!-- checked: hosts -->' '```console' "$@" '```'; } >"$scratch/task.md"
        tests/stack/pages.py run hosts "$scratch/reader" "$scratch/task.md" -- env -C "$scratch/reader" sh -c >"$scratch/followed"
}
verdict "following a page applies its edits, and fails for another output or an unexpected status" "$(
        followed '$ grep -c "partitions: 12" kafka.yaml' … '$ echo an error; false' 'an error' || cat "$scratch/followed"
        ! followed '$ echo ready' waiting && grep -q 'task.md:7: FAILED' "$scratch/followed" || echo "another output passes"
        ! followed '$ false' … || echo "a failed command passes"
)"

# --- other examples

sites=$repository/etc/examples/two-sites
verdict "the examples for two sites have a plan on every platform" "$(for platform in rhel-baremetal kubernetes openshift; do
        errors_of env "MILLRACE_PLUGINS=$build" "$build/millctl" plan --platform "$platform" \
                -f "$sites/cluster.yaml" -f "$sites/topics-and-users.yaml" -f "$sites/east-to-west.yaml"
done)"
verdict "the mirrors of the two sites differ only in their direction" \
        "$(sed 's/east/@/g; s/west/east/g; s/@/west/g' "$sites/east-to-west.yaml" | diff - "$sites/west-to-east.yaml" 2>&1)"

mkdir "$scratch/own" "$scratch/blocks" "$scratch/why"
certificate=$(sed -n '/checked: certificate /,/^```$/p' "${pages[@]}" | sed '1,2d; $d' | grep -v '^kubectl')
verdict "the manual's commands make a certificate" "$(errors_of env -C "$scratch/own" sh -ec \
        "millctl() { command millctl \"\$@\" --dry-run -o yaml >secret.yaml; }; $certificate; grep -q tls.key secret.yaml")"

# YAML that is not an edit must be the overlay that tests/cluster/packaging.sh applies, part of a shipped file, a fragment that a test
# with a real cluster reads, whole resources, or the daemon's settings.
stands_somewhere() { # BLOCK
        local file
        [[ $(<"$1") != "# kustomization.yaml"* ]] || return 0
        [[ $(sed 's/^#//' etc/hostd.yaml) != *$'\n'"$(<"$1")"$'\n'* ]] || return 0
        for file in etc/examples/{,*/}*.yaml tests/golden/specs/*.yaml "$scratch"/{hosts,kubernetes}.yaml; do
                [[ $(<"$file") != *"$(<"$1")"* ]] || return 0
        done
        if ! grep -q '^apiVersion:' "$1"; then
                millraced --check -c "$1"
        elif grep -q '^apiVersion:.*\(strimzi\|millrace\)\.io' "$1"; then
                { echo '<!-- edit: pods -->' && echo '```yaml' && cat "$1" && echo '```'; } >"$1.md"
                tests/stack/pages.py plan "$scratch" "$build/millctl" "$1.md"
        else
                /usr/bin/python3 -c 'import sys, yaml; list(yaml.safe_load_all(sys.stdin))' <"$1"
        fi
}
awk -v at="$scratch/blocks" '/^ *```yaml$/ && before !~ /<!-- (edit|checked: [a-z-]* )/ {
                name = FILENAME; sub(".*/", "", name); part = at "/" name ":" FNR; indent = index($0, "`"); next
        }
        /^ *```$/ {part = ""} part {print substr($0, indent) >part} {before = $0}' "${pages[@]}" README.md
verdict "each other YAML example is valid" "$(for part in "$scratch"/blocks/*; do errors_of stands_somewhere "$part"; done)"

verdict "the plan in why.md is that of its edit" "$(errors_of tests/stack/manual.py why "$doc/why.md" -- env -C "$scratch/why" sh -c)"
verdict "the commands that need no daemon print what the manual shows" \
        "$(errors_of tests/stack/manual.py offline "${pages[@]}" -- env -C etc/examples sh -c)"
