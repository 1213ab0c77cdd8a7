#include <assert.h>
#include <errno.h>
#include <string.h>

#include "base/clock.h"
#include "base/message-ids.h"
#include "engine/cache/cache.h"
#include "internal/clocks.h"
#include "observe.h"
#include "owner.h"

#define BACKOFF_MAX_SEC 15

/* The interval for logging further errors while the platform cannot be observed. */
#define LOG_INTERVAL_USEC (60 * UINT64_C(1000000))

struct Observer {
        const EngineArgs *args;
        Observed observed;
        void *userdata;
        MrPlatform *platform;
        MrObservation observation;
        MrEnvironment environment; /* of that observation */
        uint64_t begun, seen;      /* the last observation that began, and the last complete one */
        uint64_t begun_usec, observed_usec; /* when these two began */
        uint64_t wanted;                    /* see observer_want() */
        bool is_observing, is_deposed;
        unsigned failures;
        uint64_t retry_usec;
        char *platform_error, *logged_error;
        uint64_t logged_error_usec;
        char *waits_for;
        bool takes_over; /* all namespaces are still to be recovered */
        MrTree *awaited; /* map: those that could not be observed since; may be NULL */
        Clocks clocks;
        bool doubts_clock;
        MrTree *redated; /* "NS/NODE" → {reported, since}; see date_nodes(). May be NULL */
};

Observer *observer_new(const EngineArgs *args, Observed observed) {
        Observer *observer = mr_new(Observer, 1);

        *observer = (Observer){
                .args = args, .observed = observed, .takes_over = store_is_new(args->store)};
        return observer;
}

int observer_open(Observer *observer, MrPlatformArgs callbacks, MrError *err) {
        const MrPlatformOps *ops = observer->args->platform->platform;

        observer->userdata = callbacks.userdata;
        callbacks.last = &observer->observation;
        return ops->open(ops, &callbacks, &observer->platform, err);
}

void observer_close(Observer *observer) {
        if (observer->platform)
                observer->args->platform->platform->close(observer->platform);
        observer->platform = NULL;
}

void observer_free(Observer *observer) {
        assert(!observer->platform);
        mr_observation_done(&observer->observation);
        mr_tree_free(observer->awaited);
        mr_tree_free(observer->redated);
        clocks_done(&observer->clocks);
        free(observer->platform_error);
        free(observer->logged_error);
        free(observer->waits_for);
        free(observer);
}

uint64_t backoff_usec(unsigned failures) {
        return failures > 4 ? BACKOFF_MAX_SEC * SEC : SEC << (failures > 0 ? failures - 1 : 0);
}

void observer_changed(Observer *observer) {
        const MrPlatformOps *ops = observer->args->platform->platform;
        const char *whom =
                ops->waits_for && observer->platform ? ops->waits_for(observer->platform) : NULL;

        observer_retry_now(observer);
        if (mr_streq(whom, observer->waits_for))
                return;
        free(observer->waits_for);
        observer->waits_for = mr_strdup(whom);
        if (whom)
                log_notice(NULL, NULL, "Standing by for %s.", whom);
        else
                log_notice(NULL, NULL, "No other replica holds the lease any more.");
}

/* A recovering platform fails differently each time. An error counts as stable when it occurs twice
 * in a row. */
static bool should_log(const Observer *observer, const char *message) {
        if (!observer->platform_error)
                return true;
        return !mr_streq(observer->logged_error, message) &&
               (mr_streq(observer->platform_error, message) ||
                now_usec() - observer->logged_error_usec >= LOG_INTERVAL_USEC);
}

/* Records and logs why the platform could not be observed. */
static void note_unobserved(Observer *observer, const char *message) {
        if (should_log(observer, message)) {
                log_error(NULL, MSG_HOSTD_UNREACHABLE,
                          "Cannot observe %s: %s. Nothing is done until this works.",
                          observer->args->platform->name, message);
                observer->logged_error_usec = now_usec();
                free(observer->logged_error);
                observer->logged_error = mr_strdup(message);
        }
        free(observer->platform_error);
        observer->platform_error = mr_strdup(message);
}

