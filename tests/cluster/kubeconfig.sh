#!/bin/bash
# Who the daemon is to a real API server: contexts of a kubeconfig, and programs that say it, with tokens that end, tokens
# the server takes no more, certificates, and nonsense.
# level: gate-kubernetes
. "$(dirname "$0")/../worlds/api-server.sh"

control_plane_up

restart() { daemon_down && forget_steps && daemon_up; }
runs() { wc -l <"$scratch/runs"; }
# A resource of the API is known, and what is taken away from it comes back.
works() { soon millctl get kafka my-cluster && soon kubectl get svc/my-cluster-kafka-bootstrap && comes_back svc/my-cluster-kafka-bootstrap; }

# A program that says what a file says, and notes that it was asked.
program() { # LINE...
        printf '%s\n' '#!/bin/bash' "echo \"\$* \$MODE \$KUBERNETES_EXEC_INFO\" >>$scratch/runs" "$@" >"$scratch/login"
        chmod +x "$scratch/login"
        : >"$scratch/runs"
}
answer() { # STATUS [SECONDS-IT-LASTS]
        jq -n --argjson status "$1" --arg until "${2:+$(date -u -d "+${2:-0} seconds" +%FT%TZ)}" '{apiVersion: "client.authentication.k8s.io/v1",
                kind: "ExecCredential", status: ($status + if $until == "" then {} else {expirationTimestamp: $until} end)}' >"$scratch/new" &&
                mv "$scratch/new" "$scratch/answer"
}
token_answer() { answer "$(jq -n --arg token "$1" '{token: $token}')" "${2:-}"; } # TOKEN [SECONDS]
login_config() { # EXEC, a YAML map
        kubectl config view --raw -o json | jq --arg exec "$1" '.users += [{name: "login", user: {exec: ($exec | fromjson)}}] |
                .contexts += [{name: "by-program", context: {cluster: .clusters[0].name, user: "login"}}, {name: "nowhere",
                context: {cluster: "none", user: "none"}}] | .["current-context"] = "nowhere"' >"$scratch/kubeconfig"
}
exec_v1() { jq -n '{apiVersion: "client.authentication.k8s.io/v1", command: "./login", args: ["get", "token"], env: [{name: "MODE", value: "quiet"}],
        interactiveMode: "IfAvailable", installHint: "ask the people of the cluster", provideClusterInfo: true}'; }

account() { # NAME
        kubectl create serviceaccount "$1" && kubectl create clusterrolebinding "$1" --clusterrole=cluster-admin \
                --serviceaccount="default:$1" && kubectl create token "$1" --duration=1h >"$scratch/$1"
}
check "a first ServiceAccount with a token is created" account one
check "a second ServiceAccount with a token is created" account two
check "a cluster is applied" kubectl apply -f "$single_node"

# --- contexts

login_config "$(exec_v1)"
program "cat $scratch/answer"
daemon_config "$scratch/kubeconfig"
fails_to_start() { refuses "$1" timeout 10 "$MILLRACE_BUILD/millraced" --config "$scratch/millraced.yaml"; }
check "the daemon refuses to start when the current context has no cluster" fails_to_start 'there is no cluster called \"none\"'
daemon_config "$scratch/kubeconfig" "context: elsewhere"
check "the daemon refuses to start with an unknown context" fails_to_start 'there is no context called \"elsewhere\"'

# --- a token that ends

