/* millctl scale: sets the replicas of a node pool, or of a Kafka that has no pools. */

#include <string.h>

#include "ctl/ctl-api.h"
#include "ctl/names.h"
#include "sdk/alloc.h"
#include "sdk/str.h"

#define BROKERS_PATH "spec.kafka.replicas"

static int find_path(const Name *name, const MrTree *object, const char **ret, MrError *err) {
        const MrTree *pools = mr_tree_find(object, "status.kafkaNodePools", false);
        _cleanup_buf_ MrBuf names = {};

        *ret = name->kind->scale.wanted ? name->kind->scale.wanted : BROKERS_PATH;
        if (mr_tree_size(pools) == 0 && mr_tree_find(object, *ret, false))
                return 0;
        for (size_t i = 0; i < mr_tree_size(pools); i++)
                mr_buf_printf(&names, "%s%s", i > 0 ? ", " : "; its pools: ",
                              mr_tree_get_string(mr_tree_at(pools, i), "name") ?: "?");
        return mr_fail(err, MR_INVALID, NULL,
                       "the %s %s has no replicas of its own; scale a node pool: millctl scale "
                       "kafkanodepool NAME --replicas N%s",
                       name->kind->name, name->name, mr_buf_text(&names));
}

static MrTree *patch_of(const char *path, int64_t replicas) {
        MrTree *patch = mr_tree_new_map(), *map = patch;

        for (const char *dot; (dot = strchr(path, '.')); path = dot + 1) {
                _cleanup_free_ char *key = mr_strndup(path, (size_t) (dot - path));
                map = mr_tree_need_map(map, key);
        }
        mr_tree_set_int(map, path, replicas);
        return patch;
}

/* A broker stays while it hosts partitions. A preview says so at once, before the status does. */
static void print_obstacles(Ctl *ctl, const MrTree *object) {
        _cleanup_(mr_tree_freep) MrTree *body = mr_tree_new_map();
        _cleanup_error_ MrError err = MR_ERROR_INIT;
        _cleanup_reply_ ApiReply reply = {};

        mr_tree_append(mr_tree_need_list(body, "items"), mr_tree_copy(object));
        int r = api_preview(ctl, body, &reply, &err);
        const MrTree *preview = mr_tree_at(mr_tree_get(reply.body, "items"), 0),
                     *warnings = mr_tree_get(preview, "warnings");
        const char *error = r < 0 ? err.message : mr_tree_get_string(preview, "error");
        if (error)
                fprintf(ctl->errors, "warning: the nodes may have to stay: %s\n", error);
        MR_TREE_EACH (warning, warnings)
                if (mr_streq(mr_tree_get_string(warning, "reason"), "ScaleDownPreventionCheck"))
                        fprintf(ctl->errors, "warning: %s\n",
                                mr_tree_get_string(warning, "message"));
}

static int scale(Ctl *ctl, const Name *name, int64_t replicas, MrError *err) {
        _cleanup_free_ char *target = api_target(name->kind, api_namespace(ctl), name->name);
        _cleanup_free_ char *title = kind_title(name->kind, name->name);
        _cleanup_(mr_tree_freep) MrTree *object = NULL;
        _cleanup_reply_ ApiReply reply = {};
        const char *path = NULL;

        int r = api_get(ctl, target, &object, err);
        if (r >= 0)
                r = find_path(name, object, &path, err);
        if (r < 0)
                return r;
        int64_t before = mr_tree_find_int(object, path, 0);
        _cleanup_(mr_tree_freep) MrTree *patch = patch_of(path, replicas);
        r = api_call(ctl, "PATCH", target, "application/merge-patch+json", patch, &reply, err);
        api_print_warnings(ctl, &reply);
        if (r < 0)
                return r;
        if (replicas == before)
                fprintf(ctl->out, "%s unchanged\n", title);
        else
                fprintf(ctl->out, "%s scaled from %lld to %lld\n", title, (long long) before,
                        (long long) replicas);
        if (replicas <= before)
                print_obstacles(ctl, reply.body);
        return 0;
}

int verb_scale(Ctl *ctl) {
        _cleanup_error_ MrError err = MR_ERROR_INIT;
        _cleanup_names_ Names names = {};
        int64_t replicas;

        if (ctl->options.n_arguments > 0 && names_read(ctl, 0, &names, &err) < 0)
                return ctl_fail(ctl, &err);
        if (names.n != 1 || !ctl->options.replicas)
                return ctl_misused(ctl, "name one resource and its size: millctl scale "
                                        "kafkanodepool brokers --replicas 5");
        if (mr_parse_int(ctl->options.replicas, &replicas) < 0 || replicas < 0)
                return ctl_misused(ctl, "\"%s\" is not a number of replicas; use 0 or more",
                                   ctl->options.replicas);
        return scale(ctl, &names.items[0], replicas, &err) < 0 ? ctl_fail(ctl, &err) : CTL_OK;
}
