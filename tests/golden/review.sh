#!/bin/bash
# plan --before as a required check: it judges the edit and not the repository, and its findings can be posted and accepted.
# shellcheck disable=SC2016
. "$(dirname "$0")/../lint/tap.sh"

cases=$PWD/tests/golden/review
build=$(realpath "$build")
export MILLRACE_PLUGINS=$build
cd "$scratch" || exit

plan() { "$build/millctl" --socket /nowhere plan --platform kubernetes "$@"; }
review() { plan --before old -f new -R --fail-on-loss "$@"; }
codes() { review -o json 2>/dev/null | jq -r '.. | .code? // empty | "--accept=" + .'; }

gives() { # CODE PATTERN ABSENT-PATTERN ARGUMENT...: a pattern may be -
        local output code=0
        output=$(review "${@:4}" 2>&1) || code=$?
        [ "$code" = "$1" ] && grep -qE -- "${2#-}" <<<"$output" && { [ "$3" = - ] || ! grep -qE -- "$3" <<<"$output"; } ||
                printf '%s\n' "exit code $code" "$output"
}

edit() { # NAME FILE SED-SCRIPT CODE PATTERN [ABSENT-PATTERN [ARGUMENT...]]
        again && sed -i "$3" "new/$2"
        verdict "$1" "$(gives "$4" "$5" "${6:--}" "${@:7}")"
}

resource() { # KIND NAME SPEC
        echo "--- {apiVersion: kafka.strimzi.io/v1, kind: $1, spec: {$3}, metadata: {name: $2, labels: {strimzi.io/cluster: shop}}}"
}
topic() { resource KafkaTopic "$@"; }
again() { rm -rf new && cp -a old new; }

begin() { # [SED-SCRIPT of the cluster]
        rm -rf old && mkdir old
        sed "${1:-}" "$cases/05-subfolder/old/kafka.yaml" >old/kafka.yaml
        topic t 'partitions: 3, config: {retention.ms: 86400000}' >old/t.yaml
}

