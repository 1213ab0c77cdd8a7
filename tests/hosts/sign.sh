#!/bin/bash
# The method Sign of millrace-hostd, with real helpers of certmonger and real Vault, and the sandbox of their unit.
export MILLRACE_VERSIONS=4.3.1 MILLRACE_START=no
. "$(dirname "$0")/../stack/lib.sh"
. "$(dirname "$0")/../stack/cluster.sh"
. "$(dirname "$0")/../stack/issuers.sh"

sign() { # ISSUER [USER]: prints the answer, or the error
        h1 runuser -u "${2:-millrace}" -- busctl --json=short call org.millrace.Host1 /org/millrace/Host1 org.millrace.Host1 Sign s \
                "$(jq -cn --arg issuer "$1" --rawfile csr "$scratch/csr" '{$issuer, namespace: "default", $csr, duration_sec: 86400}')" 2>&1 |
                jq -Rr '(fromjson? | .data[0]) // .'
}
answers() { { sign "${@:2}" || :; } | contains "$1"; } # TEXT ISSUER [USER]
issues() { sign "$1" | tee /dev/stderr | jq -r .certificate | openssl verify -CAfile "$scratch/$1.crt"; } # ISSUER
observed() { h1 busctl --json=short call org.millrace.Host1 /org/millrace/Host1 org.millrace.Host1 Observe | jq -cr ".data[0] | fromjson | $1"; }

host_with_package h1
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
check "a role that Vault lacks is a refusal" answers "unknown role" vault
set_up "the role" vault_signs_with first
check "Vault issues a certificate" issues vault
check "a wrong token is named" answers "HTTP 403" stranger
check "Vault stops" h1 systemctl stop vault
check "a stopped Vault is unreachable" answers "cannot reach the CA (exit status 3): curl" vault
check "IdM's helper misses a principal" answers "principal name for signing request" nobody
check "with a principal, IdM's helper goes on to the keytab" answers "keytab" idm
check "a command that waits gives a cookie" answers '"cookie":' waits
check "a command cannot write to /etc" answers "Read-only file system" writes
check "a command cannot read the daemon's state" answers "Permission denied" reads
check "an unknown issuer is answered with the known ones" answers "which has local, vault" none
check "a daemon on another host is refused" answers "denied" local millrace-remote
check "a wrong entry says where it is" answers "hostd.yaml" typo
check "a wrong entry is no problem of the nodes" prints "[]" observed .host.problems
check "the host's name is a fact of the issuer that wants it" prints true observed '.host | .issuers.idm.common_name_host == .fqdn'
check "no unit has failed" prints_nothing h1 systemctl list-units --failed --no-legend --plain 'millrace*'
