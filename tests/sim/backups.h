#pragma once

/* Copies of the daemon's store, and the ways in which one comes back. */

#include "small-cluster.h"

#include "store/private.h"
#include "store/recovery.h"

static inline void copy_database(sqlite3 *from, sqlite3 *to) {
        sqlite3_backup *backup = sqlite3_backup_init(to, "main", from, "main");

        assert_int_equal(sqlite3_backup_step(backup, -1), SQLITE_DONE);
        assert_int_equal(sqlite3_backup_finish(backup), SQLITE_OK);
}

static inline Store *back_up(Sim *sim) {
        Store *copy = NULL;

        assert_int_equal(store_open(STORE_IN_MEMORY, &copy, NULL), 0);
        copy_database(sim->store->db, copy->db);
        return copy;
}

/* As a snapshot or cp does it: nothing tells the daemon. */
static inline void copy_back(Sim *sim, Store *take_copy) {
        sim_stop(sim);
        copy_database(take_copy->db, sim->store->db);
        store_free(take_copy);
        sim->store->is_new = false;
}

static inline void put_back(Sim *sim, Store *take_backup) {
        copy_back(sim, take_backup);
        assert_true(store_mark_restored(sim->store, 1, NULL) >= 0);
}
