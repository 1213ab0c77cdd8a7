#pragma once

/* Internals of the store: the connection, statements, transactions and the change feed. */

#include <sqlite3.h>

#include "store/store.h"

typedef struct FeedItem FeedItem;

typedef struct Recent {
        char *json;
        MrTree *tree;
} Recent;

struct Store {
        sqlite3 *db;
        bool is_in_memory;
        char *path;
        int64_t version;  /* highest resource version on disk */
        bool is_new;      /* this process created the file */
        bool is_verified; /* the file is an undamaged millrace database */
        bool is_rehearsal;
        bool is_lazy; /* store_begin_lazy() opened the current transaction */

        /* The resources that were read or written last. A pass reads a cluster and its pools
         * several times, and a copy takes a sixth of the time of parsing. */
        Recent recent[8];
        size_t next_recent;

        /* The change feed. `pending` holds undelivered events; `history` holds the events that
         * store_replay() can repeat. */
        FeedItem *pending_head, *pending_tail;
        FeedItem *history_head, *history_tail;
        size_t n_history, history_size;
        int64_t history_floor; /* events up to this version are forgotten */
        StoreSubscription *subscriptions;
        bool is_delivering;

        sd_event_source *backup_timer;
        bool is_backup_due;
        uint64_t n_edits;
        sd_event_source *save_timer;
        bool has_unsaved; /* see unsaved.c */
        char *fault;      /* see disk.h */
        StoreFailed failed;
        void *failed_userdata;
};

/* Sets err and returns -errnum. For errno values that no MrErrorKind maps to. */
int store_fail(MrError *err, int errnum, MrErrorKind kind, const char *format, ...) _printf_(4, 5);
/* Reports the connection's last error. `what` starts the message: "cannot read the hold". */
int store_sql_error(Store *store, MrError *err, const char *what);
int store_damaged(Store *store, MrError *err, const char *why);

/* Resets a statement. It stays cached for the next use of the same SQL. */
void store_statement_release(sqlite3_stmt *statement);
static inline _unused_ void store_statement_releasep(sqlite3_stmt **statement) {
        store_statement_release(*statement);
}
#define _cleanup_statement_ _cleanup_(store_statement_releasep)

/* Matches keys that start with parameter 1. Written as a range, because SQLite cannot use the index
 * for a function of a column. */
#define STORE_BEGINS "key >= ?1 AND key < ?1 || char(1114111) "
/* Prepares a statement and binds its arguments: `types` has one letter each, 's' const char *
 * (NULL: null), 'i' int64_t, 'b' const void * and size_t. Text and blobs must outlive the
 * statement. */
int store_prepare(Store *store, sqlite3_stmt **ret, MrError *err, const char *sql,
                  const char *types, ...);
/* Runs a statement that returns no rows. Returns the number of changed rows. */
int store_execute(Store *store, MrError *err, const char *sql, const char *types, ...);
/* The next row: 1, or 0 when there is none. */
int store_step(Store *store, sqlite3_stmt *statement, MrError *err);
/* Runs one or more statements without arguments. Used while opening the file. */
int store_run(Store *store, const char *sql, MrError *err);
/* The number in the first row; 0 when there is none. */
int store_query_int(Store *store, const char *sql, int64_t *ret, MrError *err);
const char *store_column(sqlite3_stmt *statement, int column); /* text, "" for null */

/* A transaction is rolled back when it leaves its scope without store_commit(). */
typedef struct Transaction {
        Store *store;
        int64_t version; /* the store's version before the transaction */
} Transaction;

int store_begin(Store *store, Transaction *ret, MrError *err);
/* Starts a transaction whose commit skips the sync. Use it for data that can be rebuilt after a
 * power failure: a status, or a resource from a file. The next normal commit syncs both. */
int store_begin_lazy(Store *store, Transaction *ret, MrError *err);
int store_commit(Transaction *transaction, MrError *err);
void store_transaction_done(Transaction *transaction);
#define _cleanup_transaction_ _cleanup_(store_transaction_done)
/* Stores `version`. Needs a transaction, whose rollback restores the old one. */
int store_save_version(Store *store, MrError *err);
/* Allocates and stores the next resource version. */
int store_next_version(Store *store, int64_t *ret, MrError *err);

/* Keeps a copy of the tree that this stored text gives, in place of the oldest one. */
void store_note_recent(Store *store, const char *json, const MrTree *tree);
void store_forget_recent(Store *store);

/* Queues an event, and delivers it unless a delivery is under way. Takes json. */
void store_emit(Store *store, StoreEvent event, char *take_json);
void store_feed_done(Store *store);

/* The version of the schema, in the header of the file. */
#define STORE_SCHEMA 2

/* Upgrades from schema `from` (0: an empty file) to the current one. Needs a transaction. */
int store_upgrade(Store *store, int64_t from, MrError *err);
/* Upgrades the file of an older millraced atomically. */
int store_take_over(Store *store, int64_t from, MrError *err);
/* Returns -EPERM. The message names the version that wrote the file and says what to do. */
int store_refuse_newer(Store *store, int64_t schema, MrError *err);
/* Records this millraced's version, if another version used the file last. */
int store_note_program(Store *store, MrError *err);

/* unsaved.c */
int unsaved_open(Store *store, MrError *err);
int unsaved_attach(Store *store, sd_event *event);
/* Writes the buffered resources. Needs a transaction; call unsaved_saved() after the commit. */
int unsaved_save(Store *store, MrError *err);
void unsaved_saved(Store *store);
/* Notes that writes are now buffered in memory, and reports the cause. */
void unsaved_begun(Store *store, const MrError *why);

/* After each change except a status. */
void store_backup_due(Store *store);
void store_backup_done(Store *store);

/* "2026-01-31T12:00:00Z" */
