/* The system of a cluster that millrace does not run. Its settings are the standalone section of
 * millraced.yaml, which config/standalone.c has checked. */

#include <string.h>

#include "crypto/certificate.h"
#include "private.h"

static const char *setting(const MrTree *standalone, const char *key, const char *otherwise) {
        const char *value = mr_tree_get_string(standalone, key);

        return value ? value : otherwise;
}

const char *standalone_namespace(const MrTree *standalone) {
        return setting(standalone, "namespace", "default");
}

/* --- whom it serves. It has no rules, so a team must not reach it with a wrong label. */

static const MrSharingOps *sharing_of(const Tenants *tenants, const MrKind *kind) {
        const MrOperandOps *operand = registry_operand_of(tenants->args->registry, kind);

        return operand && operand->tenants == tenants->standalone->ops ? operand->sharing : NULL;
}

void standalone_follow_teams(Tenants *tenants) {
        const bool before = tenants->has_teams;

        if (!tenants->standalone || tenants->knows_teams)
                return;
        tenants->knows_teams = true;
        tenants->has_teams = false;
        TRACKED_EACH (tracked, cache_resources(tenants->cache)) {
                const MrSharingOps *sharing =
                        tracked->document ? sharing_of(tenants, tracked->kind) : NULL;
                tenants->has_teams |= sharing && sharing->has_teams(&tracked->document->resource);
        }
        if (tenants->has_teams == before)
                return;
        TRACKED_EACH (tracked, cache_tenants(tenants->cache))
                if (!tracked->tenant->system || !tracked->tenant->system->cluster)
                        workqueue_add(tracked, 0, "a cluster got or lost its teams");
        workqueue_wake(tenants->queue);
}

bool standalone_limits(Tenants *tenants, const char *ns) {
        const MrTree *settings = tenants->args->standalone;

        standalone_follow_teams(tenants);
        return tenants->has_teams && !mr_streq(mr_tree_get_string(settings, "namespace"), ns) &&
               !mr_tree_has_string(mr_tree_get(settings, "namespaces"), ns);
}

static bool selects(const Tenants *tenants, const MrResource *tenant) {
        return tenants->standalone &&
               registry_operand_of(tenants->args->registry, tenant->kind)->tenants ==
                       tenants->standalone->ops &&
               mr_labels_match(mr_tree_get(tenants->args->standalone, "labels"), tenant->tree);
}

System *standalone_of(Tenants *tenants, const MrResource *tenant) {
        return selects(tenants, tenant) && (!standalone_limits(tenants, tenant->ns) ||
                                            sharing_of(tenants, tenant->kind)->was_served(tenant))
                       ? tenants->standalone
                       : NULL;
}

char *standalone_why_limited(Tenants *tenants, const MrResource *tenant) {
        if (!selects(tenants, tenant) || !standalone_limits(tenants, tenant->ns))
                return NULL;
        return mr_strf("it names no %s that accepts it, and the standalone cluster takes nothing "
                       "new from the namespace %s while this daemon has teams; correct the label "
                       "%s, or add the namespace to standalone.namespaces in millraced.yaml",
                       tenant->kind->about_kind, tenant->ns, tenant->kind->about_label);
}

/* --- how it is reached */

/* "a:9092,[::1]:9092" */
static void add_addresses(const char *servers, MrTree *access) {
        _cleanup_free_ char *copy = mr_strdup(servers);
        char *rest = NULL;

        for (char *host = strtok_r(copy, ", ", &rest); host; host = strtok_r(NULL, ", ", &rest)) {
                MrTree *address =
                        mr_tree_append(mr_tree_need_list(access, "addresses"), mr_tree_new_map());
                const char *colon = strrchr(host, ':');
                size_t bracket = *host == '[';
                mr_tree_set(address, "host",
                            mr_tree_new_string_n(host + bracket,
                                                 (size_t) (colon - host) - 2 * bracket));
                mr_tree_set_int(address, "port", strtol(colon + 1, NULL, 10));
        }
}

