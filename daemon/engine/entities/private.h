#pragma once

#include "base/deadline.h"
#include "entities.h"
#include "internal/sharing.h"
#include "inventory.h"
#include "leaving.h"
#include "protocols/table.h"
#include "reconcile/deletion.h"

/* More new tenants in one request are read and logged in bulk. */
#define TENANTS_MANY 100U

struct Tenant {
        ListEntry entry; /* in a list of its system or of a write, while it is suspended */
        Tenants *tenants;
        Tracked *tracked;
        Document *for_cluster; /* see `concerns_cluster`; NULL: it does not */
        System *system;        /* NULL: its cluster does not exist */
        Entry **entries;
        size_t n_entries;
        MrTree *changes;     /* a list, while it waits to be written */
        size_t first, count; /* its part of the request under way */
        unsigned rounds;     /* writes in a row that did not settle it */
        Deadline stuck;      /* see tenant_is_stalled() */
        Deadline unsaved;    /* see tenant_await_record() */
        bool has_timed_out;
        char created[TIME_TEXT_MAX];
        bool is_deleted, is_passive,
                has_lost; /* these and `created` rank the owners of an entity */
        uint8_t needs;    /* see tenant_set_needs() */
        uint8_t only_read, unmanaged, recorded; /* these four are as in MrOwnership */
        bool is_of_team;
        uint32_t reserved; /* see MrShared */
        bool awaits_budget;
        MrTree *note;      /* a string; see internal/tenant-notes.h. May be NULL */
        MrTree *revoked;   /* see MR_REVOKED; may be NULL */
        bool is_certified; /* see MR_CERTIFIED_NAME */
        bool has_noted;    /* it has had a pass since it was stored */
        bool is_read_only, is_unreadable, is_of_platform;
        bool has_status, has_certificate, has_objects;
        bool is_unknown,
                is_behind;     /* its last pass could not read an entity; because a node lags */
        uint64_t deleted_usec; /* when this daemon first judged its deletion; 0: it has not */
        bool needs_usage;
        bool gives_up_copy; /* see tenant_keep_secrets() */
        bool is_kept;       /* it is deleted, and its entities stay */
};

/* Who manages the entities of tenants, as far as an adoption or a relocation decides it. */
typedef enum Custody {
        CUSTODY_OURS,
        CUSTODY_SHARED, /* ours, but the platform may withhold tenants, so nothing counts as a stray
                         */
        CUSTODY_MOVING,
        CUSTODY_FOREIGN,
} Custody;

/* Changes under way, and the tenants that wait for them. */
typedef struct Write {
        System *system;
        ListEntry entry;
        MrTree *changes;
        List tenants;
} Write;

struct System {
        Tenants *tenants;
        ListEntry entry;
        Tracked *cluster; /* NULL: standalone */
        const MrTenantOps *ops;
        const MrProtocol *protocol;
        MrTree *access; /* see access.h */
        Link *link;
        bool is_link_outdated;
        bool is_new;            /* its cluster is being created; see tenant_await_nodes() */
        uint64_t answered_usec; /* when that new cluster first answered; 0: not yet */
        Custody custody;
        char *left_alone; /* why a relocation keeps the tenants waiting, or NULL */
        char *down;       /* why it cannot be asked; NULL: it can */
        char *error;      /* why the last read failed; NULL: it did not */
        unsigned failures;
        char *id;
        Inventory inventory;
        List to_read, reading, to_write;
        List gathering; /* these join `to_write` when `gathered` is due; see gather.c */
        Deadline gathered;
        List writes;
        Tenant *scout;         /* see retry_unknown(); may be NULL */
        MrTree *query;         /* names for the next read; NULL: none */
        MrTree *request;       /* the query under way; NULL: none */
        uint64_t request_usec; /* when it was sent */
        uint64_t changed_usec; /* when an entity was last written or seen to change */
        bool is_listed;        /* a read has succeeded since it was last down */
        uint64_t sweep_usec;   /* when the next sweep is due; 0: none is */
        int64_t sweep_ms;      /* see MrDesired */
        MrTree *deletions, *saved_deletions, *bursts; /* see deletion-log.c; may be NULL */
        uint64_t deleted_usec;                        /* the latest one of its tenants */
        int64_t expired_sec;
        bool has_new_deletions; /* they are not saved yet */
        bool has_new_strays;
        char *strays;     /* the warning about them; NULL: none */
        MrTree *pruning;  /* {identity, loss, approved} while their removal waits; else NULL */
        MrTree *written;  /* see MR_WRITTEN_ENTITIES; may be NULL */
        MrTree *defaults; /* see MR_DEFAULTS; may be NULL */
        MrTree *serving;  /* see starts.c; may be NULL */
        /* See internal/tenant-notes.h. `notes` is a cache, and `disabled` a set of kinds. */
        MrTree *notes, *notice, *watched, *disabled;
        MrTree *revoked, *record; /* caches; see system_revoked() and system_record() */
        char *watched_kind;
        uint64_t blind_usec; /* since when a watched entity is unknown, or 0 */
        bool follows_notes;
        Deadline notes_lag;
        MrTree *swept;            /* the set of kinds that were listed whole */
        MrTree *options, *survey; /* see internal/sharing.h; NULL without rules for teams */
        Deadline unsurveyed;      /* while queued tenants delay the survey */
        bool is_surveyed;         /* nothing has changed since the survey */
        List remotes;             /* see remote.c */
        MrTree *own;              /* a list: changes of the cluster itself that wait to be sent */
};

