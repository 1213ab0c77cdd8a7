#include "disks.h"

#include <string.h>

#include "base/clock.h"
#include "base/log.h"
#include "disk-probe.h"
#include "host/common/origin.h"
#include "sdk/str.h"
#include "sdk/timer.h"

/* Ages count ticks, so a pause of the whole machine makes no disk silent. */
#define TICKS_PER_SEC 4U
#define TICK_USEC (UINT64_C(1000000) / TICKS_PER_SEC)
#define ROUND_USEC UINT64_C(10000000)
/* The daemon waits 3 s for an observation, in which a second attempt must fit. */
#define SLOW_TICKS TICKS_PER_SEC
#define SLOW_STEP_TICKS (5U * TICKS_PER_SEC)
#define SILENT_TICKS (HOST_SILENT_SEC * TICKS_PER_SEC)
#define WORK_SEC 120U

/* It exists until its disk answers, so a dead disk holds only one. */
typedef struct Probe {
        HostDisks *disks;
        struct Probe *next;
        HostChild *child;
        char *path;  /* what it touches */
        char *place; /* the directory of a storage class or a claim that depends on it */
        bool is_class, was_avoided;
        unsigned ticks;
        long mount_id; /* known from its first tick */
} Probe;

typedef struct Queued {
        struct Queued *next;
        HostWorkKind kind;
        HostWork work;
} Queued;

struct HostDisks {
        const HostdArgs *args;
        HostDisksCalls calls;
        sd_event_source *timer, *turn;
        uint64_t round_usec; /* when the next probes are due */
        Probe *probes;
        Queued *queue;
        HostChild *child; /* of the first in the queue */
        unsigned ticks;   /* its age */
        bool is_observed; /* no step has run since the last observation */
};

static void tick_soon(HostDisks *disks) {
        uint64_t at = 0, soon = now_usec() + TICK_USEC;

        if (sd_event_source_get_time(disks->timer, &at) >= 0 && at > soon)
                timer_at(disks->timer, soon);
}

/* --- probes */

static void probe_start(HostDisks *disks, const char *path, const char *place, bool is_class);

static void probe_remove(HostDisks *disks, Probe *probe) {
        Probe **link = &disks->probes;

        while (*link != probe)
                link = &(*link)->next;
        *link = probe->next;
        host_child_free(probe->child);
        free(probe->path);
        free(probe->place);
        free(probe);
}

static int probe_run(void *userdata, MrTree *out, MrError *err _unused_) {
        const Probe *probe = userdata;

        host_disk_probe(probe->path);
        if (probe->is_class)
                host_disk_mounts(probe->path, out);
        return 0;
}

static void probe_done(void *userdata, int r _unused_, const MrError *err _unused_, MrTree *out) {
        Probe *probe = userdata;
        HostDisks *disks = probe->disks;
        const bool was_silent = probe->ticks >= SILENT_TICKS, was_avoided = probe->was_avoided;

        if (was_silent)
                log_notice(NULL, NULL, "The disk of %s answers again.", probe->path);
        probe_remove(disks, probe);
        for (size_t i = 0; i < mr_tree_size(out); i++)
                probe_start(disks, mr_tree_key(out, i), mr_tree_string(mr_tree_at(out, i)), false);
        if (was_silent || was_avoided)
                disks->calls.changed(disks->calls.userdata);
}

static void probe_start(HostDisks *disks, const char *path, const char *place, bool is_class) {
        for (const Probe *other = disks->probes; other; other = other->next)
                if (mr_streq(other->path, path))
                        return;
        Probe *probe = mr_new(Probe, 1);
        *probe = (Probe){disks, disks->probes, NULL, mr_strdup(path), mr_strdup(place), is_class};
        disks->probes = probe;
        if (host_child_new(disks->args, (HostWork){probe_run, probe_done, probe}, NULL,
                           &probe->child, NULL) < 0)
                probe_remove(disks, probe);
}

static void probe_directory(HostDisks *disks, const char *directory, bool is_class) {
        _cleanup_free_ char *path = mr_strf("%s%s", disks->args->root, directory);

        probe_start(disks, path, path, is_class);
}

/* After 'umount -l', the probe of a dead disk would hide its replacement for good. */
static void drop_unmounted(HostDisks *disks) {
        Probe *probe = disks->probes;

        while (probe && (probe->ticks == 0 || probe->mount_id == host_disk_mount_id(probe->path)))
                probe = probe->next;
        if (!probe)
                return;
        probe_remove(disks, probe);
        disks->calls.changed(disks->calls.userdata);
}