# The lines of `want`: pass or fail, a pattern that must match, one that must not, and why. `output` is the recorded plan.
for folder in "$cases"/*; do
        mapfile -t want <"$folder/want"
        verdict "${want[3]}" "$(
                cd "$folder" || exit
                [ "${want[0]}" = pass ] && code=0 || code=1
                gives "$code" "${want[1]}" "${want[2]}"
                [ -z "${MILLRACE_UPDATE_GOLDEN:-}" ] || review >output 2>/dev/null
                review 2>/dev/null | diff output -
        )"
done

failing='^(loss|approval|unknown|error) '
for flaw in 's/4.3.2/2.8.1/' 's/4.3.2/3.6.1/' 's|io/v1$|io/v1beta1|' 's/{name: shop/&, annotations: {strimzi.io\/pause-reconciliation: "true"}/'; do
        begin "$flaw"
        edit "$flaw: another edit passes" t.yaml 's/86400000/96400000/' 0 '^warning +not compared' "$failing"
        edit "$flaw: more partitions pass" t.yaml 's/: 3/: 6/' 0 '^update .*partitions'
        edit "$flaw: another loss is found" t.yaml 's/86400000/3600000/' 1 '^loss .*1 hour' '^(unknown|error)'
        edit "$flaw: an edit of the cluster is unknown" kafka.yaml 's/9092/9095/' 1 '^unknown' '^(loss|error)'
        edit "$flaw: an edit of its pool is unknown" kafka.yaml 's/{replicas: 3/{replicas: 5/' 1 '^unknown' '^(loss|error)'
done
begin
topic u 'authorization: {type: simple, acls: [{resource: {type: cluster}, operations: [Describe]}]}' | sed s/Topic/User/ >>old/t.yaml
edit "an edit that ends the flaw of another resource passes" kafka.yaml '$a\    authorization: {type: simple}' 0 '^create '
begin 's/config: *{/&ssl.enabled.protocols: TLSv1.2, /'
edit "TLS options that the other nodes lack fail with the first step" kafka.yaml 's/TLSv1.2/TLSv1.3/' 1 '^error .*to TLSv1.2,TLSv1.3' '^restart'
edit "that first step passes" kafka.yaml 's/TLSv1.2/"TLSv1.2,TLSv1.3"/' 0 '^restart'
begin
{ topic bad 'config: "${N}"'; topic twice ''; topic twice 'partitions: 2'; topic '"%NAME%"' ''; } >old/flawed.yaml
edit "unchanged flaws pass" t.yaml '' 0 '^Total: 0 errors, 0 losses, 0 approvals, 0 unknown, 0 accepted, 3 warnings$' deleted
verdict "a plain plan still refuses them" "$({ ! plan -f new 2>&1; } | grep flawed.yaml: >/dev/null || echo "it passed, or named no flaw")"
edit "the order of duplicates does not count" flawed.yaml '2{h;d}; 3G' 0 -
edit "a value in place of a placeholder is unknown" flawed.yaml 's/"${N}"/{segment.ms: 3}/' 1 '^unknown .*spec.config' '^(create|loss|error)'
mapfile -t accept < <(codes)
edit "its code survives a move of the lines" flawed.yaml 's/"${N}"/{segment.ms: 3}/; 1i# comment' 0 '^accepted' - "${accept[@]}"
edit "its code covers no other value" flawed.yaml 's/"${N}"/{segment.ms: 1}/' 1 'no finding has the code' '^accepted' "${accept[@]}"
edit "a removed flawed resource is unknown" flawed.yaml 1d 1 '^unknown .*deletion'
edit "a name with a placeholder may have existed" flawed.yaml 4d 1 '^unknown .*deletion'
edit "an edited duplicate is unknown" flawed.yaml 's/partitions: 2/partitions: 4/' 1 '^unknown' '^error'
edit "a second flaw is an error" flawed.yaml '1s/spec: {/&replicas: many, /' 1 '^error .*spec.replicas'
mapfile -t accept < <(codes)
verdict "no code covers an error" "$(gives 1 '^error' '^unknown' "${accept[@]}")"
edit "a new flaw is an error, and no deletion" t.yaml 's/: 3/: x/' 1 '^error +new/t.yaml:1:' '^loss'
edit "a new duplicate is an error" t.yaml p 1 '^error .*already'
topic again 'partitions: 1, partitions: 5' >>old/t.yaml
edit "a repeated key is a flaw of one resource" t.yaml 's/: 3/: 6/' 0 '^warning .*written twice'
edit "an edit of its second value is unknown" t.yaml 's/: 5/: 6/' 1 '^unknown' '^error'
edit "a comment beside it is no edit" t.yaml '$a# comment' 0 -
again && sed -i 's/$/\r/; 1s/^/\xef\xbb\xbf/' new/*
verdict "CRLF and a byte order mark are no edit" "$(gives 0 ' 4 warnings$' '^update')"
again && for file in new/*; do iconv -t UTF-16 "old/${file#new/}" >"$file"; done
verdict "UTF-16 is no edit" "$(gives 0 ' 4 warnings$' '^update')"
again && cat new/{kafka,t,flawed}.yaml >all && rm new/* && mv all new/all.yaml
verdict "a move of flawed resources to another file is no edit" "$(gives 0 ' 4 warnings$' '^update')"
edit "a newly repeated key is an error" t.yaml 's/: 3/: 3, partitions: 4/' 1 '^error .*written twice'
echo '{{- if .Values.topics }}: [' >old/helm.yaml
edit "unparsable YAML fails, although it is unchanged" t.yaml '' 1 'helm.yaml:1'
verdict "the comment says so" "$(gives 1 '^- \*\*error' - -o markdown)"
verdict "JSON says so" "$(gives 1 '"errors": 1' - -o json)"

begin
for i in {1..30}; do topic "r$i" 'partitions: 1, partitions: 2'; done >>old/t.yaml
edit "many repeated keys hide no loss" t.yaml 's/86400000/3600000/' 1 ' 1 loss, .* 0 unknown, .* 30 warnings$'
{
        printf '%s\n' 'apiVersion: v1' 'items:'
        { topic a 'partitions: 1, partitions: 2'; topic b 'config: {retention.ms: 86400000}'; topic c 'partitions: x'; } | sed 's/^---/-/'
        printf '%s\n' 'kind: List' '--- {apiVersion: v1, kind: List, items: none}'
} >old/t.yaml
edit "a flaw in a List hides no loss of another item" t.yaml 's/86400000/3600000/' 1 '^loss +in topic b' '^(unknown|error)'
edit "an edit of a repeated key in a List is unknown" t.yaml 's/partitions: 2/partitions: 3/' 1 '^unknown' '^(loss|error)'
verdict "the warning names the line of that key" "$(gives 1 'new/t.yaml:3:[0-9]+: this key is written twice' -)"

while read -r kind spec; do
        begin
        { resource "$kind" x "$spec"; resource "$kind" Not_A_Name "$spec"; } | sed 's/cluster: shop/cluster: other/' >old/x.yaml
        edit "a flawed $kind hides no loss" t.yaml 's/86400000/3600000/' 1 '^Total: 0 errors, 1 loss, 0 approvals, 0 unknown, 0 accepted, 2 warnings'
        edit "the deletion of a flawed $kind is unknown" x.yaml 1d 1 '^unknown .*deletion' '^(loss|error)'
        edit "a $kind whose name cannot exist is deleted freely" x.yaml 2d 0 -
done <<EOF
KafkaUser authentication: {type: none}
KafkaConnector tasksMax: 1
KafkaConnect replicas: many
KafkaMirrorMaker2 replicas: many
KafkaNodePool replicas: 1
KafkaRebalance mode: none
EOF

begin && rm old/kafka.yaml
edit "without the cluster, more partitions pass on a condition" t.yaml 's/: 3/: 6/' 0 '^depends .*compact'
sed -i 's/config: {/&cleanup.policy: compact, /' old/t.yaml
edit "those of a compacted topic are a loss" t.yaml 's/: 3/: 6/' 1 '^loss '
begin
{ topic wide 'replicas: 7'; topic days 'config: {retention.ms: 7d}'; topic bare '' | sed 's/, labels.*/}}/'; } >old/x.yaml
edit "unchanged topics that cannot work get a warning each" t.yaml 's/: 3/: 6/' 0 '0 unknown, 0 accepted, 3 warnings$'
edit "the correction of an invalid option passes" x.yaml 's/7d/604800000/' 0 '^warning .*retention.ms is invalid'
edit "a first label is not called another cluster" x.yaml 's|name: bare|&, labels: {strimzi.io/cluster: shop}|' 0 '^warning .*is new' 'another cluster'
edit "a cluster that the files lack is named" t.yaml '{p; s/name: t/name: u/; s/shop/shpo/}' 0 '^depends +Kafka/default/shpo'
edit "a namespace that only one side names points to -n" t.yaml 's/name: t,/& namespace: kafka,/' 1 '^depends .*add -n kafka'
verdict "with -n, that edit passes" "$(gives 0 - '^(create|remove)' -n kafka)"
edit "a new flaw of a pool is its only error" kafka.yaml 's/10Gi/big/' 1 '^Total: 1 error, 0 losses'
again && sed 's/shop/depot/' old/kafka.yaml >new/depot.yaml
verdict "a duplicate in another file points to separate reviews" "$(gives 1 '^depends .*review each' '^error .*no nodes')"
begin
topic t 'partitions: 3, config: {retention.ms: 1000}' >old/u.yaml
for file in t u; do edit "the removal of the duplicate in $file.yaml names the difference" $file.yaml d 1 '^unknown .*by hand: spec.config' 'remove one'; done

