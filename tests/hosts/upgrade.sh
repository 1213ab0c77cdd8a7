#!/bin/bash
# An upgrade from the last release restarts no node, and no application notices it. A plugin that was built against that release keeps
# its node running, and works again at the latest when it is rebuilt.
# level: ci
. "$(dirname "$0")/upgrade-lib.sh"

# Only the finished plugin stays, so nothing of another version can have a part in it.
plugin_build() { # FOLDER-OF-PACKAGES
        cp "$(printf '%s\n' "$1"/optional/millrace-dev_*.deb | sort -V | tail -n 1)" "$(root_of h1)/var/tmp/dev.deb" && h1 sh -ec '
                dpkg -i /var/tmp/dev.deb
                cc -shared -fPIC -o /var/tmp/heartbeat.so /usr/share/millrace-sdk/heartbeat.c $(pkg-config --cflags --libs millrace)
                install -m 0644 /var/tmp/heartbeat.so "$(pkg-config --variable=plugindir millrace)"
                dpkg -P millrace-dev
                systemctl restart millraced'
}
beats() { # TOPIC
        echo "{apiVersion: example.com/v1, kind: Heartbeat, metadata: {name: pulse},
                spec: {version: 4.3.1, bootstrapServers: 'h1:9092', topic: $1}}" | ctl apply -f - &&
                ctl wait heartbeat/pulse --timeout 10m && wait_for 120 "messages" prints 3 count_of '' h1 timeout 20 kcat -C -q -c 3 -b h1:9092 -t "$1"
}
abi_of() { grep '^#define MR_PLUGIN_ABI_MAJOR' "$1/daemon/sdk/plugin.h"; } # SOURCES

upgrade() {
        plugin_build "$earlier/build/packages" && beats before || return
        beating=$(processes | grep ^pulse-)
        upgrade_host
}
upgraded() {
        if [ "$(abi_of "$earlier")" != "$(abi_of "$MILLRACE_REPOSITORY")" ]; then
                check "the earlier plugin is refused, with the advice to rebuild it" says "; rebuild it" daemon_log
                check "the log names the resource that lacks its plugin" says "No plugin for Heartbeat/default/pulse" daemon_log
                check "the plugin is rebuilt against this version" plugin_build "$MILLRACE_BUILD/packages"
        fi
        check "the plugin takes its resource up again" ctl wait heartbeat/pulse --timeout 5m
        check "the plugin's producer has not been restarted" still_run "$beating"
        check "the plugin carries out a change" beats after
        check "the plugin's resource is deleted" ctl delete heartbeat pulse
}

upgrade_from
