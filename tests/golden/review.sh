#!/bin/bash
# plan --before as a required check: it judges the edit and not the repository, and its findings can be posted and accepted.
# shellcheck disable=SC2016
# level: short
. "$(dirname "$0")/../lint/tap.sh"
. "$(dirname "$0")/reviewing.bash"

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
edit "another edit of a user that could not work has a code" t.yaml s/Describe/Alter/ 1 '^unknown .*does not use ACLs' '^error'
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
edit "unparsable YAML is unknown, although it is unchanged" t.yaml '' 1 '^unknown .*helm.yaml:1'
mapfile -t accept < <(codes)
edit "its code survives another edit" t.yaml 's/: 3/: 6/' 0 '^accepted' - "${accept[@]}"
edit "its removal is unknown" helm.yaml d 1 '^unknown .*old file cannot be parsed' '^accepted' "${accept[@]}"
edit "so is its repair" helm.yaml "c$(topic v '')" 1 '^unknown .*old file cannot be parsed' '^error'
mapfile -t accept < <(codes)
verdict "its code lets the repair pass" "$(gives 0 '^create +topic v' - "${accept[@]}")"
edit "but no other" helm.yaml "c$(topic v 'partitions: 1')" 1 - '^accepted' "${accept[@]}"
edit "an edit that leaves it unparsable fails without a code" helm.yaml 's/topics/users/' 1 'new/helm.yaml:1' accept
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

# Before the first Kafka.
rm -rf old && mkdir old && echo '{apiVersion: v1, kind: Namespace, metadata: {name: a, labels: {team: red}}}' >old/ns.yaml
edit "a commit before the first Kafka passes with a warning" ns.yaml s/red/blue/ 0 '^warning +neither side'
mkdir .git elsewhere && topic t '' >elsewhere/t.yaml
verdict "if the repository has resources elsewhere, the paths may be wrong" "$(gives 1 '^unknown +neither side.*--accept' -)"
rm -r .git elsewhere

# A CA of the user's own.
authority() { # KEY-FILE SUBJECT DAYS GENERATION
        [ -e "$1" ] || openssl ecparam -name prime256v1 -genkey -noout | openssl pkcs8 -topk8 -nocrypt -out "$1"
        echo "--- {apiVersion: v1, kind: Secret, metadata: {name: shop-cluster-ca}, data: {ca.key: $(base64 -w0 "$1")}}"
        echo "--- {apiVersion: v1, kind: Secret, metadata: {name: shop-cluster-ca-cert, annotations: {strimzi.io/ca-cert-generation: '$4'}}," \
                "data: {ca.crt: $(openssl req -x509 -key "$1" -subj "/CN=$2" -days "$3" | base64 -w0)}}"
}
begin '$a\  clusterCa: {generateCertificateAuthority: false}'
authority one.key a 9000 0 >old/ca.yaml && again
authority one.key a 9999 1 >new/ca.yaml
verdict "a CA that keeps its key and subject passes" "$(gives 0 '^restart' -)"
authority one.key b 9999 1 >new/ca.yaml
verdict "one with another subject fails" "$(gives 1 '^(unknown|loss) .*CA' -)"
authority two.key a 9999 1 >new/ca.yaml
verdict "so does one with another key" "$(gives 1 '^(unknown|loss) .*CA' -)"

begin
edit "a dynamic option is not blamed on a field that restarts nothing" kafka.yaml \
        's/config: {/&log.roll.ms: 86400000, /; $a\    template: {bootstrapService: {metadata: {labels: {a: b}}}}' 0 'log.roll.ms.*86400000 \(alter\)' 'Service.*\(alter\)'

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
