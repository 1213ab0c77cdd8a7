/* What becomes of the passwords, ACLs and quotas in Kafka that no KafkaUser manages. */

#include <string.h>

#include "plugins/common/nodes/cluster.h"
#include "user.h"

/* Whether a distinguished name, such as "CN=a\,b,O=c", has this common name. */
static bool has_common_name(const char *name, const char *common_name) {
        for (const char *at = name; *at; at += strspn(at, ",+ ")) {
                _cleanup_buf_ MrBuf part = {};
                for (; *at && !strchr(",+", *at); at++) {
                        at += *at == '\\' && at[1];
                        mr_buf_putc(&part, *at);
                }
                if (mr_starts_with(mr_buf_text(&part), "CN=") &&
                    mr_streq(mr_buf_text(&part) + strlen("CN="), common_name))
                        return true;
        }
        return false;
}

/* The brokers may map a certificate to its whole subject or to its common name alone. */
bool user_is_login(const char *name, const MrTree *standalone, const char *common_name) {
        return mr_streq(name, mr_tree_get_string(standalone, "user")) ||
               (common_name && (mr_streq(name, common_name) || has_common_name(name, common_name)));
}

bool user_is_reserved(const char *name) {
        return mr_streq(name, "*") || mr_streq(name, "ANONYMOUS") || mr_streq(name, "<default>") ||
               mr_ends_with(name, ",O=" CLUSTER_ORGANIZATION);
}

static bool is_super_user(const KafkaPolicy *policy, const char *name) {
        const KafkaSpec *spec = policy->kafka ? policy->kafka->spec : NULL;

        return spec && spec->kafka->authorization &&
               mr_strings_has(&spec->kafka->authorization->super_users, name);
}

MrStrayFate user_stray(const MrStray *stray, const KafkaPolicy *policy) {
        const char *name = stray->name;

        if (mr_streq(stray->kind, ACL_ENTITY)) {
                if (!mr_starts_with(name, PRINCIPAL_PREFIX))
                        return MR_STRAY_IGNORE;
                name += strlen(PRINCIPAL_PREFIX);
        }
        /* See quotas_own_scopes(). An issuer may leave out the organization. */
        if (mr_streq(stray->kind, QUOTA_ENTITY) &&
            mr_matches(name, "(.*,)?CN=cluster-operator(-[0-9a-f]{8})?(,.*)?"))
                return MR_STRAY_IGNORE;
        if (user_is_reserved(name) || is_super_user(policy, name) ||
            policy_list_has(policy->ignored_users, name) ||
            (stray->is_ignored && stray->is_ignored(stray->pattern, name)) ||
            user_is_login(name, stray->standalone, stray->common_name))
                return MR_STRAY_IGNORE;
        return policy->prunes ? MR_STRAY_PRUNE : MR_STRAY_REPORT;
}
