/* Claims: directories that hold the data of one node, and know whose it is. */

#include <sched.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>
#include <sys/mount.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>
#include <sys/xattr.h>

#include <cmocka.h>

#include "sdk/str.h"
#include "unit/host/host-fixture.h"
#include "unit/skip.h"

static void a_claim_is_made_once_with_its_identity(void **state) {
        HostFixture *f = *state;
        HostIdentity identity;
        HostStep step = claim_step(f, &identity);

        need_root();
        assert_int_equal(host_claim_create(f->root, f->config, &step, NULL), 1);
        assert_int_equal(host_claim_create(f->root, f->config, &step, NULL), 0);
        assert_true(shell_says(f, "test \"$(stat -c '%U %a' data/data-a-0 data/data-a-0/data "
                                  "data/data-a-0/identity.json | tr '\\n' ' ')\" = "
                                  "'root 755 nobody 750 root 644 '"));
        assert_true(
                shell_says(f, "grep -q '\"cluster_id\": \"id-of-a\"' data/data-a-0/identity.json"));
}

static void a_claim_of_another_cluster_is_left_alone(void **state) {
        HostFixture *f = *state;
        _cleanup_error_ MrError err = MR_ERROR_INIT;
        HostIdentity identity;
        HostStep step = claim_step(f, &identity);
        HostDir base = HOST_DIR_INIT;

        need_root();
        assert_int_equal(host_claim_create(f->root, f->config, &step, NULL), 1);
        identity.cluster = "default/b";
        identity.cluster_id = "id-of-b";
        int r = host_claim_create(f->root, f->config, &step, &err);
        expect_error(r, &err, MR_INVALID,
                     "holds data of cluster default/a (id id-of-a), not of default/b (id id-of-b); "
                     "move it away");
        identity = (HostIdentity){
                .cluster = "default/a", .cluster_id = "id-of-a", .role = "kafka", .node_id = 7};
        r = host_claim_create(f->root, f->config, &step, &err);
        expect_error(r, &err, MR_INVALID, "holds data of kafka 0");
        step.cluster_id = "id-of-b";
        r = host_claim_remove(f->root, f->config, &step, &base, &err);
        expect_error(r, &err, MR_INVALID, "so it is not removed");
        assert_true(shell_says(f, "test -d data/data-a-0/data"));
}

static void data_without_an_identity_is_left_alone(void **state) {
        HostFixture *f = *state;
        _cleanup_error_ MrError err = MR_ERROR_INIT;
        HostIdentity identity;
        HostStep step = claim_step(f, &identity);
        HostDir base = HOST_DIR_INIT;

        need_root();
        shell(f, "mkdir -p data/data-a-0/data");
        expect_error(host_claim_create(f->root, f->config, &step, &err), &err, MR_INVALID,
                     "no identity.json names its cluster");
        expect_error(host_claim_remove(f->root, f->config, &step, &base, &err), &err, MR_INVALID,
                     "remove it by hand");
        shell(f, "echo '{\"cluster\":' > data/data-a-0/identity.json");
        assert_true(host_claim_create(f->root, f->config, &step, &err) < 0);
        assert_non_null(strstr(err.source, "identity.json"));
}

static void only_an_unlabelled_claim_gets_the_label_of_its_class(void **state) {
        static const char name[] = "security.selinux", class[] = "system_u:object_r:var_lib_t:s0";
        static const char *const cases[][2] = {
                {"system_u:object_r:unlabeled_t:s0", class},
                {"system_u:object_r:var_t:s0", "system_u:object_r:var_t:s0"},
        };
        HostFixture *f = *state;
        HostIdentity identity;
        HostStep step = claim_step(f, &identity);
        char base[256], claim[256], found[64];

        need_root();
        shell(f, "mkdir -p data/data-a-0");
        (void) snprintf(base, sizeof(base), "%s/data", f->root);
        (void) snprintf(claim, sizeof(claim), "%s/data/data-a-0", f->root);
        if (setxattr(base, name, class, sizeof(class), 0) < 0)
                skip_because("it needs a file system with labels");
        for (size_t i = 0; i < MR_ELEMENTS(cases); i++) {
                assert_int_equal(setxattr(claim, name, cases[i][0], strlen(cases[i][0]) + 1, 0), 0);
                assert_true(host_claim_create(f->root, f->config, &step, NULL) >= 0);
                assert_true(getxattr(claim, name, found, sizeof(found)) > 0);
                assert_string_equal(found, cases[i][1]);
        }
}

