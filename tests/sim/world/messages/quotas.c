/* Quotas. Those of the neighbours count pods. The one that nobody ends counts the requests of
 * memory, and takes a pod without one, as with a small default of a LimitRange. */

#include "sizes.h"

#define MEMORY "requests.memory"
/* The period of the platform's successors.c, whose timer is a real one. */
#define TRIAL_USEC (30 * SIM_SEC)

/* A pod counts with its largest container, because the init containers run alone. */
static uint64_t mebibytes_of(const MrTree *pod) {
        uint64_t most = 0;

        MR_TREE_EACH (list, mr_tree_get(pod, "spec"))
                MR_TREE_EACH (container, list) {
                        const uint64_t own =
                                sizes_request(mr_tree_get(container, "resources"), "memory") >> 20;
                        most = own > most ? own : most;
                }
        return most;
}

static void add_quota(MrTree *list, const char *name, const char *resource, uint64_t used,
                      uint64_t hard) {
        MrTree *quota = tree_add(list, "items"), *status = mr_tree_need_map(quota, "status");
        const char *unit = mr_streq(resource, MEMORY) ? "Mi" : "";
        _cleanup_free_ char *uses = mr_strf("%" PRIu64 "%s", used, unit),
                            *limit = mr_strf("%" PRIu64 "%s", hard, unit);

        mr_tree_set_string(mr_tree_need_map(quota, "metadata"), "name", name);
        mr_tree_set_string(mr_tree_need_map(status, "used"), resource, uses);
        mr_tree_set_string(mr_tree_need_map(status, "hard"), resource, limit);
        tree_carry(mr_tree_need_map(quota, "spec"), "hard", status, "hard");
}

static uint64_t mebibytes_used(const SimKafka *kafka) {
        uint64_t sum = 0;

        MR_TREE_EACH (pod, objects_of(kafka, POD))
                sum += mebibytes_of(pod);
        return sum;
}

/* Neither neighbour admits one more pod. Only the first admits one in place of another. */
MrTree *quotas_list(const SimKafka *kafka, const char *node) {
        const size_t n = mr_tree_size(objects_of(kafka, POD));
        MrTree *list = mr_tree_new_map();

        mr_tree_need_list(list, "items");
        if (has_neighbour(kafka, node, "full-quota"))
                add_quota(list, "full", "pods", n, n);
        if (has_neighbour(kafka, node, "quota"))
                add_quota(list, "none", "pods", n, 0);
        if (kafka->kubernetes->quota_mebibytes > 0)
                add_quota(list, "memory", MEMORY, mebibytes_used(kafka),
                          kafka->kubernetes->quota_mebibytes);
        return list;
}

static char *refusal_by(const MrTree *quota, const MrTree *pod, const char *requested) {
        const MrTree *used = mr_tree_find(quota, "status.used", false);
        const char *resource = mr_tree_key(used, 0);

        return mr_strf("pods \"%s\" is forbidden: exceeded quota: %s, requested: %s=%s, used: "
                       "%s=%s, limited: %s=%s",
                       object_name(pod), object_name(quota), resource, requested, resource,
                       mr_tree_get_string(used, resource), resource,
                       mr_tree_get_string(mr_tree_find(quota, "status.hard", false), resource));
}

char *quotas_refuse_memory(const SimKafka *kafka, const MrTree *pod, const MrTree *former) {
        const uint64_t hard = kafka->kubernetes->quota_mebibytes;

        if (hard == 0 || mebibytes_of(pod) <= mebibytes_of(former))
                return NULL;
        const uint64_t more = mebibytes_of(pod) - mebibytes_of(former);
        _cleanup_(mr_tree_freep) MrTree *quotas = quotas_list(kafka, NULL);
        _cleanup_free_ char *requested = mr_strf("%" PRIu64 "Mi", more);

        return mebibytes_used(kafka) + more > hard
                       ? refusal_by(mr_tree_at(mr_tree_get(quotas, "items"),
                                               tree_count(quotas, "items") - 1),
                                    pod, requested)
                       : NULL;
}

char *quotas_refuse_pod(const SimKafka *kafka, const char *node, const MrTree *pod) {
        _cleanup_(mr_tree_freep) MrTree *quotas = quotas_list(kafka, node);

        return mr_tree_find(quotas, "items[0].status.hard.pods", false)
                       ? refusal_by(mr_tree_find(quotas, "items[0]", false), pod, "1")
                       : quotas_refuse_memory(kafka, pod, NULL);
}

static void report_refusal(SimKafka *kafka, const MrTree *set, const char *why) {
        _cleanup_free_ char *name = mr_strf("%s.1", object_name(set));

        if (mr_streq(mr_tree_get_string(mr_tree_get(objects_of(kafka, "Event"), name), "note"),
                     why))
                return;
        MrTree *event = mr_json_parse("{\"metadata\": {\"namespace\": \"default\"}}");
        mr_tree_set_string(mr_tree_get(event, "metadata"), "name", name);
        mr_tree_set_string(mr_tree_need_map(event, "regarding"), "name", object_name(set));
        mr_tree_set_string(event, "note", why);
        object_changed(kafka, "Event", object_add(kafka, "Event", event), NULL);
}

bool quotas_admit(SimKafka *kafka, const MrTree *set, const MrTree *pod) {
        _cleanup_free_ char *why = quotas_refuse_memory(kafka, pod, NULL);

        if (why)
                report_refusal(kafka, set, why);
        return !why;
}

static void try_pods(Sim *sim, void *data _unused_) {
        if (sim->is_ending)
                return;
        if (sim->kafka->kubernetes->client)
                sim_watch_try_pods(sim->kafka->kubernetes->watch);
        sim_at(sim, TRIAL_USEC, try_pods, NULL);
}

void sim_kubernetes_set_quota(Sim *sim, const char *size) {
        uint64_t bytes;

        if (mr_parse_bytes(size, &bytes) < 0)
                abort();
        sim->kafka->kubernetes->quota_mebibytes = bytes >> 20;
        model_changed(sim->kafka, "a quota allows %s", size);
        sim_at(sim, TRIAL_USEC, try_pods, NULL);
}