begin '$a\    metricsConfig: {type: jmxPrometheusExporter, valueFrom: {configMapKeyRef: {name: rules, key: a}}}'
data() { echo "--- {apiVersion: v1, kind: $1, metadata: {name: $2}, data: {a: $3}${4:-}}"; }
{ data ConfigMap rules 1; data Secret shop-cluster-ca '"${A}"'; data Secret webapp '"${A}"'; } >old/x.yaml
edit "an edit of another program's flawed Secret passes" x.yaml '3s/{A}/{B}/' 0 -
edit "an edit of a flawed CA is unknown" x.yaml '2s/{A}/{B}/' 1 '^unknown'
edit "an edit of a flawed ConfigMap in use fails" x.yaml 's/a: 1/a: 2/' 1 '^error'
edit "a Secret that SOPS has encrypted is skipped" x.yaml "\$a$(data Secret sealed '"ENC[x]"' ', sops: {version: 3}')" 0 'skipped: 1 encrypted Secret'

# A ConfigMap that the files only name is taken to exist.
verdict "the review refuses each new file that a plain plan refuses" "$(
        for file in "$cases"/../bad/*.yaml; do
                ! plan --before /dev/null -f "$file" >/dev/null 2>&1 || ! plan -f "$file" 2>&1 >/dev/null | grep -v 'warning: \|nothing in\|no resource of\|there is no ConfigMap'
        done
)"

begin
topic u 'config: {retention.ms: 86400000}' >>old/t.yaml
edit "each loss has a code" t.yaml 's/86400000/3600000/' 1 '^loss .* \[--accept [0-9a-f]{16}\]$'
mapfile -t accept < <(codes)
verdict "a code accepts one finding" "$(gives 1 '^Total: 0 errors, 1 loss, .* 1 accepted' - "${accept[0]}")"
verdict "all codes let the review pass" "$(gives 0 '^accepted .*1 hour' "$failing" "${accept[@]}")"
verdict "JSON keeps an accepted loss" "$(review "${accept[@]}" -o json | errors_of jq -e '.plans[0].losses[0].accepted and .counts.accepted == 2')"
verdict "JSON keeps the keys of release 0.6" "$(review -o json 2>/dev/null | errors_of jq -e '.assumption and (.plans[0] |
        ["resource", "action", "steps", "losses", "approvals", "unknown", "risks", "later", "conditions", "waits", "warnings"] - keys == [] and
        .losses[0].reason and .losses[0].message and .steps[0].verb)')"
verdict "a code may be given twice" "$(gives 0 - 'no finding' "${accept[@]}" "${accept[0]}")"
verdict "the comment has the same codes" "$(gives 1 "^- \*\*loss.*--accept ${accept[0]#*=}" - -o markdown)"
verdict "each text format ends with the counts" "$(
        for format in text wide markdown; do review -o $format 2>/dev/null | tail -n 1 | errors_of grep -E '^(\*\*)?Total: 0 errors, 2 losses'; done
)"
verdict "--accept and -o markdown need --before" "$(
        for option in --accept=a -omarkdown; do plan -f new $option >/dev/null 2>&1; [ $? = 2 ] || echo "$option"; done
)"
edit "a code covers no other topic" t.yaml 's/86400000/3600000/; s/name: u/name: v/' 1 '^loss +topic u is deleted' - "${accept[@]}"
edit "a code does not excuse an error beside it" t.yaml "s/86400000/3600000/; 1a$(topic v 'partitions: x')" 1 '^Total: 1 error, 0 losses' - "${accept[@]}"
verdict "an error fails without --fail-on-loss" "$(plan --before old -f new >/dev/null 2>&1; [ $? = 1 ] || echo 'it does not')"
edit "a code survives another edit" t.yaml 's/86400000/3600000/; s/: 3,/: 4,/' 0 - - "${accept[@]}"
edit "a code covers no greater loss" t.yaml 's/86400000/60000/' 1 - '^accepted' "${accept[@]}"

text='"`a`` | <img src=x> @team #1 [b](c) **d**\nloss     e\r\n\n```\n# f"'
{ topic "$text" ''; topic t "config: {$text: $text}"; topic u "config: {cleanup.policy: $text}"; } >new/t.yaml
verdict "a user's text forges no line" "$(gives 1 '@team' '^(loss +e|# f)')"
verdict "in Markdown it stays inside code spans" "$(
        gives 1 '@team' - -o markdown
        review -o markdown 2>/dev/null | perl -pe 's/(?<!`)(`+)(?!`)[^\r\n]+?(?<!`)\1(?!`)/TEXT/g' | grep -E '[`|<@]|\(c\)|# f'
)"
mkdir 'new/<b>@team`' && cp new/t.yaml 'new/<b>@team`/[a](c).yaml'
{
        resource "$text" x ''
        resource KafkaUser u "authorization: {type: simple, acls: [{resource: {type: group, name: $text}, operations: [Read]}]}"
        echo "--- {apiVersion: kafka.strimzi.io/v1, kind: KafkaTopic, metadata: {name: w, labels: {strimzi.io/cluster: $text}, namespace: $text}}"
} >new/x.yaml
sed -i '$a\    authorization: {type: simple, superUsers: ["<i>@team `"]}' new/kafka.yaml
verdict "so do kinds, namespaces, ACLs and the names of files" "$(
        review -o markdown 2>/dev/null | perl -pe 's/(?<!`)(`+)(?!`)[^\r\n]+?(?<!`)\1(?!`)/TEXT/g' | grep -E '[`|<@]|\(c\)|# f'
)"
for i in {1..1000}; do topic "t$i" ''; done >old/many.yaml
review -o markdown >comment 2>/dev/null
verdict "a long comment is cut, and ends with the counts" "$(
        [ "$(wc -c <comment)" -lt 65536 ] && grep -q 'more lines' comment && tail -n 1 comment | grep -q ' 1000 approvals' || tail comment
)"

begin
mkdir -p old/a/b old/.hidden && mv old/t.yaml old/a/b && echo '[' >old/.hidden/x.yaml && ln -s .. old/a/loop
verbs=(apply delete plan 'adopt start')
# shellcheck disable=SC2086
ctl() { "$build/millctl" --socket /nowhere $1 "${@:2}" 2>&1 </dev/null || true; }
verdict "-R reads subfolders, but no hidden one and no link" "$(plan -R -f old 2>&1 | errors_of grep '^create .*topic t')"
verdict "without -R, each verb names the subfolder" "$(
        for verb in "${verbs[@]}"; do ctl "$verb" -f old | errors_of grep 'subfolder old/a; add -R'; done
)"
topic deep 'partitions: x' >old/a/b/deep.yaml
verdict "with -R, each verb reads it" "$(for verb in "${verbs[@]}"; do ctl "$verb" -R -f old | errors_of grep 'old/a/b/deep.yaml:1'; done)"
rm old/a/b/deep.yaml && again
verdict "without -R, the review calls it unknown" "$(plan --before old -f new 2>&1 | errors_of grep '^unknown  files in new/a are not read; add -R')"
verdict "the same folder on both sides gets a warning" "$(plan --before old -f old -R 2>&1 | errors_of grep 'old is on both sides')"
verdict "a folder of folders points to -R" "$(plan -f old/a 2>&1 | errors_of grep 'has no file .* add -R')"

begin
mkdir old/base old/prod old/prod/patches && mv old/*.yaml old/base && cp -r old/base old/dev
echo '{namespace: dev, resources: [kafka.yaml, t.yaml], commonLabels: {strimzi.io/cluster: shop}}' >old/dev/kustomization.yaml
echo '{resources: [kafka.yaml, t.yaml]}' >old/base/kustomization.yaml
echo '{namespace: prod, resources: [../base], patches: [{path: patches/p.yaml}]}' >old/prod/kustomization.yaml
{ topic t 'config: {retention.ms: 999}'; echo '--- {apiVersion: apps/v1, kind: Deployment, spec: {replicas: 2}}'; } >old/prod/patches/p.yaml
edit "an unchanged patch is a warning" base/t.yaml 's/: 3/: 6/' 0 '^warning .*patches of prod/kustomization.yaml'
edit "a changed patch is unknown" prod/patches/p.yaml 's/999/1/' 1 '^unknown .*patches'
edit "a patch of another kind passes" prod/patches/p.yaml 's/replicas: 2/replicas: 3/' 0 -
edit "a kustomization gives its namespace and labels" dev/t.yaml 'p; s/name: t,.*/name: u}}/' 0 '^# KafkaTopic/dev/u, new'
edit "another namespace is a deletion" dev/kustomization.yaml 's/dev/test/' 1 '^loss +topic t'
edit "another namespace of an overlay is unknown" prod/kustomization.yaml 's/prod/test/' 1 '^unknown .*namespace'
edit "a file that is no longer listed is unknown" dev/kustomization.yaml 's/, t.yaml//' 1 '^unknown .*no longer includes KafkaTopic/dev/t'
rm -r new && cp -a old new && mv new/dev new/moved
verdict "a moved folder passes" "$(gives 0 - -)"
rm -r new/prod
verdict "a removed overlay is unknown" "$(gives 1 '^unknown .*no longer includes Kafka/' -)"
verdict "a base that is not read is unknown" "$(plan --before old/prod -f old/prod -R 2>&1 | errors_of grep '^unknown  ../base')"
topic own '' >old/prod/own.yaml && sed -i 's/base/&, own.yaml/' old/prod/kustomization.yaml && again
verdict "beside resources that are read, it is a warning" "$(plan --before old/prod -f new/prod -R --fail-on-loss 2>&1 | errors_of grep '^warning  ../base')"
sed -i 's|../base, ||' new/prod/kustomization.yaml
verdict "its removal is unknown" "$(plan --before old/prod -f new/prod -R 2>&1 | errors_of grep '^unknown  ../base')"
edit "another program's annotation passes" base/kustomization.yaml 's/^{/&commonAnnotations: {team: a}, /' 0 -
edit "one of Strimzi's is unknown" base/kustomization.yaml 's|^{|&commonAnnotations: {strimzi.io/managed: "false"}, |' 1 '^unknown .*commonAnnotations'
edit "an input that does not exist is named" base/kustomization.yaml 's/t.yaml/&, gone.yaml/' 0 '^warning .*gone.yaml, which does not exist'
again && topic v '' >new/base/v.yaml
verdict "a new file that is not listed is named" "$(gives 0 '^warning +no kustomization lists new/base/v.yaml' -)"
again && echo 'resources: [prod]' >new/kustomization.yaml
verdict "a first kustomization above others passes" "$(gives 0 - -)"
topic top '' >old/top.yaml && echo 'resources: [prod, top.yaml]' >old/kustomization.yaml && again && rm new/kustomization.yaml
verdict "a deleted kustomization is unknown for what only it listed" "$(gives 1 '^unknown .*includes KafkaTopic/default/top' 'includes KafkaTopic/prod')"
begin && again && echo 'resources: [kafka.yaml]' >new/kustomization.yaml
verdict "a first kustomization that leaves a file out is unknown" "$(gives 1 '^unknown .*includes KafkaTopic/default/t' -)"