/* Logs the namespaces that became unobservable or recovered. */
static void note_unseen(const Observer *observer, const MrObservation *observation) {
        const MrTree *before = observer->observation.unseen, *now = observation->unseen;
        const char *platform = observer->args->platform->name;

        for (size_t i = 0; i < mr_tree_size(now); i++)
                if (!mr_tree_get(before, mr_tree_key(now, i)))
                        log_error(NULL, MSG_HOSTD_UNREACHABLE,
                                  "Cannot observe namespace %s of %s: %s. Nothing is done there "
                                  "until this works.",
                                  mr_tree_key(now, i), platform,
                                  mr_tree_string(mr_tree_at(now, i)));
        for (size_t i = 0; i < mr_tree_size(before); i++)
                if (!mr_tree_get(now, mr_tree_key(before, i)))
                        log_notice(NULL, MSG_HOSTD_REACHED,
                                   "Namespace %s of %s can be observed again.",
                                   mr_tree_key(before, i), platform);
}

/* Several machines date their nodes by the daemon's clock, which may not be the one that counts.
 * And after a clock was set back, a state seems to begin in the future, so no wait for it would
 * end. It then counts from when that was first seen. */
static void date_nodes(Observer *observer, ClockReading now) {
        _cleanup_(mr_tree_freep) MrTree *before = TAKE(observer->redated);
        const int64_t shift = observer->environment.machines ? now.early - now.own : 0;
        MrTree *nodes = observer->observation.nodes;

        observer->redated = mr_tree_new_map();
        for (size_t i = 0; i < mr_tree_size(nodes); i++) {
                const int64_t reported = mr_tree_get_int(mr_tree_at(nodes, i), "since", 0);
                const MrTree *known = mr_tree_get(before, mr_tree_key(nodes, i));
                const bool is_known = mr_tree_get_int(known, "reported", -1) == reported;
                int64_t since = reported + shift;

                if (is_known || since > now.late + MR_CLOCK_TOLERANCE_SEC) {
                        MrTree *entry = mr_tree_need_map(observer->redated, mr_tree_key(nodes, i));
                        since = is_known ? mr_tree_get_int(known, "since", 0) : now.late;
                        mr_tree_set_int(entry, "reported", reported);
                        mr_tree_set_int(entry, "since", since);
                }
                if (reported > 0 && since != reported)
                        mr_tree_set_int(mr_tree_at(nodes, i), "since", since);
        }
}

static void note_clocks(Observer *observer) {
        clocks_compare(&observer->clocks, &observer->environment);

        const ClockReading now = clocks_read(&observer->clocks);
        _cleanup_free_ char *warning = clocks_warning(now, &observer->environment);
        if (warning && !observer->doubts_clock)
                log_warning(NULL, NULL, "The clocks differ: %s.", warning);
        if (!warning && observer->doubts_clock)
                log_notice(NULL, NULL, "The clocks agree again.");
        observer->doubts_clock = warning;
        date_nodes(observer, now);
}

static void on_observed(void *userdata, int r, const MrError *err, MrObservation *observation) {
        Observer *observer = userdata;
        bool is_first = observer->seen == 0;

        observer->is_observing = false;
        observer->is_deposed = r == -EOWNERDEAD;
        if (r < 0) {
                note_unobserved(observer, err && err->message ? err->message : strerror(-r));
                observer->retry_usec = now_usec() + backoff_usec(++observer->failures);
                observer->observed(observer->userdata, false);
                return;
        }
        if (observer->platform_error)
                log_notice(NULL, MSG_HOSTD_REACHED, "%s can be observed again.",
                           observer->args->platform->name);
        free(TAKE(observer->platform_error));
        observer->failures = 0;
        note_unseen(observer, observation);
        mr_observation_done(&observer->observation);
        observer->observation = *observation;
        observer->environment = mr_environment_read(observation->host);
        note_clocks(observer);
        observer->seen = observer->begun;
        observer->observed_usec = observer->begun_usec;
        observer->observed(observer->userdata, is_first);
}

void observer_begin(Observer *observer) {
        _cleanup_error_ MrError err = {};

        assert(!observer->is_observing);
        observer->is_observing = true;
        observer->begun++;
        observer->begun_usec = now_usec();
        int r = observer->args->platform->platform->observe(observer->platform, on_observed,
                                                            observer, &err);
        if (r < 0)
                on_observed(observer, r, &err, NULL);
}

void observer_want(Observer *observer) {
        observer->wanted = observer->begun + 1;
}

bool observer_is_wanted(const Observer *observer) {
        return observer->wanted > observer->seen;
}

void observer_retry_now(Observer *observer) {
        observer->retry_usec = 0;
}

uint64_t observer_retry_usec(const Observer *observer) {
        return observer->retry_usec;
}

