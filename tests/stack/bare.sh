# Debian as debootstrap makes it; sourced after lib.sh.

bare_copy() { # SUITE DIRECTORY
        local base=$MILLRACE_TEST_CACHE/bare-$1
        "$MILLRACE_REPOSITORY/packaging/dependencies" bare || return
        [ -d "$base" ] || { debootstrap --variant=minbase --include=ca-certificates "$1" "$base.new" && mv "$base.new" "$base"; } || return
        cp -aT "$base" "$2" && cp /etc/resolv.conf "$2/etc/" || return
        # The authorities of a network that looks into TLS.
        cp /usr/local/share/ca-certificates/*.crt "$2/usr/local/share/ca-certificates/" 2>/dev/null || true
}
