#!/bin/bash
# millctl init prints the recorded specs. Each combination of its options plans without a warning, or is refused with advice.
# level: short
. "$(dirname "$0")/../lint/tap.sh"

millctl() { MILLRACE_PLUGINS=$build "$build/millctl" --socket "$scratch/api.sock" "$@"; }
plan() { millctl init "${@:2}" --platform "$1" | millctl plan --platform "$1" -f - ${format:+-o "$format"} 2>&1; } # PLATFORM ARGUMENT...
has() { grep -qF -- "$1" || echo "there is no '$1'"; } # TEXT

recorded() { # FILE ARGUMENT...
        [ -z "${MILLRACE_UPDATE_GOLDEN:-}" ] || millctl init my-cluster "${@:2}" >"tests/golden/init/$1"
        verdict "init ${*:2} prints $1" "$(millctl init my-cluster "${@:2}" | diff -u "tests/golden/init/$1" -)"
}
recorded hosts.yaml --platform hosts
recorded hosts.json --platform hosts -o json
recorded kubernetes.yaml --platform kubernetes -n shop --size small --zones a,b,c --expose ingress --domain kafka.example.com

plans_quietly() { # as plan
        local said
        said=$(plan "$@") && ! grep -qiE 'warning|^loss|error' <<<"$said" && grep -q '^nodes ' <<<"$said" || echo "$*: $said"
}
exposures=('' '--expose loadbalancer' '--expose nodeport' '--expose ingress --domain k.example.com' '--expose route' '--expose route --domain k.example.com')
# shellcheck disable=SC2086
for row in hosts:1 kubernetes:4 openshift:6; do
        verdict "each combination plans without a warning on ${row%:*}" "$(for exposure in "${exposures[@]:0:${row#*:}}"; do
                for size in single {laptop,small,medium,large}{,' --zones a,b,c'}; do
                        plans_quietly "${row%:*}" my-cluster --size $size $exposure
                done
        done)"
done

verdict "each size but single has the manual's six nodes" "$(for size in laptop small medium large; do
        plan hosts my-cluster --size $size | grep -oE 'my-cluster-(brokers|controllers)-[0-9]+' | sort -u |
                diff - <(printf 'my-cluster-%s\n' brokers-{0,1,2} controllers-{3,4,5})
done)"
verdict "the release is the default one" \
        "$(millctl init c --platform hosts | sed '/^    version:/d' | millctl plan --platform hosts -f - | diff - <(plan hosts c))"
verdict "rack is a comment without --zones, and works without its #" "$(
        format=manifests plan kubernetes c | grep broker.rack
        format=manifests plan kubernetes c --zones a,b,c | has broker.rack
        millctl init c --platform kubernetes | sed 's/# rack:/rack:/' | millctl plan --platform kubernetes -f - -o manifests | has broker.rack
)"
verdict "--domain names the bootstrap and each broker" "$(for text in 'host: bootstrap.k.example.com' '://broker-2.k.example.com:443'; do
        format=manifests plan openshift c --expose route --domain k.example.com | has "$text"
        format=manifests plan kubernetes c --expose ingress --domain k.example.com | has "$text"
done)"
verdict "names that look like numbers or booleans stay texts" "$(millctl init no -n 1e3 --zones 1,true,null --platform kubernetes -o json |
        jq -c '.items[2] | [.metadata.name, .metadata.namespace, (.. | .values? // empty)]' | has '["no","1e3",["1","true","null"]]')"

refused() { # ADVICE ARGUMENT...
        verdict "init ${*:2} is refused" "$(! millctl init "${@:2}" 2>"$scratch/why" || echo "it succeeded"; has "$1" <"$scratch/why")"
}
refused 'name one cluster' --platform hosts
refused 'add --platform' c
refused 'the platforms are' c --platform nomad
refused 'not a valid name' 'My_Cluster: x' --platform hosts
refused 'not a valid name' c --platform hosts -n ''
refused 'use no dot' a.b --platform kubernetes
refused 'use no dot' c --platform kubernetes -n a.b
refused 'with a letter' 1c --platform openshift
verdict "init passes on the warnings of its plan" "$(millctl init "$(printf c%.0s {1..30})" --platform openshift --expose route -n payments-production 2>&1 >/dev/null | has 'limit is 63')"
refused 'cannot make the cluster' "$(printf 'c%.0s' {1..70})" --platform kubernetes
refused 'use single, laptop' c --platform hosts --size huge
refused 'three or more zones' c --platform hosts --zones a,b,a
refused 'for example a,b,c' c --platform hosts --zones a,,c
refused 'one node cannot' c --platform hosts --size single --zones a,b,c
refused 'already reach' c --platform hosts --expose nodeport
refused '--expose takes' c --platform kubernetes --expose public
refused 'only OpenShift' c --platform kubernetes --expose route
refused 'add --domain' c --platform kubernetes --expose ingress
refused 'only for --expose ingress' c --platform kubernetes --expose nodeport --domain k.example.com
refused 'add >kafka.yaml' c --platform hosts -o kafka.yaml

# A mock of the daemon, in whose namespace default the cluster first has the user shop.
python3 - "$scratch/api.sock" <<'END' &
import http.server, socketserver, sys
class Daemon(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        body = b'{"metadata": {"labels": {"strimzi.io/cluster": "first"}}}'
        status = 200 if self.path.endswith(("/version", "/default/kafkausers/shop")) else 404
        self.wfile.write(b"HTTP/1.1 %d -\r\nContent-Length: %d\r\n\r\n%s" % (status, len(body), body))
socketserver.UnixStreamServer(sys.argv[1], Daemon).serve_forever()
END
timeout 30 sh -c 'until [ -S "$0" ]; do sleep .1; done' "$scratch/api.sock"
names() { millctl init "$@" --platform hosts -o json 2>"$scratch/why" | jq -r '[.items[].metadata.name] | join(" ")'; }
verdict "a second cluster takes no name of the first, and says so" "$(
        names second | has 'second-brokers second-controllers second second-orders second-shop'
        has 'another cluster has the KafkaUser shop' <"$scratch/why"
)"
verdict "the first cluster, and one in another namespace, keep the short names" "$(
        names first | has 'brokers controllers first orders shop'
        names second -n other | has 'brokers controllers second orders shop'
)"
kill $!
