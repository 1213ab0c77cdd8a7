#include "losses.h"

#include <errno.h>
#include <string.h>
#include <unistd.h>

#include "base/clock.h"
#include "ctl-api.h"
#include "internal/tenants.h"
#include "previews.h"
#include "sdk/alloc.h"
#include "sdk/loss.h"
#include "sdk/str.h"

/* An apply may be the remedy for a cluster that does not answer. */
#define PATIENCE_USEC (5 * UINT64_C(1000000))
#define PAUSE_USEC 50000
/* With more documents, one list is cheaper than a request for each. */
#define READ_SINGLY_MAX 100

typedef struct Losses {
        Ctl *ctl;
        const char *write; /* apply, update or delete */
        MrTree *shown;     /* the printed lines */
        MrTree *lists;     /* target → name → resource; NULL: read them one by one */
        uint64_t until_usec;
        size_t n_missed; /* documents whose preview did not come in time */
} Losses;

/* What an apply does to a resource. A Secret is not compared, and is previewed only with a cluster.
 */
typedef enum Change { CHANGE_NONE, CHANGE_NEW, CHANGE_OTHER } Change;

static const MrTree *list_of(Losses *losses, const MrResource *resource) {
        _cleanup_free_ char *target = api_target(resource->kind, resource->ns, NULL);
        _cleanup_(mr_tree_freep) MrTree *list = NULL;
        _cleanup_error_ MrError err = MR_ERROR_INIT;
        MrTree *names = mr_tree_get(losses->lists, target);

        if (names)
                return names;
        names = mr_tree_need_map(losses->lists, target);
        if (api_get(losses->ctl, target, &list, &err) < 0)
                return names;
        const MrTree *items = mr_tree_get(list, "items");
        for (size_t i = 0; i < mr_tree_size(items); i++) {
                const char *name =
                        mr_tree_get_string(mr_tree_get(mr_tree_at(items, i), "metadata"), "name");
                if (name)
                        mr_tree_set(names, name, mr_tree_share(mr_tree_at(items, i)));
        }
        return names;
}

static bool has_all(const MrTree *stored, const char *path, const MrPairs *pairs) {
        const MrTree *map = mr_tree_find(stored, path, false);

        for (size_t i = 0; i < pairs->n; i++)
                if (!mr_streq(mr_tree_get_string(map, pairs->items[i].key), pairs->items[i].value))
                        return false;
        return true;
}

static bool differs(const MrTree *stored, const Document *document) {
        const MrResource *resource = &document->resource;
        const char *label = resource->kind->owner_label;

        return !mr_tree_equal(mr_tree_get(stored, "spec"), mr_tree_get(document->tree, "spec")) ||
               !has_all(stored, "metadata.labels", &resource->labels) ||
               !has_all(stored, "metadata.annotations", &resource->annotations) ||
               (label && !mr_pairs_get(&resource->labels, label));
}

/* Free it. NULL: there is none, or the read has failed, which the write itself reports. */
static MrTree *find_stored(Losses *losses, const MrResource *resource) {
        _cleanup_free_ char *target = api_target(resource->kind, resource->ns, resource->name);
        MrTree *stored = NULL;

        if (losses->lists) {
                stored = mr_tree_get(list_of(losses, resource), resource->name);
                return stored ? mr_tree_share(stored) : NULL;
        }
        return now_usec() < losses->until_usec && api_get(losses->ctl, target, &stored, NULL) >= 0
                       ? stored
                       : NULL;
}

static Change change_of(Losses *losses, const Document *document) {
        if (document->resource.kind->is_data)
                return CHANGE_NONE;
        _cleanup_(mr_tree_freep) MrTree *stored = find_stored(losses, &document->resource);
        return !stored ? CHANGE_NEW : differs(stored, document) ? CHANGE_OTHER : CHANGE_NONE;
}

static void print_once(Losses *losses, const MrTree *preview, const char *message) {
        _cleanup_free_ char *line =
                mr_strf("%s: %s", mr_tree_get_string(preview, "resource"), message);

        if (!mr_tree_get(losses->shown, line))
                fprintf(losses->ctl->errors, "warning: %s\n", line);
        mr_tree_set_bool(losses->shown, line, true);
}