static void an_interrupted_claim_is_completed(void **state) {
        HostFixture *f = *state;
        _cleanup_error_ MrError err = MR_ERROR_INIT;
        HostIdentity identity;
        HostStep step = claim_step(f, &identity);

        need_root();
        shell(f, "mkdir -p data/data-a-0 data/.data-a-0.new");
        assert_int_equal(host_claim_create(f->root, f->config, &step, NULL), 1);
        shell(f, "rmdir data/data-a-0/data");
        assert_int_equal(host_claim_create(f->root, f->config, &step, NULL), 1);
        shell(f, "chown root:root data/data-a-0/data && chmod 700 data/data-a-0/data");
        assert_int_equal(host_claim_create(f->root, f->config, &step, NULL), 1);
        assert_true(shell_says(f, "test \"$(stat -c '%U %a' data/data-a-0/data)\" = 'nobody 750'"));
        assert_int_equal(host_claim_create(f->root, f->config, &step, NULL), 0);
        /* What root brought back is for root to give away. */
        shell(f, "chown root:root data/data-a-0/data && touch data/data-a-0/data/log");
        expect_error(host_claim_create(f->root, f->config, &step, &err), &err, MR_INVALID,
                     "correct the owner with chown");
        /* What somebody else has is not given away, though nothing is in it. */
        shell(f, "rm data/data-a-0/data/log && chown bin:bin data/data-a-0/data");
        expect_error(host_claim_create(f->root, f->config, &step, &err), &err, MR_INVALID,
                     "correct the owner with chown");
}

static void a_link_in_place_of_a_claim_is_not_followed(void **state) {
        HostFixture *f = *state;
        _cleanup_error_ MrError err = MR_ERROR_INIT;
        HostIdentity identity;
        HostStep step = claim_step(f, &identity);

        need_root();
        shell(f, "mkdir -p data victim && ln -s ../victim data/data-a-0");
        expect_error(host_claim_create(f->root, f->config, &step, &err), &err, MR_INVALID,
                     "symbolic link");
        shell(f,
              "rm data/data-a-0 && mkdir data/data-a-0 && ln -s ../../victim data/data-a-0/data");
        expect_error(host_claim_create(f->root, f->config, &step, &err), &err, MR_INVALID, "data");
        assert_true(shell_says(
                f, "test \"$(stat -c %U victim)\" = root && test -z \"$(ls -A victim)\""));
}

static void a_claim_lives_in_one_storage_class(void **state) {
        HostFixture *f = *state;
        _cleanup_error_ MrError err = MR_ERROR_INIT;
        HostIdentity identity;
        HostStep step = claim_step(f, &identity);

        need_root();
        assert_int_equal(host_claim_create(f->root, f->config, &step, NULL), 1);
        step.base = "/fast";
        step.storage_class = "fast";
        expect_error(host_claim_create(f->root, f->config, &step, &err), &err, MR_INVALID,
                     "in storage class directory");
}

static HostStep disk_step(const HostFixture *f, HostIdentity *identity) {
        HostStep step = claim_step(f, identity);

        step.storage_class = "disks";
        step.base = "/disks";
        step.storage = host_config_storage_class(f->config, "disks");
        return step;
}

