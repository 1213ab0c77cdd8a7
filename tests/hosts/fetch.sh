#!/bin/bash
# The fetcher as a unit on a real host: tarballs from paths and URLs, good and bad, and the class-data archive.
# level: gate-code
. "$(dirname "$0")/../worlds/one-host.sh"

base=/var/lib/millrace-dist

# A release as it is published: everything beneath one directory.
archive_make() {
        mkdir -p "$root/srv/www"
        tar -C "$MILLRACE_TEST_CACHE/dist" --transform 's,^kafka-4.3.1,kafka_2.13-4.3.1,' \
                -cf - kafka-4.3.1 | gzip -1 >"$root/srv/www/kafka.tgz"
        sum=$(sha512sum "$root/srv/www/kafka.tgz" | cut -d' ' -f1)
        head -c 1000000 "$root/srv/www/kafka.tgz" >"$root/srv/www/half.tgz"
        half=$(sha512sum "$root/srv/www/half.tgz" | cut -d' ' -f1)
        h1 systemd-run -q --unit=www python3 -m http.server -d /srv/www --bind 127.0.0.1 8000
        h1 openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 1 -subj /CN=localhost \
                -addext subjectAltName=DNS:localhost -keyout /srv/www.key -out /srv/www.crt 2>/dev/null
        tls_server >"$root/srv/www.py"
        h1 systemd-run -q --unit=www-tls python3 /srv/www.py
}
tls_server() {
        cat <<-'P'
		import functools, http.server, ssl
		handler = functools.partial(http.server.SimpleHTTPRequestHandler, directory="/srv/www")
		server = http.server.ThreadingHTTPServer(("127.0.0.1", 8443), handler)
		context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
		context.load_cert_chain("/srv/www.crt", "/srv/www.key")
		server.socket = context.wrap_socket(server.socket, server_side=True)
		server.serve_forever()
	P
}

config() { # LINES of one distribution: kafka of some version
        mkdir -p "$root/etc/millrace"
        printf 'distributions:\n' >"$root/etc/millrace/hostd.yaml"
        printf -- '- {software: kafka, version: %s}\n' "$@" >>"$root/etc/millrace/hostd.yaml"
}

fetches() { h1 systemctl start "millrace-fetch@kafka-$1"; } # VERSION
state() { h1 jq -r ".state + \": \" + .message" "$base/kafka-$1.state.json"; }

unit_fails() { # VERSION TEXT
        refuses "Job for" fetches "$1" && wait_for 5 "the journal" says "$2" h1 journalctl -u "millrace-fetch@kafka-$1" --no-pager -o cat
}
fetch_fails() { # VERSION TEXT: fails, says why, leaves nothing
        unit_fails "$@" || return 1
        state "$1" | contains "failed: " || return 1
        state "$1" | contains "$2" || return 1
        prints_nothing h1 find "$base" -mindepth 1 -name "*$1*" ! -name '*.state.json'
}

is_mapped() { # LIBS ARCHIVE CLASS: the class comes from the archive
        h1 runuser -u kafka -- java "-XX:SharedArchiveFile=$2" -Xshare:auto -Xlog:class+load -cp "$1/*" kafka.Kafka \
                >"$scratch/classes" 2>&1
        grep " $3 source:" "$scratch/classes" | contains "shared objects file"
}

cannot_be_changed_by() { # USER
        refuses "Permission denied" h1 runuser -u "$1" -- touch "$base/x" && refuses "Permission denied" h1 runuser -u "$1" -- touch "$base/kafka-4.3.1/libs/x.jar"
}

MILLRACE_START=no MILLRACE_CLASSES=no world_up
root=$(root_of h1)
archive_make

config "1.0.0, archive: 'http://127.0.0.1:8000/kafka.tgz', sha512: $half"
check "a wrong checksum is refused with both sums" fetch_fails 1.0.0 "its SHA-512 is $sum, and /etc/millrace/hostd.yaml says $half"
config "1.1.0, archive: 'http://127.0.0.1:8000/half.tgz', sha512: $half"
check "a truncated tarball is refused" fetch_fails 1.1.0 "the archive is damaged or not a tarball"
config "1.2.0, archive: 'http://127.0.0.1:8000/none.tgz', sha512: $half"
check "a download that gets HTTP 404 fails, and names the URL" fetch_fails 1.2.0 "http://127.0.0.1:8000/none.tgz: HTTP 404"
config "1.3.0, archive: 'http://127.0.0.1:1/kafka.tgz', sha512: $half"
check "a download from an unreachable server fails, and names the URL" fetch_fails 1.3.0 "http://127.0.0.1:1/kafka.tgz: "
config "1.4.0, archive: /srv/none.tgz"
check "a fetch of a missing archive fails, and names the file" fetch_fails 1.4.0 "cannot open the archive /srv/none.tgz; put it there, world-readable, or check 'archive' in /etc/millrace/hostd.yaml: No such file"
config "1.5.0, directory: /srv/www"
check "a fetch from a directory without libs/ fails, and names the directory" fetch_fails 1.5.0 "/srv/www holds no libs/"
config "1.6.0, archive: 'http://127.0.0.1:8000/kafka.tgz'"
check "a URL without a checksum is refused" unit_fails 1.6.0 "needs its SHA-512"
config "1.5.0, directory: /srv/www"
check "a release that hostd.yaml does not list is refused" unit_fails 9.9.9 "is not listed"
config "1.8.0, archive: 'https://localhost:8443/kafka.tgz', sha512: $sum"
check "a server with an untrusted certificate is refused" fetch_fails 1.8.0 "certificate"

h1 mount -t tmpfs -o size=30m,mode=755 none "$base"
h1 chown millrace-fetch:millrace-fetch "$base"
config "1.7.0, archive: /srv/www/kafka.tgz"
check "a fetch onto a full disk fails, and says to make room" fetch_fails 1.7.0 "make room in"
h1 umount "$base"

h1 sh -c 'cp /srv/www.crt /usr/local/share/ca-certificates/ && update-ca-certificates' >/dev/null 2>&1
config "4.3.1, archive: 'https://localhost:8443/kafka.tgz', sha512: $sum"
check "a release is fetched over TLS, checked and unpacked" fetches 4.3.1
check "the fetched release has the state ready" same "ready: " "$(state 4.3.1)"
check "the fetched release has Kafka's jar" h1 test -e "$base/kafka-4.3.1/libs/kafka_2.13-4.3.1.jar"
check "the fetched release belongs to user millrace-fetch" same millrace-fetch "$(h1 stat -c %U "$base/kafka-4.3.1/libs")"
check "user kafka cannot change the fetched release" cannot_be_changed_by kafka
check "a fetch leaves no temporary file behind" prints_nothing h1 find "$base" -maxdepth 1 -name '.*' ! -path "$base"
check "java loads classes from the fetched release's class-data archive" is_mapped "$base/kafka-4.3.1/libs" "$base/archives/kafka-4.3.1.jsa" kafka.Kafka
h1 systemctl stop www www-tls
made() { h1 stat -c '%i %y' "$base/archives/kafka-4.3.1.jsa" "$base/kafka-4.3.1/libs"; }
before=$(made)
check "a second fetch of a release needs no server" fetches 4.3.1
check "a second fetch rewrites neither libs/ nor the class-data archive" same "$before" "$(made)"
