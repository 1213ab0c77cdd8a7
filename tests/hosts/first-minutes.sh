#!/bin/bash
# From the package to messages on a fresh host: millctl install with good and bad sources, a cluster from what it
# installed, then millctl kafka produce and consume. A web server on the host's loopback stands in for Apache's.
. "$(dirname "$0")/../worlds/one-host.sh"

MILLRACE_VERSIONS=4.3.1 MILLRACE_CLASSES=no host_with_package h1
root=$(root_of h1)
settings=$root/etc/millrace/hostd.yaml
{ cat "$MILLRACE_REPOSITORY/etc/hostd.yaml" && echo "address: h1"; } | tee "$scratch/shipped" >"$settings"

# Apache writes its sums as gpg --print-md does.
publish() { # VERSION DIRECTORY
        local file=$root/srv/www/dist/kafka/$1/kafka_2.13-$1.tgz
        mkdir -p "${file%/*}" && tar -C "${2%/*}" -cf - "${2##*/}" | gzip -1 >"$file" &&
                { echo -n "${file##*/}: " && sha512sum <"$file" | sed 's/ .*//; s/.\{8\}/\U& /g' | fold -w 54; } >"$file.sha512"
}
publish_small() { install -D /dev/null "$scratch/$1/libs/kafka-clients-$1.jar" && publish "$1" "$scratch/$1"; }
serve() {
        publish 4.3.1 "$MILLRACE_TEST_CACHE/dist/kafka-4.3.1" && publish_small 4.0.0 && publish_small 4.1.0 && publish_small 4.2.0 &&
                mkdir -p "$root/srv/www/kafka" && ln -sfn ../dist/kafka/4.3.1 "$root/srv/www/kafka/4.3.1" &&
                echo "127.0.0.1 archive.apache.org dlcdn.apache.org" >>"$root/etc/hosts" &&
                h1 openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 1 -subj /CN=www -keyout /srv/key \
                        -addext subjectAltName=DNS:archive.apache.org,DNS:dlcdn.apache.org -out /etc/ssl/certs/ca-certificates.crt || return
        cat >"$root/srv/www.py" <<-'P'
		import http.server, ssl, time
		class Handler(http.server.SimpleHTTPRequestHandler):
		    def copyfile(self, source, to):
		        if self.path.endswith("4.3.1.tgz"):
		            time.sleep(6)  # slow enough for a report of progress
		        super().copyfile(source, to)
		server = http.server.ThreadingHTTPServer(("127.0.0.1", 443), Handler)
		context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
		context.load_cert_chain("/etc/ssl/certs/ca-certificates.crt", "/srv/key")
		server.socket = context.wrap_socket(server.socket, server_side=True)
		server.serve_forever()
	P
        h1 systemd-run -q --working-directory=/srv/www python3 /srv/www.py &&
                wait_for 10 "the web server" h1 curl -sf https://archive.apache.org/dist/
}
set_up "the web server" serve

millctl() { h1 millctl "$@" 2>&1 | tee "$scratch/said"; }

# --- millctl install

wrong=$(printf %0128d 0)
cp "$root/srv/www/dist/kafka/4.1.0/kafka_2.13-4.1.0.tgz" "$root/root/my kafka.tgz"
echo more >>"$root/srv/www/dist/kafka/4.2.0/kafka_2.13-4.2.0.tgz"
check "a download with a wrong SHA-512 is refused" refuses "is not what was expected" millctl install kafka 4.2.0
check "millctl install refuses an unknown release" refuses "HTTP 404" millctl install kafka 9.9.9
check "millctl install refuses a path as a version" refuses "a version such as" millctl install kafka ../4.1.0
check "a local archive with a wrong SHA-512 is refused" refuses "is not what was expected" millctl install kafka 4.1.0 --from "/root/my kafka.tgz" --sha512 "$wrong"
check "an archive of another version is refused" refuses "has no jar of kafka 4.1.1" millctl install kafka 4.1.1 --from "/root/my kafka.tgz"
check "millctl install refuses a file that is not an archive" refuses "was not installed" millctl install kafka 4.1.0 --from /etc/hostname
check "a download over plain HTTP needs --sha512" refuses "needs --sha512" millctl install kafka 4.1.0 --from http://127.0.0.1/k.tgz
check "millctl install refuses a URL with credentials" refuses "could read the login" millctl install kafka 4.1.0 --from https://a:b@127.0.0.1/k.tgz
check "refused installations leave hostd.yaml unchanged" cmp "$scratch/shipped" "$settings"
check "refused installations leave no files" prints_nothing h1 find /var/cache/millrace /var/lib/millrace-dist -name '*kafka*'