static void nothing_is_written_where_a_disk_should_be(void **state) {
        HostFixture *f = *state;
        _cleanup_error_ MrError err = MR_ERROR_INIT;
        HostIdentity identity;
        HostStep step = disk_step(f, &identity);

        need_root();
        expect_error(host_claim_create(f->root, f->config, &step, &err), &err, MR_TRANSIENT,
                     "the disk of claim data-a-0 is not mounted; see systemctl status "
                     "'disks-data\\x2da\\x2d0.mount'");
        assert_false(host_claim_find_mounted(f->root, &step));
        shell(f, "test -z \"$(ls disks/data-a-0)\"");
}

static bool is_outgrown(const HostFixture *f) {
        _cleanup_(mr_tree_freep) MrTree *claims = mr_tree_new_map();
        _cleanup_(mr_tree_freep) MrTree *usage = mr_tree_new_map();

        assert_int_equal(host_claims_observe(f->root, f->config, usage, claims, NULL), 0);
        const MrTree *claim = mr_tree_get(claims, "data-a-0");
        assert_null(mr_tree_get(claim, "disk"));
        return mr_tree_get_bool(claim, "outgrown", false);
}

/* Its size is what the kernel's table says, which is a file here. */
static void resize(const HostFixture *f, int sectors) {
        _cleanup_free_ char *where = mr_strf("%s/disks/data-a-0", f->root);
        struct stat st;

        assert_int_equal(stat(where, &st), 0);
        shell(f, "d=sys/dev/block/%u:%u; mkdir -p $d && echo %d >$d/size", major(st.st_dev),
              minor(st.st_dev), sectors);
}

static void watch_the_disk_grow(const HostFixture *f, const HostStep *step) {
        assert_false(is_outgrown(f)); /* nobody could tell how large it was */
        resize(f, 2048);
        assert_false(is_outgrown(f));
        assert_true(host_claim_create(f->root, f->config, step, NULL) >= 0);
        assert_false(is_outgrown(f));
        HostStep before = *step;
        before.disk = host_claim_disk_size(f->root, step);
        assert_int_equal(before.disk, 2048 * 512);
        resize(f, 4096);
        assert_true(is_outgrown(f));
        /* What it grew by since it was looked at is still to come. */
        assert_true(host_claim_create(f->root, f->config, &before, NULL) >= 0);
        assert_true(is_outgrown(f));
        assert_true(host_claim_create(f->root, f->config, step, NULL) >= 0);
        assert_false(is_outgrown(f));
}

/* A file system in memory stands for the disk. */
static void a_disk_is_emptied_where_it_is(void **state) {
        HostFixture *f = *state;
        HostIdentity identity;
        HostStep step = disk_step(f, &identity);
        _cleanup_dir_ HostDir base = HOST_DIR_INIT;
        _cleanup_(mr_tree_freep) MrTree *claims = mr_tree_new_map();
        _cleanup_(mr_tree_freep) MrTree *usage = mr_tree_new_map();
        _cleanup_free_ char *where = mr_strf("%s/disks/data-a-0", f->root);

        need_root();
        shell(f, "mkdir -p disks/data-a-0");
        if (unshare(CLONE_NEWNS) < 0 || mount(NULL, "/", NULL, MS_REC | MS_PRIVATE, NULL) < 0 ||
            mount("disk", where, "tmpfs", 0, "size=1048576,mode=0755") < 0)
                skip_because("it cannot mount a tmpfs");
        assert_true(host_claim_find_mounted(f->root, &step));
        assert_int_equal(host_claim_create(f->root, f->config, &step, NULL), 1);
        assert_int_equal(host_claims_observe(f->root, f->config, usage, claims, NULL), 0);
        assert_int_equal(mr_tree_get_int(mr_tree_get(claims, "data-a-0"), "capacity", 0), 1048576);
        watch_the_disk_grow(f, &step);
        assert_int_equal(host_claim_remove(f->root, f->config, &step, &base, NULL), 2);
        /* During a slow deletion the claim stays, so that its removal is repeated. */
        host_dir_done(&base);
        mr_tree_remove(claims, "data-a-0");
        assert_int_equal(host_claims_observe(f->root, f->config, usage, claims, NULL), 0);
        assert_non_null(mr_tree_get(mr_tree_get(claims, "data-a-0"), "identity"));
        assert_int_equal(host_claim_remove(f->root, f->config, &step, &base, NULL), 2);
        assert_int_equal(host_claims_sweep(&base, NULL), 0);
        assert_int_equal(host_claim_forget(f->root, base.path, NULL), 0);
        shell(f, "test -z \"$(ls -A disks/data-a-0)\"");
        host_dir_done(&base);
        base = HOST_DIR_INIT;
        assert_int_equal(umount2(where, MNT_DETACH), 0);
}

