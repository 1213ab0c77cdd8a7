# The commits of slips.sh. Each leads from one valid set of resources to another, as in "commit acls=off ann=super". $chosen has the
# set, and slips-applications.sh judges what the applications notice.
#
#   acls=on|off                           with "off", no user has rules
#   ann|eve|bob|zed=rules|super|none|gone the user's rights. ann and eve have a password, and bob and zed a certificate
#   retention=ms|hours|topic              the option that keeps the messages of "archive" for 30 days. With "topic", brokers keep 7
#   scram|mtls|added.login=scram|tls|none|gone, .name=, .port=, .type=, .peers=any|near|both     a listener
#   order=forward|backward                of the documents on a host

users=(ann eve bob zed)
listener_keys=(scram mtls added)
declare -A login_of=([ann]=scram [eve]=scram [bob]=tls [zed]=tls [anonymous]=none) chosen
first_set=("acls=on" "ann=rules" "bob=rules" "eve=none" "zed=none" "retention=ms" "order=forward" {scram,mtls,added}.{type=internal,peers=any}
        scram.{login=scram,name=scram,port=9300} mtls.{login=tls,name=mtls,port=9301} added.{login=gone,name=added,port=9304})

choose_set() { local word && for word; do chosen[${word%=*}]=${word#*=}; done; } # KEY=VALUE...
chosen_set() { local key && for key in "${!chosen[@]}"; do echo -n "$key=${chosen[$key]} "; done; }

# A cluster gets the applications only if a step has a commit.
has_applications() { [[ ${steps[*]} == *commit* ]]; }

# --- the resources

# The bootstrap's node port stays, so clients outside keep their address when the name or the port changes.
node_port_of() { if [ "$1" = scram ]; then echo 30080; else echo 30081; fi; } # LISTENER

spec_listener() { # LISTENER
        local login=${chosen[$1.login]} fields="tls: false"
        case $login in
        gone) return ;;
        scram) fields+=", authentication: {type: scram-sha-512}" ;;
        tls) fields="tls: true, authentication: {type: tls}" ;;
        esac
        case ${chosen[$1.peers]} in
        near) fields+=", networkPolicyPeers: [{ipBlock: {cidr: $near/32}}]" ;;
        both) fields+=", networkPolicyPeers: [{ipBlock: {cidr: $near/32}}, {ipBlock: {cidr: $far/32}}]" ;;
        esac
        on_hosts || [ "${chosen[$1.type]}" != nodeport ] || fields+=", configuration: {bootstrap: {nodePort: $(node_port_of "$1")}}"
        echo "{name: ${chosen[$1.name]}, port: ${chosen[$1.port]}, type: ${chosen[$1.type]}, $fields},"
}
spec_application_listeners() { local key && for key in "${listener_keys[@]}"; do ! has_applications || spec_listener "$key"; done; }

# The other clients of slips.sh are anonymous.
spec_authorization() {
        local user names=ANONYMOUS
        has_applications && [ "${chosen[acls]}" = on ] || return 0
        for user in "${users[@]}"; do
                case ${chosen[$user]}:${login_of[$user]} in
                super:tls) names+=", CN=$user" ;;
                super:scram) names+=", $user" ;;
                esac
        done
        echo "authorization: {type: simple, superUsers: [$names]},"
}

spec_retention() {
        case ${chosen[retention]} in
        ms) echo "log.retention.ms: 2592000000" ;;
        hours) echo "log.retention.hours: 720" ;;
        topic) echo "log.retention.hours: 168" ;;
        esac
}

spec_user() { # USER
        local rules=
        [ "${chosen[acls]}:${chosen[$1]}" != on:rules ] ||
                rules=", authorization: {type: simple, acls: [{resource: {type: topic, name: orders}, operations: [Write]}]}"
        resource KafkaUser "$1" "authentication: {type: ${login_of[$1]/scram/scram-sha-512}}$rules"
}

# It names no listener, so millrace chooses one.
spec_access() { # USER
        printf '%s\n' --- "apiVersion: access.strimzi.io/v1alpha1" "kind: KafkaAccess" "metadata: {name: access-$1}" \
                "spec: {kafka: {name: my-cluster}, user: {apiGroup: kafka.strimzi.io, kind: KafkaUser, name: $1}}"
}
has_access() { [[ $1 =~ ann|bob && ${chosen[$1]} != gone && " ${chosen[scram.login]} ${chosen[mtls.login]} ${chosen[added.login]} " == *" ${login_of[$1]} "* ]]; } # USER

