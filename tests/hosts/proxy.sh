#!/bin/bash
# The control host h1 is behind a proxy, and the other hosts have no way out. All get Kafka, here small archives with its layout.
# h1 and h3 have the newest OpenSSH.
# level: gate-hosts
export MILLRACE_CLASSES=no
. "$(dirname "$0")/../worlds/three-hosts.sh"
. "$(dirname "$0")/../stack/proxy.sh"

path_of() { echo "dist/kafka/$1/kafka_2.13-$1.tgz"; } # VERSION
publish() { # VERSION
        local file=$www/$(path_of "$1")
        install -D /dev/null "$scratch/$1/libs/kafka-clients-$1.jar" && mkdir -p "${file%/*}" &&
                tar -C "$scratch" -czf "$file" "$1" && sha512sum <"$file" >"$file.sha512"
}
list() { # HOST VERSION: as an administrator would
        echo "- {software: kafka, version: $2, archive: 'https://archive.apache.org/$(path_of "$2")'," \
                "sha512: $(cut -c1-128 "$www/$(path_of "$2").sha512")}" >>"$(root_of "$1")/etc/millrace/hostd.yaml"
}
has() { on "$1" ls "/var/lib/millrace-dist/kafka-$2/libs/kafka-clients-$2.jar"; } # HOST VERSION
# hostd starts this unit when a node needs the release.
fetches() { on "$1" systemctl start "millrace-fetch@kafka-$2" && has "$@"; } # HOST VERSION
cached=/var/cache/millrace/kafka

hosts_fresh h1 h2 h3 gate
set_up "the proxy" proxy_start h1 h2
for version in 4.0.{0..7}; do set_up "an archive" publish "$version"; done
for name in h1 h3; do set_up OpenSSH host_newest_openssh "$name"; done
note "$(h1 ssh -V 2>&1)"

check "a failed download says how to use a proxy" refuses https_proxy ctl install 4.0.0
through() { h1 env "https_proxy=$1" millctl install 4.0.0; } # PROXY
check "a missing password is named as the proxy's refusal" refuses "proxy refused with HTTP 407" through http://gate:3128
check "a wrong password is named as the proxy's refusal" refuses "proxy refused with HTTP 40" through http://office:barley@gate:3128
check "a proxy that does not answer is named" refuses "https_proxy (percent-encode" through http://office:barley@gate:3129
check "neither error has the password or advises sudo" lacks -e barley -e sudo -- eval 'for port in 3128 3129; do ! through "http://office:barley@gate:$port" 2>&1; done'
check "an unknown version is not blamed on the proxy" refuses "HTTP 404; check the version" proxied h1 millctl install 4.0.9
must "the control host downloads through the proxy" proxied h1 millctl install 4.0.0
must "a host without a way out is added" ctl host add root@h2
check "the added host gets the release" fetches h2 4.0.0
check "a second host add sends no archive" lacks sending -- ctl host add root@h2

check "a later release reaches all hosts" eval 'proxied h1 millctl install 4.0.1 --all-hosts && has h2 4.0.1'
check "the release was downloaded once" prints 1 downloads_of 4.0.1.tgz
check "no host stores the proxy's password" lacks sesame -- cat "$(root_of h1)/etc/millrace/hostd.yaml" "$(root_of h2)/etc/millrace/hostd.yaml"

list h1 4.0.2 && list h2 4.0.2
on h2 cp "$cached"-4.0.{1,2}.tgz
check "a cached archive with another sum is not unpacked" refuses "Job for" fetches h2 4.0.2
check "that host says how to get the release" says --all-hosts on h2 cat /var/lib/millrace-dist/kafka-4.0.2.state.json
check "that advice helps, for a release that was only listed" eval 'proxied h1 millctl install 4.0.2 --all-hosts && has h1 4.0.2 && has h2 4.0.2'

h1 rm -f "$cached-4.0.0.tgz"
check "an installed release needs neither its archive nor the proxy" says "installed in" ctl install 4.0.0
check "a repeated installation fills the cache again" eval 'proxied h1 millctl install 4.0.0 && h1 ls "$cached-4.0.0.tgz"'

