/* Compares wanted and found manifests, and gives each difference a reason. */

#include "diff.h"

#include <ctype.h>
#include <string.h>

#include "internal/node-parts.h"
#include "internal/observed.h"
#include "model/limits.h"
#include "node-notes.h"
#include "reconcile/report/words.h"
#include "str.h"
#include "unreadable.h"

struct Diff {
        const MrParts *parts; /* may be NULL */
        const MrFacts *facts;
        Change *changes;
        size_t n, allocated;
};

Diff *diff_free(Diff *diff) {
        if (!diff)
                return NULL;
        free(diff->changes);
        free(diff);
        return NULL;
}

size_t diff_size(const Diff *diff) {
        return diff->n;
}

const Change *diff_at(const Diff *diff, size_t i) {
        return i < diff->n ? &diff->changes[i] : NULL;
}

const char *diff_subject(MrArena *arena, const MrManifest *manifest) {
        /* The store's secret has the same name and its own step. */
        if (mr_streq(manifest->kind, MR_SECRET_COPY))
                return mr_arena_strf(arena, "copy of secret %s", manifest->name);
        char *subject = mr_arena_strf(arena, "%s %s", manifest->kind, manifest->name);

        /* A name that begins with an abbreviation keeps it: "TLSRoute". */
        if (!isupper((unsigned char) subject[1]))
                subject[0] = (char) tolower((unsigned char) subject[0]);
        return subject;
}

/* A host reports the state of a unit's drop-in instead of its content. */
static const char *dropin_reason(const MrManifest *found) {
        const char *state = mr_tree_get_string(found->body, "dropin");

        if (mr_streq(state, "edited"))
                return "50-millrace.conf was edited and is written again";
        if (mr_streq(state, "missing"))
                return "50-millrace.conf was removed and is written again";
        return mr_streq(state, "unread") ? "systemd has not loaded 50-millrace.conf yet" : NULL;
}

/* Returns NULL if only millrace's own bookkeeping differs. */
static const char *update_reason(MrArena *arena, const MrManifest *wanted,
                                 const MrManifest *found) {
        const char *own = mr_tree_get_string(found->body, "reissue");

        own = own ? own : dropin_reason(found);
        if (own)
                return own;
        if (mr_tree_get(wanted->body, "digest"))
                return "its content differs from the spec";
        /* An API server shows only the fields that millrace has written. */
        if (mr_tree_get(wanted->body, "digests") && !mr_tree_get(found->body, "digests") &&
            !mr_tree_get(found->body, "type"))
                return "millrace manages it from now on";
        if (wanted->is_secret && !mr_tree_equal(mr_tree_get(wanted->body, "digests"),
                                                mr_tree_get(found->body, "digests")))
                return "its values have changed";
        return words_of_change(arena, found->body, wanted->body,
                               mr_tree_get_string(wanted->body, "key"));
}

static void note_limit(const char *path, const MrTree *a, const MrTree *b, void *userdata) {
        static const char *const limits[] = {"memory_limit", "memory_request", "cpu_limit",
                                             "cpu_request"};
        bool *is_limit = userdata;

        (void) a;
        (void) b;
        /* In the template of a pod. */
        *is_limit = *is_limit || (strstr(path, ".containers[") && strstr(path, "].resources"));
        for (size_t i = 0; i < MR_ELEMENTS(limits); i++)
                *is_limit = *is_limit || mr_ends_with(path, limits[i]);
}

static void add_change(Diff *diff, MrArena *arena, MrVerb verb, const MrManifest *wanted,
                       const MrManifest *found) {
        const MrManifest *manifest = wanted ? wanted : found;
        const char *reason = verb == MR_VERB_CREATE   ? "it does not exist yet"
                             : verb == MR_VERB_REMOVE ? "it is no longer wanted"
                                                      : update_reason(arena, wanted, found);

        if (verb == MR_VERB_REMOVE && found->is_retired && mr_tree_get(found->body, "reissue"))
                reason = mr_tree_get_string(found->body, "reissue");
        MR_GROW(diff->changes, diff->n, diff->allocated);
        diff->changes[diff->n++] = (Change){
                .verb = verb,
                .wanted = wanted,
                .found = found,
                .node = manifest->node,
                .subject = diff_subject(arena, manifest),
                .reason = reason ? reason
                                 : "its configuration checksum or its list of known disks has "
                                   "changed",
                .is_memory = !reason,
                .pending = wanted ? wanted->pending : NULL,
        };
        if (verb == MR_VERB_UPDATE)
                mr_tree_diff(found->body, wanted->body, note_limit,
                             &diff->changes[diff->n - 1].is_limit);
}

static int compare_keys(const MrManifest *a, const MrManifest *b) {
        if (!a || !b)
                return a ? -1 : 1;
        int order = strcmp(a->kind, b->kind);
        if (order == 0)
                order = strcmp(a->ns, b->ns);
        return order ? order : strcmp(a->name, b->name);
}

/* Whether a found object that is not wanted was made for this owner and may go. */
static bool may_go(const PlanInput *input, const MrManifest *found) {
        return found->is_retired ||
               (!found->keep && found->owner && mr_streq(found->owner, input->owner));
}

