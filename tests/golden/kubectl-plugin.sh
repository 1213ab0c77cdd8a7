#!/bin/bash
# The kubectl plugin with the real millctl. Scripts stand for kubectl and the daemon; cluster/pods-laptop has the real ones.
# level: short
. "$(dirname "$0")/../lint/tap.sh"

MILLRACE_PLUGINS=$(realpath "$build")
export MILLRACE_PLUGINS calls=$scratch/calls PATH=$scratch:$MILLRACE_PLUGINS:$PATH
cat >"$scratch/kubectl" <<'T'
#!/bin/bash
echo "$*" >>"$calls"
case " $* " in
*" config view "*) printf shop ;;
*" get pods "*restartCount*) echo 'p first:0 kafka:2' ;;
*" get events "*) [ -z "$denied" ] && seq -f '%g is a line of a long text' 60000 && echo 'login with password=CANARY' ;;
*" get pods "*)
        [[ $* == *=Running* ]] || daemons+=" $pending"
        [[ $* =~ --namespace=([a-z]+) ]]
        printf '%s\n' ${daemons:-ops/a} | grep "^${BASH_REMATCH[1]}" || true
        ;;
*" get pod "*) [[ $3 == c-zone-1-0-0 || $4 == *=long ]] && echo c-zone-1-0-0 ;;
*" get -n "*" secret/"*) [ -z "$denied" ] && printf '%s\n' "${keys:-a.p12 AP8K}" 'empty ' ;;
*" get leases "*) printf 'other b' ;;
*" logs "*) printf '%s\n' private '"requestApiVersionDeprecated":true' 'T a is Denied b' 'T Rejected connection from b' && [ -z "$denied" ] ;;
*" patch "*) [ -z "$denied" ] ;;
*" exec "*)
        [ -z "$killed" ] || exit 137
        while [ "$1" != millctl ]; do shift; done
        [ -n "$request" ] || exec env -C / "${@:1:5}" --socket "$calls.sock" "${@:6}"
        echo "${request/MARK/$5}" >&2
        [[ $request != MARK* ]] || echo "answer $(head -c "${bytes:-1}")"
        ;;
esac
T
chmod +x "$scratch/kubectl"

shows() { # TEXT ARGUMENT...: in the output or among the calls of kubectl
        : >"$calls"
        packaging/kubectl-millrace "${@:2}" >"$scratch/said" 2>&1
        echo "status $?" >>"$scratch/said"
        grep -qF -- "$1" "$scratch/said" "$calls" || cat "$scratch/said" "$calls"
}

verdict "plan gets a local file, and the context's namespace" \
        "$(shows '# StatefulSet shop/' plan --platform kubernetes -o manifests -f etc/examples/kraft-single-node.yaml)"
verdict "init runs in the daemon's pod" "$(shows 'exec -i -n ops a ' init c --platform kubernetes; shows '  namespace: b' init c --platform kubernetes -n b)"
verdict "without a daemon, init runs the millctl of this machine" "$(
        daemons=' ' shows 'kind: KafkaUser' init c --platform kubernetes
        grep exec "$calls"
)"
mkdir "$scratch/old" && ln -s /bin/false "$scratch/old/millctl"
verdict "without either, init says what to install" "$(daemons=' ' PATH=$scratch/old:$PATH shows 'install millrace first' init c --platform kubernetes)"
verdict "plan -R gets subfolders" "$(shows 'topic refunds' plan --platform kubernetes -Rf tests/golden/review/05-subfolder/old)"
verdict "plan names a skipped subfolder" "$(shows 'old/topics; add -R' plan --platform kubernetes -f tests/golden/review/05-subfolder/old)"
verdict "advice repeats the context and the namespace" "$(shows "kubectl millrace '--context=a b' -n c pause kafka" pause --context 'a b' -n c)"
verdict "a mistyped verb gets the plugin's command" "$(shows "Did you mean 'kubectl millrace -n c apply'?" aply -f x -n c)"
verdict "a habit gets the plugin's command" "$(shows "'kubectl millrace plan -f FILE'" diff)"
verdict "no hint names a verb for hosts" "$(shows "'kubectl drain'" drain n; shows 'no verb' bakup; grep backup "$scratch/said")"
verdict "the plugin exits with millctl's code" "$(shows 'status 2' pause)"
verdict "the plugin uses the replica that holds the lease" "$(daemons='ops/a ops/b ops/c' shows 'exec -i -n ops b ' help plan)"
verdict "the plugin does not choose between installations" "$(daemons='ops/a dev/b' shows 'several namespaces' help plan)"
verdict "the daemon in millrace comes before a labelled pod of the user's namespace" \
        "$(daemons='shop/a millrace/b' shows 'exec -i -n millrace b ' help plan)"
