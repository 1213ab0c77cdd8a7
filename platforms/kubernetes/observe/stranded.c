/* Finds out whether the volumes of an unschedulable pod are bound to one machine whose Node no
 * longer exists. It needs the optional rights to get PersistentVolumes and to list Nodes. The
 * result is Object.lost_machine. */

#include "stranded.h"

#include <string.h>

#include "kubernetes/client/pace.h"
#include "str.h"
#include "timer.h"

#define PERIOD_USEC (10 * SEC)
#define TIMEOUT_SEC 30
/* The labels with which Kubernetes and the drivers of local volumes name one machine. */
#define MACHINE_LABELS "kubernetes[.]io/hostname|[a-z0-9.-]+/node(name|id)?"

struct Stranded {
        MrPlatform *platform;
        sd_event_source *timer;
        Request *request;
        MrTree *queue;  /* [{ns, name, uid, volumes}]; the first pod is being checked */
        char *selector; /* "KEY=VALUE" of its volumes so far */
        /* No Node has it. One of that name may still exist, and wait for its storage driver. */
        bool lacks_label;
};

static void go_on(Stranded *stranded);

/* `machine` is as Object.lost_machine. */
static void conclude(Stranded *stranded, const char *machine) {
        Cache *cache = &stranded->platform->cache;
        const MrTree *entry = mr_tree_at(stranded->queue, 0);
        Object *pod =
                cache_find(cache, api_kind_of_manifest("Pod"), mr_tree_get_string(entry, "ns"),
                           mr_tree_get_string(entry, "name"));

        if (pod && mr_streq(pod->uid, mr_tree_get_string(entry, "uid")) &&
            !mr_streq(pod->lost_machine, machine)) {
                free(pod->lost_machine);
                pod->lost_machine = mr_strdup(machine);
                cache_touch(cache, pod);
                if (cache->changed)
                        cache->changed(cache->userdata, pod);
        }
        free(TAKE(stranded->selector));
        stranded->lacks_label = false;
        mr_tree_remove_at(stranded->queue, 0);
        go_on(stranded);
}

static void on_nodes(void *userdata, int r, const MrError *err _unused_, unsigned status _unused_,
                     MrTree *take_answer) {
        _cleanup_(mr_tree_freep) MrTree *list = take_answer;
        Stranded *stranded = userdata;
        const char *name = strchr(stranded->selector, '=') + 1;

        stranded->request = NULL;
        if (r < 0 || !mr_streq(mr_tree_get_string(list, "kind"), "NodeList"))
                return conclude(stranded, NULL);
        if (mr_tree_size(mr_tree_get(list, "items")) > 0)
                return conclude(stranded, "");
        if (stranded->lacks_label)
                return conclude(stranded, name);
        stranded->lacks_label = true;
        go_on(stranded);
}

/* NULL unless the volume requires exactly one machine. */
static char *selector_of(const MrTree *volume) {
        const MrTree *terms =
                mr_tree_find(volume, "spec.nodeAffinity.required.nodeSelectorTerms", false);

        MR_TREE_EACH_IN (rule, mr_tree_size(terms) == 1 ? mr_tree_at(terms, 0) : NULL,
                         "matchExpressions") {
                const MrTree *values = mr_tree_get(rule, "values");
                const char *key = mr_tree_get_string(rule, "key"),
                           *value = mr_tree_string(mr_tree_at(values, 0));
                if (mr_streq(mr_tree_get_string(rule, "operator"), "In") &&
                    mr_tree_size(values) == 1 && mr_matches(key ?: "", MACHINE_LABELS) &&
                    mr_matches(value ?: "", "[A-Za-z0-9._-]+"))
                        return mr_strf("%s=%s", key, value);
        }
        return NULL;
}