struct Tenants {
        const EngineArgs *args;
        const LookMeans *means;
        ResourceCache *cache;
        Observer *observer;
        WorkQueue *queue;
        Emitter *emitter;
        Review *review;
        StepsEnded written;
        void *userdata;
        List systems;
        System *standalone;
        bool has_teams, knows_teams; /* see standalone_follow_teams() */
        TrackedList for_clusters;    /* those that have `for_cluster` */
        size_t n_handled;            /* passes and entities since freed memory was last returned */
        size_t n_unreadable, n_importing;
        bool import_has_failed; /* a series of failures is logged once */
};

/* Adds the tenants that concern a cluster. A tenant gets all such others of its kind and namespace.
 */
void tenants_add_facts(const Tenants *tenants, const MrResource *resource, MrFacts *facts);

/* Moves it to a list of its system, where it is suspended until tenant_release(). */
void tenant_suspend(Tenant *tenant, List *list, const char *what);
void tenant_release(Tenant *tenant, unsigned flags, const char *why);
void tenant_release_all(List *list, unsigned flags, const char *why);
/* Its changes were applied; or, with an error, some were not. `is_invalid`: a retry cannot help. */
void tenant_written(Tenant *tenant, const char *error, bool is_invalid);

/* Queues its cluster, whose verdict changes with this tenant. */
void tenant_tell_cluster(const Tenant *tenant);

/* See MR_REVOKED. `revoked` may be NULL. The system owns the map of all its tenants. */
void tenant_set_revoked(Tenant *tenant, const MrTree *revoked);
MrTree *system_revoked(System *system);
/* MR_REVOKED_RECORD as of the cluster's last pass. It is empty if there is none. */
MrTree *system_record(System *system);
/* Gives a pass of the cluster the record, and wakes its tenants if that has changed. */
void cluster_add_record(Tenants *tenants, const Tracked *cluster, MrFacts *facts);
/* Whether the platform's copy of the record is as wanted. True if there is no copy. */
bool cluster_has_saved_record(const Tracked *cluster, const Desire *desire);

/* Its write was invalid, so its cluster need not wait for it. */
void tenant_note_stuck(Tenant *tenant);
/* `system` may be NULL. */
void system_add_notes(Tenants *tenants, System *system, MrFacts *facts);
/* After each read of a kind. See MR_DISABLED. */
void system_note_disabled(System *system, const char *kind, bool is_disabled, bool is_whole);

/* Whether the inventory has what the system now shows of that kind. */
bool system_has_listed(const System *system, const char *kind);

MrListing system_listing(const System *system);
/* The cluster removes by this one, so it is incomplete whenever it may be wrong. */
MrListing system_current_listing(const System *system);
/* An entity, an owner or a rule has changed. Takes NULL. */
void system_survey_soon(System *system);
/* `cluster` may be a preview. */
void system_add_unaccepted(const System *system, const MrResource *cluster, MrFacts *facts);
void system_count_unaccepted_soon(const Tenant *tenant);
/* Queues the tenants that their team's budget holds. */
void system_wake_limited(const System *system);

/* See `ns` in MrListed. */
const char *entry_namespace(const Entry *entry);
void entry_wake_owners(const Entry *entry);
void tenant_unindex(Tenant *tenant);
/* Registers it as an owner of the entities that its document names. Returns
 * whether those have changed. */
bool tenant_index(Tenant *tenant);

/* Its entry of the kind that holds data, or NULL. */
Entry *tenant_data_entry(const Tenant *tenant);

