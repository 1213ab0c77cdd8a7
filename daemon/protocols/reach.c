#include "protocols/reach.h"

#include <systemd/sd-id128.h>

#include "io/free-later.h"
#include "io/net/stream.h"
#include "sdk/str.h"
#include "timer.h"

#define MSEC UINT64_C(1000)
/* The checks that decide span 30 s. A fault then shows within 55 s, also if lookups hang. */
#define INTERVAL_USEC (10000 * MSEC)
#define N_CHECKS 4
#define CONNECT_USEC (4000 * MSEC)
#define ACCURACY_USEC (250 * MSEC)

typedef struct Target {
        Reach *reach;
        char *key, *host;
        uint16_t port;
        sd_event_source *timer;
        Resolve *resolve; /* during a check */
        Stream *stream;
        MrReachability checks[N_CHECKS], state;
        size_t n_checks;
} Target;

struct Reach {
        const LookMeans *means;
        void (*changed)(void *userdata);
        void *userdata;
        Target **targets;
        size_t n, allocated;
        MrTree *result; /* NULL: it has to be written again */
};

static void drop_result(Reach *reach) {
        reach->result = tree_free_later(reach->means->event, reach->result);
}

static MrReachability state_of(const Target *target) {
        MrNameState best = MR_NAME_ABSENT;
        size_t n_found = 0, n_open = 0, n_silent = 0;

        for (size_t i = 0; i < N_CHECKS; i++) {
                const MrReachability *check = &target->checks[i];
                best = check->name < best ? check->name : best;
                n_found += check->name == MR_NAME_FOUND;
                n_open += check->port == MR_PORT_OPEN;
                n_silent += check->port == MR_PORT_SILENT;
        }
        return (MrReachability){
                .name = n_found > 0 ? MR_NAME_FOUND : best,
                .port = n_silent == N_CHECKS ? MR_PORT_SILENT
                        : n_open == 0        ? MR_PORT_UNDECIDED
                        : n_silent > 0       ? MR_PORT_UNSTEADY
                                             : MR_PORT_OPEN,
        };
}

static void end_check(Target *target, MrPortState port) {
        const MrReachability before = target->state;
        Reach *reach = target->reach;

        target->resolve = resolve_free(target->resolve);
        target->stream = stream_free(target->stream);
        target->checks[target->n_checks++ % N_CHECKS] =
                (MrReachability){resolver_state(reach->means->resolver, target->host), port};
        target->state = state_of(target);
        if (target->state.name == before.name && target->state.port == before.port)
                return;
        drop_result(reach);
        reach->changed(reach->userdata);
}

static void on_connected(Stream *stream _unused_, void *userdata) {
        end_check(userdata, MR_PORT_OPEN);
}

static void on_closed(Stream *stream, const MrError *err _unused_, void *userdata) {
        end_check(userdata, stream_lacked_resources(stream) ? MR_PORT_UNDECIDED : MR_PORT_SILENT);
}

/* The stream would resolve the name too, but its failure must mean the port. */
static void on_resolved(const MrError *err, const MrTree *addresses _unused_, void *userdata) {
        static const StreamOps ops = {.connected = on_connected, .closed = on_closed};
        Target *target = userdata;
        const LookMeans *means = target->reach->means;
        const StreamArgs args = {.host = target->host,
                                 .port = target->port,
                                 .resolver = means->resolver,
                                 .connect_timeout_usec = CONNECT_USEC,
                                 .ops = &ops,
                                 .userdata = target};

        if (err || target->port == 0 || stream_new(means->event, &args, &target->stream, NULL) < 0)
                end_check(target, MR_PORT_UNDECIDED);
}

static int begin_check(sd_event_source *source _unused_, uint64_t usec _unused_, void *userdata) {
        Target *target = userdata;
        const LookMeans *means = target->reach->means;

        if (target->resolve)
                end_check(target, MR_PORT_UNDECIDED);
        timer_after(target->timer, INTERVAL_USEC);
        /* A daemon without descriptors or threads learns nothing about the address. */
        (void) !resolve_start(means->event, means->resolver, target->host, on_resolved, target,
                              &target->resolve, NULL);
        return 0;
}

static void target_free(Target *target) {
        sd_event_source_disable_unref(target->timer);
        resolve_free(target->resolve);
        stream_free(target->stream);
        free(target->key);
        free(target->host);
        free(target);
}

static void add_target(Reach *reach, const char *key, const MrTree *address) {
        for (size_t i = 0; i < reach->n; i++)
                if (mr_streq(reach->targets[i]->key, key))
                        return;
        Target *target = mr_new(Target, 1);
        *target = (Target){.reach = reach,
                           .key = mr_strdup(key),
                           .host = mr_strdup(mr_tree_get_string(address, "host")),
                           .port = (uint16_t) mr_tree_get_int(address, "port", 0)};
        if (timer_add_off(reach->means->event, &target->timer, ACCURACY_USEC, begin_check, target) <
            0)
                return target_free(target);
        timer_after(target->timer, 0);
        MR_GROW(reach->targets, reach->n, reach->allocated);
        reach->targets[reach->n++] = target;
}

void reach_update(Reach *reach, const MrTree *addresses) {
        for (size_t i = reach->n; i-- > 0;) {
                Target *target = reach->targets[i];
                if (mr_tree_get(addresses, target->key))
                        continue;
                reach->targets[i] = reach->targets[--reach->n];
                target_free(target);
                drop_result(reach);
        }
        for (size_t i = 0; reach->n < mr_tree_size(addresses) && i < mr_tree_size(addresses); i++)
                add_target(reach, mr_tree_key(addresses, i), mr_tree_at(addresses, i));
}

MrTree *reach_result(Reach *reach) {
        sd_id128_t boot;

        if (reach->result)
                return reach->result;
        reach->result = mr_tree_new_map();
        if (sd_id128_get_boot(&boot) >= 0)
                mr_tree_set_string(reach->result, "boot", SD_ID128_TO_STRING(boot));
        for (size_t i = 0; i < reach->n; i++) {
                MrTree *entry = mr_tree_need_map(reach->result, reach->targets[i]->key);
                mr_tree_set_int(entry, "name", reach->targets[i]->state.name);
                mr_tree_set_int(entry, "port", reach->targets[i]->state.port);
        }
        return reach->result;
}

Reach *reach_new(const LookMeans *means, void (*changed)(void *userdata), void *userdata) {
        Reach *reach = mr_new(Reach, 1);

        *reach = (Reach){.means = means, .changed = changed, .userdata = userdata};
        return reach;
}

Reach *reach_free(Reach *reach) {
        if (!reach)
                return NULL;
        reach->result = mr_tree_free(reach->result);
        reach_update(reach, NULL);
        free(reach->targets);
        free(reach);
        return NULL;
}
