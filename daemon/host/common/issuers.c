#include "issuers.h"

#include <string.h>

#include "batch.h"
#include "schema/restricts.h"
#include "sdk/issuer-profile.h"
#include "sdk/issuer.h"
#include "sdk/str.h"

#define NAMESPACE_PATTERN "^[a-z0-9][a-z0-9-]{0,62}$"
#define NAMESPACE_FORM "the name of a namespace"
#define IN_CONFIG " in " HOST_CONFIG_PATH " on the daemon's host"

const MrField host_issuer_fields[] = {
        MR_STRING("name", HostIssuer, name, .pattern = "^[a-z0-9][a-z0-9.-]{0,252}$",
                  .form = "lower-case letters, digits, '.' and '-'", .flags = MR_REQUIRED,
                  .doc = "What a resource writes as issuerRef.name."),
        MR_STRINGS("command", HostIssuer, command, .flags = MR_REQUIRED,
                   .doc = "A program that follows certmonger's protocol, and its arguments."),
        MR_STRING("profile", HostIssuer, profile, .pattern = "^[ -~]{1,255}$",
                  .form = "up to 255 ASCII characters", .doc = "The CA's profile or template."),
        MR_STRING("principal", HostIssuer, principal, .pattern = "^[!-~]{1,255}$",
                  .form = "a Kerberos principal such as kafka/" HOST_ISSUER_CN,
                  .doc = "Whom the certificate is for. " HOST_ISSUER_CN " is its common name."),
        MR_STRING("common_name", HostIssuer, common_name, .pattern = "^host$", .form = "'host'",
                  .doc = "With 'host', nodes and the daemon ask for the name of their host."),
        MR_STRINGS("namespaces", HostIssuer, namespaces, .pattern = NAMESPACE_PATTERN,
                   .form = NAMESPACE_FORM, .flags = MR_RESTRICTS,
                   .doc = "Those that may use it. Without them, all."),
        MR_STRINGS("names", HostIssuer, names, .pattern = "^[A-Za-z0-9*._:-]{1,253}$",
                   .form = "a name or an address, in which '*' stands for any text without a dot",
                   .min = 1, .flags = MR_RESTRICTS,
                   .doc = "The names and addresses that may be requested. Without them, all."),
        /* RuntimeMaxSec= of millrace-sign@.service is above the maximum. */
        MR_INT("timeout_sec", HostIssuer, timeout_sec, .fallback = "60", .min = 1, .max = 300,
               .unit = "s", .doc = "How long the command may run."),
        {},
};

int host_issuer_rule(const void *object, MrError *err) {
        const HostIssuer *issuer = object;

        if (issuer->command.n == 0 || issuer->command.items[0][0] != '/')
                return mr_fail(err, MR_INVALID, "command",
                               "it must begin with the absolute path of a program");
        if (issuer->namespaces.items && issuer->namespaces.n == 0)
                return mr_fail(err, MR_INVALID, "namespaces",
                               "the list is empty; name a namespace, or remove it to allow all");
        return 0;
}

static const HostIssuer *issuer_named(const HostConfig *config, const char *name) {
        const HostIssuer *issuers = config->issuers.items;

        for (size_t i = 0; i < config->issuers.n; i++)
                if (mr_streq(issuers[i].name, name))
                        return &issuers[i];
        return NULL;
}

int host_issuers_check_unique(const HostConfig *config, MrError *err) {
        const HostIssuer *issuers = config->issuers.items;

        for (size_t i = 0; i < config->issuers.n; i++)
                if (issuer_named(config, issuers[i].name) != &issuers[i]) {
                        int r = mr_fail(err, MR_INVALID, NULL,
                                        "%s is listed twice; keep one of them", issuers[i].name);
                        return mr_error_within(err, r, HOST_ISSUERS "[%zu]", i);
                }
        return 0;
}

