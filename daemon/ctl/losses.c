#include "losses.h"

#include <errno.h>
#include <unistd.h>

#include "base/clock.h"
#include "ctl-api.h"
#include "sdk/alloc.h"
#include "sdk/loss.h"
#include "sdk/str.h"

/* An apply may be the remedy for a cluster that does not answer. */
#define PATIENCE_USEC (5 * UINT64_C(1000000))
#define PAUSE_USEC 50000
/* With more documents, one list is cheaper than a request for each. */
#define READ_SINGLY_MAX 100
/* The daemon does nothing else while it previews a batch. */
#define BATCH_MAX 250

typedef struct Losses {
        Ctl *ctl;
        const char *write; /* apply, update or delete */
        MrTree *shown;     /* the printed lines */
        MrTree *lists;     /* target → name → resource; NULL: read them one by one */
        uint64_t until_usec;
        size_t n_missed; /* documents whose preview did not come in time */
} Losses;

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

/* A new resource loses nothing. The apply itself reports a failed read. */
static bool is_changed(Losses *losses, const Document *document) {
        const MrResource *resource = &document->resource;
        _cleanup_(mr_tree_freep) MrTree *own = NULL;
        _cleanup_error_ MrError err = MR_ERROR_INIT;

        if (resource->kind->is_data)
                return false;
        if (losses->lists) {
                const MrTree *stored = mr_tree_get(list_of(losses, resource), resource->name);
                return stored && differs(stored, document);
        }
        _cleanup_free_ char *target = api_target(resource->kind, resource->ns, resource->name);
        return now_usec() < losses->until_usec && api_get(losses->ctl, target, &own, &err) >= 0 &&
               differs(own, document);
}

/* A NULL `reason` stands for all. */
static void print_list(Losses *losses, const MrTree *preview, const char *key, const char *reason) {
        const MrTree *list = mr_tree_get(preview, key);

        for (size_t i = 0; i < mr_tree_size(list); i++) {
                const MrTree *entry = mr_tree_at(list, i);
                if (reason && !mr_streq(reason, mr_tree_get_string(entry, "reason")))
                        continue;
                _cleanup_free_ char *line = mr_strf(
                        "%s: %s", mr_tree_get_string(preview, "resource"),
                        mr_tree_get_string(entry, "loss") ?: mr_tree_get_string(entry, "message"));
                if (!mr_tree_get(losses->shown, line))
                        fprintf(losses->ctl->errors, "warning: %s\n", line);
                mr_tree_set_bool(losses->shown, line, true);
        }
}

static int print(Losses *losses, const MrTree *answer) {
        const MrTree *previews = mr_tree_get(answer, "items");

        /* An older daemon has previewed an apply. That comes close only to an update. */
        if (mr_streq(losses->write, "delete") && !mr_tree_get(answer, "write"))
                return -EOPNOTSUPP;
        for (size_t i = 0; i < mr_tree_size(previews); i++) {
                print_list(losses, mr_tree_at(previews, i), "losses", NULL);
                /* These become a loss only with their approval. */
                print_list(losses, mr_tree_at(previews, i), "warnings", MR_HIDE_STATE);
                print_list(losses, mr_tree_at(previews, i), "approvals", "DeleteInCluster");
        }
        return 0;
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
                        r = print(losses, reply.body);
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
 * empty if none has changed. */
static MrTree *changed_clusters(Losses *losses, const Documents *documents) {
        MrTree *batch = mr_tree_new_map();
        bool has_change = false;

        for (size_t i = 0; i < documents->n && !has_change; i++)
                has_change = !documents->items[i]->resource.kind->about_kind &&
                             is_changed(losses, documents->items[i]);
        for (size_t i = 0; has_change && i < documents->n; i++)
                if (!documents->items[i]->resource.kind->about_kind)
                        (void) add(batch, documents->items[i]);
        return batch;
}

/* Each batch has the changed clusters, because a topic may rely on a new default. */
static void preview_all(Losses *losses, const Documents *documents) {
        _cleanup_(mr_tree_freep) MrTree *clusters = changed_clusters(losses, documents);
        const size_t n_clusters = mr_tree_size(mr_tree_get(clusters, "items"));

        for (size_t i = 0; i < documents->n;) {
                _cleanup_(mr_tree_freep) MrTree *batch = mr_tree_copy(clusters);
                const size_t first = i, n_missed = losses->n_missed;
                for (size_t n = 0; i < documents->n && n < n_clusters + BATCH_MAX; i++)
                        if (documents->items[i]->resource.kind->about_kind &&
                            is_changed(losses, documents->items[i]))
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

        losses.lists = documents->n > READ_SINGLY_MAX ? mr_tree_new_map() : NULL;
        preview_all(&losses, documents);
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

        for (size_t first = 0; first == 0 || first < mr_tree_size(tenants); first += BATCH_MAX) {
                MrTree *items = mr_tree_set(batch, "items", mr_tree_copy(clusters));
                size_t n_missed = losses.n_missed;
                for (size_t i = first; i < first + BATCH_MAX && i < mr_tree_size(tenants); i++)
                        mr_tree_append(items, mr_tree_copy(mr_tree_at(tenants, i)));
                preview(&losses, batch);
                if (first > 0 && losses.n_missed > n_missed)
                        losses.n_missed -= mr_tree_size(clusters);
        }
}