token_answer "$(cat "$scratch/one")" 20
expiry=$(jq '.status.expirationTimestamp | fromdate' "$scratch/answer")
daemon_config "$scratch/kubeconfig" "context: by-program"
check "the daemon starts with a context that has an exec plugin" daemon_up
check "the exec plugin is run for the first token" soon prints 1 runs
check "the exec plugin gets the arguments and environment of the kubeconfig" contains "get token quiet {" <"$scratch/runs"
check "the exec plugin gets the cluster's server and CA in KUBERNETES_EXEC_INFO" eval 'sed "s/.*quiet //" "$scratch/runs" | jq -e --arg server "$server" ".spec.cluster.server == \$server and
        .spec.interactive == false and (.spec.cluster[\"certificate-authority-data\"] | length) > 100"'
token_answer "$(cat "$scratch/one")"
check "the daemon works with the exec plugin's token" works
has_expired() { [ "$(date +%s)" -gt "$expiry" ]; }
set_up "the end of the first token" soon has_expired
check "the daemon works after its token has expired" works
check "the exec plugin is run once more when its token has expired" same 2 "$(runs)"
check "no watch or step fails when the token expires" lacks -E "cannot be watched|a step failed" -- cat "$scratch/log"

# --- a token that is taken back

token_answer "$(cat "$scratch/two")"
check "the ServiceAccount of the daemon's token is deleted" kubectl delete serviceaccount one
is_refused() { same 401 "$(curl -sk -o "$scratch/refusal" -w '%{http_code}' -H "Authorization: Bearer $(cat "$scratch/one")" "$server/api/v1/namespaces/default/services")"; }
check "the API server refuses the deleted ServiceAccount's token" wait_for 60 "the refusal" is_refused
# Once: what somebody takes away again and again is put right only now and then.
check "the daemon runs the exec plugin again when its token is refused" eval 'works && [ "$(runs)" -ge 3 ]'
check "the exec plugin has run at most five times after a refused token" eval '[ "$(runs)" -le 5 ]'
check "the daemon restarts after its first ServiceAccount is deleted" restart
check "a restarted daemon runs the exec plugin at most once" eval ': >"$scratch/runs"; works && [ "$(runs)" -le 1 ]'

# --- it takes its time

program "until [ -e $scratch/answers ]; do sleep .2; done" "cat $scratch/answer"
check "the daemon starts with a slow exec plugin" restart
check "the local API answers while a slow exec plugin runs" eval 'soon prints 1 runs && millctl get kafka'
touch "$scratch/answers"
check "the daemon works once a slow exec plugin has answered" works
check "a slow exec plugin is run only once" same 1 "$(runs)"

# --- a certificate

check "a client certificate for an administrator is issued" "$kube/kube" certificate "$MILLRACE_STACK" person /O=system:masters/CN=person
pki=$directory/pki
check "the exec plugin is set to return a client certificate" eval 'answer "$(jq -n --rawfile certificate "$pki/person.crt" --rawfile key "$pki/person.key" \
        "{clientCertificateData: \$certificate, clientKeyData: \$key}")"'
program "cat $scratch/answer"
check "the daemon starts with an exec plugin that returns a client certificate" restart
check "the daemon works with the exec plugin's client certificate" works
check "the exec plugin is switched to API version v1beta1" eval 'login_config "$(exec_v1 | jq ".apiVersion |= . + \"beta1\" | del(.interactiveMode)")" &&
        sed -i "s|k8s.io/v1\"|k8s.io/v1beta1\"|" "$scratch/answer"'
check "the daemon works with a v1beta1 exec plugin" eval 'restart && works'

# --- nonsense

says_why() { wait_for 15 "the log" is_logged "$1" && is_logged "$scratch/kubeconfig: users[login].user.exec: "; }
login_config "$(exec_v1)"
program "echo '{\"token\": \"$(cat "$scratch/two")\"}'"
check "the daemon logs that an exec plugin's output is not an ExecCredential" eval 'restart && says_why "is not a credential: kind: this must be ExecCredential; run it by hand"'
program "cat $scratch/two"
check "the daemon logs that an exec plugin's output is not JSON" eval 'restart && says_why "this is not JSON"'
program "cat /dev/zero"
check "the daemon logs that an exec plugin prints too much" eval 'restart && says_why "prints too much for a credential"'
program "cat $scratch/two >&2" "exit 3"
check "the daemon logs the exit status of a failing exec plugin" eval 'restart && says_why "ended with status 3"'
has_run_again() { [ "$(runs)" -ge 2 ]; }
check "a failing exec plugin is run again" soon has_run_again
rm "$scratch/login"
check "the daemon logs a missing exec plugin with its install hint" eval 'restart && says_why "cannot be run: No such file or directory; its hint: \\\"ask the people of the cluster\\\""'
check "the daemon works once the missing exec plugin is installed" eval 'token_answer "$(cat "$scratch/two")" && program "cat $scratch/answer" && works'
check "no token is in the log" lacks -qF -e "$(cat "$scratch/one")" -e "$(cat "$scratch/two")" -- cat "$scratch/log"
check "the daemon exits cleanly" daemon_down