bool observer_is_busy(const Observer *observer) {
        return observer->is_observing;
}

uint64_t observer_begun(const Observer *observer) {
        return observer->begun;
}

uint64_t observer_seen(const Observer *observer) {
        return observer->seen;
}

uint64_t observer_since_usec(const Observer *observer) {
        return observer->observed_usec;
}

void observer_refresh(Observer *observer) {
        const MrPlatformOps *ops = observer->args->platform->platform;

        if (ops->refresh && observer->platform)
                ops->refresh(observer->platform);
}

bool observer_has_status(const Observer *observer, const MrResource *resource) {
        const MrPlatformOps *ops = observer->args->platform->platform;

        return !ops->has_status || ops->has_status(observer->platform, resource->kind->name,
                                                   resource->ns, resource->name);
}

bool observer_has_saved(const Observer *observer, const MrResource *resource) {
        return observer_has_status(observer, resource) &&
               store_sync(observer->args->store, NULL) >= 0;
}

bool observer_has_saved_record(const Observer *observer, const MrResource *resource,
                               const char *key, MrTree **saved) {
        const MrTree *record = mr_tree_get(mr_resource_status(resource), key);

        if (mr_tree_equal(record, *saved))
                return true;
        if (!observer_has_saved(observer, resource))
                return false;
        mr_tree_free(*saved);
        *saved = record ? mr_tree_copy(record) : NULL;
        return true;
}

MrPlatform *observer_platform(const Observer *observer) {
        return observer->platform;
}

const MrObservation *observer_last(const Observer *observer) {
        return &observer->observation;
}

const MrEnvironment *observer_environment(const Observer *observer) {
        return &observer->environment;
}

const Clocks *observer_clocks(const Observer *observer) {
        return &observer->clocks;
}

MrMachine observer_machine(const Observer *observer, const char *name) {
        return mr_machine_read(mr_tree_get(observer->environment.machines, name));
}

MrTree *observer_machines(const Observer *observer) {
        return mr_tree_get(observer->observation.host, MR_ENVIRONMENT_KEY(machines));
}

MrObservedNode observer_node_by_key(const Observer *observer, const char *key) {
        return mr_node_read(mr_tree_get(observer->observation.nodes, key));
}

MrObservedNode observer_node(const Observer *observer, const char *ns, const char *node) {
        _cleanup_free_ char *name = mr_strf("%s/%s", ns, node);

        return observer_node_by_key(observer, name);
}

bool observer_has_node(const Observer *observer, const char *ns, const char *node) {
        _cleanup_free_ char *name = mr_strf("%s/%s", ns, node);

        return mr_tree_get(observer->observation.nodes, name);
}

MrClaimFact observer_claim(const Observer *observer, const char *ns, const char *claim) {
        _cleanup_free_ char *name = mr_strf("%s/%s", ns, claim);

        return mr_claim_read(mr_tree_get(observer->observation.claims, name));
}

bool observer_next_claim(const Observer *observer, const char *owner, size_t *cursor,
                         MrClaimFact *ret) {
        for (const MrTree *map; (map = mr_tree_at(observer->observation.claims, (*cursor)++));)
                if (mr_streq(mr_identity_read(map).cluster, mr_owner_short(owner))) {
                        *ret = mr_claim_read(map);
                        return true;
                }
        return false;
}

const char *observer_error(const Observer *observer) {
        return observer->platform_error;
}

bool observer_is_deposed(const Observer *observer) {
        return observer->is_deposed;
}

const char *observer_trouble(const Observer *observer) {
        if (observer->platform_error)
                return observer->platform_error;
        return observer->seen == 0 ? "the platform was not observed yet" : NULL;
}

const char *observer_waits_for(const Observer *observer) {
        return observer->waits_for;
}

bool observer_is_recovering(const Observer *observer, const char *ns) {
        return observer->takes_over || mr_tree_get(observer->awaited, ns);
}

void observer_end_recovery(Observer *observer) {
        const MrTree *unseen = observer->observation.unseen;
        MrTree *awaited = mr_tree_new_map();

        for (size_t i = 0; i < mr_tree_size(unseen); i++)
                if (observer_is_recovering(observer, mr_tree_key(unseen, i)))
                        mr_tree_set(awaited, mr_tree_key(unseen, i), mr_tree_new_null());
        mr_tree_free(observer->awaited);
        observer->awaited = awaited;
        observer->takes_over = false;
}
