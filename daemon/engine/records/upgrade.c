/* A newer millrace may generate different output for the same spec, and that must not restart
 * nodes. So a node that was up to date at the upgrade adopts the new fingerprint. The new output
 * takes effect at its next restart. */

#include <string.h>

#include "base/build-id.h"
#include "records.h"

#define VERSION_KEY "version"

/* Two builds of one version may generate different output, too. */
static char *own_version(void) {
        return mr_strf(MILLRACE_VERSION "+%s", build_id());
}

static bool differs(const MrTree *status, const char *key, const char *own) {
        const char *last = mr_tree_get_string(status, key);

        return last && !mr_streq(last, own);
}

/* Whether another build reconciled the resource last. With a new store, the status on the platform
 * gives the answer. If it names no build, only the version counts. */
static bool is_of_another(const NodeRecords *records, const Tracked *tracked, const char *known) {
        const MrTree *status = mr_resource_status(&tracked->document->resource);
        _cleanup_free_ char *own = own_version();

        if (known || !store_is_new(records->args->store))
                return !mr_streq(known, own);
        return differs(status, LAST_VERSION, MILLRACE_VERSION) ||
               differs(status, LAST_BUILD, build_id());
}

/* Includes its members, which may have been loaded before it. */
static bool is_all_in_force(const NodeRecords *records, const Tracked *tracked) {
        const Tracked *member;

        for (size_t i = 0;
             (member = cache_next_member(records->cache, &tracked->document->resource, &i));)
                if (!member->is_in_force)
                        return false;
        return tracked->is_in_force;
}

/* A resource without its plugin is upgraded only when that returns. Until then it has its own
 * record of the version. The caller frees the key. */
static char *own_key(const Tracked *tracked) {
        return mr_strf(VERSION_KEY "/%s", tracked->key);
}

static void keep_version(NodeRecords *records, const Tracked *tracked, const MrTree *known) {
        _cleanup_free_ char *key = own_key(tracked);
        const bool is_kept = mr_tree_get(known, key);

        if (!tracked->document && !is_kept)
                (void) store_remember(records->args->store, key,
                                      mr_tree_get_string(known, VERSION_KEY) ?: "earlier", NULL);
        else if (tracked->document && is_kept)
                (void) store_remember(records->args->store, key, NULL, NULL);
}

void records_begin_upgrade(NodeRecords *records) {
        _cleanup_(mr_tree_freep) MrTree *known = NULL;

        if (store_remembered(records->args->store, VERSION_KEY, &known, NULL) < 0)
                return;
        TRACKED_EACH (tracked, cache_resources(records->cache)) {
                _cleanup_free_ char *key = own_key(tracked);
                tracked->is_inherited =
                        tracked->document && mr_kind_is_planned(tracked->document->resource.kind) &&
                        is_of_another(records, tracked,
                                      mr_tree_get_string(known, key)
                                              ?: mr_tree_get_string(known, VERSION_KEY)) &&
                        is_all_in_force(records, tracked);
        }
}

void records_end_upgrade(NodeRecords *records) {
        _cleanup_(mr_tree_freep) MrTree *known = NULL;
        _cleanup_free_ char *own = own_version();

        if (store_remembered(records->args->store, VERSION_KEY, &known, NULL) < 0)
                return;
        TRACKED_EACH (tracked, cache_resources(records->cache))
                keep_version(records, tracked, known);
        (void) store_remember(records->args->store, VERSION_KEY, own, NULL);
}

static const char *started_with(MrObservedNode node) {
        return node.started_with ?: node.fact.fingerprint;
}

/* If the platform can store the fingerprint, this repeats until an observation shows it. */
static void count_as(NodeRecords *records, const char *name, const char *fingerprint) {
        const MrPlatformOps *ops = records->args->platform->platform;
        MrTree *node = mr_tree_get(observer_last(records->observer)->nodes, name);
        size_t n = strcspn(name, "/");
        _cleanup_free_ char *ns = mr_strndup(name, n);

        mr_node_count_as(node, fingerprint);
        if (ops->count_as)
                ops->count_as(observer_platform(records->observer), ns, name + n + 1, fingerprint);
}

/* A record is "FINGERPRINT-IT-RUNS-WITH FINGERPRINT-IT-COUNTS-AS". */
void records_count_nodes(NodeRecords *records) {
        _cleanup_records_ StoreRecords all = {};

        (void) store_records(records->args->store, (RecordQuery){MR_RECORD_COUNTS}, &all, NULL);
        RECORD_EACH (one, all) {
                const char *runs = started_with(observer_node_by_key(records->observer, one->id));
                if (runs && mr_starts_with(one->value, runs) && one->value[strlen(runs)] == ' ')
                        count_as(records, one->id, one->value + strlen(runs) + 1);
        }
}

/* Returns 1 if the node adopted a new fingerprint. */
static int inherit_node(NodeRecords *records, const MrNodeWanted *wanted, const MrNodeFact *fact,
                        MrError *err) {
        _cleanup_free_ char *name = mr_strf("%s/%s", wanted->ns, wanted->node);

        if (!fact || !fact->fingerprint || mr_streq(fact->fingerprint, wanted->fingerprint))
                return 0;
        _cleanup_free_ char *text =
                mr_strf("%s %s", started_with(observer_node_by_key(records->observer, name)),
                        wanted->fingerprint);
        int r = store_record_set(records->args->store, MR_RECORD_COUNTS, wanted->ns, wanted->node,
                                 text, err);
        if (r < 0)
                return r;
        count_as(records, name, wanted->fingerprint);
        log_notice((&(LogScope){.ns = wanted->ns, .node = wanted->node}), NULL,
                   "%s was started by an earlier version of millrace, and keeps running.", name);
        return 1;
}

int records_inherit(NodeRecords *records, Tracked *tracked, const Desire *desire,
                    const MrFacts *facts, MrError *err) {
        size_t n = mr_manifests_nodes(desire->wanted);
        bool is_whole = true;
        int any = 0;

        if (!tracked->is_inherited)
                return 0;
        /* Unknown and masked nodes are handled later. */
        for (size_t i = 0; i < n; i++) {
                const MrNodeWanted *wanted = mr_manifests_node_at(desire->wanted, i);
                is_whole = is_whole && wanted->fingerprint;
                if (!wanted->fingerprint)
                        continue;
                int r = inherit_node(records, wanted, mr_facts_node(facts, wanted->node), err);
                if (r < 0)
                        return r;
                any = any || r > 0;
        }
        tracked->is_inherited = !is_whole;
        return any;
}
