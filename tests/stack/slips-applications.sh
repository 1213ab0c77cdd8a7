# The applications of slips.sh. During a step, an application keeps what each set of resources gives it, and gets nothing that no set
# gives. slips-applications.py runs them, and slips-commits.sh has the sets. Only the sets decide what is expected here.

applications=$scratch/applications
# Applications connect from these two addresses, which networkPolicyPeers tell apart.
near=$client_network.201 far=$client_network.202

# --- what the chosen set gives

address_of() { # LISTENER
        local port=${chosen[$1.port]}
        case $world:${chosen[$1.type]} in
        *host:*) seq -s, -f h1:%g "$port" 10 $((port + 70)) ;;
        *:internal) echo "my-cluster-kafka-bootstrap.default.svc:$port" ;;
        *:cluster-ip) echo "my-cluster-kafka-${chosen[$1.name]}-bootstrap.default.svc:$port" ;;
        *:nodeport) echo "$client_network.11:$(node_port_of "$1")" ;;
        esac
}

# Prints "USER SOURCE BOOTSTRAP" of each application that tries the set's listeners, with or without the right to.
applications_of_set() {
        local key user address
        for key in "${listener_keys[@]}"; do
                address=$(address_of "$key")
                case ${chosen[$key.login]}:$key in
                gone:*) ;;
                *:scram) printf "%s $address\n" {ann,eve,anonymous}" $near" {ann,anonymous}" $far" ;;
                *:mtls) printf "%s $address\n" {bob,zed}" $near" "bob $far" ;;
                scram:added) echo "eve $near $address" ;;
                tls:added) echo "zed $near $address" ;;
                esac
        done
        for user in ann bob; do echo "$user $near access-$user"; done
}

# No two listeners ever have the same port, so an address names its listener in every set.
listener_at() { # BOOTSTRAP
        case ${1%%,*} in
        *:930[02] | *:"$(node_port_of scram)") echo scram ;;
        *:930[13] | *:"$(node_port_of mtls)") echo mtls ;;
        *) echo added ;;
        esac
}

# Prints what keeps the application from the listener. An old address may work a little longer, which gives nobody a new right.
lacks_way() { # USER SOURCE BOOTSTRAP
        local key
        key=$(listener_at "$3")
        [[ ${chosen[$key.login]} == "${login_of[$1]}" && $2:${chosen[$key.peers]} != "$far:near" ]] || echo listener
        [ "$3" = "$(address_of "$key")" ] || echo address
}

# Prints "served", or a line for each thing that the application lacks. Without ACLs, the certificate of a deleted user works, but no
# set promises that. Nor does a set say what becomes of the last address of a deleted KafkaAccess.
set_gives() { # USER SOURCE BOOTSTRAP
        local rights=${chosen[$1]:-super}
        {
                [[ $3 == access-* ]] || lacks_way "$@"
                [ "$rights:${login_of[$1]}" != gone:scram ] || echo password
                [[ ! ${chosen[acls]}:$rights =~ on:(none|gone) ]] || echo right
        } | grep . || [ "$rights" = gone ] || { [[ $3 == access-* ]] && ! has_access "$1"; } || echo served
}

# Prints "USER SOURCE BOOTSTRAP yes|no" for each application on which the sets agree. The sets must lack the same thing, because a
# new password or rule works at once, also on a broker that still runs the old set.
expectations() ( # SET...
        while read -ra application; do
                # shellcheck disable=SC2086
                for words; do choose_set $words && set_gives "${application[@]}"; done | awk -v sets=$# -v name="${application[*]}" '
                        $1 != "address" && ++count[$1] == sets { print name, $1 == "served" ? "yes" : "no"; exit }'
        done <"$applications/list"
)

# --- the applications run

replace_with() { "${@:2}" >"$1.new" && mv "$1.new" "$1"; } # FILE CMD...
fetch_secrets() { replace_with "$applications/secrets" res get secret -o json; }

applications_add_set() {
        sets+=("$(chosen_set)")
        replace_with "$applications/list" sort -u "$applications/list" <(applications_of_set)
}