verdict "the plugin says how to use that other pod" "$(daemons='shop/a millrace/b' shows 'add --daemon-namespace shop' help plan)"
verdict "no other pod stands in while the daemon restarts" "$(daemons=shop/a pending=millrace/b shows 'no running pod' help plan)"
verdict "a daemon in the user's namespace is found" "$(daemons='shop/a dev/b' shows 'exec -i -n shop a ' help plan)"
verdict "a command whose pod ends fails with advice" "$(killed=yes shows 'repeat the command' wait kafka c; grep 'status 137' "$scratch/said")"
verdict "millctl in the pod does not advise systemctl" \
        "$(KUBERNETES_SERVICE_HOST=api.invalid MILLRACE_LAUNCHER_IMAGE=i shows 'its pod is starting' get kafkas; grep systemctl "$scratch/said")"
verdict "logs takes the name of a node or of its pod" "$(for name in c-zone-1-0{,-0} long; do
        shows 'status 0' logs "$name" -n a
        grep -qx 'logs --namespace=a c-zone-1-0-0' "$calls" || cat "$calls"
done)"
verdict "a reason may look like an option" "$(shows 'hold n --reason -needs a disk' hold n --reason '-needs a disk')"
verdict "each change has a field manager that Flux leaves alone" "$(
        request='MARK PATCH kafkas c {}' shows --field-manager=millctl pause
        request='MARK POST kafkanodepools c {}' shows '?fieldManager=millctl' migrate
        shows --field-manager=millctl annotate secret s a=b
        shows --field-manager=millctl edit kafka c
)"
verdict "kubectl makes a requested change" \
        "$(request='MARK PATCH kafkas c {}' shows 'patch -n shop kafkas.kafka.strimzi.io/c --type=merge -p {}' pause)"
verdict "a request outside Kafka's resources is refused" "$(request='MARK POST ../roles c {}' shows 'answer n' pause; grep create "$calls")"
verdict "the pod gets only the deprecated requests of a log, and only for old-clients" "$(
        export request='MARK LOGS - p 10'
        bytes=38 shows 'answer  "requestApi' kafka old-clients
        denied=yes shows 'answer n' kafka old-clients
        shows 'answer n' kafka topics
)"
verdict "the pod gets only the refusals of a log, and only for denied" "$(
        export request='MARK DENIALS - p 10'
        bytes=15 shows 'answer  T a is Denied' kafka denied
        bytes=46 shows ' T Rejected connection from b' kafka denied
        denied=yes shows 'answer n' kafka denied
        shows 'answer n' kafka old-clients
)"
verdict "a line without the mark is only printed" "$(request='millrace.x PATCH kafkas c {}' shows 'x PATCH' pause; grep patch "$calls")"
verdict "a local password file is refused with advice" "$(shows "with '--password-file -'" kafka topics --password-file mine)"
verdict "a local CA is refused with other advice" "$(shows 'start a client' kafka topics --ca-file mine)"
verdict "logs of a cluster asks for a node" "$(shows 'name of a node' logs kafka/c; shows 'name of a node' logs kafka c)"
verdict "secret get takes secret/NAME, and makes the folder's parents" "$(shows 'get -n shop secret/s ' secret get secret/s -o "$scratch/a/b"; ls "$scratch/a/b/empty" 2>&1 >/dev/null)"
verdict "secret get writes private files on the user's machine, and replaces a link" "$(
        shows 'get -n shop secret/s' secret get s -o "$scratch/s"
        ln -sf "$scratch/outside" "$scratch/s/a.p12"
        shows "$scratch/s/empty" secret get -o"$scratch/s" s
        grep exec "$calls"
        cmp "$scratch/s/a.p12" <(printf '\0\377\n') 2>&1
        diff <(find "$scratch/s" -printf '%m %P\n' | sort) <(printf '%s\n' '600 a.p12' '600 empty' '700 ')
)"
verdict "secret get writes nothing after a refusal, a bad key, --owner or a format of kubectl" "$(
        denied=yes shows 'status 1' secret get s -o "$scratch/none"
        shows 'without other options' secret get s -o "$scratch/none" --owner app
        shows 'takes yaml or a directory' secret get s -o json
        keys='../none YQ==' shows 'status 1' secret get s -o "$scratch/s"
        find "$scratch" -name none
)"

