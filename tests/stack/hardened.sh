# Hosts with dbus-broker, and with the settings of CIS and the STIG for RHEL 9 that a container can have.
# Missing are SELinux, auditd, fapolicyd, FIPS mode and the sysctls of the whole kernel.
#
# Root cannot log in. The user admin can, and needs a password for sudo.

# Root's commands have the umask of both profiles.
root_umask=077

# Installed on this machine, dbus-broker would replace its bus and that of all other hosts.
hardened_packages=$MILLRACE_TEST_CACHE/hardened-$(. /etc/os-release && echo "$VERSION_ID")
hardened_download() (
        flock 9
        [ ! -d "$hardened_packages" ] || return 0
        mkdir -p "$hardened_packages.new" && cd "$hardened_packages.new" || return
        apt-get -q download dbus-broker sudo ||
                { "$MILLRACE_REPOSITORY/packaging/dependencies" --wait apt-get -q update && apt-get -q download dbus-broker sudo; } || return
        mv "$hardened_packages.new" "$hardened_packages"
) 9>"$MILLRACE_TEST_CACHE/hardened.lock"

hardened_files() { # HOST
        local etc
        etc=$(root_of "$1")/etc
        mkdir -p "$etc"/{sudoers.d,systemd/{logind,coredump}.conf.d}
        echo "You are accessing an information system that is provided for authorized use only." >"$etc/issue"
        printf '%s\n' 'PermitRootLogin no' 'Banner /etc/issue' 'AllowUsers admin millrace-remote' 'DisableForwarding yes' \
                'X11Forwarding no' 'PermitEmptyPasswords no' 'PermitUserEnvironment no' 'HostbasedAuthentication no' \
                'IgnoreRhosts yes' 'IgnoreUserKnownHosts yes' 'GSSAPIAuthentication no' 'KerberosAuthentication no' \
                'StrictModes yes' 'Compression no' 'LogLevel VERBOSE' 'MaxAuthTries 4' 'MaxSessions 10' 'MaxStartups 10:30:60' \
                'LoginGraceTime 60' 'ClientAliveInterval 600' 'ClientAliveCountMax 1' 'RekeyLimit 1G 1h' \
                'Ciphers aes256-gcm@openssh.com,aes256-ctr,aes128-gcm@openssh.com,aes128-ctr' \
                'MACs hmac-sha2-256-etm@openssh.com,hmac-sha2-512-etm@openssh.com,hmac-sha2-256,hmac-sha2-512' \
                'KexAlgorithms ecdh-sha2-nistp256,ecdh-sha2-nistp384,ecdh-sha2-nistp521' >"$etc/ssh/sshd_config.d/00-hardened.conf"
        chmod -R go= "$etc"/ssh/sshd_config{,.d}
        printf '%s\n' 'Defaults use_pty, timestamp_timeout=0, logfile=/var/log/sudo.log, !targetpw, !rootpw, !runaspw' \
                '# admin ALL=(ALL) NOPASSWD: ALL' 'admin ALL=(ALL) ALL' >"$etc/sudoers.d/hardened"
        printf '%s\n' '* hard core 0' '* hard maxlogins 10' >"$etc/security/limits.d/hardened.conf"
        printf '%s\n' 'umask 077' 'readonly TMOUT=600' >"$etc/profile.d/hardened.sh"
        printf '%s\n' '[Login]' StopIdleSessionSec=600 >"$etc/systemd/logind.conf.d/hardened.conf"
        printf '%s\n' '[Coredump]' Storage=none ProcessSizeMax=0 >"$etc/systemd/coredump.conf.d/hardened.conf"
        sed -i -E 's/^(UMASK\s+).*/\1077/; s/^(PASS_MAX_DAYS\s+).*/\160/; s/^(PASS_MIN_DAYS\s+).*/\11/' "$etc/login.defs"
        echo INACTIVE=35 >>"$etc/default/useradd"
        echo 'session optional pam_umask.so' >>"$etc/pam.d/common-session"
        echo 'auth required pam_wheel.so use_uid' >>"$etc/pam.d/su"
        sed -i 's/ nullok//' "$etc/pam.d/common-auth"
        chmod 0 "$etc"/{,g}shadow
}

hardened_disk() { # HOST
        on "$1" sh -c "dpkg -i --force-unsafe-io --no-triggers $hardened_packages/*.deb" && hardened_files "$1" && host_sshd "$1" &&
                on "$1" sh -ec 'useradd -m -s /bin/bash admin; cp -r /root/.ssh /home/admin/; chown -R admin: /home/admin'
}

# What a boot loses.
hardened_kernel() { # HOST
        host sysctl "$1" user.max_user_namespaces=0 net.ipv4.{ip_forward=0,tcp_syncookies=1} \
                net.ipv4.icmp_{echo_ignore_broadcasts,ignore_bogus_error_responses}=1 \
                net.ipv4.conf.{all,default}.{{accept,secure,send}_redirects=0,accept_source_route=0,log_martians=1,rp_filter=1} \
                net.ipv6.conf.{all,default}.{accept_ra,accept_redirects,accept_source_route,forwarding}=0 &&
                on "$1" sh -ec 'mount --rbind /var /var
                        mount -o remount,bind,nodev,nosuid /var
                        for directory in /tmp /var/tmp /var/log /dev/shm /home; do
                                mount --bind -o nodev,nosuid,noexec $directory $directory
                        done'
}

hardened_boot() { # HOST...
        local name
        MILLRACE_OWN_USERS=yes host up "$@" || return
        for name; do hardened_disk "$name" || return; done
        host poweroff "$@" && host boot "$@" || return
        for name; do hardened_kernel "$name" || return; done
}

hosts_hardened() { # HOST...
        set_up Kafka "$MILLRACE_REPOSITORY/tests/stack/distribution" "$MILLRACE_VERSIONS"
        set_up "dbus-broker and sudo" hardened_download
        set_up "the hardened hosts" hardened_boot "$@"
}

# The rule no_shelllogin_for_systemaccounts. Each run of a profile applies it to the accounts that exist by then.
shells_remove() { # HOST
        on "$1" sh -c "awk -F: '\$3 > 0 && \$3 < 1000 && \$7 !~ /nologin|sync/ {print \$1}' /etc/passwd | xargs -rn1 usermod -s /sbin/nologin"
}
