#!/bin/bash
# The method Sign of millrace-hostd, with real helpers of certmonger and real Vault, and the sandbox of their unit.
# level: gate-code
export MILLRACE_START=no
. "$(dirname "$0")/../worlds/one-host.sh"
. "$(dirname "$0")/../stack/issuers.sh"

sign() { # ISSUER [USER]: prints the answer, or the error
        h1 runuser -u "${2:-millrace}" -- busctl --json=short call org.millrace.Host1 /org/millrace/Host1 org.millrace.Host1 Sign s \
                "$(jq -cn --arg issuer "$1" --rawfile csr "$scratch/csr" '{$issuer, namespace: "default", $csr, duration_sec: 86400}')" 2>&1 |
                jq -Rr '(fromjson? | .data[0]) // .'
}
answers() { { sign "${@:2}" || :; } | contains "$1"; } # TEXT ISSUER [USER]
issues() { sign "$1" | tee /dev/stderr | jq -r .certificate | openssl verify -CAfile "$scratch/$1.crt"; } # ISSUER
observed() { h1 busctl --json=short call org.millrace.Host1 /org/millrace/Host1 org.millrace.Host1 Observe | jq -cr ".data[0] | fromjson | $1"; }

world_up
openssl req -new -newkey rsa:2048 -nodes -keyout /dev/null -out "$scratch/csr" -subj /CN=h1 -addext subjectAltName=DNS:h1 2>/dev/null
set_up certmonger certmonger_unpack
set_up Vault vault_up
set_up "the CAs" eval 'local_ca /var/lib/certmonger/local >"$scratch/local.crt" && vault_ca first >"$scratch/vault.crt"'
h1 sh -c 'echo wrong >/etc/millrace/wrong-token'
cat >>"$(root_of h1)/etc/millrace/hostd.yaml" <<END
issuers:
- {name: local, command: [$local_submit]}
- {name: vault, command: [$vault_submit, '$vault_url/pki/sign/kafka', /etc/millrace/vault-token]}
- {name: stranger, command: [$vault_submit, '$vault_url/pki/sign/kafka', /etc/millrace/wrong-token]}
- {name: idm, command: [/usr/lib/certmonger/ipa-submit, -h, localhost], principal: kafka/\$CN, common_name: host}
- {name: nobody, command: [/usr/lib/certmonger/ipa-submit, -h, localhost]}
- {name: waits, command: [/bin/sh, -c, 'echo 30; echo 7; exit 5']}
- {name: writes, command: [/bin/sh, -c, 'touch /etc/written 2>&1; exit 2']}
- {name: reads, command: [/bin/sh, -c, 'ls /var/lib/millrace 2>&1; exit 2']}
- {name: typo, comand: [/bin/true]}
END

check "certmonger's local signer issues a certificate" issues local
check "Sign reports a role that Vault lacks" answers "unknown role" vault
set_up "Vault's role" vault_signs_with first
check "Vault issues a certificate" issues vault
check "Sign reports HTTP 403 for a wrong Vault token" answers "HTTP 403" stranger
check "Vault stops" h1 systemctl stop vault
check "Sign reports a stopped Vault as unreachable" answers "cannot reach the CA (exit status 3): curl" vault
check "Sign reports that IdM's helper lacks a principal" answers "principal name for signing request" nobody
check "with a principal, IdM's helper goes on to the keytab" answers "keytab" idm
check "Sign returns a cookie when the issuer's command asks to wait" answers '"cookie":' waits
check "an issuer's command cannot write to /etc" answers "Read-only file system" writes
check "an issuer's command cannot read the daemon's state" answers "Permission denied" reads
check "Sign lists the known issuers when asked for an unknown one" answers "which has local, vault" none
check "Sign is denied to a daemon on another host" answers "denied" local millrace-remote
check "Sign names hostd.yaml for an issuer with an invalid entry" answers "hostd.yaml" typo
check "an invalid issuer entry is not listed among the host's problems" prints "[]" observed .host.problems
check "Observe reports the host's FQDN for an issuer with common_name: host" prints true observed '.host | .issuers.idm.common_name_host == .fqdn'
check "no millrace unit has failed after the Sign calls" prints_nothing h1 systemctl list-units --failed --no-legend --plain 'millrace*'