# Placeholders.
for placeholder in 's/10Gi/"${SIZE}"/' 's/10Gi/"${SIZE:=5}Gi"/' 's/4.3.2/"${RELEASE}"/' 's/{replicas: 3/{replicas: "${N}"/' 's/9092/"$(PORT)"/' \
        's/tls: false/tls: "{{ .Values.tls }}"/' 's/shop/"${APP}-kafka"/' 's/{name: shop/&, namespace: "${NS}"/; s/{name: nodes/&, namespace: "${NS}"/' \
        's/type: internal/type: loadbalancer, configuration: {bootstrap: {loadBalancerIP: "${IP}"}, loadBalancerSourceRanges: ["${LAN}"]}/'; do
        begin "$placeholder"
        edit "$placeholder: another edit of the cluster is compared" kafka.yaml 's/config: *{/&num.io.threads: 12, /' 0 '^update .*num.io.threads'
        edit "$placeholder: its loss is found" kafka.yaml 's/config: *{/&log.retention.hours: 1, /' 1 '^loss .*1 hour' '^(unknown|error)'
done
begin 's/10Gi/"${SIZE}"/'
edit "the plan names the stand-in" kafka.yaml 's/9092/9095/' 0 '^depends +10Gi stands in for \$\{SIZE\}'
edit "another placeholder is unknown" kafka.yaml 's/SIZE/OTHER/' 1 '^unknown .*spec.storage.size of KafkaNodePool' '^(loss|error)'
edit "a value in its place invents no smaller disk" kafka.yaml 's/"${SIZE}"/1Gi/' 1 '^unknown .*spec.storage.size' '^(loss|error)'
edit "a placeholder in place of a value is unknown" t.yaml 's/: 3/: "${N}"/' 1 '^unknown .*spec.partitions' '^(loss|error)'
edit "so is one in an option" t.yaml 's/86400000/"${KEEP}"/' 1 '^unknown .*retention.ms' '^error'
edit "a new resource may have placeholders" t.yaml "\$a$(topic u 'partitions: "${N}", config: {retention.ms: "${KEEP}"}')" 0 '^create +topic u'
edit "a placeholder hides no other flaw" kafka.yaml 's/{replicas: 3/{replicas: many/' 1 '^error'
begin 's/persistent-claim, size: 10Gi/"${STORAGE}", size: 10Gi/'
edit "a type of storage that a restart may empty is unknown" kafka.yaml 's/9092/9095/' 1 '^unknown +the value of \$\{STORAGE\} decides'
begin
topic t 'replicas: "${N}", config: {min.insync.replicas: 1, retention.ms: 5000}' >old/t.yaml
edit "replicas that decide a loss are unknown" t.yaml 's/replicas: 1/replicas: 2/' 1 '^unknown +the value of \$\{N\} decides'
edit "they decide no longer retention" t.yaml 's/5000/6000/' 0 '^update'
begin 's/{replicas: 3/{replicas: "${N}"/'
edit "an error that depends on the value is a condition" t.yaml "\$a$(topic u 'replicas: 5')" 0 '^depends +with some values of \$\{N\}: spec.replicas'
begin
edit "a first placeholder that nothing fills is an error" t.yaml "\$a$(topic u 'partitions: "${N}"')" 1 '^error .*placeholder'

