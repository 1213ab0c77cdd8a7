#!/bin/bash
# client-config against a mock of the daemon, directly and through the kubectl plugin. scenarios/client-config.sh has real clients.
# level: short
. "$(dirname "$0")/../lint/tap.sh"

MILLRACE_PLUGINS=$(realpath "$build")
export MILLRACE_PLUGINS objects=$scratch/objects PATH=$scratch/bin:$MILLRACE_PLUGINS:$PATH
plugin=$PWD/packaging/kubectl-millrace
mkdir "$scratch/bin" "$objects" && cd "$scratch" || exit

install /dev/stdin bin/kubectl <<'T'
#!/bin/bash
case " $* " in
*" get pods "*) echo millrace/a ;;
*" exec "*)
        while [ "$1" != millctl ]; do shift; done
        env -C / "${@:1:5}" --socket "$objects.sock" "${@:6}" | sed -n "1,${lines:-99}p"
        exit "${PIPESTATUS[0]}"
        ;;
esac
T
# The rounds of the plugin's watch: the daemon fails, then the password is new, and then the watch ends.
install /dev/stdin bin/sleep <<'T'
#!/bin/bash
cd "$objects" || exit
if [ -e away ]; then mv away default.kafkas.c && mv next default.secrets.shop; else [ -e next ] && mv default.kafkas.c away; fi
T
coproc daemon {
        exec python3 -c '
import http.server, json, pathlib, socketserver, sys, yaml
class Daemon(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        file = pathlib.Path(sys.argv[1], ".".join(self.path.split("/")[-3:]))
        answer = yaml.safe_load(file.read_text()) if file.is_file() else {"code": 404, "message": f"{file.name} is missing"}
        text = json.dumps(answer).encode()
        self.wfile.write(b"HTTP/1.0 %d -\r\nContent-Length: %d\r\n\r\n%s" % (answer.get("code", 200), len(text), text))
server = socketserver.UnixStreamServer(sys.argv[1] + ".sock", Daemon)
print(flush=True)
server.serve_forever()' "$objects"
}
read -r <&"${daemon[0]}"

secret() { # NAME KEY VALUE...
        local name=$1 data=
        while shift && [ $# -gt 0 ]; do data+="$1: '$(printf %s "$2" | base64 -w0)', " && shift; done
        echo "{apiVersion: v1, kind: Secret, metadata: {name: $name, namespace: default}, data: {$data}}" >"$objects/default.secrets.$name"
}
user() { # NAME TYPE [NAMESPACE]
        echo "{apiVersion: kafka.strimzi.io/v1, kind: KafkaUser, metadata: {name: $1, namespace: ${3:-default}},
                spec: {authentication: {type: $2}}, status: {cluster: default/c, secret: $1, username: $1}}" >"$objects/${3:-default}.kafkausers.$1"
}
for name in old new till; do
        openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj "/CN=$name" -keyout $name.key -out $name.crt 2>/dev/null
done
ca=$(jq -Rs . old.crt)
cat >"$objects/default.kafkas.c" <<T
{apiVersion: kafka.strimzi.io/v1, kind: Kafka, metadata: {name: c, namespace: default}, spec: {kafka: {listeners: [
  {name: plain, port: 9092, type: internal, tls: false},
  {name: mtls, port: 9093, type: internal, tls: true, authentication: {type: tls}},
  {name: scram, port: 9094, type: internal, tls: true, authentication: {type: scram-sha-512}},
  {name: external, port: 9095, type: nodeport, tls: true, authentication: {type: scram-sha-512}}]}},
 status: {listeners: [{name: plain, bootstrapServers: "h:9092"}, {name: mtls, bootstrapServers: "h:9093", certificates: [$ca]},
  {name: scram, bootstrapServers: "h:9094", certificates: [$ca]}, {name: external, bootstrapServers: "$(seq -s, -f 'broker%g:9095' 99)", certificates: [$ca]}]}}
T
echo '{status: {binding: {name: bound}}}' >"$objects/default.kafkaaccesses.app"
echo '{code: 403}' >"$objects/team.secrets.ann"
secret bound bootstrap.servers a:1 security.protocol PLAINTEXT
secret c-trustbundle cluster-ca.crt "$(cat old.crt new.crt)"
secret till user.crt "$(<till.crt)" user.key "$(openssl ec -in till.key 2>/dev/null)"
user shop scram-sha-512 && user till tls && user late tls && user ann scram-sha-512 team
# shellcheck disable=SC2016
odd='a"b\c $d `e` @{f} @@{g} é'

run() {
        if [ "$tool" = millctl ]; then millctl --socket "$objects.sock" client-config "$@"; else "$plugin" client-config "$@"; fi >said 2>&1
}
works() { run "$@" || cat "$scratch/said"; }
fails() { ! run "${@:2}" && grep -qF -- "$1" said || echo "not refused with '$1': $(<said)"; } # TEXT ARGUMENT...
has() { for line in "${@:2}"; do grep -qxF -- "$line" "$1" || echo "$1 lacks $line"; done; } # FILE LINE...
state() { find "$1" -printf '%i %m %p\n' | sort -k3; } # DIRECTORY

for tool in millctl plugin; do
        mkdir "$scratch/$tool" && cd "$scratch/$tool" && secret shop password first || exit
        verdict "$tool: a user with a password gets four private files, and no secret is printed" "$(works shop
                diff <(state shop | cut -d' ' -f2-) <(echo 700 shop && printf '600 shop/%s\n' ca.crt client.env client.properties librdkafka.properties)
                has said shop/client.env; grep first said)"
        verdict "$tool: the files have the internal listener that suits the user" "$(
                has shop/client.properties bootstrap.servers=h:9094 security.protocol=SASL_SSL sasl.mechanism=SCRAM-SHA-512
                has shop/librdkafka.properties sasl.username=shop sasl.password=first "ssl.ca.location=$(pwd -P)/shop/ca.crt"
                has shop/client.env KAFKA_BOOTSTRAP_SERVERS=h:9094 KAFKA_SASL_PASSWORD=first
                grep -L 'listener scram; --listener' said)"
        verdict "$tool: the file for kcat says that an old one needs a certificate" "$(grep -L 'SCRAM needs librdkafka 2.6.1' shop/librdkafka.properties)"
        verdict "$tool: ca.crt has both CAs during a replacement" "$(diff <(sed 1d shop/ca.crt) <(cat ../old.crt && printf %s "$(<../new.crt)"))"
        verdict "$tool: a second run replaces nothing" "$(before=$(state shop); works shop --dir shop; diff <(echo "$before") <(state shop))"
        verdict "$tool: a new password replaces the files, and an open one stays whole" "$(exec 7<shop/client.env
                secret shop password "$odd"; works shop; has /dev/fd/7 KAFKA_SASL_PASSWORD=first; has shop/librdkafka.properties "sasl.password=$odd")"
        verdict "$tool: a shell reads an odd password from client.env" "$(diff <(sh -c '. shop/client.env; printf "%s\n" "$KAFKA_SASL_PASSWORD"') - <<<"$odd")"
        verdict "$tool: a password with a line break adds no line for librdkafka" "$(secret shop password $'a\nb=c'; works shop
                grep -e ^b=c -e ^sasl.password shop/{client,librdkafka}.properties; grep -L 'lacks the password' said)"
        verdict "$tool: --listener and --path are used, and no line is too long for kcat" "$(works shop --listener external --path /mnt/k --dir 'a b'
                has 'a b/librdkafka.properties' ssl.ca.location=/mnt/k/ca.crt; grep -L =broker1:9095, 'a b/librdkafka.properties'; grep '.\{511\}' 'a b/librdkafka.properties')"
        verdict "$tool: a user with a certificate gets it, with its key as PKCS#8" "$(works till --dir shop
                diff <(sed 1d shop/user.key) ../till.key; diff <(openssl x509 -in shop/user.pem) ../till.crt; has shop/client.properties security.protocol=SSL)"
        verdict "$tool: a key that is no longer needed is removed, unless it is the user's own" "$(echo mine >shop/user.crt; works shop
                find shop -name user.key -o -name user.pem; has shop/user.crt mine)"
        verdict "$tool: an edited file, another file, a link or a directory stops it before any change" "$(
                for spoil in 'echo group.id=a >>' 'echo mine >' 'ln -sf ../shop/librdkafka.properties' 'rm own/lib*; mkdir'; do
                        rm -rf own && works shop --dir own && eval "$spoil own/librdkafka.properties" && before=$(state own)
                        fails "did not write own/librdkafka.properties" till --dir own
                        diff <(echo "$before") <(state own)
                done)"
        verdict "$tool: a KafkaAccess and a Kafka give files too" "$(works kafkaaccess/app; has app/client.env KAFKA_BOOTSTRAP_SERVERS=a:1
                works kafka/c --listener plain; has c/client.properties bootstrap.servers=h:9092; find app c -name ca.crt)"
        verdict "$tool: a failure names its cause, and leaves no directory" "$(
                fails "kafkausers.none is missing" none
                fails "no credentials yet" late
                fails "has: plain (no login), mtls (tls), scram (scram-sha-512)" till --listener scram
                fails "client-config kafkaaccess/NAME" ann -n team
                fails "name one KafkaUser" kafkatopic/orders
                fails "name one KafkaUser"
                find . -name none -o -name late -o -name till -o -name ann -o -name orders)"