# The fetcher stays at the start of its unit until the file is there.
install -D -m 0644 /dev/stdin "$root/etc/systemd/system/millrace-fetch@kafka-4.3.1.service.d/late.conf" <<<"[Service]
ExecStartPre=/bin/sh -c 'until [ -e /srv/go ]; do sleep 1; done'"
h1 systemctl daemon-reload
check "a release is downloaded and checked" says "the SHA-512 is right" millctl install kafka 4.3.1 || bail "there is no Kafka"
sed 's/^/# /' "$scratch/said"
check "the download shows its progress" grep -E '[0-9]+ (of [0-9]+ )?MiB' "$scratch/said"
check "a current release comes from the mirror" lacks 'archive.apache.org.*tgz$' -- cat "$scratch/said"
check "a cluster is applied" millctl apply -f - < <(example kraft-single-node |
        sed 's/^      tls: true/&\n      authentication: {type: scram-sha-512}/')
check "an older release is installed from Apache's archive" says "installed in" millctl install kafka 4.0.0
check "a local archive without a checksum is installed with a warning" says "is not checked" millctl install kafka 4.1.0 --from "/root/my kafka.tgz"
cp -r "$scratch/4.2.0" "$root/opt/unpacked"
check "millctl install uses an unpacked directory in place" says "installed in /opt/unpacked" millctl install kafka 4.2.0 --from /opt/unpacked
check "millctl install keeps the existing lines of hostd.yaml" cmp -n "$(wc -c <"$scratch/shipped")" "$scratch/shipped" "$settings"
check "a second installation of the same release succeeds" says "already listed" millctl install kafka 4.3.1
check "an installed release is not replaced from another source" refuses "from another source" millctl install kafka 4.3.1 --from /opt/unpacked
check "the cluster becomes ready on the downloaded release" millctl wait kafka/my-cluster --timeout=8m || bail "there is no cluster"
archive=$root/var/lib/millrace-dist/archives/kafka-4.3.1.jsa
node_pid() { h1 systemctl show -P MainPID 'kafka@*'; }
before=$(node_pid)
check "neither the installation nor the cluster waits for the class-data archive" test ! -e "$archive"
touch "$root/srv/go"
check "the class-data archive follows" wait_for 400 "the archive" test -e "$archive"
check "the cluster stays ready with the class-data archive" millctl wait kafka/my-cluster --timeout=2m
check "the class-data archive restarts no node" same "$before" "$(node_pid)"
rm -r "$root/var/lib/millrace-dist/kafka-4.1.0"
check "millctl install waits until a listed release is unpacked" eval 'millctl install kafka 4.1.0 --from "/root/my kafka.tgz" &&
        test -d "$root/var/lib/millrace-dist/kafka-4.1.0/libs"'
rm -r "$root/opt/unpacked/libs"
check "millctl install fails for a listed release without jars" refuses "listed but not ready" millctl install kafka 4.2.0 --from /opt/unpacked

# --- millctl kafka produce and consume

