#include "summaries.h"

#include <errno.h>

#include "base/deadline.h"
#include "internal/sharing.h"
#include "internal/team-config.h"
#include "private.h"

#define RETRY_USEC (60 * SEC)
/* Nothing watches the ConfigMaps, so a deleted or edited one is repaired only after this time. */
#define REPEAT_USEC (600 * SEC)

/* One key of one ConfigMap. */
typedef struct Summary {
        ListEntry entry;
        const Applier *applier;
        char *ns, *key;
        char *text;   /* NULL: the key is removed */
        Deadline due; /* of the next write; not set once the key is gone */
        MrVerb verb;  /* of the write under way */
        bool is_busy, has_created, has_failed;
} Summary;

struct Summaries {
        const Applier *applier;
        List all;
};

Summaries *summaries_new(const Applier *applier) {
        Summaries *summaries = mr_new(Summaries, 1);

        summaries->applier = applier;
        return summaries;
}

static void summary_free(Summary *summary) {
        list_remove(&summary->entry);
        free(summary->ns);
        free(summary->key);
        free(summary->text);
        free(summary);
}

void summaries_free(Summaries *summaries) {
        if (!summaries)
                return;
        LIST_EACH (Summary, summary, &summaries->all)
                summary_free(summary);
        free(summaries);
}

/* --- what is wanted */

static void summary_add(Summaries *summaries, const char *ns, const char *key, const char *text) {
        Summary *summary = mr_new(Summary, 1);

        *summary = (Summary){.applier = summaries->applier,
                             .ns = mr_strdup(ns),
                             .key = mr_strdup(key),
                             .text = mr_strdup(text),
                             .due = deadline_in(0)};
        list_append(&summaries->all, &summary->entry);
}

/* `texts` may be NULL. The last status names the teams of an earlier daemon. */
static void want(Summaries *summaries, const MrResource *cluster, const MrTree *texts) {
        _cleanup_free_ char *key = mr_strf("%s.%s", cluster->ns, cluster->name);
        _cleanup_(mr_tree_freep) MrTree *known = mr_tree_new_map();
        const MrTree *lists[] = {texts, mr_tree_find(cluster->tree, "status." MR_TEAMS_KEY, false)};

        LIST_EACH (Summary, summary, &summaries->all) {
                if (!mr_streq(summary->key, key))
                        continue;
                const char *text = mr_tree_get_string(texts, summary->ns);
                mr_tree_set(known, summary->ns, NULL);
                if (!mr_streq(summary->text, text)) {
                        free(summary->text);
                        summary->text = mr_strdup(text);
                        summary->due = deadline_in(0);
                }
        }
        for (size_t k = 0; k < MR_ELEMENTS(lists); k++)
                for (size_t i = 0; i < mr_tree_size(lists[k]); i++) {
                        const char *ns = mr_tree_key(lists[k], i);
                        if (mr_is_object_name(ns) && !mr_tree_get(known, ns))
                                summary_add(summaries, ns, key, mr_tree_get_string(texts, ns));
                        mr_tree_set(known, ns, NULL);
                }
        LIST_EACH (Summary, summary, &summaries->all)
                if (mr_streq(summary->key, key) && !summary->due.usec && !summary->is_busy &&
                    !mr_tree_get(lists[1], summary->ns))
                        summary_free(summary);
}

void summaries_follow(Summaries *summaries, const Tracked *cluster, const Desire *desire) {
        const MrTree *texts = desire ? mr_parts_shared(desire->parts)->summaries : NULL;
        const MrResource *resource = &cluster->document->resource;

        if (!desire || ((texts || resource->is_deleted) &&
                        review_may_act(summaries->applier->review, cluster)))
                want(summaries, resource, texts);
}

/* --- writes */

/* As a merge patch, unless it is new. */
static MrTree *object_of(const Summary *summary, MrVerb verb) {
        _cleanup_(mr_tree_freep) MrTree *data = mr_tree_new_map();

        mr_tree_set(data, summary->key,
                    summary->text ? mr_tree_new_string(summary->text) : mr_tree_new_null());
        MrTree *map = config_map_of(summary->ns, MR_TEAM_CONFIG, data);
        if (verb == MR_VERB_CREATE)
                mr_tree_set_string(mr_tree_need_map(mr_tree_get(map, "metadata"), "labels"),
                                   MR_TEAM_CONFIG_LABEL, "millrace");
        return map;
}

static int write_to_store(Store *store, MrVerb verb, const char *ns, const MrTree *map,
                          MrError *err) {
        _cleanup_resource_ StoreResource stored = {};

        if (verb == MR_VERB_CREATE)
                return store_create(store, map, NULL, err);
        int r = store_get(store, "ConfigMap", ns, MR_TEAM_CONFIG, &stored, err);
        if (r < 0)
                return r;
        stored.tree = mr_tree_merge_patch(stored.tree, map);
        return team_config_is_empty(stored.tree)
                       ? store_delete(store, "ConfigMap", ns, MR_TEAM_CONFIG, err)
                       : store_update(store, stored.tree, NULL, err);
}

static void begin(Summary *summary, MrVerb verb);

/* Another cluster may have created the ConfigMap first, so an update follows each creation. */
static void on_written(void *userdata, int r, const MrError *err, MrResults results _unused_) {
        Summary *summary = userdata;

        summary->is_busy = false;
        if (r >= 0 && summary->verb == MR_VERB_CREATE)
                return begin(summary, MR_VERB_UPDATE);
        if (r == -ENOENT && summary->text && !summary->has_created) {
                summary->has_created = true;
                return begin(summary, MR_VERB_CREATE);
        }
        const bool has_failed =
                r < 0 && (summary->text || (r != -ENOENT && mr_error_kind(err, r) != MR_DENIED));
        if (has_failed && !summary->has_failed)
                log_warning(NULL, NULL,
                            "Cannot write the ConfigMap %s/" MR_TEAM_CONFIG
                            ", which shows a team its limits: %s",
                            summary->ns, err->message);
        summary->has_failed = has_failed;
        summary->has_created = false;
        if (deadline_is_due(summary->due))
                begin(summary, MR_VERB_UPDATE);
        else if (has_failed)
                summary->due = deadline_in(RETRY_USEC);
}

static void begin(Summary *summary, MrVerb verb) {
        const EngineArgs *args = summary->applier->args;
        const MrPlatformOps *ops = args->platform->platform;
        const bool is_remote = ops->edit && args->following;
        _cleanup_(mr_tree_freep) MrTree *map = object_of(summary, verb);
        _cleanup_error_ MrError err = {};

        summary->verb = verb;
        summary->is_busy = true;
        summary->due = summary->text ? deadline_in(REPEAT_USEC) : (Deadline){};
        int r = is_remote ? ops->edit(observer_platform(summary->applier->observer), verb, map,
                                      on_written, summary, &err)
                          : write_to_store(args->store, verb, summary->ns, map, &err);
        if (r < 0 || !is_remote)
                on_written(summary, r, &err, mr_results_after(0));
}

void summaries_write(Summaries *summaries) {
        LIST_EACH (Summary, summary, &summaries->all)
                if (!summary->is_busy && deadline_is_due(summary->due))
                        begin(summary, MR_VERB_UPDATE);
}
