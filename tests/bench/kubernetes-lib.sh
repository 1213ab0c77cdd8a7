# What the figures with an API server share; sourced after worlds/api-server.sh and lib.sh.
daemon_state=:memory:

# The daemon has a certificate of its own, so the audit log tells its requests from others.
bare_server() {
        "$kube/kube" up "$MILLRACE_STACK" || die "the API server does not start"
        eval "$("$kube/kube" env "$MILLRACE_STACK")"
        "$kube/kube" certificate "$MILLRACE_STACK" daemon /O=system:masters/CN=daemon
}

fresh_server() {
        bare_server
        crds_install >/dev/null || die "the kinds are not known"
}

# Seconds, also of threads that have ended. /proc counts those only in clock ticks, which are too coarse.
cpu() { python3 -c 'import sys, time; print(f"{time.clock_gettime(~int(sys.argv[1]) << 3 | 2):.3f}")' "$(daemon_pid)"; }
resident() { awk '/^VmRSS/ {printf "%.2f", $2 / 1024}' "/proc/$(daemon_pid)/status"; } # MiB
anonymous() { awk '/^RssAnon/ {printf "%.2f", $2 / 1024}' "/proc/$(daemon_pid)/status"; } # MiB