reads() { millctl kafka consume "${@:2}" >/dev/null; same "0 $1" "$? $(cat "$scratch/said")"; } # TEXT ARGUMENT...
json() { h1 millctl kafka consume -o json "${@:2}" | jq -c "$1"; }                              # FILTER ARGUMENT...
check "millctl creates three topics at once" millctl kafka topics create lines bytes live --set max.message.bytes=1100000
check "a topic with three partitions is created" millctl kafka topics create keyed --partitions 3
check "consume prints nothing for an empty topic" reads "" lines
check "produce sends 200000 lines and prints their count" says 200000 millctl kafka produce lines < <(seq 200000)
check "consume prints all lines in order" cmp <(seq 200000) <(h1 millctl kafka consume lines)
check "consume --from -N reads the last messages" reads $'199999\n200000' lines --from -2
check "consume --from and --max select a range" reads $'11\n12' lines --from 10 --max 2
check "consume prints nothing from an offset after the end" reads "" lines --from 999999
check "consume -b reads from the given broker" reads 1 lines --max 1 -b h1:9092
check "produce --key-separator sends messages with keys" millctl kafka produce keyed --key-separator = < <(seq -f '%g=a=b' 9)
check "consume --key-separator prints the keys from all partitions" same "$(seq -f '%g:a=b' 9)" "$(millctl kafka consume keyed --key-separator : | sort)"
check "a message is sent to one partition" millctl kafka produce keyed --partition 2 <<<chosen
check "a message is read from one partition" reads chosen keyed --partition 2 --from -1
check "produce sends empty, binary and unterminated lines" millctl kafka produce bytes < <(printf '\n\377\0\nü')
set_up "a tombstone with a header" h1 sh -c 'echo k: | kcat -P -b h1:9092 -t bytes -K : -Z -H a=b'
check "consume -o json tells empty, binary and null values apart" same '["",null] [null,"/wA="] ["ü",null] [null,null]' \
        "$(json '[.value, .valueBase64]' bytes | paste -sd ' ')"
check "consume -o json prints keys, offsets and headers" same '["k",3,[{"key":"a","value":"b"}]]' "$(json '[.key, .offset, .headers]' bytes --from -1)"
check "produce refuses a mistyped topic" refuses "there is no topic linez" millctl kafka produce linez <<<x
check "a mistyped topic is not created" lacks linez -- millctl kafka topics
check "consume refuses an unknown partition" refuses "from 0 to 2" millctl kafka consume keyed --partition 3
check "consume refuses an invalid --from" refuses "--from takes" millctl kafka consume keyed --from soon
check "produce refuses a line without the key separator" refuses "lacks the key separator" millctl kafka produce keyed --key-separator = <<<x
check "produce fails when the broker refuses a message as too large" refuses "too large" millctl kafka produce bytes < <(head -c 2000000 /dev/zero)
check "produce refuses a line longer than 16 MiB" refuses "longer than 16 MiB" millctl kafka produce bytes < <(head -c 17000000 /dev/zero)

set_up "a follower" h1 systemd-run -q --unit=follower -p StandardOutput=file:/root/followed millctl kafka consume live -f
for word in one two; do
        check "the message '$word' is sent" millctl kafka produce live <<<$word
        check "consume --follow prints '$word'" wait_for 20 "the message" grep -x $word "$root/root/followed"
done
process=/proc/$(h1 systemctl show -P MainPID follower)
check "consume has no private key in its arguments, environment or open files" lacks -E 'PRIVATE|memfd|/tmp/' -- h1 sh -c "cat $process/cmdline $process/environ; ls -l $process/fd"
check "consume leaves no consumer group" same "[]" "$(millctl kafka groups -o json)"

echo 'a pass\=word ' >"$root/root/password"
login=(-b h1:9093 --ca-file /root/ca/ca.crt --user ann --password-file /root/password)
check "millctl sets a SCRAM user's password" millctl kafka users set ann --new-password-file /root/password
check "millctl saves the cluster's CA certificate to a file" millctl secret get my-cluster-cluster-ca-cert -o /root/ca
check "the broker accepts the SCRAM user's password" wait_for 20 "the login" millctl kafka brokers "${login[@]}"
if pkg-config --atleast-version=2.6.1 rdkafka; then
        check "consume reads as a SCRAM user" reads 1 lines --max 1 "${login[@]}"
else
        check "consume says that librdkafka is too old for SCRAM" refuses "install 2.6.1 or newer" millctl kafka consume lines "${login[@]}"
fi