static bool is_mounted(const PlanInput *input, const MrManifest *found) {
        const MrNodeWanted *node = found->is_file && found->node
                                           ? mr_manifests_find_node(input->wanted, found->node)
                                           : NULL;

        for (size_t i = 0; node && i < mr_tree_size(node->settings); i++)
                if (mr_starts_with(mr_tree_key(node->settings, i), MR_NODE_MOUNT) &&
                    mr_streq(mr_tree_string(mr_tree_at(node->settings, i)),
                             mr_below(found->name, found->node)))
                        return true;
        return false;
}

static int by_rank(const void *a, const void *b) {
        const Change *x = a, *y = b;
        const MrManifest *p = x->wanted ? x->wanted : x->found,
                         *q = y->wanted ? y->wanted : y->found;

        return p->rank != q->rank ? (p->rank < q->rank ? -1 : 1) : compare_keys(p, q);
}

static bool may_be_hidden(const PlanInput *input, const MrManifest *wanted) {
        return mr_facts_unreadable(input->facts, wanted->kind, wanted->ns);
}

/* A deletion removes everything except what the spec keeps. */
static void add_one(Diff *diff, MrArena *arena, const PlanInput *input, const MrManifest *wanted,
                    const MrManifest *found) {
        if (input->is_deleted) {
                found = !found && may_be_hidden(input, wanted) ? wanted : found;
                if (found && (wanted ? !wanted->keep : may_go(input, found)))
                        add_change(diff, arena, MR_VERB_REMOVE, NULL, found);
        } else if (!found) {
                add_change(diff, arena, MR_VERB_CREATE, wanted, NULL);
                if (may_be_hidden(input, wanted))
                        diff->changes[diff->n - 1].reason = "it may not exist";
        } else if (!wanted) {
                if (may_go(input, found) && !is_mounted(input, found))
                        add_change(diff, arena, MR_VERB_REMOVE, NULL, found);
        } else if (!mr_tree_equal(wanted->body, found->body))
                add_change(diff, arena, MR_VERB_UPDATE, wanted, found);
}

int diff_make(MrArena *arena, const PlanInput *input, Diff **ret, MrError *err) {
        _cleanup_(diff_freep) Diff *diff = mr_new(Diff, 1);
        const MrManifests *wanted = input->wanted, *found = input->found;

        (void) err;
        diff->parts = input->parts;
        diff->facts = input->facts;
        for (size_t i = 0, k = 0; i < mr_manifests_size(wanted) || k < mr_manifests_size(found);) {
                const MrManifest *a = mr_manifests_at(wanted, i), *b = mr_manifests_at(found, k);
                int order = compare_keys(a, b);
                add_one(diff, arena, input, order <= 0 ? a : NULL, order >= 0 ? b : NULL);
                i += order <= 0;
                k += order >= 0;
        }
        if (diff->n > 0)
                qsort(diff->changes, diff->n, sizeof(Change), by_rank);
        *ret = TAKE(diff);
        return 0;
}

static MrTree *without_notes(const MrTree *settings) {
        MrTree *copy = settings ? mr_tree_copy(settings) : NULL;

        for (size_t i = 0; i < mr_tree_size(settings); i++)
                if (mr_starts_with(mr_tree_key(settings, i), MR_NODE_NOTE))
                        mr_tree_remove(copy, mr_tree_key(settings, i));
        return copy;
}

/* A node's version is not among its settings, and matters more than they do. */
static const char *with_version(MrArena *arena, const Diff *diff, const MrNodeFact *fact,
                                const char *reason) {
        if (!diff->parts || !fact->version)
                return reason;
        NODE_PART_EACH (part, diff->parts, MR_PART_WORKLOAD, fact->node)
                if (part->workload.version && !mr_streq(part->workload.version, fact->version))
                        return mr_arena_strf(arena, "version %s → %s, %s", fact->version,
                                             part->workload.version, reason);
        return reason;
}

static bool has_other_limits(const Diff *diff, const char *node) {
        const MrTree *in_force = mr_observed_node(diff->facts, node)->limits;
        const MrPart *part =
                in_force && diff->parts ? mr_parts_find_workload(diff->parts, node) : NULL;

        return part && !limits_equal(limits_read(in_force), limits_of_workload(&part->workload));
}

const char *diff_restart_reason(MrArena *arena, const Diff *diff, const MrNodeWanted *wanted,
                                const MrNodeFact *fact) {
        _cleanup_(mr_tree_freep) MrTree *before = without_notes(fact->settings),
                                        *after = without_notes(wanted->settings);
        const char *reason = before && after ? words_of_change(arena, before, after, NULL) : NULL;

        if (reason)
                return with_version(arena, diff, fact, reason);
        for (size_t i = 0; i < diff->n; i++) {
                const Change *change = &diff->changes[i];
                if (mr_streq(change->node, wanted->node) && change->wanted &&
                    change->wanted->restarts && !change->is_memory)
                        return mr_streq(change->wanted->name, wanted->node)
                                       ? change->reason
                                       : mr_arena_strf(arena, "%s: %s", change->subject,
                                                       change->reason);
        }
        return has_other_limits(diff, wanted->node) ? "its CPU or memory cannot change in place"
                                                    : "it runs with an older configuration";
}