# Flaws that millrace can name.
edit "a segment below the largest message is a warning" t.yaml 's/config: {/&max.message.bytes: 3000000, segment.bytes: 2000000, /' 0 '^warning .*larger than a segment'
edit "an option without a value is a warning" t.yaml 's/config: {/&segment.ms: null, /' 0 '^warning .*null counts'
edit "an option that Kafka 4 ignores is a warning" t.yaml 's/config: {/&message.format.version: "3.0", /' 0 '^warning .*ignored'
edit "an unreachable minimum of a new topic is a warning" t.yaml "\$a$(topic u 'replicas: 2, config: {min.insync.replicas: 3}')" 0 '^warning .*never exist'
edit "an ACL without an effect is a warning" kafka.yaml '$a\    authorization: {type: simple}\n'"$(
        resource KafkaUser u 'authorization: {type: simple, acls: [{resource: {type: topic, name: "a*"}, operations: [Read]}]}')" 0 '^warning .*resource.name'
edit "a misspelled option is an error" t.yaml 's/retention.ms/retention.hours: 1, &/' 1 '^error .*no such option' '^unknown'
edit "ACLs without an authorizer are an error" t.yaml "\$a$(
        resource KafkaUser u 'authorization: {type: simple, acls: [{resource: {type: cluster}, operations: [Describe]}]}')" 1 '^error' '^unknown'
edit "a flag that Java refuses is an error" kafka.yaml '$a\    jvmOptions: {-XX: {UseG1GC: "true", UseZGC: "true"}}' 1 '^error .*does not start' '^unknown'
edit "a topic that stays does not bar the deletion of its cluster" kafka.yaml d 1 '^loss .*cluster is deleted' '^error'
topic t 'partitions: x, replicas: many, config: {retention.ms: 86400000}' >old/t.yaml
edit "the correction of a spec that could not run passes" t.yaml 's/: x/: 3/; s/many/3/' 0 '^warning +its old version could not run'
edit "it hides no loss beside it" t.yaml 's/: x/: 3/; s/many/3/; s/86400000/3600000/' 1 '^loss .*1 hour' '^(unknown|error)'
edit "half a correction is an error" t.yaml 's/: x/: 3/' 1 '^error .*spec.replicas' '^unknown'
edit "so is one that cannot work" t.yaml 's/: x/: 3/; s/many/7/' 1 '^error .*has brokers' '^unknown'
for flaw in 's/type: internal/type: inner/' 's/port: 9092, //' 's/10Gi/big/' 's/controller, *//; s/, *controller//' 's/4.3.2/4.3.2\n    metadataVersion: "9.9"/'; do
        begin && again && sed -i "$flaw" old/kafka.yaml
        verdict "$flaw: the correction of a cluster passes" "$(! cmp -s {old,new}/kafka.yaml || echo 'no flaw'; gives 0 - -)"
done
sed -i 's/config: *{/&log.retention.hours: 1, /' new/kafka.yaml
verdict "that correction hides no loss either" "$(gives 1 '^loss .*1 hour' '^(unknown|error)')"
begin '$a\    metricsConfig: {type: jmxPrometheusExporter, valueFrom: {configMapKeyRef: {name: rules, key: a}}}'
data ConfigMap rules '"a: b: c"' >old/x.yaml
edit "a correction in a ConfigMap passes" x.yaml 's/a: b: c/rules: []/' 0 'could not run'
begin 's/10Gi/&, selector: {matchLabels: {a: b}}/'
edit "a key that replaces the flawed one is no other edit" kafka.yaml 's/{matchLabels: {a: b}}/{a: b}/' 0 'could not run'

