/* RHEL's system-wide policies: the size of keys, and signatures of packages. */

#include <glob.h>
#include <stdlib.h>
#include <string.h>

#include "crypto/certificate.h"
#include "crypto/secret.h"
#include "ctl/verbs/check/check.h"
#include "ctl/verbs/host/login.h"
#include "sdk/alloc.h"
#include "sdk/str.h"

/* The value of the last line "KEY = VALUE", or NULL. The caller frees it. */
static char *setting(const Check *check, const char *path, const char *key) {
        _cleanup_free_ char *text = check_read(check, path);
        const char *value = NULL;

        for (char *rest = text; rest;) {
                const char *line = strsep(&rest, "\n");
                if (strcspn(line, " \t=") == strlen(key) && mr_starts_with(line, key))
                        value = line + strlen(key) + strspn(line + strlen(key), " \t=");
        }
        return value ? mr_strndup(value, strcspn(value, " \t")) : NULL;
}

static void check_key(Check *check, const char *path, int needed) {
        _cleanup_(secret_text_freep) char *pem = check_read(check, path);
        _cleanup_certificate_facts_ CertificateFacts facts = {};

        if (!pem || certificate_facts_read(pem, &facts, NULL) < 0 ||
            !mr_starts_with(facts.key_kind, "RSA ") ||
            atoi(facts.key_kind + strlen("RSA ")) >= needed)
                return;
        check_add(check, CHECK_FAIL,
                  facts.is_authority
                          ? "replace the CA's key: /usr/share/doc/millrace/manual/certificates.md"
                          : "annotate the node's Secret with strimzi.io/force-renew=true",
                  "the crypto policy wants %d bits, and %s has %s", needed, path, facts.key_kind);
}

/* Only root can read these files. check_memory() says so. */
static void check_keys(Check *check) {
        _cleanup_free_ char *needed =
                setting(check, "/etc/crypto-policies/state/CURRENT.pol", "min_rsa_size");
        _cleanup_free_ char *pattern = mr_strf("%s" CHECK_NODES "/*/*.{pem,crt}", check->root);
        _cleanup_(globfree) glob_t found = {};

        if (!needed || glob(pattern, GLOB_BRACE, NULL, &found) != 0)
                return;
        for (size_t i = 0; i < found.gl_pathc; i++)
                check_key(check, found.gl_pathv[i] + strlen(check->root), atoi(needed));
}

/* "signed", "unsigned", or NULL if rpm does not know millrace. A test root has it in a file. */
static char *signature(const Check *check) {
        static const char *const query[] = {
                "rpm",
                "-q",
                "millrace",
                "--qf",
                "%|RSAHEADER?{signed}:{%|DSAHEADER?{signed}:{unsigned}|}|",
                NULL};
        _cleanup_buf_ MrBuf text = {};

        if (*check->root)
                return check_read(check, "/run/rpm-signature");
        return login_run(&(Login){.is_here = true}, query, -1, &text, NULL) == 0
                       ? mr_buf_take(&text)
                       : NULL;
}

static void check_signature(Check *check) {
        _cleanup_free_ char *wanted = setting(check, "/etc/dnf/dnf.conf", "localpkg_gpgcheck");
        _cleanup_free_ char *state =
                wanted && mr_matches(wanted, "1|[Tt]rue|[Yy]es|[Oo]n") ? signature(check) : NULL;

        if (state)
                check_add(check, mr_streq(state, "signed") ? CHECK_OK : CHECK_WARN,
                          "for upgrades and 'millctl host add', build it with 'packaging/build "
                          "--sign KEY'",
                          "dnf wants signed packages, and millrace is %s", state);
}

void check_policies(Check *check) {
        check_keys(check);
        check_signature(check);
}
