/* The daemon's own checks of advertised addresses, on the clock of the world and in sim->network.
 */

#include "protocols/reach.h"

#include <string.h>

#include "io/net/stream.h"
#include "sdk/str.h"
#include "sim/world/timer.h"

const char sim_replaces_reach = 1;

/* A lookup or a connect. */
typedef struct Call {
        sd_event_source *timer;
        ResolveDone resolved;
        const StreamOps *ops;
        void *userdata;
        bool is_dropped;
} Call;

static int call_end(sd_event_source *source _unused_, uint64_t usec _unused_, void *userdata) {
        const Call *call = userdata;

        if (call->resolved)
                call->resolved(NULL, NULL, call->userdata);
        else if (call->is_dropped)
                call->ops->closed(NULL, NULL, call->userdata);
        else
                call->ops->connected(NULL, call->userdata);
        return 0;
}

static int call_new(Call what, uint64_t usec, void *ret) {
        Call *call = mr_new(Call, 1);

        *call = what;
        memcpy(ret, &call, sizeof(void *));
        timer_new(&call->timer, call_end, call);
        return timer_set((Timer *) call->timer, usec);
}

static void *call_free(void *data) {
        if (data)
                timer_free((Timer *) ((Call *) data)->timer);
        free(data);
        return NULL;
}

/* The value of the first key of the network that is a part of the text. */
static const MrTree *rule_for(const char *kind, const char *text) {
        const MrTree *rules = mr_tree_get(sim_now->network, kind);

        for (size_t i = 0; i < mr_tree_size(rules); i++)
                if (strstr(text, mr_tree_key(rules, i)))
                        return mr_tree_at(rules, i);
        return NULL;
}

static int connect_to(const StreamArgs *args, Stream **ret) {
        _cleanup_free_ char *address = mr_strf("%s:%u", args->host, args->port);
        bool is_dropped = rule_for("dropped", address);

        return call_new(
                (Call){.ops = args->ops, .userdata = args->userdata, .is_dropped = is_dropped},
                is_dropped ? args->connect_timeout_usec : 1000, ret);
}

#undef sd_event_add_time
#define sd_event_add_time(event, ret, clock, usec, accuracy, handler, data)                        \
        ((void) (event), (void) (accuracy), sim_now->network ? timer_new(ret, handler, data) : -1)
#define resolver_state(resolver, host)                                                             \
        (MrNameState) mr_tree_int(rule_for("names", host), MR_NAME_FOUND)
#define resolve_start(event, resolver, host, done, data, ret, err)                                 \
        ((void) (event), call_new((Call){.resolved = (done), .userdata = (data)}, 1000, ret))
#define stream_new(event, args, ret, err) connect_to(args, ret)
#define resolve_free call_free
#define stream_free call_free
#define stream_lacked_resources(stream) ((void) (stream), false)

#include "protocols/reach.c"