void host_issuers_observe(const HostConfig *config, MrTree *facts) {
        const HostIssuer *issuers = config->issuers.items;

        for (size_t i = 0; i < config->issuers.n; i++) {
                MrTree *entry =
                        mr_tree_need_map(mr_tree_need_map(facts, MR_ISSUERS_FACT), issuers[i].name);
                if (issuers[i].common_name)
                        mr_tree_set_string(entry, MR_ISSUER_HOST,
                                           mr_tree_get_string(facts, "fqdn"));
                mr_tree_set_string(entry, MR_ISSUER_PROFILE, issuers[i].profile);
                for (size_t k = 0; k < issuers[i].namespaces.n; k++)
                        mr_tree_append(mr_tree_need_list(entry, MR_ISSUER_NAMESPACES),
                                       mr_tree_new_string(issuers[i].namespaces.items[k]));
        }
}

static bool is_of_issuer(const MrTree *problem) {
        return mr_streq(mr_tree_get_string(problem, "entry"), HOST_ISSUERS);
}

MrTree *host_problems_of_nodes(const HostConfig *config) {
        MrTree *problems = mr_tree_new_list();

        for (size_t i = 0; i < mr_tree_size(config->problems); i++)
                if (!is_of_issuer(mr_tree_at(config->problems, i)))
                        mr_tree_append(problems, mr_tree_copy(mr_tree_at(config->problems, i)));
        return problems;
}

/* --- requests */

static const MrField request_fields[] = {
        MR_STRING("issuer", HostSignRequest, name, .flags = MR_REQUIRED, .doc = "Its name."),
        MR_STRING("namespace", HostSignRequest, ns, .pattern = NAMESPACE_PATTERN,
                  .form = NAMESPACE_FORM, .flags = MR_REQUIRED, .doc = "Of the resource."),
        MR_STRING("csr", HostSignRequest, csr, .flags = MR_REQUIRED, .doc = "PKCS#10 as PEM."),
        MR_STRING("cookie", HostSignRequest, cookie, .doc = "Of the last answer."),
        MR_INT("duration_sec", HostSignRequest, duration_sec, .min = 0, .max = (int64_t) 1 << 40,
               .fallback = "0", .doc = "The lifetime that the resource asks for."),
        {},
};

static int fail_unknown(const HostConfig *config, const char *name, MrError *err) {
        const HostIssuer *issuers = config->issuers.items;
        _cleanup_buf_ MrBuf quoted = {}, names = {};

        mr_text_quote(name, &quoted);
        for (size_t i = 0; i < config->issuers.n; i++)
                mr_buf_printf(&names, "%s%s", i > 0 ? ", " : "", issuers[i].name);
        return mr_fail(err, MR_INVALID, NULL,
                       "there is no issuer %s; add it under '" HOST_ISSUERS "'" IN_CONFIG
                       ", which has %s",
                       quoted.data, names.data ?: "none");
}

static int issuer_find(const HostConfig *config, HostSignRequest *request, MrError *err) {
        MR_TREE_EACH (problem, config->problems)
                if (is_of_issuer(problem) &&
                    mr_streq(mr_tree_get_string(problem, "name"), request->name))
                        return mr_fail(err, MR_INVALID, NULL, "%s",
                                       mr_tree_get_string(problem, "message"));
        const HostIssuer *issuer = issuer_named(config, request->name);
        if (!issuer)
                return fail_unknown(config, request->name, err);
        if (issuer->namespaces.n > 0 && !mr_strings_has(&issuer->namespaces, request->ns))
                return mr_fail(err, MR_INVALID, NULL,
                               "namespace %s may not use the issuer %s; add it to its "
                               "'namespaces'" IN_CONFIG,
                               request->ns, issuer->name);
        request->issuer = issuer;
        return 0;
}

int host_sign_request_read(const HostConfig *config, const char *text, MrArena *arena,
                           HostSignRequest *ret, MrError *err) {
        _cleanup_(mr_tree_freep) MrTree *tree = NULL;

        *ret = (HostSignRequest){};
        if (strlen(text) > HOST_SIGN_REQUEST_MAX)
                return mr_fail(err, MR_INVALID, NULL,
                               "the request is larger than 64 KiB; ask for fewer names");
        int r = host_config_check(config, err);
        if (r >= 0)
                r = mr_json_read(text, strlen(text), NULL, &tree, err);
        if (r >= 0)
                r = host_table_decode(request_fields, tree, arena, ret, err);
        return r < 0 ? r : issuer_find(config, ret, err);
}
