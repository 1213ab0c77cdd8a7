/* Lists the data that the platform has set aside, and brings it back. */

#include <errno.h>
#include <string.h>

#include "claim-fact.h"
#include "engine/secrets/aside.h"
#include "records.h"
#include "sdk/claim.h"
#include "sdk/owner.h"

static const char *text(const MrTree *entry, const char *key) {
        return mr_tree_get_string(entry, key);
}

int records_list_aside(NodeRecords *records, const char *ns, MrTree **ret, MrError *err) {
        const MrTree *all = observer_environment(records->observer)->aside;

        if (observer_seen(records->observer) == 0)
                return mr_fail(err, MR_TRANSIENT, NULL,
                               "the storage has not been observed yet; try again");
        *ret = mr_tree_new_list();
        MR_TREE_EACH (entry, all)
                if (mr_streq(text(entry, "ns"), ns))
                        mr_tree_set_string(
                                mr_tree_append(*ret, mr_tree_copy(entry)), "node",
                                records_node_of(text(entry, "claim"), text(entry, "cluster")));
        return 0;
}

static void add_aside(const MrTree *entry, MrManifests *out) {
        mr_manifests_add(
                out, (MrManifest){.kind = MR_ASIDE_KIND,
                                  .ns = text(entry, "ns"),
                                  .name = mr_arena_strf(mr_manifests_arena(out), "%s (%s)",
                                                        text(entry, "claim"), text(entry, "id")),
                                  .machine = text(entry, "host"),
                                  .body = mr_tree_copy(entry)});
}

/* --- what a name stands for */

static bool is_named(const MrTree *entry, const char *name) {
        const char *cluster = text(entry, "cluster"),
                   *slash = cluster ? strrchr(cluster, '/') : NULL;

        if (mr_tree_get(entry, "with_cluster"))
                return mr_streq(text(entry, "id"), name) || (slash && mr_streq(slash + 1, name));
        return mr_streq(text(entry, "id"), name) || mr_streq(text(entry, "node"), name) ||
               mr_streq(text(entry, "claim"), name);
}

static bool exclude_each_other(const MrTree *a, const MrTree *b) {
        return !mr_streq(text(a, "id"), text(b, "id")) &&
               (mr_tree_get(a, "with_cluster") || mr_tree_get(b, "with_cluster") ||
                mr_streq(text(a, "claim"), text(b, "claim")));
}

static int add_unambiguous(const MrTree *entry, const char *name, MrManifests *out, MrError *err) {
        for (size_t i = 0; i < mr_manifests_size(out); i++)
                if (exclude_each_other(entry, mr_manifests_at(out, i)->body))
                        return mr_fail(err, MR_INVALID, NULL,
                                       "%s was set aside more than once; name an ID that "
                                       "'millctl list set-aside' shows",
                                       name);
        add_aside(entry, out);
        return 0;
}

/* The name of a node also stands for other data, so a repeated command would destroy both. */
int records_take_aside(NodeRecords *records, const char *ns, const char *id, MrManifests *out,
                       MrError *err) {
        _cleanup_(mr_tree_freep) MrTree *all = NULL;

        int r = records_list_aside(records, ns, &all, err);
        for (size_t i = 0; r >= 0 && i < mr_tree_size(all); i++) {
                const MrTree *entry = mr_tree_at(all, i);
                if (mr_streq(text(entry, "id"), id))
                        add_aside(entry, out);
                else if (mr_streq(text(entry, "node"), id))
                        r = mr_fail(err, MR_INVALID, NULL,
                                    "%s has no storage left, only data that is set aside; to "
                                    "delete that, name its ID from 'millctl list set-aside'",
                                    id);
        }
        return r;
}

/* Whether an earlier undelete has brought back the cluster that this data belongs to. */
static bool is_missed(const NodeRecords *records, const MrTree *entry) {
        _cleanup_free_ char *record = NULL;

        return store_record_get(records->args->store, MR_RECORD_CLAIM, text(entry, "ns"),
                                text(entry, "claim"), &record, NULL) >= 0 &&
               mr_claim_held_data(record, mr_aside_read(entry).identity.cluster_id);
}

static const Tracked *cluster_of(const NodeRecords *records, const MrTree *entry) {
        _cleanup_(mr_arena_freep) MrArena *arena = mr_arena_new();
        const char *owner = mr_owner_read(arena, text(entry, "cluster"));

        return owner ? cache_get_key(records->cache, owner) : NULL;
}