done

verdict "the plugin and millctl accept each other's files" "$(works till --dir ../millctl/c; tool=millctl works till --dir c)"
verdict "the plugin writes nothing from half an answer" "$(lines=2 fails incomplete shop --dir half; find . -name half)"
verdict "the plugin refuses --owner, and shows the help" "$(fails "leave out --owner" shop --owner app; works --help; grep -L librdkafka.properties said)"
verdict "the plugin's watch outlasts a failure, and writes a new password" "$(secret shop password next && mv "$objects"/{default.secrets.shop,next}
        secret shop password first; works shop --watch; has shop/client.env KAFKA_SASL_PASSWORD=next; grep -L 'default/c is missing' said)"
tool=millctl
verdict "millctl writes nothing into the daemon's pod" "$(KUBERNETES_SERVICE_HOST=api.invalid MILLRACE_LAUNCHER_IMAGE=i fails "daemon's pod" shop)"
if [ "$(id -u)" = 0 ]; then
        chmod a+x "$scratch" .
        verdict "--owner gives the files to an account, and root does not take them back" "$(works shop --dir owned --owner daemon
                find owned ! -user daemon; fails "with --owner" till --dir owned; fails "belongs to" shop --owner daemon)"
        install -d -o daemon home && mkdir of-root && ln -s ../of-root home/conf && chown -h daemon home/conf
        verdict "--owner gets no directory through its own link" "$(fails "cannot make" shop --dir home/conf/kafka --owner daemon; ls of-root)"
        verdict "--owner gets a directory in its home" "$(works shop --dir home/kafka --owner daemon; find home/kafka ! -user daemon)"
fi
kill "$daemon_PID"