static void on_volume(void *userdata, int r, const MrError *err _unused_, unsigned status _unused_,
                      MrTree *take_answer) {
        _cleanup_(mr_tree_freep) MrTree *volume = take_answer;
        _cleanup_free_ char *selector = selector_of(volume);
        Stranded *stranded = userdata;

        stranded->request = NULL;
        if (r < 0 || !selector || (stranded->selector && !mr_streq(stranded->selector, selector)))
                return conclude(stranded, r < 0 ? NULL : "");
        free(stranded->selector);
        stranded->selector = TAKE(selector);
        mr_tree_remove_at(mr_tree_get(mr_tree_at(stranded->queue, 0), "volumes"), 0);
        go_on(stranded);
}

static void go_on(Stranded *stranded) {
        if (mr_tree_size(stranded->queue) == 0)
                return timer_after(stranded->timer, PERIOD_USEC);
        const MrTree *volumes = mr_tree_get(mr_tree_at(stranded->queue, 0), "volumes");
        const char *volume = mr_tree_string(mr_tree_at(volumes, 0));
        if (volume ? !mr_is_object_name(volume) : !stranded->selector)
                return conclude(stranded, NULL);
        _cleanup_free_ char *path =
                volume ? mr_strf("/api/v1/persistentvolumes/%s", volume)
                : stranded->lacks_label
                        ? mr_strf("/api/v1/nodes?fieldSelector=metadata.name%s",
                                  strchr(stranded->selector, '='))
                        : mr_strf("/api/v1/nodes?labelSelector=%s", stranded->selector);
        stranded->request = client_request(stranded->platform->client,
                                           &(RequestArgs){.method = "GET",
                                                          .path = path,
                                                          .is_minor = true,
                                                          .timeout_sec = TIMEOUT_SEC,
                                                          .done = volume ? on_volume : on_nodes,
                                                          .userdata = stranded});
}

static void enqueue(Stranded *stranded, const Object *pod) {
        MrTree *entry = mr_tree_append(stranded->queue, mr_tree_new_map());
        const MrTree *claims = mr_tree_get(pod->state, "claims");

        mr_tree_set_string(entry, "ns", pod->ns);
        mr_tree_set_string(entry, "name", pod->name);
        mr_tree_set_string(entry, "uid", pod->uid);
        for (size_t i = 0; i < mr_tree_size(claims); i++) {
                const Object *claim = cache_find(&stranded->platform->cache,
                                                 api_kind_of_manifest("PersistentVolumeClaim"),
                                                 pod->ns, mr_tree_key(claims, i));
                mr_tree_append(
                        mr_tree_need_list(entry, "volumes"),
                        mr_tree_new_string(
                                mr_tree_get_string(claim ? claim->state : NULL, "bound_to") ?: ""));
        }
}

static int on_time(sd_event_source *source _unused_, uint64_t usec _unused_, void *userdata) {
        Stranded *stranded = userdata;
        const Cache *cache = &stranded->platform->cache;
        const ApiKind *pods = api_kind_of_manifest("Pod");

        for (size_t i = 0; i < cache->n; i++)
                if (cache->items[i]->kind == pods && mr_tree_get(cache->items[i]->state, "tied"))
                        enqueue(stranded, cache->items[i]);
        go_on(stranded);
        return 0;
}

int stranded_start(MrPlatform *platform) {
        Stranded *stranded = platform->stranded = mr_new(Stranded, 1);

        *stranded = (Stranded){platform, .queue = mr_tree_new_list()};
        int r = timer_add_off(platform->event, &stranded->timer, 0, on_time, stranded);
        if (r >= 0)
                timer_after(stranded->timer, PERIOD_USEC);
        return r;
}

void stranded_done(MrPlatform *platform) {
        Stranded *stranded = TAKE(platform->stranded);

        if (!stranded)
                return;
        client_cancel(platform->client, stranded->request);
        sd_event_source_disable_unref(stranded->timer);
        mr_tree_free(stranded->queue);
        free(stranded->selector);
        free(stranded);
}