static void probe_all(HostDisks *disks) {
        _cleanup_(mr_arena_freep) MrArena *arena = mr_arena_new();
        const MrList classes = disks->calls.config(disks->calls.userdata)->storage_classes;
        MrList origins = {};

        for (size_t i = 0; i < classes.n; i++)
                probe_directory(disks, ((const HostStorageClass *) classes.items)[i].path, true);
        (void) !host_origins_read(disks->args->root, arena, &origins, NULL);
        for (size_t i = 0; i < origins.n; i++) {
                const MrPairs *adopted = &((const HostOrigin *) origins.items)[i].directories;
                for (size_t k = 0; k < adopted->n; k++)
                        probe_directory(disks, adopted->items[k].value, false);
        }
        host_disks_postpone(disks);
}

void host_disks_postpone(HostDisks *disks) {
        disks->round_usec = now_usec() + ROUND_USEC;
}

/* Without the root. */
static const char *place_of(const Probe *probe) {
        return probe->place + strlen(probe->disks->args->root);
}

bool host_disks_is_silent(const HostDisks *disks, const char *path, bool is_mount) {
        for (const Probe *probe = disks->probes; probe; probe = probe->next) {
                const char *place = place_of(probe);
                if (probe->ticks >= SILENT_TICKS &&
                    (mr_streq(path, place) || (!is_mount && mr_below(path, place))))
                        return true;
        }
        return false;
}

bool host_disks_has_answered(const HostDisks *disks, const char *path) {
        for (const Probe *probe = disks->probes; probe; probe = probe->next)
                if (mr_streq(path, place_of(probe)) || mr_below(path, place_of(probe)))
                        return false;
        return disks->round_usec > 0;
}

MrTree *host_disks_list_silent(const HostDisks *disks) {
        MrTree *list = mr_tree_new_list();

        for (const Probe *probe = disks->probes; probe; probe = probe->next)
                if (probe->ticks >= SILENT_TICKS)
                        mr_tree_append(list, mr_tree_new_string(place_of(probe)));
        return list;
}

/* --- work */

static int spawn(const HostDisks *disks, HostWork work, bool is_patient, HostChild **ret,
                 MrError *err) {
        _cleanup_buf_ MrBuf avoided = {};

        for (const Probe *probe = disks->probes; probe; probe = probe->next)
                if (probe->ticks >= SILENT_TICKS || (probe->was_avoided && !is_patient))
                        mr_buf_printf(&avoided, "%s\n", probe->place);
        return host_child_new(disks->args, work, avoided.data, ret, err);
}

int host_disks_spawn(const HostDisks *disks, HostWork work, HostChild **ret, MrError *err) {
        return spawn(disks, work, true, ret, err);
}

/* The last observation can stand in for a slow disk only if no step has changed anything since. */
static bool is_patient(const HostDisks *disks) {
        return disks->queue->kind == HOST_WORK_STEP ||
               (disks->queue->kind == HOST_WORK_OBSERVE && !disks->is_observed);
}

bool host_disks_is_observed(const HostDisks *disks) {
        return disks->is_observed && !(disks->child && disks->queue->kind == HOST_WORK_STEP);
}

static void work_stop(HostDisks *disks) {
        disks->child = host_child_free(disks->child);
        disks->ticks = 0;
        (void) sd_event_source_set_enabled(disks->turn, SD_EVENT_ONESHOT);
}

static int work_run(void *userdata, MrTree *out, MrError *err) {
        const HostWork *work = &((HostDisks *) userdata)->queue->work;

        return work->run(work->userdata, out, err);
}

static void work_done(void *userdata, int r, const MrError *err, MrTree *out) {
        HostDisks *disks = userdata;
        _cleanup_free_ Queued *first = disks->queue;

        disks->queue = first->next;
        if (first->kind != HOST_WORK_TEND)
                disks->is_observed = first->kind == HOST_WORK_OBSERVE && r >= 0;
        work_stop(disks);
        first->work.done(first->work.userdata, r, err, out);
}

static int on_turn(sd_event_source *source _unused_, void *userdata) {
        _cleanup_error_ MrError err = MR_ERROR_INIT;
        HostDisks *disks = userdata;

        if (!disks->queue || disks->child)
                return 0;
        int r = spawn(disks, (HostWork){work_run, work_done, disks}, is_patient(disks),
                      &disks->child, &err);
        if (r < 0)
                work_done(disks, r, &err, NULL);
        tick_soon(disks);
        return 0;
}

