#pragma once

/* The entities of one running system as they were last seen, and the tenants that own them. */

#include "sdk/tree.h"

typedef struct Tenant Tenant;

/* A write by the cluster itself. One that failed stays until the next attempt. */
typedef struct OwnWrite {
        uint64_t retry_usec; /* 0: it is under way */
        char error[];
} OwnWrite;

/* The last reading of MR_USAGE. */
typedef struct Usage {
        MrTree *body;
        uint64_t first_usec, seen_usec; /* of the readings without a long gap */
        uint64_t grown_usec;            /* when two of them last differed; 0: never */
} Usage;

typedef struct Entry {
        const char *name;
        char *json;         /* its body, as text to save memory; NULL: it does not exist */
        char *revision;     /* see MR_ENTITY_REVISION */
        MrTree *answer;     /* see MR_ENTITY_ANSWER */
        OwnWrite *own;      /* NULL: the cluster itself is not writing it, and has not failed to */
        Usage *usage;       /* NULL: never read */
        uint64_t seen_usec; /* 0: never read */
        uint64_t written_usec;
        union {
                Tenant *owner;   /* the only one, as for nearly all entries */
                Tenant **owners; /* two or more */
        };
        unsigned n_owners;
        uint32_t size;    /* see MR_ENTITY_SIZE. The last known one stays while it is unknown */
        bool is_imported; /* a resource was requested for it since it was last read */
        bool is_removed;  /* see MR_ENTITY_REMOVED */
        char kind[];
} Entry;

typedef struct Inventory {
        Entry **entries; /* sorted by kind and name */
        size_t n, allocated;
} Inventory;

void inventory_done(Inventory *inventory);
/* The index of the first entry that is not before this one. */
size_t inventory_place(const Inventory *inventory, const char *kind, const char *name);
Entry *inventory_need(Inventory *inventory, const char *kind, const char *name);
/* How many entities of a kind exist. */
size_t inventory_count(const Inventory *inventory, const char *kind);
/* Frees the entries that neither exist nor have an owner. */
void inventory_trim(Inventory *inventory);

/* `body` NULL: it does not exist. entry_see() returns whether the entry changed. */
bool entry_see(Entry *entry, const MrTree *body);
void entry_see_usage(Entry *entry, MrTree *take_body);
void entry_write(Entry *entry, const MrTree *body, const char *revision, const MrTree *answer);
/* Whether a write by the cluster is under way, or has failed and is not due again. */
bool entry_is_awaited(const Entry *entry);
void entry_forget(Entry *entry);
/* The caller frees it. NULL: it does not exist. */
MrTree *entry_body(const Entry *entry);
/* In the order of their arrival. */
Tenant *entry_owner(const Entry *entry, unsigned i);
void entry_add_owner(Entry *entry, Tenant *tenant);
void entry_remove_owner(Entry *entry, const Tenant *tenant);
