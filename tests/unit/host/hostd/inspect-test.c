/* What hostd reads of foreign processes, in an imitation of /proc. */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "host/common/jvm.h"
#include "host/hostd/inspect/inspect.h"
#include "sdk/str.h"
#include "unit/host/host-fixture.h"

#define USER "4242\\t4242\\t4242\\t4242"
#define SERVICE "/system.slice/k.service/own.service"

static void process_make(const HostFixture *f, const char *ids, const char *cgroup) {
        shell(f,
              "umask 022 && chmod 755 . && mkdir -p proc/7 opt/libs && cd proc/7 && "
              "ln -sfn '/jdk/java (deleted)' exe && ln -sfn /opt cwd && ln -sfn ../.. root && "
              "printf 'Uid:\\t%s\\nGid:\\t%s\\nGroups:\\t4343 \\n' >status && echo 0::%s >cgroup "
              "&& "
              "printf '%%s\\0' java -Xmx1g --add-opens a=b -cp 'libs/*:/b.jar' kafka.Kafka k "
              ">cmdline && "
              "cd ../../opt && touch libs/a.jar && for n in own group root link pipe; do "
              "echo $n.ssl.keystore.location=$n; done >k",
              ids, ids, cgroup);
}

static void a_command_line_is_taken_apart(void **state) {
        _cleanup_(mr_arena_freep) MrArena *arena = mr_arena_new();
        const HostFixture *f = *state;
        HostJvm jvm;

        process_make(f, USER, SERVICE);
        assert_true(host_jvm_read(f->root, 7, arena, &jvm));
        assert_string_equal(jvm.unit, "k.service");
        assert_string_equal(jvm.java, "/jdk/java");
        assert_string_equal(jvm.class_path.items[0], "/opt/libs/*");
        assert_string_equal(jvm.options.items[1], "--add-opens=a=b");
        assert_string_equal(jvm.main_class, "kafka.Kafka");
        assert_string_equal(jvm.arguments.items[0], "k");
}

static void a_user_cannot_pose_as_a_service_or_as_root(void **state) {
        _cleanup_(mr_arena_freep) MrArena *arena = mr_arena_new();
        const HostFixture *f = *state;
        HostJvm jvm;

        process_make(f, USER, "/user.slice/user@4242.service/system.slice/k.service");
        assert_true(host_jvm_read(f->root, 7, arena, &jvm));
        assert_null(jvm.unit);
        process_make(f, "4242\\t0\\t0\\t0", SERVICE);
        assert_false(host_jvm_read(f->root, 7, arena, &jvm));
}

static void assert_reads(const HostFixture *f, const char *expected) {
        _cleanup_buf_ MrBuf json = {}, names = {};

        host_inspect(&(HostInspectArgs){f->root, f->config, .is_for_root = true}, &json);
        _cleanup_(mr_tree_freep) MrTree *answer = mr_json_parse(json.data);
        const MrTree *files = mr_tree_find(answer, "processes[0].files", false);
        for (size_t i = 0; i < mr_tree_size(files); i++)
                if (mr_tree_get(mr_tree_at(files, i), "content"))
                        mr_buf_printf(&names, " %s", mr_tree_key(files, i));
        assert_string_equal(mr_buf_text(&names), expected);
        assert_non_null(strstr(json.data, "[\"a.jar\",\"b.jar\"]"));
}

static void only_files_that_the_user_can_read_are_sent(void **state) {
        const HostFixture *f = *state;

        need_root();
        process_make(f, USER, SERVICE);
        shell(f, "cd opt && mkfifo -m 666 pipe && umask 027 && touch own group root && chown 4242 "
                 "own && chgrp 4343 group && ln -s /opt/root link");
        assert_reads(f, " group k own");
        process_make(f, "0\\t0\\t0\\t0", SERVICE);
        assert_reads(f, " k");
}

#define TEST(f) cmocka_unit_test_setup_teardown(f, host_fixture_begin, host_fixture_end)

int main(void) {
        const struct CMUnitTest tests[] = {
                TEST(a_command_line_is_taken_apart),
                TEST(a_user_cannot_pose_as_a_service_or_as_root),
                TEST(only_files_that_the_user_can_read_are_sent),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