void host_disks_queue(HostDisks *disks, HostWorkKind kind, HostWork work) {
        Queued **link = &disks->queue;

        while (*link)
                link = &(*link)->next;
        *link = mr_new(Queued, 1);
        **link = (Queued){NULL, kind, work};
        (void) sd_event_source_set_enabled(disks->turn, SD_EVENT_ONESHOT);
}

/* --- time */

/* Returns whether there is a new disk to avoid. */
static bool avoid_slow(HostDisks *disks) {
        bool is_new = false;

        for (Probe *probe = disks->probes; probe; probe = probe->next)
                if (probe->ticks >= SLOW_TICKS && !probe->was_avoided)
                        is_new = probe->was_avoided = true;
        return is_new;
}

/* Returns a place that has fallen silent since the work began, or NULL. It avoids the others. */
static const char *newly_silent(const HostDisks *disks) {
        for (const Probe *probe = disks->probes; probe; probe = probe->next)
                if (probe->ticks >= SILENT_TICKS && probe->ticks - SILENT_TICKS < disks->ticks)
                        return probe->place;
        return NULL;
}

static void work_age(HostDisks *disks) {
        _cleanup_error_ MrError err = MR_ERROR_INIT;

        if (++disks->ticks < SLOW_STEP_TICKS && disks->queue->kind == HOST_WORK_STEP)
                return;
        const char *silent = newly_silent(disks);
        if (disks->ticks >= WORK_SEC * TICKS_PER_SEC)
                work_done(disks,
                          mr_fail(&err, MR_TRANSIENT, NULL,
                                  "a file system has kept millrace-hostd waiting for %u s; see "
                                  "'journalctl -k' on its host",
                                  WORK_SEC),
                          &err, NULL);
        else if (silent && disks->queue->kind == HOST_WORK_STEP)
                work_done(disks, host_silence_fail(&err, silent), &err, NULL);
        else if (silent || (disks->ticks >= SLOW_TICKS && !is_patient(disks) && avoid_slow(disks)))
                work_stop(disks);
}

/* Returns whether a disk has just fallen silent. */
static bool probes_age(HostDisks *disks) {
        bool has_fallen = false;

        for (Probe *probe = disks->probes; probe; probe = probe->next) {
                if (probe->ticks == 0)
                        probe->mount_id = host_disk_mount_id(probe->path);
                if (++probe->ticks == SILENT_TICKS) {
                        log_warning(NULL, NULL, "The disk of %s does not answer.", probe->path);
                        has_fallen = true;
                }
        }
        return has_fallen;
}

static int on_tick(sd_event_source *source, uint64_t usec _unused_, void *userdata) {
        HostDisks *disks = userdata;

        drop_unmounted(disks);
        const bool has_fallen = probes_age(disks);
        if (disks->child)
                work_age(disks);
        /* Work that has lasted a whole tick may hang, so the probes look for its disk now. */
        if (now_usec() >= disks->round_usec || disks->ticks == 2)
                probe_all(disks);
        timer_at(source,
                 disks->probes || disks->child ? now_usec() + TICK_USEC : disks->round_usec);
        if (has_fallen)
                disks->calls.changed(disks->calls.userdata);
        return 0;
}

int host_disks_new(const HostdArgs *args, HostDisksCalls calls, HostDisks **ret) {
        HostDisks *disks = mr_new(HostDisks, 1);

        *disks = (HostDisks){args, calls};
        int r = sd_event_add_time(args->event, &disks->timer, CLOCK_MONOTONIC, 0, TICK_USEC / 50,
                                  on_tick, disks);
        if (r >= 0)
                r = defer_add_off(args->event, &disks->turn, on_turn, disks);
        *ret = r < 0 ? host_disks_free(disks) : disks;
        return r;
}

HostDisks *host_disks_free(HostDisks *disks) {
        if (!disks)
                return NULL;
        while (disks->probes)
                probe_remove(disks, disks->probes);
        while (disks->queue) {
                _cleanup_free_ Queued *first = disks->queue;
                disks->queue = first->next;
        }
        host_child_free(disks->child);
        sd_event_source_disable_unref(disks->timer);
        sd_event_source_disable_unref(disks->turn);
        free(disks);
        return NULL;
}