/* Does nothing when the setting `which` names no Secret. */
static int add_secret(Tenants *tenants, const char *which, const char *key, const char *as,
                      MrTree *access, MrError *err) {
        const char *name = setting(tenants->args->standalone, which, NULL),
                   *ns = standalone_namespace(tenants->args->standalone);
        _cleanup_(mr_buf_wipe) MrBuf value = {};

        if (!name)
                return 0;
        if (!cache_secret(tenants->cache, ns, name, key, &value))
                return mr_fail(
                        err, MR_INVALID, NULL,
                        "cannot connect to the cluster; create the Secret %s/%s with the key %s",
                        ns, name, key);
        mr_tree_set_string(access, as, mr_buf_text(&value));
        return 0;
}

static int add_credentials(Tenants *tenants, MrTree *access, MrError *err) {
        const MrTree *standalone = tenants->args->standalone;

        mr_tree_set_string(access, "user", setting(standalone, "user", NULL));
        mr_tree_set_string(access, "password", setting(standalone, "password", NULL));
        int r = add_secret(tenants, "password_secret", "password", "password", access, err);
        if (r >= 0)
                r = add_secret(tenants, "trust_secret", "ca.crt", "trust", access, err);
        if (r >= 0)
                r = add_secret(tenants, "certificate_secret",
                               setting(standalone, "certificate_name", "entity-operator.crt"),
                               "certificate", access, err);
        if (r >= 0)
                r = add_secret(tenants, "certificate_secret",
                               setting(standalone, "key_name", "entity-operator.key"), "key",
                               access, err);
        return r;
}

/* A damaged certificate is reported when the link opens. */
static void add_common_name(MrTree *access) {
        const char *certificate = mr_tree_get_string(access, "certificate");
        _cleanup_certificate_facts_ CertificateFacts facts = {};

        if (certificate && certificate_facts_read(certificate, &facts, NULL) >= 0)
                mr_tree_set_string(access, "common_name", facts.common_name);
}

const char *standalone_common_name(const System *system) {
        return mr_tree_get_string(system->access, "common_name");
}

static int follow_secrets(Tenants *tenants, MrError *err) {
        static const char *const settings[] = {"password_secret", "trust_secret",
                                               "certificate_secret"};
        _cleanup_(mr_arena_freep) MrArena *arena = mr_arena_new();
        const MrPlatformOps *ops = tenants->args->platform->platform;
        MrStrings keys = {};

        for (size_t i = 0; i < MR_ELEMENTS(settings); i++) {
                const char *name = setting(tenants->args->standalone, settings[i], NULL);
                if (name)
                        mr_strings_add(
                                arena, &keys,
                                mr_arena_strf(arena, "Secret/%s/%s",
                                              standalone_namespace(tenants->args->standalone),
                                              name));
        }
        return ops->follow
                       ? ops->follow(observer_platform(tenants->observer), "standalone", &keys, err)
                       : 1;
}

static System *new_system(Tenants *tenants) {
        const MrTenantOps *ops = registry_standalone(tenants->args->registry);

        return ops ? system_new(tenants, NULL, ops) : NULL;
}

void standalone_connect(Tenants *tenants) {
        const MrTree *standalone = tenants->args->standalone;
        _cleanup_error_ MrError err = {};

        if (standalone && observer_seen(tenants->observer) > 0 && !tenants->standalone)
                tenants->standalone = new_system(tenants);
        if (!tenants->standalone)
                return;
        _cleanup_(mr_tree_freep) MrTree *access = mr_tree_new_map();
        mr_tree_set_string(access, "protocol", tenants->standalone->ops->protocol);
        add_addresses(mr_tree_get_string(standalone, "bootstrap_servers"), access);
        int r = follow_secrets(tenants, &err);
        if (r >= 0)
                r = add_credentials(tenants, access, &err);
        add_common_name(access);
        tenants->standalone->sweep_ms = mr_tree_get_int(standalone, "sweep_ms", 0);
        system_connect(tenants->standalone, r < 0 ? NULL : TAKE(access), err.message);
}