# Flux and Argo CD. One applier has our resources, and one another application.
flux() { # NAME PATH [FIELDS]
        echo "--- {apiVersion: kustomize.toolkit.fluxcd.io/v1, kind: Kustomization, metadata: {name: $1, namespace: flux-system}," \
                "spec: {path: $2, interval: 10m, prune: true, targetNamespace: one, sourceRef: {kind: GitRepository, name: git}, ${3:-}}}"
}
argo() { # NAME PATH
        echo "--- {apiVersion: argoproj.io/v1alpha1, kind: Application, metadata: {name: $1, namespace: argocd}, spec: {project: default," \
                "destination: {name: in-cluster, namespace: one}, source: {path: $2, repoURL: 'https://git.example/a.git', targetRevision: HEAD}}}"
}
repository() { # TOOL [SED-SCRIPT of the cluster]
        begin "${2:-}"
        mkdir -p old/apps/{shop,web} old/cluster && mv old/*.yaml old/apps/shop
        echo '{apiVersion: apps/v1, kind: Deployment, metadata: {name: web}}' >old/apps/web/web.yaml
        "$1" shop ./apps/shop >old/cluster/shop.yaml
        "$1" web ./apps/web >old/cluster/web.yaml
        "$1" root ./cluster >old/root.yaml
        echo 'resources: [shop.yaml, web.yaml]' >old/cluster/kustomization.yaml
}
patch() { echo "patches: [{target: {$1}, patch: '[{op: add, path: /spec/a, value: 1}]'}]"; }
for tool in flux argo; do
        repository $tool
        edit "$tool: a removed applier is unknown" cluster/shop.yaml d 1 '^unknown .*/shop no longer applies Kafka/default/shop'
        mapfile -t accept < <(codes)
        verdict "$tool: its code lets it pass" "$(gives 0 '^accepted' - "${accept[@]}")"
        edit "$tool: so is one that is no longer listed" cluster/kustomization.yaml 's/shop.yaml, //' 1 '^unknown .*no longer includes .*/shop'
        edit "$tool: and the applier of that one" root.yaml d 1 '^unknown .*/root no longer applies .*/shop'
        edit "$tool: and one with a new name" cluster/shop.yaml 's/name: shop/name: depot/' 1 '^unknown .*/shop no longer applies'
        edit "$tool: and one that gets another namespace" cluster/kustomization.yaml '$anamespace: other' 1 '^unknown .*/shop no longer applies'
        edit "$tool: and one with another path" cluster/shop.yaml 's|apps/shop|apps/web|' 1 '^unknown .*/shop no longer applies'
        edit "$tool: another target namespace is unknown" cluster/shop.yaml 's/: one/: two/' 1 '^unknown +the field (targetNamespace|destination) of'
        mapfile -t accept < <(codes)
        edit "$tool: its code covers no third one" cluster/shop.yaml 's/: one/: three/' 1 - '^accepted' "${accept[@]}"
        edit "$tool: a second applier of existing resources is unknown" root.yaml "\$a$($tool more apps/shop)" 1 '^unknown .*/more begins to apply'
        edit "$tool: a patch of the applier is unknown" cluster/kustomization.yaml "\$a$(patch 'kind: "Kustomization|Application"')" 1 '^unknown .*patches'
        for change in '$patch: delete' 'spec: {targetNamespace: null, source: null}' 'spec: {generators: [{list: {elements: [{a: b}]}}]}'; do
                edit "$tool: so is one with $change" cluster/kustomization.yaml \
                        "\$apatches: [{patch: '$($tool shop a | sed "s/^--- //; s/spec: .*/$change}/")'}]" 1 '^unknown .*patches'
        done
        edit "$tool: a patch of the other applier passes" cluster/kustomization.yaml "\$a$(patch 'kind: Kustomization, name: web')" 0 -
        edit "$tool: the other application changes freely" cluster/web.yaml 's/: one/: two/' 0 '^Nothing to do'
        edit "$tool: and goes freely" cluster/kustomization.yaml 's/, web.yaml//' 0 '^Nothing to do'
        edit "$tool: another spelling of the path passes" cluster/shop.yaml 's|./apps/shop|apps/shop/|' 0 '^Nothing to do'
        again && mv new/apps/shop new/apps/moved && sed -i 's|apps/shop|apps/moved|' new/cluster/shop.yaml
        verdict "$tool: a path that follows its folder passes" "$(gives 0 '^Nothing to do' -)"
        again && mv new/apps/shop/t.yaml new/apps/web
        verdict "$tool: a file that leaves the path is unknown" "$(gives 1 '^unknown .*/shop no longer applies KafkaTopic/default/t,' -)"
        again && rm -r old/apps/shop old/cluster/shop.yaml && topic x '' | sed s/shop/other/ | tee {old,new}/apps/web/x.yaml >/dev/null
        verdict "$tool: a new applier of new resources passes" "$(gives 0 '^start ' -)"
        repository $tool && cp -r old/apps/shop old/apps/copy
        edit "$tool: a copy that nothing applies is no duplicate" apps/shop/t.yaml 's/86400000/3600000/' 1 '^loss .*1 hour' '^(unknown|error)'
        edit "$tool: and does not hide a deletion" apps/shop/t.yaml d 1 '^unknown .*no longer applies KafkaTopic'
        repository $tool && again && sed -i 's/: one/: two/' new/cluster/{shop,web}.yaml
        verdict "$tool: a path that the command does not name is searched" "$(
                plan --before old/cluster -f new/cluster 2>&1 | grep -E '^unknown|/web' | errors_of grep -c '^unknown .*/shop changes' | grep -vx 1
        )"
        $tool far deploy/kafka >>old/root.yaml && $tool other deploy/dns >>old/root.yaml
        edit "$tool: Kafka in another repository is unknown" root.yaml '/far/d' 1 '^unknown .*/far no longer applies .*not read'
        edit "$tool: another application there passes" root.yaml '/other/d' 0 -
