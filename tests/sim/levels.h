#pragma once

/* What a running daemon holds, apart from the simulator around it. Include this only once in a
 * program, because it stands before two functions of libsystemd. */

#include <dirent.h>
#include <dlfcn.h>
#include <malloc.h>
#include <sys/mman.h>
#include <sys/wait.h>
#include <unistd.h>

#include "engine/queue/private.h"
#include "internal/tenant-leaving.h"
#include "played.h"
#include "sim/world/messages/objects.h"
#include "store/private.h"

/* The limits of the daemon's two histories, as the manual gives them. */
#define EVENTS_KEPT 1000
#define CHANGE_BYTES_KEPT (256U * 1024)

/* --- timers */

static int64_t n_sources;

static void source_ended(void *userdata _unused_) {
        n_sources--;
}

#define COUNTED(function)                                                                          \
        int function(sd_event *e, sd_event_source **s, clockid_t clock, uint64_t usec,             \
                     uint64_t accuracy, sd_event_time_handler_t callback, void *userdata) {        \
                int r = ((typeof(&(function))) dlsym(RTLD_NEXT, #function))(                       \
                        e, s, clock, usec, accuracy, callback, userdata);                          \
                if (r >= 0 && s && sd_event_source_get_destroy_callback(*s, NULL) == 0)            \
                        n_sources += sd_event_source_set_destroy_callback(*s, source_ended) >= 0;  \
                return r;                                                                          \
        }

COUNTED(sd_event_add_time)
COUNTED(sd_event_add_time_relative)

static int64_t count_timers(Slip *slip) {
        const ResourceCache *cache = slip->sim->engine->cache;
        int64_t n = n_sources + (int64_t) slip->sim->n_timers;

        TRACKED_EACH (tracked, cache_resources(cache))
                n += tracked->work->timer_usec > 0;
        TRACKED_EACH (tracked, cache_tenants(cache))
                n += tracked->work->timer_usec > 0;
        return n;
}

/* --- the heap */

/* Simulations run with ASan, tcmalloc or glibc. That counts the free blocks in its thread cache as
 * used, so the cache is filled first. */
static int64_t allocated(void) {
        size_t (*of_asan)(void) = dlsym(RTLD_DEFAULT, "__sanitizer_get_current_allocated_bytes");
        int (*of_tcmalloc)(const char *, size_t *) =
                dlsym(RTLD_DEFAULT, "MallocExtension_GetNumericProperty");
        size_t bytes = 0;

        if (of_asan)
                return (int64_t) of_asan();
        if (of_tcmalloc && of_tcmalloc("generic.current_allocated_bytes", &bytes))
                return (int64_t) bytes;
        for (size_t size = 24; size <= 1032; size += 16) {
                void *volatile blocks[32];
                for (size_t i = 0; i < MR_ELEMENTS(blocks); i++)
                        blocks[i] = malloc(size);
                for (size_t i = 0; i < MR_ELEMENTS(blocks); i++)
                        free(blocks[i]);
        }
        const struct mallinfo2 info = mallinfo2();
        return (int64_t) (info.uordblks + info.hblkhd);
}

/* Equal entries push the others out of both histories. Without their limits, some would stay. */
static void fill_events(Engine *engine) {
        const Tracked *tracked = cache_get(engine->cache, "Kafka", "default", "c");

        for (int i = 0; i < EVENTS_KEPT; i++)
                emitter_notice(engine->emitter, tracked, "Filled", i % 2 ? "odd" : "even");
}

static void fill_changes(Store *store) {
        store_emit(store, (StoreEvent){}, mr_strf("%*s", (int) CHANGE_BYTES_KEPT, ""));
}

/* The daemon's heap is what its end frees, and what is left when the simulator has ended too: the
 * store, static variables and lost blocks. The pages of the database are the store's bytes. */
static int64_t take_apart(Slip *slip) {
        Sim *sim = slip->sim;
        Store *store = sim->store;
        int pages = 0, most;

        (void) sd_event_ref(sim->event);
        fill_events(sim->engine);
        /* Their parsed certificates are in an array of a fixed size, which fills over months. */
        TRACKED_EACH (tracked, cache_tenants(sim->engine->cache))
                certificate_memo_rest(tracked->certificates);

        int64_t freed = allocated();
        sim_stop(sim);
        if (sim->kafka->kubernetes)
                sim_watch_forget(sim->kafka->kubernetes->watch);
        freed -= allocated();
        assert_true(store_open(STORE_IN_MEMORY, &sim->store, NULL) >= 0);
        slip_done(slip);
        sim_forget_keys();
        fill_changes(store);
        (void) sqlite3_db_status(store->db, SQLITE_DBSTATUS_CACHE_USED, &pages, &most, false);
        return freed + allocated() - pages;
}

/* A copy of the process is taken apart, so the daemon itself goes on. */
static int64_t count_heap(Slip *slip) {
        int64_t *shared = mmap(NULL, sizeof(*shared), PROT_READ | PROT_WRITE,
                               MAP_SHARED | MAP_ANONYMOUS, -1, 0);
        int status = -1;

        assert_true(shared != MAP_FAILED);
        const pid_t pid = fork();
        if (pid == 0) {
                *shared = take_apart(slip);
                _exit(EXIT_SUCCESS);
        }
        assert_true(pid > 0 && waitpid(pid, &status, 0) == pid && status == 0);

        const int64_t bytes = *shared;
        (void) munmap(shared, sizeof(*shared));
        return bytes;
}

/* --- the rest */

static int64_t count_descriptors(Slip *slip _unused_) {
        DIR *all = opendir("/proc/self/fd");
        int64_t n = 0;

        assert_non_null(all);
        for (const struct dirent *one; (one = readdir(all));)
                n += one->d_name[0] != '.';
        (void) closedir(all);
        return n;
}

static sqlite3_stmt *query(const Slip *slip, const char *sql) {
        sqlite3_stmt *statement = NULL;

        assert_int_equal(sqlite3_prepare_v2(slip->sim->store->db, sql, -1, &statement, NULL),
                         SQLITE_OK);
        return statement;
}

/* Over all rows of all tables. */
static int64_t sum_rows(const Slip *slip, bool counts_bytes) {
        sqlite3_stmt *tables = query(slip, "SELECT name FROM sqlite_master WHERE type = 'table'");
        int64_t n = 0, bytes = 0;

        while (sqlite3_step(tables) == SQLITE_ROW) {
                _cleanup_free_ char *sql = mr_strf("SELECT * FROM %s", store_column(tables, 0));
                sqlite3_stmt *rows = query(slip, sql);
                for (; sqlite3_step(rows) == SQLITE_ROW; n++)
                        for (int i = 0; i < sqlite3_column_count(rows); i++)
                                bytes += sqlite3_column_bytes(rows, i);
                sqlite3_finalize(rows);
        }
        sqlite3_finalize(tables);
        return counts_bytes ? bytes : n;
}

static int64_t count_rows(Slip *slip) {
        return sum_rows(slip, false);
}

/* The record of revoked certificates keeps each deleted user's name, up to a limit. */
static int64_t count_store_bytes(Slip *slip) {
        _cleanup_buf_ MrBuf revoked = {};

        (void) sim_secret(slip->sim, "c-clients-ca" MR_REVOKED_SUFFIX, MR_REVOKED_KEY, &revoked);
        return sum_rows(slip, true) - (int64_t) revoked.size;
}

static int64_t count_values(const MrTree *tree) {
        int64_t n = 1;

        MR_TREE_EACH (item, tree)
                n += count_values(item);
        return n;
}

static int64_t count_status_values(Slip *slip) {
        sqlite3_stmt *rows = query(slip, "SELECT json FROM resources");
        int64_t n = 0;

        while (sqlite3_step(rows) == SQLITE_ROW) {
                _cleanup_(mr_tree_freep) MrTree *resource = mr_json_parse(store_column(rows, 0));
                n += count_values(mr_tree_get(resource, "status"));
        }
        sqlite3_finalize(rows);
        return n;
}

/* Without those of the traffic, whose timer is on the real clock. */
static int64_t count_series(Slip *slip) {
        _cleanup_buf_ MrBuf text = {};
        int64_t n = 0;

        engine_metrics(slip->sim->engine, &text);
        for (const char *line = mr_buf_text(&text); *line; line = strchr(line, '\n') + 1)
                n += *line != '#';
        return n;
}

typedef struct Measure {
        const char *name;
        int64_t (*count)(Slip *slip);
        int64_t slack; /* numbers get more digits, and keys and signatures differ in size */
} Measure;

static const Measure measures[] = {
        {"heap bytes", count_heap, 4096},
        {"descriptors", count_descriptors},
        {"timers", count_timers},
        {"store rows", count_rows},
        {"store bytes", count_store_bytes, 512},
        {"status values", count_status_values},
        {"series", count_series},
};