static void a_claim_is_removed_in_two_moves(void **state) {
        HostFixture *f = *state;
        HostIdentity identity;
        HostStep step = claim_step(f, &identity);
        _cleanup_dir_ HostDir base = HOST_DIR_INIT;

        need_root();
        step.base = NULL;
        step.purges = 1;
        assert_int_equal(host_claim_remove(f->root, f->config, &step, &base, NULL), 0);
        step.base = "/data";
        assert_int_equal(host_claim_create(f->root, f->config, &step, NULL), 1);
        shell(f, "mkdir keep && echo precious > keep/file && ln -s \"$PWD/keep\" "
                 "data/data-a-0/data/evil && "
                 "echo x > data/data-a-0/data/00.log && mkdir data/other");
        assert_int_equal(host_claim_remove(f->root, f->config, &step, &base, NULL), 1);
        assert_true(shell_says(
                f, "test ! -e data/data-a-0 && test \"$(ls -A data | grep -c removed)\" = 1"));
        assert_int_equal(host_claims_sweep(&base, NULL), 0);
        assert_true(shell_says(
                f, "test \"$(ls -A data)\" = other && test \"$(cat keep/file)\" = precious"));
}

static void claims_are_observed(void **state) {
        HostFixture *f = *state;
        _cleanup_(mr_tree_freep) MrTree *usage = mr_tree_new_map();
        _cleanup_(mr_tree_freep) MrTree *claims = mr_tree_new_map();
        HostIdentity identity;
        HostStep step = claim_step(f, &identity);

        need_root();
        step.size = 1000;
        assert_int_equal(host_claim_create(f->root, f->config, &step, NULL), 1);
        shell(f, "head -c 100000 /dev/zero > data/data-a-0/data/log && ln -s / "
                 "data/data-a-0/data/evil && mkdir -p data/lost+found "
                 "data/.removed-x data/empty data/stray/data && ln -s / data/link && echo x > "
                 "data/file && "
                 "mkdir -p data/broken/data && echo '{' > data/broken/identity.json");
        assert_int_equal(host_claims_observe(f->root, f->config, usage, claims, NULL), 0);
        assert_int_equal(mr_tree_size(claims), 3);
        MrTree *claim = mr_tree_get(claims, "data-a-0");
        assert_string_equal(mr_tree_get_string(claim, "path"), "/data/data-a-0");
        assert_in_range(mr_tree_get_int(claim, "used", 0), 98304, 200000);
        const MrTree *space = mr_tree_get(claim, "space");
        assert_in_range(mr_tree_get_int(space, "free", 0), 1, mr_tree_get_int(space, "size", 0));
        assert_string_equal(mr_tree_get_string(mr_tree_get(claim, "identity"), "cluster_id"),
                            "id-of-a");
        assert_string_equal(mr_tree_get_string(claim, "class"), "kafka");
        assert_int_equal(mr_tree_get_int(claim, "size", 0), 1000);
        assert_int_equal(mr_tree_type(mr_tree_get(mr_tree_get(claims, "stray"), "identity")),
                         MR_TREE_NULL);
        assert_non_null(mr_tree_get_string(mr_tree_get(claims, "broken"), "message"));
}

