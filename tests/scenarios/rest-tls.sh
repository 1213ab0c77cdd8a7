# Mutual TLS for Connect's REST API is switched on and off while two workers run a connector.
# worlds: one-host
# needs: secured
# leaves: cluster
. "$worlds/connect.sh"

admin=/root/admin
address_of() { echo "h1:$((8083 + 10 * $1))"; } # WORKER

plain() { h1 curl -fsS --noproxy '*' -m 30 "$@"; }
as_admin() { plain --cacert "$admin/ca.crt" --cert "$admin/admin.pem" "$@"; }
# curl's errors for a TLS alert, and for a connection that the server ends. A timeout and a closed port have others.
hangs_up() { { ! plain "$@" 2>&1; } | grep -E '^curl: \((1|35|52|55|56)\)'; }
is_refused() { hangs_up "http://$1/" && hangs_up --cacert "$admin/ca.crt" "https://$1/"; } # ADDRESS

# Only the leader writes. With forward=false the follower refuses, so its success shows that it has forwarded.
forwards() { # CURL SCHEME
        local i url refusals=0 put=(-X PUT -H 'Content-Type: application/json' -d "$("$1" "$2://$(address_of 0)/connectors/sink/config")")
        for i in 0 1; do
                url=$2://$(address_of "$i")/connectors/sink/config
                "$1" "${put[@]}" "$url" || return
                "$1" "${put[@]}" "$url?forward=false" || refusals=$((refusals + 1))
        done
        same 1 "$refusals"
}
has_line() { written out | grep -x "$1"; }
flows() { echo "$1" >"$scratch/line" && kcat -P -t lines -l "$scratch/line" && wait_for 60 "the line $1" has_line "$1"; } # LINE
is_at() { # SCHEME
        is kafkaconnect/c "(.status.url | startswith(\"$1:\")) and all(.status.conditions[]; .reason != \"RestApiOpen\")" true
}
switches() { # ANNOTATION SCHEME
        annotate kafkaconnect c "$1" && wait_for 240 "the API at $2" is_at "$2" && millctl wait kafkaconnect/c --timeout 4m
}
has_files() { millctl secret get c-connect-admin -o "$admin" && millctl secret get c-connect-rest-ca-cert -o "$admin"; }

must "two workers are ready" eval 'apply connect_spec "$release" 2 true && settles_as kafkaconnect/c'
must "a sink runs" eval 'put_connector sink "class: $sink_class, config: {file: out, topics: lines}" && flows open'

must "mutual TLS is switched on" switches millrace.io/rest-mtls=true https
must "an administrator gets the files for curl" has_files
for worker in 0 1; do
        check "worker $worker refuses a client without a certificate" is_refused "$(address_of "$worker")"
done
check "the URL in the status accepts the administrator's certificate" prints '["sink"]' as_admin "$(field kafkaconnect/c .status.url)/connectors"
check "the follower forwards a REST request to the leader over TLS" wait_for 30 "a forwarded request" forwards as_admin https
check "the sink goes on with TLS" flows locked
check "the daemon creates a connector over TLS" put_connector second "class: $sink_class, config: {file: more, topics: lines}"

before=$(workers)
check "a typo in the rest-mtls annotation is refused" refuses "write millrace.io/rest-mtls with" annotate kafkaconnect c millrace.io/rest-mtls=ture
check "a typo in the rest-mtls annotation restarts no worker" still_run "$before"

must "mutual TLS is switched off" switches millrace.io/rest-mtls- http
check "the follower forwards a REST request to the leader without TLS" wait_for 30 "a forwarded request" forwards plain http
check "the sink goes on without TLS" flows open-again

must "the connectors and the workers are deleted" eval \
        'res delete kafkaconnector sink second && res delete kafkaconnect c && worker_goes c-connect-0 && worker_goes c-connect-1'
check "the REST API's Secrets are deleted with the workers" lacks c-connect -- millctl secret list
connect_end
