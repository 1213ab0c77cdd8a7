#include "holder.h"

#include "host/common/batch.h"
#include "sdk/alloc.h"
#include "sdk/str.h"

/* After so long a silence, the holder's own ssh has ended. */
#define ANSWER_USEC UINT64_C(12000000)
/* A caller with the holder's token has only reconnected, unless its memory was cloned too. */
#define ANSWER_OWN_USEC UINT64_C(2000000)

typedef struct Request {
        const MrTree *brain;
        const char *machine_id, *token, *name;
        int64_t started;
        int yields;
} Request;

static const MrField request_fields[] = {
        MR_TREE("brain", Request, brain, .doc = "The control host, as for Claim."),
        MR_STRING("machine_id", Request, machine_id, .doc = "The machine that the caller expects."),
        MR_STRING("token", Request, token, .flags = MR_REQUIRED, .pattern = "^[0-9a-f]{32}$",
                  .doc = "Random id of the daemon's process."),
        MR_INT("started", Request, started, .flags = MR_REQUIRED,
               .doc = "When that process started, in seconds since the epoch."),
        MR_STRING("name", Request, name, .flags = MR_REQUIRED, .pattern = "^[[:print:]]{1,200}$",
                  .doc = "Name and addresses of its machine, for messages."),
        MR_BOOL("yields", Request, yields, .fallback = "false",
                .doc = "The caller frees the host, and only asks who holds it."),
        {},
};

void host_holder_drop(HostHolder *holder) {
        free(holder->connection);
        mr_tree_free(holder->brain);
        mr_tree_free(holder->daemon);
        *holder = (HostHolder){};
}

static bool challenge(HostHolder *holder, HostCaller caller, const MrTree *brain, uint64_t usec) {
        if (!holder->connection || mr_streq(holder->connection, caller.connection) ||
            !mr_tree_equal(holder->brain, brain))
                return false;
        if (holder->challenged_usec == 0)
                holder->challenged_usec = caller.now_usec;
        if (caller.now_usec - holder->challenged_usec >= usec)
                host_holder_drop(holder);
        return holder->connection;
}

bool host_holder_refuses(HostHolder *holder, HostCaller caller, const MrTree *brain) {
        return challenge(holder, caller, brain, ANSWER_USEC);
}

/* A rival sees by `calls` that the holder lives. */
static void admit(HostHolder *holder, HostCaller caller, const Request *request) {
        const int64_t calls = mr_tree_get_int(holder->daemon, "calls", 0);

        host_holder_drop(holder);
        *holder = (HostHolder){mr_strdup(caller.connection), mr_tree_copy(request->brain),
                               mr_tree_new_map()};
        mr_tree_set_string(holder->daemon, "token", request->token);
        mr_tree_set_int(holder->daemon, "started", request->started);
        mr_tree_set_string(holder->daemon, "name", request->name);
        mr_tree_set_int(holder->daemon, "calls", calls + 1);
}

int host_holder_ask(HostHolder *holder, HostCaller caller, const MrTree *kept,
                    const MrTree *request, MrError *err) {
        _cleanup_(mr_arena_freep) MrArena *arena = mr_arena_new();
        Request asked = {};

        int r = host_table_decode(request_fields, request, arena, &asked, err);
        if (r < 0)
                return r;
        if (asked.yields && mr_streq(holder->connection, caller.connection))
                host_holder_drop(holder);
        /* Claim decides between brains. The daemon asks again after it. */
        if (!kept || !asked.brain || !mr_tree_equal(kept, asked.brain))
                return 0;
        const bool is_own = mr_streq(mr_tree_get_string(holder->daemon, "token"), asked.token);
        if (challenge(holder, caller, kept, is_own ? ANSWER_OWN_USEC : ANSWER_USEC))
                return 1;
        if (!asked.yields)
                admit(holder, caller, &asked);
        return 0;
}
