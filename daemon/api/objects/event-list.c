/* Reads the engine's recent events as the Events of Kubernetes. */

#include <inttypes.h>

#include "api/objects/objects.h"
#include "base/clock.h"
#include "sdk/resource.h"
#include "sdk/str.h"

static const char *const versions[] = {"v1", NULL}, *const short_names[] = {"ev", NULL};
static const MrColumn columns[] = {
        {"Last Seen", "lastTimestamp"},
        {"Type", "type"},
        {"Reason", "reason"},
        {"Kind", "involvedObject.kind"},
        {"Object", "involvedObject.name"},
        {"Node", "involvedObject.fieldPath", true},
        {"Count", "count", true},
        {"Message", "message"},
        {},
};

const MrKind api_event_kind = {
        .group = "",
        .versions = versions,
        .name = "Event",
        .plural = "events",
        .short_names = short_names,
        .columns = columns,
        .is_data = true,
};

static void set_time(MrTree *map, const char *key, int64_t time) {
        char text[TIME_TEXT_MAX];

        time_text(time, text);
        mr_tree_set_string(map, key, text);
}

static MrTree *reference_new(const Api *api, const MrKind *kind, const char *ns, const char *name) {
        _cleanup_free_ char *version = api_version_text(kind->group, kind->versions[0]);
        _cleanup_resource_ StoreResource stored = {};
        MrTree *reference = api_object_new(version, kind->name);

        mr_tree_set_string(reference, "name", name);
        mr_tree_set_string(reference, "namespace", kind->is_global ? NULL : ns);
        if (store_get(api->store, kind->name, ns, name, &stored, NULL) >= 0)
                mr_tree_set_string(reference, "uid", stored.uid);
        return reference;
}

static MrTree *event_new(const MrTree *entry, const char *ns, const MrTree *reference) {
        static const char *const copied[] = {"type", "reason", "message", "count"};
        int64_t first = mr_tree_get_int(entry, "firstTime", 0);
        _cleanup_free_ char *name = mr_strf("%s.%" PRIx64, mr_tree_get_string(reference, "name"),
                                            (uint64_t) mr_tree_get_int(entry, "id", 0));
        _cleanup_free_ char *version = mr_strf("%" PRId64, mr_tree_get_int(entry, "version", 0));
        MrTree *event = api_object_new("v1", "Event"),
               *metadata = mr_tree_need_map(event, "metadata");

        mr_tree_set_string(metadata, "name", name);
        mr_tree_set_string(metadata, "namespace", ns);
        mr_tree_set_string(metadata, "resourceVersion", version);
        set_time(metadata, "creationTimestamp", first);
        set_time(event, "firstTimestamp", first);
        set_time(event, "lastTimestamp", mr_tree_get_int(entry, "time", 0));
        for (size_t i = 0; i < MR_ELEMENTS(copied); i++)
                mr_tree_set(event, copied[i], mr_tree_copy(mr_tree_get(entry, copied[i])));
        mr_tree_set_string(mr_tree_need_map(event, "source"), "component", "millrace");
        mr_tree_set_string(mr_tree_set(event, "involvedObject", mr_tree_copy(reference)),
                           "fieldPath", mr_tree_get_string(entry, "node"));
        return event;
}

MrTree *api_read_events(const Api *api, Role role, bool is_limited, int64_t *version) {
        _cleanup_(mr_tree_freep) MrTree *entries =
                api->ops->events_after ? api->ops->events_after(api->engine, *version) : NULL;
        _cleanup_(mr_tree_freep) MrTree *references = mr_tree_new_map();
        MrTree *events = mr_tree_new_list();

        MR_TREE_EACH (entry, entries) {
                const char *key = mr_tree_get_string(entry, "resource");
                _cleanup_free_ char *parts = mr_strdup(key);
                char *ns = NULL, *name = NULL;
                const MrKind *kind = mr_resource_key_split(parts, &ns, &name)
                                             ? api_kind_named(api->kinds, parts)
                                             : NULL;

                *version = mr_tree_get_int(entry, "version", 0);
                if (!kind || (is_limited && kind->is_global) || !role_has_kind(role, kind))
                        continue;
                if (!mr_tree_get(references, key))
                        mr_tree_set(references, key, reference_new(api, kind, ns, name));
                mr_tree_append(events, event_new(entry, ns, mr_tree_get(references, key)));
        }
        return events;
}