static int check_free(const NodeRecords *records, const MrTree *entry, MrError *err) {
        MrClaimFact claim =
                observer_claim(records->observer, text(entry, "ns"), text(entry, "claim"));
        const Tracked *tracked = cluster_of(records, entry);

        if (tracked && mr_tree_get(entry, "with_cluster") &&
            (!tracked->document || tracked->document->resource.is_deleted ||
             !is_missed(records, entry)))
                return mr_fail(err, MR_INVALID, NULL,
                               "%s exists, and nothing is restored over it; delete it first, or "
                               "wait for its deletion to end",
                               tracked->key);
        /* On a disk, an interrupted restore leaves the claim without its data. */
        if (!claim.is_seen || (text(entry, "device") && claim.lost_data.yes))
                return 0;
        if (claim.node)
                return mr_fail(err, MR_INVALID, NULL,
                               "%s uses the claim %s, and nothing is restored over it; the old "
                               "data is in %s",
                               text(entry, "node"), text(entry, "claim"),
                               text(entry, "device") ?: text(entry, "path"));
        return mr_fail(err, MR_INVALID, NULL,
                       "the claim %s exists, and nothing is restored over it; if you do not need "
                       "what it has now, delete that with 'millctl delete-data -n %s %s'",
                       text(entry, "claim"), text(entry, "ns"), text(entry, "node"));
}

static int choose(NodeRecords *records, const char *ns, const char *name, MrManifests *out,
                  MrError *err) {
        _cleanup_(mr_tree_freep) MrTree *all = NULL;

        int r = records_list_aside(records, ns, &all, err);
        for (size_t i = 0; r >= 0 && i < mr_tree_size(all); i++)
                if (is_named(mr_tree_at(all, i), name))
                        r = add_unambiguous(mr_tree_at(all, i), name, out, err);
        for (size_t i = 0; r >= 0 && i < mr_manifests_size(out); i++)
                r = check_free(records, mr_manifests_at(out, i)->body, err);
        if (r >= 0 && mr_manifests_size(out) == 0)
                return mr_fail(err, MR_INVALID, NULL,
                               "nothing that is set aside in namespace %s is called %.100s; name "
                               "an ID that 'millctl list set-aside' shows%s",
                               ns, name,
                               observer_environment(records->observer)->is_aside_partial
                                       ? ", or bring back the hosts that are not ready"
                                       : "");
        return r;
}

/* --- bringing it back */

static bool is_chosen(const MrManifests *chosen, const char *claim) {
        for (size_t i = 0; i < mr_manifests_size(chosen); i++)
                if (mr_streq(text(mr_manifests_at(chosen, i)->body, "claim"), claim))
                        return true;
        return false;
}

/* Names the claims of a deleted cluster that no host shows, or returns NULL. */
static char *warning_of(const NodeRecords *records, const MrManifests *chosen) {
        const MrTree *first = mr_manifests_at(chosen, 0)->body;
        _cleanup_(mr_tree_freep) MrTree *claims = aside_claims(records->secrets, text(first, "id"));
        _cleanup_buf_ MrBuf names = {};

        for (size_t i = 0; i < mr_tree_size(claims); i++) {
                const char *claim = mr_tree_key(claims, i);
                if (!is_chosen(chosen, claim) &&
                    !observer_claim(records->observer, text(first, "ns"), claim).is_seen)
                        mr_buf_printf(&names, "%s%s", names.size > 0 ? ", " : "", claim);
        }
        return names.size == 0 ? NULL
                               : mr_strf("not restored, because no host shows it: %s; if a host is "
                                         "offline, repeat this command when it is back. A node "
                                         "without its claim waits for that, or for start-empty",
                                         mr_buf_text(&names));
}

int records_undelete(NodeRecords *records, const char *ns, const char *name, MrAnswered done,
                     void *userdata, MrError *err) {
        _cleanup_(mr_manifests_freep) MrManifests *chosen = mr_manifests_new();
        StorageCommand command = {"undelete", MR_VERB_CREATE, "is restored", done, userdata};

        int r = records_check_idle(records, err);
        if (r >= 0)
                r = choose(records, ns, name, chosen, err);
        /* The CAs come first. The claims stay listed until the end, so a failure can be retried. */
        if (r >= 0 && !cluster_of(records, mr_manifests_at(chosen, 0)->body))
                r = aside_bring_back(records->secrets, text(mr_manifests_at(chosen, 0)->body, "id"),
                                     err);
        if (r < 0)
                return r;
        _cleanup_free_ char *warning = warning_of(records, chosen);
        command.warning = warning ? mr_arena_strdup(mr_manifests_arena(chosen), warning) : NULL;
        return records_run(records, command, TAKE(chosen), err);
}