tar -C "$scratch" -cf "$(root_of h2)/root/own.tar" 4.0.3
must "a host installs an archive of its own" on h2 millctl install 4.0.3 --from /root/own.tar
check "that host keeps its archive" eval 'proxied h1 millctl install 4.0.3 --all-hosts && on h2 cmp /root/own.tar "$cached-4.0.3.tgz"'

list h2 4.0.4
printf '%s\n' '[Service]' EnvironmentFile=/etc/proxy | install -D -m 0644 /dev/stdin "$(root_of h2)/etc/systemd/system/millrace-fetch@.service.d/override.conf"
install -m 0600 /dev/stdin "$(root_of h2)/etc/proxy" <<<"https_proxy=$proxy"
check "the fetcher's unit takes a proxy as the manual says" eval 'on h2 systemctl daemon-reload && fetches h2 4.0.4'

h1 truncate -s 99 "$cached-4.0.1.tgz" && on h2 rm "$cached-4.0.1.tgz"
check "--all-hosts warns of a damaged download" says "run 'millctl install kafka 4.0.1 --all-hosts'" ctl install 4.0.1 --all-hosts
check "that command repairs it" says "sending $cached-4.0.1" proxied h1 millctl install kafka 4.0.1 --all-hosts

for version in 4.0.{0..7}; do cp "$www/$(path_of "$version")" "$(root_of h1)/root/$version.tgz"; done
cp "$www/$(path_of 4.0.6).sha512" "$(root_of h1)/root/4.0.6.tgz.sha512"
host crash gate
must "without any way out, the control host installs a file" ctl install 4.0.5 --from /root/4.0.5.tgz
for version in 4.0.6 4.0.7; do # with a sum, and without
        must "$version is installed from a file" ctl install "$version" --from "/root/$version.tgz"
        check "--all-hosts sends $version without --from" eval 'ctl install "$version" --all-hosts && has h2 "$version"'
done

h1 rm "$cached"-4.0.{2,7}.tgz
h1 sh -c 'head -c 99 /root/4.0.7.tgz >/root/cut.tgz'
check "another file does not stand in for a download" refuses "not what was expected" ctl install 4.0.2 --from /root/4.0.1.tgz
check "without a sum, another version is refused" refuses "no jar of kafka 4.0.7" ctl install 4.0.7 --from /root/4.0.1.tgz
check "without a sum, a truncated file is refused" refuses "was not installed" ctl install 4.0.7 --from /root/cut.tgz
check "no refused file is cached" lacks '4\.0\.[27]' -- h1 ls -a "${cached%/*}"

h1 cp /root/cut.tgz "$cached-4.0.7.tgz" && h1 truncate -s 99 "$cached"-4.0.{1,6}.tgz
check "a host with the newest OpenSSH is added" eval 'ctl host add root@h3 >"$scratch/added" && host_is_ready h1 h3'
check "host add warns of a missing archive" grep "4.0.2.tgz is missing" "$scratch/added"
check "host add says how to repair a file's copy" grep "is damaged.*install kafka 4.0.6 --all-hosts --from FILE" "$scratch/added"
check "host add sends no damaged archive" lacks '4\.0\.[167]' -- on h3 ls "${cached%/*}"
for version in 4.0.{1,2,6,7}; do
        check "the original file repairs $version" eval 'ctl install kafka "$version" --all-hosts --from "/root/$version.tgz" &&
                h1 cmp "/root/$version.tgz" "$cached-$version.tgz" && has h3 "$version"'
done
check "that host gets the file and the downloads" eval 'fetches h3 4.0.5 && fetches h3 4.0.0'

printf '%s\n' 'Port 2200' 'PermitRootLogin no' >"$(root_of h1)/etc/ssh/sshd_config.d/10-own.conf"
h1 rm -rf /etc/sudoers /etc/sudoers.d
check "the newest sshd's port is found" says port=2200 h1 /usr/libexec/millrace/millrace-enrol facts
check "millctl check finds that the newest sshd refuses root" says "sshd refuses root" findings_on h1