/* Once the marker was seen the claim holds data, and has lost it when the marker is gone. */
static void data_is_known_by_its_marker(void **state) {
        HostFixture *f = *state;
        static const char *const commands[] = {"true",
                                               "mkdir data/data-a-0/data/log && "
                                               "echo x > data/data-a-0/data/log/marker",
                                               "rm data/data-a-0/data/log/marker"};
        HostIdentity identity;
        HostStep step = claim_step(f, &identity);

        need_root();
        step.marker = "log/marker";
        assert_int_equal(host_claim_create(f->root, f->config, &step, NULL), 1);
        for (size_t i = 0; i < MR_ELEMENTS(commands); i++) {
                _cleanup_(mr_tree_freep) MrTree *usage = mr_tree_new_map();
                _cleanup_(mr_tree_freep) MrTree *claims = mr_tree_new_map();
                shell(f, "%s", commands[i]);
                assert_int_equal(host_claims_observe(f->root, f->config, usage, claims, NULL), 0);
                const MrTree *claim = mr_tree_get(claims, "data-a-0");
                assert_int_equal(mr_tree_get_bool(claim, "prepared", false), i > 0);
                assert_int_equal(mr_tree_get_bool(claim, "lost", false), i == 2);
        }
}

static void avoid(const HostFixture *f, const char *path) {
        _cleanup_free_ char *line = path ? mr_strf("%s%s\n", f->root, path) : NULL;

        assert_int_equal(host_paths_avoid(line), 0);
}

static void abandoned_data_gets_no_node_again(void **state) {
        HostFixture *f = *state;
        _cleanup_error_ MrError err = MR_ERROR_INIT;
        _cleanup_dir_ HostDir base = HOST_DIR_INIT;
        HostIdentity identity;
        HostStep step = claim_step(f, &identity);

        need_root();
        assert_int_equal(host_claim_create(f->root, f->config, &step, NULL), 1);
        avoid(f, "/data");
        int r = host_claim_remove(f->root, f->config, &step, &base, &err);
        expect_error(r, &err, MR_TRANSIENT, "does not answer");
        step.abandons = 1;
        assert_int_equal(host_claim_remove(f->root, f->config, &step, &base, NULL), 0);
        avoid(f, NULL);
        assert_true(shell_says(f, "test -d data/data-a-0/data"));
        r = host_claim_create(f->root, f->config, &step, &err);
        expect_error(r, &err, MR_TRANSIENT, "outdated data");
        shell(f, "mv data old-disk");
        assert_int_equal(host_claim_create(f->root, f->config, &step, NULL), 1);
        assert_int_equal(host_claim_create(f->root, f->config, &step, NULL), 0);
}

static void a_silent_class_holds_up_no_claim_of_another(void **state) {
        HostFixture *f = *state;
        _cleanup_dir_ HostDir base = HOST_DIR_INIT;
        HostIdentity identity;
        HostStep step = claim_step(f, &identity);

        need_root();
        step.base = "/fast";
        assert_int_equal(host_claim_create(f->root, f->config, &step, NULL), 1);
        avoid(f, "/data");
        assert_int_equal(host_claim_create(f->root, f->config, &step, NULL), 0);
        step.base = NULL;
        assert_int_equal(host_claim_remove(f->root, f->config, &step, &base, NULL), 1);
        avoid(f, NULL);
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, host_fixture_begin, host_fixture_end)

int main(void) {
        const struct CMUnitTest tests[] = {
                TEST(a_claim_is_made_once_with_its_identity),
                TEST(a_claim_of_another_cluster_is_left_alone),
                TEST(data_without_an_identity_is_left_alone),
                TEST(only_an_unlabelled_claim_gets_the_label_of_its_class),
                TEST(an_interrupted_claim_is_completed),
                TEST(a_link_in_place_of_a_claim_is_not_followed),
                TEST(a_claim_lives_in_one_storage_class),
                TEST(a_claim_is_removed_in_two_moves),
                TEST(nothing_is_written_where_a_disk_should_be),
                TEST(a_disk_is_emptied_where_it_is),
                TEST(abandoned_data_gets_no_node_again),
                TEST(a_silent_class_holds_up_no_claim_of_another),
                TEST(claims_are_observed),
                TEST(data_is_known_by_its_marker),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
