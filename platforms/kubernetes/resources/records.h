#pragma once

/* Records of new tenants; see MrPlatformOps.record. A status and a finalizer cost a write each, so
 * all tenants that arrive together are first recorded by one write: a ConfigMap in the daemon's
 * namespace, which no team can write. It has the document of each tenant under its uid.
 *
 * A record does the work of both until the resource has them. The next leader gives the core the
 * recorded status. If the resource is deleted meanwhile, its Watched stays until the core releases
 * it, and a new resource of that name is reported only then. If that deletion needs an approval,
 * the new resource takes the entities over instead, as after a restore. */

#include "follow.h"

typedef struct RecordMap RecordMap;

struct Record {
        ListEntry entry; /* in its map */
        RecordMap *map;
        Watched *watched; /* NULL: it is of another daemon */
        char *uid;
        char *text;       /* the document */
        uint64_t digest;  /* of its STATUS_MANAGES */
        bool is_known;    /* the core has the resource, with this status or a newer one */
        bool is_outdated; /* the core waits for the status and the finalizer themselves */
        bool is_gone, has_successor, is_released;
        bool is_held;     /* its deletion waits for an approval */
        bool is_changed;  /* the server has an older text */
        bool is_leaving;  /* the request of its map removes it */
        bool is_updating; /* that request has its text */
};

struct RecordMap {
        ListEntry entry;
        Records *of;
        char *name;
        List records;
        size_t size; /* of their texts */
        bool is_sent, is_saved;
        Request *request;
};

struct Records {
        Follow *follow;
        char *ns, *owner; /* the value of a label: daemons may share a namespace */
        MrWarned warned;  /* may be NULL */
        List maps;
        size_t n;
        Watch *watch;  /* while the maps of earlier daemons are read */
        MrTree *found; /* those: name → data */
        bool is_read;
        uint64_t paused_usec; /* no record is added until then */
        uint64_t sent_usec;   /* of the last creation */
        unsigned failures;
        sd_event_source *send, *sweep;
};

/* records.c */

int watched_record(Watched *watched, const MrTree *resource);
/* Whether the finalizer may come after the status. */
bool watched_is_recorded(const Watched *watched);
/* How long it then waits. */
uint64_t record_delay(const Watched *watched, uint64_t otherwise_usec);
bool watched_is_gone(const Watched *watched);
/* Whether the resource is the recorded one, and still exists or waits for our finalizer. */
bool record_matches(const Watched *watched, const MrTree *resource);
/* Adds the recorded status to a resource that has no newer one. */
void record_merge(Watched *watched, MrTree *resource);
/* Reports the deletion of the recorded resource. `found` has its name now, and may be NULL. */
void record_report_gone(Watched *watched, const MrTree *found);
/* Takes the core's status of a resource that is gone. The record keeps its approvals, or the next
 * daemon would judge the deletion anew, apart from those that came with it. */
void record_note_status(Record *record, const MrTree *status);
/* Call after a change or the release of the resource. */
void record_check(Watched *watched);
bool record_has_ended(const Record *record);
/* Takes over a record of an earlier daemon. */
void record_load(RecordMap *map, const char *uid, const char *text);
/* The server does not have it, or no longer. */
void record_drop(Record *record);
void record_free(Record *record);

/* record-maps.c */

/* `lease` names the daemon's Lease. Only its holder reads and writes the records. */
int records_new(Follow *follow, const char *ns, const char *lease, MrWarned warned,
                MrError *err) _must_check_;
void records_warn(const Records *records, const MrError *err);
void records_free(Records *records);
/* Call it while this daemon leads, and all kinds are listed. Returns 1 once the records of earlier
 * daemons are read, 0 until then, or a negative errno. */
int records_state(Records *records, MrError *err);
/* The map that is created next, with room for that many bytes. */
RecordMap *records_open_map(Records *records, size_t size);
void records_sweep_soon(Records *records);
