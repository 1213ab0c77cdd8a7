# The slips in a cluster's surroundings, for slips.sh.

# --- Secrets and ConfigMaps. slips-cluster.sh lists the inputs.

# The spec names an object that comes later. If the spec has that field already, the name changes.
slip_late() { input_name "$1" && remedy input_write "$1" && apply spec_kafka; } # INPUT
# The object never comes, and the user takes the edit back.
slip_missing() { remedy printf -v "named[$1]" %s "${named[$1]:-}" && input_name "$1" && apply spec_kafka; } # INPUT
slip_changed() { input_write "$1"; } # INPUT
slip_deleted() { remedy input_write "$1" && try ctl delete --no-wait "$(input_kind "$1")" "${named[$1]}"; } # INPUT
slip_emptied() { remedy input_write "$1" && try input_write "$1" '{typo: .text}'; } # INPUT
slip_garbled() { remedy input_write "$1" && try input_write "$1" '.text |= .[:24]'; } # INPUT

# A valid edit, which stays. "threads" and "probe" need no restart.
slip_edit() { # heap|queue|threads|probe
        printf -v "$1" %d $((${!1} + 1)) && try apply spec
}

# --- verbs on a refused spec. An API server stores such a spec, while the daemon on a host may refuse to store it.

slip_refused() { # port|version
        case $1 in
        port) slip_change kafka 's/listeners: \[/&{name: twice, port: 9092, type: internal, tls: false}, /' ;;
        version) slip_change kafka 's/version: ./version: 9/' ;;
        esac && sleep 3
}

# The user gives the opposite verb after the spec is corrected, unless "undo" has succeeded before. A restart has none.
slip_verb() { # stop|pause|hold|restart
        case $1 in
        stop) opposite=(ctl start kafka my-cluster --no-wait) && allow_gap && exempt all && try ctl stop kafka my-cluster --timeout 30s ;;
        pause) opposite=(ctl resume kafka my-cluster) && try ctl pause kafka my-cluster ;;
        hold) opposite=(try ctl release "${running[0]}") && try ctl hold "${running[0]}" ;;
        restart) try ctl restart kafka my-cluster ;;
        esac
}
slip_undo() {
        local command=${opposite[*]}
        if ${command#try }; then opposite=(); else echo "refused: $command"; fi
}

# --- a wait outlasts the certificates

day_lasts() { # SECONDS
        sed -i '/^certificate_day_seconds/d' "$(daemon_settings)" && echo "certificate_day_seconds: $1" >>"$(daemon_settings)" &&
                daemon_stop && daemon_start
}

# The nodes get certificates for eight minutes. Those are due after three, and half of renewalDays is left after five and a half.
slip_short_lives() {
        short_lives=", clusterCa: {validityDays: 24, renewalDays: 15}"
        remedy day_lasts 86400
        settle apply spec && day_lasts 20 && apply renewals $((++serial)) && wait_for 240 "short certificates" are_lives_short
}
renewals() { # VALUE
        broker_nodes | jq -R --arg value "$1" '{apiVersion: "v1", kind: "Secret", metadata: {name: ., annotations: {"strimzi.io/force-renew": $value}}}' |
                jq -s '{apiVersion: "v1", kind: "List", items: .}'
}
are_lives_short() { same "$(broker_nodes | wc -l)" "$(served_ends | awk -v latest=$((EPOCHSECONDS + 600)) '$1 < latest' | wc -l)"; }
slip_closed_window() {
        remedy annotate kafka my-cluster millrace.io/roll-windows-
        annotate kafka my-cluster "millrace.io/roll-windows=* * * 1 1 ? 2099"
}

# Prints when the certificate of each broker that answers ends, in seconds. In pods, the bootstrap address leads to any one of them.
served_ends() {
        local address bootstrap
        bootstrap=$(status 'listeners[] | select(.name == "tls").bootstrapServers')
        for address in $(kcat -L -J -m 8 -X security.protocol=ssl -X enable.ssl.certificate.verification=false | jq -r '.brokers[].name'); do
                client timeout 10 openssl s_client -connect "$address" </dev/null 2>/dev/null | openssl x509 -noout -enddate 2>/dev/null |
                        cut -d= -f2 | date -f - +%s
        done | sort -n | grep .
}
slip_outlast() {
        local last ends
        wait_for 60 "short certificates" are_lives_short && last=$(served_ends | tail -n 1) || return
        while [ "$EPOCHSECONDS" -lt $((last + 20)) ] && sleep 10; do
                ends=$(served_ends) || continue
                [ "${ends%%$'\n'*}" -gt "$EPOCHSECONDS" ] || { echo "a broker has an expired certificate"; return 1; }
        done
}

# --- the clock and the ports

slip_clock() { remedy daemon_clock 0 && daemon_clock $(($1 * 3600)); } # HOURS

# A listener gives one broker a node port that another program or Service has. Kubernetes assigns the lowest ports last.
slip_taken_port() { # NUMBER: the first, second or third broker
        local port=$((30000 + ++serial))
        node_port="broker: ${running[$1 - 1]##*-}, nodePort: $port"
        take_port "$port" && remedy free_port "$port" && try apply spec_kafka
}

draw_surroundings() { # sets $step
        local verb
        # This step takes ten minutes, so it is rare.
        draw 40
        [ "$drawn" != 0 ] || { pick "late certificate" closed_window && step="short_lives + $picked + outlast" && return; }
        pick input input input input verb verb clock port platform platform network
        case $picked in
        input) pick late late missing changed deleted emptied garbled && step=$picked && pick certificate "${inputs[@]}" && step+=" $picked" ;;
        clock) pick {,-}{1,48,9600} 9600 && step="clock $picked" ;;
        port) pick 1 2 3 && step="taken_port $picked" ;;
        network) pick firewall lost_names && step=$picked && return ;;
        platform) draw_platform_slip && return ;;
        verb)
                pick stop stop pause hold restart && verb="verb $picked" && pick port version
                pick "refused $picked + $verb"{," + undo"} "$verb + refused $picked + undo" && step=$picked
                return
                ;;
        esac
        pick "$step" "$step" "$step + edit "{heap,queue,threads} "$step + verb restart" "edit queue + $step"
        # A kubelet needs most of a minute to update a pod's files and to act on its probe.
        pick "$picked" "$picked + wait 60" && step=$picked
}