/* A NULL `reason` stands for all. */
static void print_list(Losses *losses, const MrTree *preview, const char *key, const char *reason) {
        const MrTree *list = mr_tree_get(preview, key);

        MR_TREE_EACH (entry, list)
                if (!reason || mr_streq(reason, mr_tree_get_string(entry, "reason")))
                        print_once(losses, preview,
                                   mr_tree_get_string(entry, "loss")
                                           ?: mr_tree_get_string(entry, "message"));
}

/* A preview names its resource as KIND/NAMESPACE/NAME. */
static MrTree *stored_of(Losses *losses, const MrTree *preview) {
        _cleanup_free_ char *key = mr_strdup(mr_tree_get_string(preview, "resource") ?: "");
        char *name = key;
        const MrKind *kind = registry_find(losses->ctl->registry, strsep(&name, "/"));
        const char *ns = strsep(&name, "/");

        return kind && name
                       ? find_stored(losses, &(MrResource){.kind = kind, .ns = ns, .name = name})
                       : NULL;
}

/* What the plan warns of, and the status does not say yet. The write itself names the fields that
 * have no effect. */
static void print_news(Losses *losses, const MrTree *preview) {
        static const char *const keys[] = {"risks", "warnings"};
        const char *error = mr_tree_get_string(preview, "error");
        _cleanup_(mr_tree_freep) MrTree *stored = stored_of(losses, preview);
        const MrTree *known = mr_tree_find(stored, "status.conditions", false);

        for (size_t k = 0; k < MR_ELEMENTS(keys); k++)
                for (size_t i = 0; i < mr_tree_size(mr_tree_get(preview, keys[k])); i++) {
                        const MrTree *entry = mr_tree_at(mr_tree_get(preview, keys[k]), i);
                        const char *message = mr_tree_get_string(entry, "message");
                        if (message && !mr_tree_element(known, "message", message) &&
                            !mr_tree_get(entry, "ofField"))
                                print_once(losses, preview, message);
                }
        if (error && !mr_tree_element(known, "message", error))
                print_once(losses, preview, error);
}

static void print(Losses *losses, const MrTree *answer) {
        const MrTree *previews = mr_tree_get(answer, "items");

        for (size_t i = 0; i < mr_tree_size(previews); i++) {
                print_list(losses, mr_tree_at(previews, i), "losses", NULL);
                /* These become a loss only with their approval. */
                print_list(losses, mr_tree_at(previews, i), "warnings", MR_HIDE_STATE);
                print_list(losses, mr_tree_at(previews, i), "warnings", MR_UNCONFIRMED_DELETION);
                print_list(losses, mr_tree_at(previews, i), "warnings", MR_IN_USE);
                if (!mr_streq(losses->write, "delete"))
                        print_news(losses, mr_tree_at(previews, i));
        }
}

/* Empties the batch. */
static void preview(Losses *losses, MrTree *batch) {
        size_t n = mr_tree_size(mr_tree_get(batch, "items"));
        int r = n > 0 ? -EAGAIN : 0;

        mr_tree_set_string(batch, "write", losses->write);
        while (r == -EAGAIN && now_usec() < losses->until_usec) {
                _cleanup_error_ MrError err = MR_ERROR_INIT;
                _cleanup_reply_ ApiReply reply = {};
                r = api_call(losses->ctl, "POST", "/apis/millrace.io/v1/previews",
                             "application/json", batch, &reply, &err);
                if (r >= 0)
                        print(losses, reply.body);
                else if (reply.status == 0) /* The daemon is away. */
                        break;
                else if (r == -EAGAIN)
                        usleep(PAUSE_USEC);
        }
        /* The write itself then fails, and says why. */
        bool is_refused =
                n == 1 && (r == -EACCES || (r == -EINVAL && mr_streq(losses->write, "update")));
        if (r < 0 && !is_refused)
                losses->n_missed += n;
        mr_tree_remove(batch, "items");
}

static size_t add(MrTree *batch, const Document *document) {
        MrTree *items = mr_tree_need_list(batch, "items");

        mr_tree_append(items, mr_tree_copy(document->tree));
        return mr_tree_size(items);
}

/* A cluster, its pools and its Secrets make sense only together. Returns them as a batch, which is
 * empty if none has at least this change. */
