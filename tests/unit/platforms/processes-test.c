/* What the example platform refuses, also when the plan is older than the disk. */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include <arpa/inet.h>
#include <string.h>

#include "claim-fact.h"
#include "fd.h"
#include "node-fact.h"
#include "records.h"
#include "rig.h"

#define DATA "claims/" RIG_CLAIM "/data"

static void lower(World *w) {
        world_observe(w);
        assert_int_equal(world_lower(w, NULL), 0);
}

static MrNodeFact node_of(World *w) {
        world_observe(w);
        return mr_node_read(mr_tree_at(w->seen.nodes, 0)).fact;
}

/* Returns the node's pid. */
static int64_t run(World *w) {
        lower(w);
        w->rig->run(w);
        lower(w);
        assert_true(node_of(w).pid > 0);
        return node_of(w).pid;
}

static const MrManifest *volume_of(const World *w) {
        return mr_manifests_find(w->wanted, "Volume", "default", RIG_CLAIM);
}

static void expect_failure(int r, MrError *err, const char *words) {
        if (r >= 0 || !strstr(err->message, words))
                fail_msg("'%s', expected '%s'", err->message ?: "success", words);
        mr_error_done(err);
}

static void refuse(World *w, MrVerb verb, const MrManifest *manifest, const char *words) {
        MrError err = {};

        expect_failure(processes_apply(w, verb, manifest, &err), &err, words);
}

static void a_node_that_could_not_start_again_keeps_running(void **state) {
        World *w = *state;
        int64_t pid = run(w);

        refuse(w, MR_VERB_START, NULL, "it runs already");
        processes_shell(w, "echo id=1 >" DATA "/m");
        refuse(w, MR_VERB_RESTART, NULL, "does not say id=0");
        processes_shell(w, "rm " DATA "/m");
        refuse(w, MR_VERB_RESTART, NULL, "has lost its data");
        processes_shell(w, "rm -r claims");
        refuse(w, MR_VERB_RESTART, NULL, "has lost its data");
        assert_int_equal(node_of(w).pid, pid);
        assert_int_equal(node_of(w).state, MR_NODE_RUNNING);
}

static void a_supervisor_starts_no_node_on_the_disk_of_another(void **state) {
        World *w = *state;

        mr_strings_add(mr_parts_arena(w->parts),
                       &world_part(w, MR_PART_WORKLOAD, NULL)->workload.arguments,
                       "it's; $(false)");
        (void) run(w);
        assert_true(w->rig->starts_alone(w, "true"));
        assert_false(w->rig->starts_alone(w, "echo id=01 >m"));
}

static void data_without_an_identity_is_left_alone(void **state) {
        World *w = *state;

        lower(w);
        processes_shell(w, "mkdir -p " DATA " && touch " DATA "/theirs");
        refuse(w, MR_VERB_CREATE, volume_of(w), "it has appeared");
        lower(w);
        assert_non_null(strstr(mr_manifests_node_at(w->wanted, 0)->pending, "is not the disk of"));
}

static void an_empty_start_keeps_what_is_left_and_spares_a_disk_that_is_back(void **state) {
        World *w = *state;
        _cleanup_free_ char *request = mr_record_key(MR_RECORD_RENEW, "default", RIG_NODE);

        (void) run(w);
        assert_int_equal(processes_apply(w, MR_VERB_STOP, NULL, NULL), 0);
        processes_shell(w, "mv " DATA "/m " DATA "/rest");
        mr_pairs_set(w->arena, &w->records, request, "it is lost");
        lower(w);
        processes_shell(w, "touch " DATA "/m");
        refuse(w, MR_VERB_UPDATE, volume_of(w), "it has appeared");
        processes_shell(w, "rm " DATA "/m");
        assert_int_equal(processes_apply(w, MR_VERB_UPDATE, volume_of(w), NULL), 0);
        processes_shell(w, "test -e removed/*/data/rest && test ! -e " DATA);
        assert_int_equal(processes_apply(w, MR_VERB_START, NULL, NULL), 0);
}