done
repository flux
mkdir -p old/chart/templates old/parts/{ours,theirs}
echo '{apiVersion: v2, name: web}' >old/chart/Chart.yaml
echo '{{- if .Values.web }}: [' >old/chart/templates/web.yaml
for part in ours theirs; do echo '{kind: Component, namePrefix: a-}' >old/parts/$part/kustomization.yaml; done
echo '{resources: [web.yaml, "https://git.example/dns?ref=v1"], namespace: a, components: [../../parts/theirs]}' >old/apps/web/kustomization.yaml
sed -i 's|interval: 10m|&, components: [../../parts/ours]|' old/cluster/shop.yaml
edit "the template of another program's chart is skipped" chart/templates/web.yaml 's/web/www/' 0 'skipped: .*1 template'
edit "one with our resources fails" chart/templates/web.yaml '$aapiVersion: kafka.strimzi.io/v1' 1 'render it first'
edit "another program's broken file is skipped" apps/web/web.yaml 's/}}/}/' 0 -
edit "a broken applier of ours fails" cluster/shop.yaml 's/}}$//' 1 '^unknown .*/shop no longer applies'
edit "another program's overlay changes freely" apps/web/kustomization.yaml 's/v1/v2/; s/: a,/: b,/' 0 - 'apps/web'
edit "so does its component" parts/theirs/kustomization.yaml 's/a-/b-/' 0 -
edit "the component of our applier is unknown" parts/ours/kustomization.yaml 's/a-/b-/' 1 '^unknown .*namePrefix of parts/ours'
echo 'components: [../parts/theirs]' >>old/cluster/kustomization.yaml && again
rm -r old/apps/shop old/cluster/shop.yaml && sed -i 's/shop.yaml, //' old/cluster/kustomization.yaml
verdict "a first cluster does not change the kustomizations above it" "$(gives 0 '^start ' -)"
repository flux
field() { edit "$1" cluster/shop.yaml "s|interval: 10m|&, $2|" "$3" "${4:--}"; }
edit "flux: a new interval passes" cluster/shop.yaml 's/10m/1h/; s/prune: true/prune: false/' 0 '^Nothing to do'
field "flux: checks, dependencies and foreign labels pass" 'wait: true, timeout: 1m, dependsOn: [{name: a}], commonMetadata: {labels: {a: b}}' 0
field "flux: a patch of another kind passes" "$(patch 'kind: Deployment')" 0
field "flux: variables that nothing uses pass" 'postBuild: {substitute: {A: b}}' 0
for value in "$(patch 'kind: KafkaTopic')" 'namePrefix: a-' 'components: [../c]' 'force: true' 'kubeConfig: {secretRef: {name: a}}' \
        'commonMetadata: {annotations: {strimzi.io/managed: "false"}}' 'future: 1' \
        'commonMetadata: {annotations: {kustomize.toolkit.fluxcd.io/force: enabled}}'; do
        field "flux: ${value%%:*} is unknown" "$value" 1 "^unknown .*${value%%:*}"
done
echo '--- {apiVersion: source.toolkit.fluxcd.io/v1, kind: GitRepository, metadata: {name: git}, spec: {url: "https://a/b", ref: {branch: main}}}' >>old/root.yaml
edit "flux: another repository is unknown" root.yaml 's|a/b|a/c|' 1 '^unknown +the field url'
edit "flux: so are files that the source leaves out" root.yaml 's|url: |ignore: /apps/shop, &|' 1 '^unknown +the field ignore'
edit "flux: another way to that repository passes" root.yaml 's|url: "https://a/b|interval: 1m, secretRef: {name: a}, url: "ssh://git@a/b.git|' 0 -
edit "flux: another branch is unknown" root.yaml 's/main/next/' 1 '^unknown +the field ref'
for name in dev prod; do mkdir old/$name && echo "{resources: [../apps/shop], namePrefix: $name-}" >old/$name/kustomization.yaml; done
sed -i 's|apps/shop|prod|' old/cluster/shop.yaml
edit "flux: a path to another overlay is unknown" cluster/shop.yaml 's/prod/dev/' 1 '^unknown +the path of'
repository flux 's/10Gi/"${SIZE}"/'
field "flux: a first variable is unknown, because it empties all other placeholders" 'postBuild: {substitute: {A: b}}' 1 '^unknown +the field postBuild'
flux shop apps/shop 'postBuild: {substitute: {SIZE: 5Gi, SIZES: 1}}' >old/cluster/shop.yaml
data ConfigMap settings a | sed 's/{a: a}/{SIZE: 5Gi, COLOR: red}/' >old/settings.yaml
edit "flux: another value of a variable is unknown" cluster/shop.yaml 's/5Gi/1Gi/' 1 '^unknown +the field postBuild'
edit "flux: also in a ConfigMap" settings.yaml 's/5Gi/1Gi/' 1 '^unknown .*value of \$\{SIZE\}'
edit "flux: another variable passes" cluster/shop.yaml 's/SIZES: 1/SIZES: 2/' 0 -
edit "flux: also in a ConfigMap, another passes" settings.yaml 's/red/blue/' 0 -
sed -i 's/"${SIZE}"/10Gi/' old/apps/shop/kafka.yaml
edit "flux: with postBuild, a first placeholder passes" apps/shop/t.yaml "\$a$(topic u 'partitions: "${N}"')" 0 '^create +topic u'
edit "flux: so does one in a ConfigMap or Secret" settings.yaml "\$a$(data ConfigMap '"${APP}-a"' b)\n$(data Secret b '"${KEY}"')" 0 '^create +ConfigMap app-a'
sed -i 's/86400000/"${KEEP}"/' old/apps/shop/t.yaml
edit "flux: a variable in an option gets no warning" cluster/web.yaml s/10m/1h/ 0 '^Nothing to do' 'KEEP'
edit "flux: nor in an edited topic" apps/shop/t.yaml 's/partitions: 3/partitions: 4/' 0 '^update' 'KEEP|placeholder'
edit "flux: without postBuild, it gets one" cluster/shop.yaml 's/postBuild.*}}}}/}}/' 1 '^warning .*KEEP'
repository flux && mkdir old/apps/shop/more && echo 'resources: []' >old/apps/shop/more/kustomization.yaml
again && mv new/apps/shop/{,more/}t.yaml
verdict "flux: a move to a subfolder that does not list the file is unknown" "$(gives 1 '^unknown .*no longer applies KafkaTopic' -)"
echo 'resources: [t.yaml]' >new/apps/shop/more/kustomization.yaml
verdict "flux: it passes once the file is listed" "$(gives 0 - -)"
repository argo
argo_edit() { edit "$1" cluster/shop.yaml "$2" "$3" "${4:--}"; }
argo_edit "argo: a project and a sync policy pass" 's/project: default/project: a, syncPolicy: {automated: {selfHeal: true}, syncOptions: [ServerSideApply=true]}/' 0
argo_edit "argo: other spellings pass" "s|name: in-cluster|server: 'https://kubernetes.default.svc'|; s|'https://git.example/a.git'|'git@git.example:a'|; s/, targetRevision: HEAD//" 0
argo_edit "argo: a chart beside the path passes" 's/source: \(.*\)}}$/sources: [\1, {chart: a, targetRevision: 1.0.0}]}}/' 0
argo_edit "argo: pruning is unknown" 's/project: default/syncPolicy: {automated: {prune: true}}/' 1 '^unknown .*gets prune'
argo_edit "argo: replacing is unknown" 's/project: default/syncPolicy: {syncOptions: [Replace=true]}/' 1 '^unknown .*gets Replace'
argo_edit "argo: another revision is unknown" 's/HEAD/v1/' 1 '^unknown .*targetRevision'
argo_edit "argo: another cluster is unknown" 's/in-cluster/far/' 1 '^unknown .*destination'
argo_edit "argo: an excluded file is unknown" 's/HEAD/&, directory: {exclude: t.yaml}/' 1 '^unknown .*directory'
argo_edit "argo: a patch is unknown" "s|HEAD|&, kustomize: {$(patch 'kind: Kafka')}|" 1 '^unknown .*patches'
for value in 'argocd.argoproj.io/hook: PreSync' 'argocd.argoproj.io/sync-options: "Force=true,Replace=true"' 'kustomize.toolkit.fluxcd.io/force: enabled'; do
        edit "a topic that gets $value is unknown" apps/shop/t.yaml "s|labels:|annotations: {$value}, &|" 1 '^unknown .*create it again'