static MrTree *changed_clusters(const Documents *documents, const Change *changes, Change least) {
        MrTree *batch = mr_tree_new_map();
        bool has_change = false;

        for (size_t i = 0; i < documents->n; i++)
                has_change |=
                        !documents->items[i]->resource.kind->about_kind && changes[i] >= least;
        for (size_t i = 0; has_change && i < documents->n; i++)
                if (!documents->items[i]->resource.kind->about_kind)
                        (void) add(batch, documents->items[i]);
        return batch;
}

/* Each batch has the changed clusters, because a topic may rely on a new default. */
static void preview_all(Losses *losses, const Documents *documents, const Change *changes,
                        Change change) {
        _cleanup_(mr_tree_freep) MrTree *clusters = changed_clusters(documents, changes, change);
        const size_t n_clusters = mr_tree_size(mr_tree_get(clusters, "items"));

        for (size_t i = 0; i < documents->n;) {
                _cleanup_(mr_tree_freep) MrTree *batch = mr_tree_copy(clusters);
                const size_t first = i, n_missed = losses->n_missed;
                for (size_t n = 0; i < documents->n && n < n_clusters + PREVIEW_BATCH; i++)
                        if (documents->items[i]->resource.kind->about_kind && changes[i] == change)
                                n = add(batch, documents->items[i]);
                preview(losses, batch);
                if (first > 0 && losses->n_missed > n_missed)
                        losses->n_missed -= n_clusters;
        }
}

static Losses losses_begin(Ctl *ctl, const char *write) {
        return (Losses){ctl, write, mr_tree_new_map(), .until_usec = now_usec() + PATIENCE_USEC};
}

static void losses_end(Losses *losses) {
        if (losses->n_missed > 0)
                fprintf(losses->ctl->errors,
                        "warning: %zu %s%s could not be previewed, so a loss may not be named\n",
                        losses->n_missed,
                        mr_streq(losses->write, "delete") ? "deletion" : "changed resource",
                        losses->n_missed == 1 ? "" : "s");
        (void) fflush(losses->ctl->errors);
        mr_tree_free(losses->lists);
        mr_tree_free(losses->shown);
}

void losses_warn(Ctl *ctl, const Documents *documents) {
        _cleanup_(losses_end) Losses losses = losses_begin(ctl, "apply");
        _cleanup_free_ Change *changes = mr_new(Change, documents->n + 1);
        bool has_new = false;

        losses.lists = documents->n > READ_SINGLY_MAX ? mr_tree_new_map() : NULL;
        for (size_t i = 0; i < documents->n; i++) {
                changes[i] = change_of(&losses, documents->items[i]);
                has_new |= changes[i] == CHANGE_NEW;
        }
        preview_all(&losses, documents, changes, CHANGE_OTHER);
        /* A new resource loses nothing, so it gets only the time that is left. */
        const size_t n_missed = losses.n_missed;
        if (has_new)
                preview_all(&losses, documents, changes, CHANGE_NEW);
        if (losses.n_missed > n_missed && now_usec() >= losses.until_usec)
                fputs("warning: not all new resources were previewed in time; 'millctl get' shows "
                      "their warnings\n",
                      ctl->errors);
        losses.n_missed = n_missed;
}

void losses_warn_of_edit(Ctl *ctl, const Document *document) {
        _cleanup_(losses_end) Losses losses = losses_begin(ctl, "update");
        _cleanup_(mr_tree_freep) MrTree *batch = mr_tree_new_map();

        if (!document->resource.kind->is_data)
                (void) add(batch, document);
        preview(&losses, batch);
}

/* Each batch has the clusters, because a tenant that goes with its cluster stays in the storage. */
void losses_warn_of_deletions(Ctl *ctl, const MrTree *clusters, const MrTree *tenants) {
        _cleanup_(losses_end) Losses losses = losses_begin(ctl, "delete");
        _cleanup_(mr_tree_freep) MrTree *batch = mr_tree_new_map();

        for (size_t first = 0; first == 0 || first < mr_tree_size(tenants);
             first += PREVIEW_BATCH) {
                MrTree *items = mr_tree_set(batch, "items", mr_tree_copy(clusters));
                size_t n_missed = losses.n_missed;
                for (size_t i = first; i < first + PREVIEW_BATCH && i < mr_tree_size(tenants); i++)
                        mr_tree_append(items, mr_tree_copy(mr_tree_at(tenants, i)));
                preview(&losses, batch);
                if (first > 0 && losses.n_missed > n_missed)
                        losses.n_missed -= mr_tree_size(clusters);
        }
}
