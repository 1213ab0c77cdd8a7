#!/bin/bash
# Keys, certificates, PKCS#12 stores, SCRAM and backups pass their unit tests with OpenSSL's real FIPS provider.
# level: gate-code
. "$(dirname "$0")/../lint/tap.sh"

provider=$(tests/stack/fips 2>"$scratch/log") || { cat "$scratch/log" >&2 && exit 1; }
export OPENSSL_CONF=$provider/openssl.cnf OPENSSL_MODULES=$provider

verdict "OpenSSL refuses MD5 in FIPS mode" "$(openssl md5 /dev/null 2>/dev/null)"
for program in crypto_{issue,pkcs12,scram} ctl_verbs_backup_backup; do
        verdict "$program passes in FIPS mode" "$(errors_of "$build/tests/test_unit_$program")"
done
