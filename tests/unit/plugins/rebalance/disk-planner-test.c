/* Plans for the volumes of one broker. */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "plugins/kafka/rebalance/disk-planner.h"

#define N 12
#define GIB (INT64_C(1) << 30)

typedef struct Fixture {
        Disk disks[3];
        RebalancePartition partitions[N];
        DiskReplica replicas[N];
        BrokerDisks broker;
} Fixture;

/* All replicas are on the first of the volumes 0, 10 and 20. */
static void fill(Fixture *f) {
        for (int i = 0; i < 3; i++)
                f->disks[i] = (Disk){.id = 10 * i, .capacity = 100 * GIB, .usable = 50 * GIB};
        for (int i = 0; i < N; i++) {
                f->partitions[i] = (RebalancePartition){"t", i};
                f->replicas[i] = (DiskReplica){&f->partitions[i], GIB, 0, NO_VOLUME};
        }
        f->broker = (BrokerDisks){f->disks, 3, f->replicas, N};
}

static bool plan(Fixture *f, bool balances) {
        _cleanup_(mr_arena_freep) MrArena *arena = mr_arena_new();

        return disk_plan(&f->broker, balances, arena);
}

static int n_on(const Fixture *f, int volume) {
        int n = 0;

        for (int i = 0; i < N; i++)
                n += disk_replica(&f->broker, &f->partitions[i])->target == volume;
        return n;
}

static void a_leaving_disk_is_shared_by_capacity(void **state _unused_) {
        Fixture f;

        fill(&f);
        f.disks[0].leaves = true;
        f.disks[2].capacity *= 2;
        assert_true(plan(&f, false));
        assert_int_equal(n_on(&f, 10), 4);
        assert_int_equal(n_on(&f, 20), 8);
}

static void closed_and_full_disks_get_nothing(void **state _unused_) {
        for (int is_full = 0; is_full < 2; is_full++) {
                Fixture f;
                fill(&f);
                f.disks[0].leaves = true;
                f.disks[1].is_closed = !is_full;
                f.disks[1].usable *= !is_full;
                f.disks[2].usable = -1;
                assert_true(plan(&f, false));
                assert_int_equal(n_on(&f, 20), N);
        }
}

static void nothing_moves_unless_all_fits_with_room_to_spare(void **state _unused_) {
        Fixture f;

        fill(&f);
        f.disks[0].leaves = true;
        f.disks[1].usable = f.disks[2].usable = N / 2 * GIB;
        assert_false(plan(&f, false));
        assert_int_equal(n_on(&f, 0), N);
        f.disks[1].leaves = f.disks[2].leaves = true;
        assert_false(plan(&f, false));
}

static void disks_are_levelled_on_request_and_only_once(void **state _unused_) {
        Fixture f;

        fill(&f);
        assert_true(plan(&f, false));
        assert_int_equal(n_on(&f, 0), N);
        f.partitions[0].is_pinned = true;
        assert_true(plan(&f, true));
        assert_int_equal(f.replicas[0].target, 0);
        assert_int_equal(n_on(&f, 10), 4);
        assert_int_equal(n_on(&f, 20), 4);
        for (int i = 0; i < N; i++)
                f.replicas[i].volume = f.replicas[i].target;
        assert_true(plan(&f, true));
        for (int i = 0; i < N; i++)
                assert_int_equal(f.replicas[i].target, f.replicas[i].volume);
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(a_leaving_disk_is_shared_by_capacity),
                cmocka_unit_test(closed_and_full_disks_get_nothing),
                cmocka_unit_test(nothing_moves_unless_all_fits_with_room_to_spare),
                cmocka_unit_test(disks_are_levelled_on_request_and_only_once),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
