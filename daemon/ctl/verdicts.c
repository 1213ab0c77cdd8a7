#include "ctl/verdicts.h"

#include <string.h>

#include "ctl/ctl-api.h"
#include "internal/tenants.h"
#include "sdk/str.h"
#include "sdk/tenant.h"
#include "sdk/verdict.h"

bool verdicts_concern(const MrKind *kind) {
        return mr_kind_has_verdict(kind) || mr_streq(kind->name, "KafkaTopic");
}

/* `cluster` is "NAMESPACE/NAME". A refusal leaves the cells empty. */
static const MrTree *answer_of(Ctl *ctl, const char *cluster, MrTree *known) {
        const char *name = strchr(cluster, '/');
        MrTree *answer = NULL;

        if (!name || mr_tree_get(known, cluster))
                return mr_tree_get(known, cluster);
        _cleanup_free_ char *ns = mr_strndup(cluster, (size_t) (name - cluster)),
                            *target = api_own_target(ns, "kafkas", name + 1, "verdicts");
        _cleanup_error_ MrError err = MR_ERROR_INIT;
        return mr_tree_set(known, cluster,
                           api_get(ctl, target, &answer, &err) < 0 ? mr_tree_new_map() : answer);
}

const char *verdicts_state(Ctl *ctl, const MrKind *kind, const MrTree *status, MrTree *known) {
        const char *cluster = mr_tree_get_string(status, MR_TENANT_CLUSTER),
                   *topic = mr_tree_get_string(status, "topicName");

        if (mr_kind_has_verdict(kind))
                return mr_tree_get_string(mr_tree_get(status, MR_VERDICT_KEY), "state");
        const char *reason = mr_tree_find_string(status, "conditions[Ready].reason");
        if (mr_streq(reason, MR_IN_USE))
                return "Deleting";
        if (mr_streq(reason, MR_UNCONFIRMED_DELETION))
                return mr_verdict_name(MR_VERDICT_WAITING_FOR_YOU);
        /* Without an id, the topic is not in Kafka. */
        if (!cluster || !topic || !mr_tree_get(status, "topicId"))
                return NULL;
        const MrTree *answer = answer_of(ctl, cluster, known);
        return mr_tree_get_string(mr_tree_get(answer, "entities"), topic)
                       ?: mr_tree_get_string(answer, "others");
}

char *verdicts_text(const MrTree *verdict) {
        const char *details = mr_tree_get_string(verdict, "details");

        return mr_strf("%s%s%s", mr_tree_get_string(verdict, "message") ?: "", details ? "; " : "",
                       details ?: "");
}

char *verdicts_for_clients(const MrTree *status) {
        const MrTree *verdict = mr_tree_get(status, MR_VERDICT_KEY);
        const char *state = mr_tree_get_string(verdict, "state");

        if (mr_streq(mr_tree_find_string(status, "conditions[Ready].status"), "True"))
                return NULL;
        if (mr_streq(state, mr_verdict_name(MR_VERDICT_OFFLINE)) ||
            mr_streq(state, mr_verdict_name(MR_VERDICT_WRITES_REFUSED)))
                return verdicts_text(verdict);
        return mr_tree_find(status, "conditions[Degraded]", false)
                       ? mr_strdup("they are served, although not all nodes are ready")
                       : NULL;
}