# It refuses each patch as the daemon does, and answers everything in the namespace "plain" as an API server does.
coproc daemon {
        exec python3 -c '
import http.server, socketserver, sys
class Daemon(http.server.BaseHTTPRequestHandler):
    def answer(self, status, text):
        self.rfile.read(int(self.headers.get("Content-Length", 0)))
        self.wfile.write(f"HTTP/1.0 {status} -\r\nContent-Length: {len(text)}\r\n\r\n{text}".encode())
    def do_PATCH(self): self.answer(403, """{"message": "no", "details": {"cause": "ReadOnlyCopy"}}""")
    def do_GET(self): self.answer(404, "404 page not found") if "/plain/" in self.path else self.answer(200, ANSWERS.get(self.path.split("/")[-1], "{}") if "/leaky/" in self.path or self.path.endswith("/secrets") else "{}")
ANSWERS = {"secrets": """{"items": [{"kind": "Secret", "data": {"a": "Q0FOQVJZ"}}]}""",
           "kafkas": """{"items": [{"metadata": {"namespace": "leaky", "name": "c"}}]}""",
           "describe": """{"lines": ["it read CANARY"]}""", "record": """{"facts": {"trace": "CANARY"}}"""}
server = socketserver.UnixStreamServer(sys.argv[1], Daemon)
print(flush=True)
server.serve_forever()' "$calls.sock"
}
read -r <&"${daemon[0]}"
verdict "a patch that the daemon refuses goes to kubectl" \
        "$(shows '-p {"metadata":{"annotations":{"strimzi.io/pause-reconciliation":null}}}' resume kafka c)"
verdict "millctl goes on after kubectl's patch" "$(shows 'c resumed' resume kafka c)"
verdict "millctl fails with kubectl's patch" "$(denied=yes shows 'kubectl could not change c' resume kafka c)"
verdict "millctl names the plugin if an API server answers" "$(shows 'this server is not millraced' describe kafka c -n plain)"
bundle=$scratch/a:bundle
bundled() { tar -xzOf - "$@" <"$bundle"; }
verdict "a bundle has each log, and the previous one after a restart" "$(shows 'status 0' bundle "$bundle"
        tar -tzf - <"$bundle" | grep ^logs/ | diff - <(printf '%s\n' logs/{ops,shop}/p/{first,kafka,kafka.previous}.log))"
verdict "only its owner can read a bundle" "$(stat -c %a "$bundle" | grep -vx 600)"
verdict "a long text keeps its last whole lines, masked" "$(bundled events.txt | grep -vE '^[0-9]+ is a line of a long text$' |
        diff - <(echo 'login with password=(masked in the bundle)'))"
verdict "a bundle replaces an earlier one, and a missing right is a warning" "$(denied=yes shows 'events.txt in the bundle has its error' bundle "$bundle"
        bundled events.txt)"
verdict "a bundle masks another resource's secret in a description and a record" "$(shows 'status 0' bundle "$bundle" -n leaky
        bundled kafkas/leaky/c/{record,describe}.json | grep -c '(masked' | grep -vx 2)"
verdict "a bundle replaces no other file" "$(shows 'is not replaced' bundle "$scratch/kubectl"; shows 'is not replaced' bundle "$scratch")"
verdict "a bundle that fails leaves no file" "$(killed=yes shows 'status 1' bundle "$scratch/new"
        request=nothing shows incomplete bundle "$scratch/new"
        find "$scratch" -name new)"
verdict "bundle has a help, and asks for its file" "$(shows 'one namespace' bundle --help; shows 'name the file' bundle)"
kill "$daemon_PID"
