#!/bin/bash
# Links the SELinux module into a small policy, and queries the result. That policy has the types of RHEL's targeted policy, and
# like it has no rule for what is asked here.
# level: short
. "$(dirname "$0")/../lint/tap.sh"

link_into() { # NAME TYPE...
        local base=$scratch/$1
        {
                echo "class lnk_file class unix_stream_socket class service class sock_file sid kernel"
                echo "class lnk_file { getattr read } class unix_stream_socket { connectto } class service { start status }"
                echo "class sock_file { mounton }"
                echo "sensitivity s0; dominance { s0 } category c0; level s0:c0; mlsconstrain lnk_file getattr (l1 eq l2);"
                printf 'attribute %s;\n' file_type non_auth_file_type non_security_file_type mountpoint
                printf 'type %s;\n' "${@:2}"
                echo "allow init_t file_type:lnk_file getattr; role system_r; role system_r types init_t;"
                echo "user system_u roles system_r level s0 range s0; sid kernel system_u:system_r:init_t:s0"
        } >"$base.te"
        checkmodule -M -o "$base.mod" "$base.te" && semodule_package -o "$base.pp" -m "$base.mod" &&
                semodule_link -o "$base.linked" "$base.pp" "$build/packaging/millrace.pp" && semodule_expand "$base.linked" "$base"
}

untyped_directories() {
        local path
        for path in $(awk '$1 == "d" {print $2}' units/millrace.tmpfiles); do
                awk -v path="$path" 'path ~ "^" $1 "$" {type = $2} END {if (type !~ /:millrace_[a-z]*_t:/) print path}' packaging/selinux/millrace.fc
        done
}

verdict "each directory of the package has an SELinux type" "$(untyped_directories)"
verdict "the SELinux module links into a policy with RHEL's types" "$(errors_of link_into rhel init_t sysadm_t unconfined_service_t system_dbusd_t {init_,}var_run_t)"
verdict "the SELinux module links into a policy without RHEL's types" "$(errors_of link_into other init_t)"
verdict "the bus may start a unit of Debian's type" "$(errors_of link_into debian init_t system_dbusd_t systemd_unit_t
        sesearch -A -c service "$scratch/debian" | diff - <(echo "allow system_dbusd_t systemd_unit_t:service { start status };"))"
verdict "systemd may follow a symlink of each of millrace's SELinux types" "$(diff <(grep -o 'millrace_[a-z]*_t' packaging/selinux/millrace.fc | sort -u) \
        <(sesearch -A -s init_t -c lnk_file -p read "$scratch/rhel" | grep -o 'millrace_[a-z]*_t' | sort))"
verdict "systemd may mount over the sockets that the signer's unit hides" "$(for type in {init_,}var_run_t; do
        sesearch -A -s init_t -t "$type" -c sock_file -p mounton "$scratch/rhel" | grep -q . || echo "not over $type"
done)"
verdict "only a boolean lets sysadm_t connect to the daemon" "$(sesearch -A -c unix_stream_socket "$scratch/rhel" |
        diff - <(echo "allow sysadm_t unconfined_service_t:unix_stream_socket connectto; [ millrace_sysadm_connect ]:True"))"
verdict "the boolean millrace_sysadm_connect is off by default" "$(seinfo -x -b millrace_sysadm_connect "$scratch/rhel" | grep -q 'connect false' || echo "it is not")"