# Prints KIND/NAME of each user and KafkaAccess of the set.
tenants() {
        local user
        for user in "${users[@]}"; do
                ! has_access "$user" || echo "kafkaaccess/access-$user"
                [ "${chosen[$user]}" = gone ] || echo "kafkauser/$user"
        done
}

spec_tenants() {
        local user own=
        has_applications || return 0
        [ "${chosen[retention]}" != topic ] || own="retention.ms: 2592000000"
        resource KafkaTopic orders "partitions: 3, replicas: 3, config: {min.insync.replicas: 2}"
        resource KafkaTopic archive "partitions: 1, replicas: 3, config: {$own}"
        for user in "${users[@]}"; do
                [ "${chosen[$user]}" = gone ] || spec_user "$user"
                ! has_access "$user" || spec_access "$user"
        done
}

# --- the actions

# kubectl sends one document after the other, so there what adds must come first: the users if ACLs go on, and otherwise the Kafka.
spec_commit() { # ACLS-BEFORE
        local order=${chosen[order]}
        on_hosts || if [ "$1:${chosen[acls]}" = off:on ]; then order=backward; else order=forward; fi
        if [ "$order" = forward ]; then spec_kafka && spec_tenants; else spec_tenants && spec_kafka; fi
}

slip_commit() { # KEY=VALUE...
        local acls=${chosen[acls]} before name no_wait=--wait=false
        ! on_hosts || no_wait=--no-wait
        before=$(tenants) former_set=$(chosen_set) events_at_commit=$(node_events | wc -l)
        choose_set "$@" && applications_add_set || return
        for name in $(grep -vxFf <(tenants) <<<"$before"); do
                res delete "${name%/*}" "${name#*/}" "$no_wait" || return
        done
        # A resource cannot return while it is being deleted.
        for name in $(tenants | grep -vxF "$before"); do
                wait_for 120 "the end of the former $name" is_absent res get "$name" || return
        done
        apply spec_commit "$acls"
}
# shellcheck disable=SC2086
slip_revert() { slip_commit $former_set; }

# Returns when the roll has restarted its first broker, or when the commit needs no roll.
slip_midway() { sleep 5 && wait_for 300 "the first restart" is_midway; }
is_midway() { node_events | tail -n "+$((events_at_commit + 1))" | grep -- '-brokers-.* up' || is_settled; }

# --- chance

# Prints edits that belong together, one group a line.
commit_edits() {
        printf '%s\n' acls={on,off}{,,,} {ann,bob}={rules,rules,super,super,gone} {eve,zed}={rules,none,gone} retention={ms,hours,topic,topic} \
                added.login={scram,tls,gone,gone} scram.name={scram,sasl} mtls.name={mtls,certs} scram.port={9300,9302} mtls.port={9301,9303} \
                {scram,mtls}.peers={any,near,both} "scram.login="{"none scram.peers=near","scram scram.peers=any"}
        on_hosts || printf '%s\n' {scram,mtls}.type={internal,cluster-ip,nodeport}{,} \
                "scram.login="{"none scram.type=internal","scram scram.type=nodeport"}
}

# It follows the set in $chosen, so that each edit changes something.
draw_commit() { # sets $step
        local edits before edit n
        mapfile -t edits < <(commit_edits)
        before=$(chosen_set) step=commit
        pick 1 2 2 3 3 4
        for ((n = picked; n > 0; )); do
                pick "${edits[@]}"
                edit=${picked%% *}
                [[ ${chosen[${edit%=*}]} != "${edit#*=}" && $step != *" ${edit%=*}="* ]] || continue
                # shellcheck disable=SC2086
                choose_set $picked
                step+=" $picked" n=$((n - 1))
        done
        ! on_hosts || { pick forward backward && step+=" order=$picked"; }
        pick "$step"{,,," + midway + revert"{,}," + midway + closed_window + wait 45"," + edit heap"," + late logging"} \
                "closed_window + $step + wait 45"{," + revert"} "verb pause + $step" "clock 48 + $step"
        step=$picked
        # shellcheck disable=SC2086
        [[ $step != *revert ]] || choose_set $before
}