static void a_node_does_not_start_on_a_taken_port(void **state) {
        World *w = *state;
        struct sockaddr_in at = {AF_INET, 0, {inet_addr("127.0.1.1")}};
        _cleanup_(fd_close) int fd = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
        MrEndpoint *endpoint = &world_part(w, MR_PART_ENDPOINT, NULL)->endpoint;

        assert_int_equal(bind(fd, (struct sockaddr *) &at, sizeof(at)), 0);
        assert_int_equal(listen(fd, 1), 0);
        assert_int_equal(getsockname(fd, (struct sockaddr *) &at, &(socklen_t){sizeof(at)}), 0);
        endpoint->port = ntohs(at.sin_port);
        endpoint->is_ready_check = true;
        lower(w);
        for (size_t i = 0; i < mr_manifests_size(w->wanted); i++)
                assert_int_equal(
                        processes_apply(w, MR_VERB_CREATE, mr_manifests_at(w->wanted, i), NULL), 0);
        refuse(w, MR_VERB_START, NULL, "is taken");
        assert_int_equal(node_of(w).state, MR_NODE_STOPPED);
}

static void a_node_that_ignores_its_stop_is_killed(void **state) {
        World *w = *state;

        processes_shell(w, "touch $top/java.deaf");
        int64_t pid = run(w);
        assert_int_equal(processes_apply(w, MR_VERB_RESTART, NULL, NULL), 0);
        assert_true(node_of(w).pid > 0 && node_of(w).pid != pid);
}

static void what_cannot_be_read_fails_the_observation(void **state) {
        World *w = *state;
        MrError err = {};

        (void) run(w);
        processes_shell(w, "echo { >claims/" RIG_CLAIM "/claim.json");
        expect_failure(processes_observe(w, NULL, &err), &err, "claim.json is damaged");
        processes_shell(w, "mv $top/disk $top/away && mkdir $top/disk");
        int r = processes_observe(w, NULL, &err);
        processes_shell(w, "rm -r $top/disk && mv $top/away $top/disk");
        expect_failure(r, &err, "correct platform_config, or mount it");
}

/* Lowering still succeeds, so that the resource can be deleted. */
static void expect_refusal(World *w, const char *words) {
        lower(w);
        assert_null(mr_manifests_node_at(w->wanted, 0)->fingerprint);
        assert_non_null(strstr(mr_manifests_node_at(w->wanted, 0)->pending ?: "", words));
}

static void other_specs_are_refused(void **state) {
        World *w = *state;

        world_part(w, MR_PART_FILE, "static")->file.content = "@{label:zone}";
        expect_refusal(w, "without the label zone");
        world_part(w, MR_PART_VOLUME, NULL)->volume.is_ephemeral = true;
        expect_refusal(w, "without ephemeral storage");
        for (size_t i = 0; i < mr_manifests_size(w->wanted); i++)
                assert_non_null(mr_manifests_at(w->wanted, i)->pending);
        world_part(w, MR_PART_WORKLOAD, NULL)->workload.prepare_class = NULL;
        expect_refusal(w, "without kafka nodes");
        world_part(w, MR_PART_WORKLOAD, NULL)->workload.memory_limit = 1;
        expect_refusal(w, "without limits");
        world_part(w, MR_PART_WORKLOAD, NULL)->workload.version = "4.0.0";
        expect_refusal(w, "without kafka 4.0.0");
}

int main(void) {
#define TEST(name)                                                                                 \
        { #name, name, world_begin, world_end, (void *) (uintptr_t) &rig_of_processes }
        const struct CMUnitTest tests[] = {
                TEST(a_node_that_could_not_start_again_keeps_running),
                TEST(a_supervisor_starts_no_node_on_the_disk_of_another),
                TEST(data_without_an_identity_is_left_alone),
                TEST(an_empty_start_keeps_what_is_left_and_spares_a_disk_that_is_back),
                TEST(a_node_does_not_start_on_a_taken_port),
                TEST(a_node_that_ignores_its_stop_is_killed),
                TEST(what_cannot_be_read_fails_the_observation),
                TEST(other_specs_are_refused),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