/* Enters its deletion into the log, and sets the counts and the time that it has waited. */
void tenant_count_deletion(Tenant *tenant, DeletionFacts *facts);
void tenant_uncount_deletion(const Tenant *tenant);
/* Sets the counts that would follow from the deletions of a preview. */
void system_count_proposed(System *system, const Documents *proposed, DeletionFacts *facts);
void system_expire_deletions(System *system);
/* Call it between passes. */
void system_save_deletions(System *system);

/* The key of a resource that keeps its state in the entity, or NULL. */
const char *entry_user(const System *system, const Entry *entry);

System *system_new(Tenants *tenants, Tracked *cluster, const MrTenantOps *ops);
/* Unlinks and frees a write. Its tenants have left it. */
void write_free(Write *write);
void system_free(System *system);
const MrResource *system_resource(const System *system);
/* Why its entities cannot be read now; NULL: they can. */
const char *system_trouble(const System *system);
/* Whether a read has to wait for a request that is under way. */
bool system_is_busy(const System *system);
/* Either `take_access` or `down` is NULL. */
void system_connect(System *system, MrTree *take_access, const char *down);
/* The entry that a change is about. */
Entry *system_entry(System *system, const MrTree *change);
void system_request(System *system, const char *kind, const char *name);
/* Suspends a tenant until its changes are sent. */
void tenant_await_write(Tenant *tenant);
/* Does nothing before `gathered` is due. */
void system_end_gathering(System *system);
/* Sends the next requests that may go now. */
void system_run(System *system);

/* The system that a tenant lives in; NULL: there is none. */
System *system_of_tenant(Tenants *tenants, const MrResource *resource);
/* "NAMESPACE/NAME" by its status, or NULL. */
const char *tenant_last_cluster(const MrResource *resource);
/* The system that a tenant lived in until it lost that cluster of another namespace, or NULL. */
System *system_of_former(Tenants *tenants, const MrResource *resource);
/* Why no cluster with the name in its label may have it, or NULL. The caller frees it. */
char *tenant_why_homeless(Tenants *tenants, const MrResource *resource);

/* After each pass over a cluster. `view` is that of its protocol, and may be NULL. */
void system_follow_starts(System *system, const Desire *desire, const MrFacts *facts,
                          const MrTree *view);

void system_add_written(System *system, MrFacts *facts);

/* Queues the cluster, if it owns the entities. */
void system_wake_owner(const System *system);
/* Queues a list of changes that the cluster itself makes. */
void system_submit_own(System *system, const MrTree *changes);
/* One of them has ended, or was cancelled. `error` may be NULL. */
void system_end_own(System *system, const MrTree *change, const char *error);
/* After a pass over the cluster: schedules the next attempt of its failed changes. */
void system_retry_own(const System *system);

/* Wakes the tenants that waited for the system. */
void system_wake_unsettled(System *system);
/* Both are a LinkDone, of the System and of a Write. */
void system_described(void *userdata, MrTree *take_result);
void system_changed(void *userdata, MrTree *take_results);

const char *standalone_namespace(const MrTree *standalone);
/* Notes whether any cluster has teams, and queues the tenants that this concerns. */
void standalone_follow_teams(Tenants *tenants);
/* Whether the standalone cluster takes nothing new from the namespace. */
bool standalone_limits(Tenants *tenants, const char *ns);
/* The standalone system, if it has or takes this tenant without a cluster. */
System *standalone_of(Tenants *tenants, const MrResource *tenant);
/* Why it limits a tenant that it would otherwise take, or NULL. The caller frees it. */
char *standalone_why_limited(Tenants *tenants, const MrResource *tenant);
/* Of the daemon's client certificate. NULL: it has none, or the system is not standalone. */
const char *standalone_common_name(const System *system);

/* A new map of the entities that a refused or unreadable resource could own, for entry_holder().
 * NULL: not all resources are listed yet. */
MrTree *system_holders(const System *system);
#define HOLDS_ALL "" /* the key that stands for all entities */
/* That resource in words, or NULL. */
const char *entry_holder(const Entry *entry, const MrTree *holders);

/* remote.c */
void system_follow_remotes(System *system, const Desire *desire);
void system_add_remotes(const System *system, MrFacts *facts);
uint64_t system_next_remote_usec(const System *system);
void system_read_remotes(System *system);
void system_free_remotes(System *system);

/* Whether a tenant of the system has had no pass since it was stored. `system` may be NULL. */
bool tenants_lack_pass(const Tenants *tenants, const System *system);

/* Imports, prunes or reports the entities that have no tenant. */
void system_judge_strays(System *system);