applications_start() {
        has_applications || return 0
        rm -rf "$applications" && mkdir "$applications" && applications_begin && fetch_secrets && enforce_peers &&
                client ip address add "$near/24" dev "$client_link" && client ip address add "$far/24" dev "$client_link" &&
                wait_for 60 "the old messages" client "$stack/slips-applications.py" backdate "$(status 'listeners[0].bootstrapServers')" archive 10 10 || return
        (while sleep 4; do fetch_secrets; done >/dev/null 2>&1 </dev/null & echo $! >>"$scratch/clients")
        in_background "$stack/slips-applications.py" run "$applications" >>"$applications/outcomes" 2>"$applications/errors"
}

applications_begin() {
        has_applications || return 0
        sets=("$(chosen_set)")
        replace_with "$applications/list" applications_of_set && applications_began=$((EPOCHSECONDS + 1))
}

# --- the checks

# Runs the awk program on the outcomes since TIME. $name is an application, and want[$name] what it should get.
judge_outcomes() { # TIME PROGRAM SET...
        expectations "${@:3}" >"$applications/expected"
        awk -v since="$1" 'NR == FNR { want[$1 " " $2 " " $3] = $4; next } { name = $2 " " $3 " " $4 } $1 < since || !(name in want) { next }'"$2" \
                "$applications/expected" "$applications/outcomes"
}

# Each partition has its own leader, so three writes in a row must end as the set says.
have_their_rights() { # TIME
        judge_outcomes "$1" '{ row[name] = ($6 == "served") == (want[name] == "yes") ? row[name] + 1 : 0; last[name] = $0 }
                END { for (name in want) if (row[name] < 3) { print name " should get " want[name] ": " last[name]; failed = 1 }; exit failed }' "$(chosen_set)"
}
applications_recover() {
        has_applications || return 0
        # shellcheck disable=SC2046
        millctl wait $(tenants) kafkatopic/{orders,archive} --timeout 5m && wait_for 60 "the applications" slowly have_their_rights "$EPOCHSECONDS"
}

never_had() { # yes|no OUTCOME
        judge_outcomes "$applications_began" 'want[name] == "'"$1"'" { all[name]++; if ($6 == "'"$2"'" && !n[name]++) first[name] = $0 }
                END { for (name in first) { print n[name] " of " all[name] " writes, first: " first[name]; failed = 1 }; exit failed }' "${sets[@]}"
}

# A busy machine causes timeouts, and delays the attempts. So a gap is five failures in a row on one partition, over 20 seconds.
applications_had_no_gap() {
        judge_outcomes "$applications_began" 'want[name] != "yes" { next }
                { count[$6]++; at = name " " $5 }
                $6 == "served" { row[at] = 0 }
                $6 == "failed" && !row[at]++ { from[at] = $1 }
                $6 == "failed" && row[at] >= 5 && $1 - from[at] >= 20 { gap[name] = $1 - from[at] " s, until " $0 }
                END {
                        for (name in gap) { print "a gap of " gap[name]; failed = 1 }
                        printf "applications that each set serves: %d writes served, %d refused, %d failed, %d slow\n",
                                count["served"], count["refused"], count["failed"], count["slow"]
                        exit failed
                }' "${sets[@]}"
}

keeps_archive() { same "archive [0] offset 0" "$(kcat -Q -m 20 -t archive:0:-2)" && [ "$(read_all archive | wc -l)" -ge 10 ]; }

applications_check() { # NUMBER
        has_applications || return 0
        note "$(applications_had_no_gap | tail -n 1)"
        check "step $1: no application that each set serves was refused" never_had yes refused
        check "step $1: no application that no set serves got in" never_had no served
        [ -e "$scratch/gap" ] || check "step $1: no application that each set serves had a gap" applications_had_no_gap
        check "step $1: no message that each set keeps was deleted" wait_for 10 "the old messages" keeps_archive
}

# Prints when the outcome of an application changed.
applications_history() {
        awk -v since="$applications_began" '{ name = $2 " " $3 " " $4 } $1 >= since && last[name] != $6 { last[name] = $6; print }' "$applications/outcomes" |
                sed -E 's/(h1:[0-9]+),[h0-9:,]+/\1/' | jq -Rr 'split(" ") | .[0] |= (tonumber | strftime("%T")) | join(" ")'
        cat "$applications/errors"
}