done
edit "another sync option of a topic passes" apps/shop/t.yaml 's|labels:|annotations: {argocd.argoproj.io/sync-options: Prune=false}, &|' 0 -
moved() { # DIRECTORY-FIELDS NEW-FILE CODE
        repository argo && sed -i "s/HEAD/&, directory: {$1}/" old/cluster/shop.yaml && again
        mkdir new/apps/shop/more && mv new/apps/shop/t.yaml "new/apps/shop/$2"
        verdict "argo: with {$1}, a move to $2 gives $3" "$(gives "$3" 'Nothing to do|no longer applies KafkaTopic/default/t,' -)"
}
moved '' more/t.yaml 1
moved 'recurse: true' more/t.yaml 0
moved 'recurse: true, exclude: "{a,*-old}.yaml"' more/t-old.yaml 1
moved 'include: "{kafka,t*}.yaml"' topic.yaml 0
moved 'include: "{kafka,t*}.yaml"' orders.yaml 1
set_of() { argo set "'$1'" | sed "s|Application|&Set|; s|spec: \(.*\)}\$|spec: {generators: [$2], template: {spec: \1}}}|" >old/cluster/shop.yaml; }
set_of 'apps/{{ .app }}' '{list: {elements: [{app: shop}, {app: web}]}}'
argo_edit "argo: a set that loses our element is unknown" 's/{app: shop}, //' 1 '^unknown .*ApplicationSet.* no longer applies'
argo_edit "argo: one that loses another passes" 's/, {app: web}//' 0
sed -i 's/generators:/syncPolicy: {applicationsSync: create-update}, &/' old/cluster/shop.yaml
argo_edit "argo: a set that may now delete applications is unknown" 's/create-update/sync/' 1 '^unknown .*gets applicationsSync'
set_of '{{path}}' '{git: {directories: [{path: "apps/*"}]}}'
argo_edit "argo: a set that excludes our folder is unknown" 's|"apps/\*"}|&, {path: apps/shop, exclude: true}|' 1 '^unknown .*generators'
argo_edit "argo: one that excludes another passes" 's|"apps/\*"}|&, {path: apps/web, exclude: true}|' 0

rm -r old && cp -r "$cases/08-renamed-connector/old" old
edit "a connector of another class is no successor" kafka.yaml 's/name: reader/name: writer/; s/Source/Sink/' 0 -
sed -i '1,/^---/d' old/kafka.yaml
edit "a renamed connector is found without its workers" kafka.yaml 's/name: reader/name: other/' 1 '^unknown .*offsets'

rm -r old && cp -r "$cases/../../../etc/examples/teams" old
second() { topic "shop.$1, namespace: shop" "partitions: $2" | sed 's/cluster: shop/cluster: shared/'; }
second z 100 >>old/shop.yaml
edit "a topic beyond the budget is an error" shop.yaml "\$a$(second a 95)" 1 '^error .*maxPartitions .* uses 106'
edit "a deleted topic frees its share" shop.yaml "\$c$(second a 194)" 1 '^create +topic shop.a' '^error'
edit "a foreign ACL is an error" shop.yaml 's/name: billing.invoices/name: billing.secrets/' 1 '^error .*billing.secrets'
edit "a topic that loses its prefix is unknown" cluster.yaml 's/\[shop\.\]/[shops.]/; /streams/d' 1 '^unknown .*no longer accepts its name'
edit "a wider rule passes" cluster.yaml 's/maxPartitions: 200/maxPartitions: 300/' 0 -
sed -i 's/30d/1d/' old/cluster.yaml
edit "an edit that only rewords the flaw of another resource passes" cluster.yaml 's/1d/2d/' 0 'maxRetention .* 2d'
