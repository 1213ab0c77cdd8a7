/* millctl procedure against the local API. The test says how the daemon answers each request. */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "ctl-fixture.h"
#include "sdk/alloc.h"
#include "sdk/str.h"

#define NEXT "\n---\n"
#define ENTRY(kind, title, phase, more)                                                            \
        "{kind: " kind ", title: " title ", phase: " phase ", message: in " phase ", " more "}"
#define LISTS(entries) "procedures: [" entries "]\n"
#define STATE(name) "status: {kafkaMetadataState: " name "}\n"
#define MIGRATION(phase, more) LISTS(ENTRY("Migration", "the migration", phase, more))
#define MOVES(phase, more) LISTS(ENTRY("Moves", "the move", phase, more))
#define ADOPTION(phase, more) LISTS(ENTRY("Adoption", "the adoption", phase, more))
#define UPGRADE ENTRY("Upgrade", "the upgrade", "Rolling", "noWayBack: set the version back")
#define AWAITS "needsFinish: true, awaitsFinish: true"
#define IDLE "{}"

static void expect(CtlFixture *fixture, const char *line, int code, const char *words) {
        if (type(fixture, line) != code)
                fail_msg("%s: exit code %d: %s", line, fixture->code, fixture->errors);
        _cleanup_free_ char *all = mr_strf("%s%s", fixture->out, fixture->errors);
        assert_says(all, words);
}

static bool resource_has(CtlFixture *fixture, const char *words) {
        assert_int_equal(type(fixture, "get kafka c -o yaml"), CTL_OK);
        return strstr(fixture->out, words);
}

static void refused(CtlFixture *fixture, const char *line, const char *words) {
        expect(fixture, line, CTL_FAILED, words);
        assert_false(resource_has(fixture, "millrace.io/procedure"));
}

static CtlFixture *cluster(CtlFixture *fixture, const char *descriptions) {
        put(fixture, "c.yaml", KAFKA("c"));
        expect(fixture, "apply -f @/c.yaml", CTL_OK, "created");
        put(fixture, "on-none", descriptions);
        return fixture;
}

static CtlFixture *migrated(CtlFixture *fixture, const char *source) {
        _cleanup_free_ char *text = mr_strf(
                MIGRATION("AwaitingApproval", AWAITS) STATE("KRaftPostMigration") "%s", source);

        expect(cluster(fixture, text), "annotate kafka c strimzi.io/kraft=migration", CTL_OK,
               "annotated");
        return fixture;
}

static void describe_shows_the_phases_the_way_back_and_what_waits(void **state) {
        CtlFixture *fixture =
                cluster(*state, "kind: Kafka\nnamespace: default\nname: c\n" LISTS(
                                        ENTRY("Migration", "the migration", "B",
                                              "phases: [A, B, C], isPaused: true, needsFinish: "
                                              "true, holdsUp: [upgrades, moves]") "," UPGRADE));

        expect(fixture, "describe kafka c", CTL_OK,
               "|   procedure   the migration, paused\n"
               "|     phases    A, [B], C\n"
               "|     now       in B\n"
               "|     finish    it will wait for you before its last step\n"
               "|     undo      'millctl procedure undo kafka c'\n"
               "|     holds up  upgrades, moves\n"
               "|   procedure   the upgrade\n"
               "|     now       in Rolling\n"
               "|     no undo   set the version back\n");
        expect(fixture, "procedure kafka c", CTL_OK, "\n  phases    A, [B], C\n");
        put(fixture, "on-none",
            "kind: Kafka\nname: c\n" MIGRATION("B", "needsFinish: true, isFinishAsked: true"));
        expect(fixture, "procedure kafka c", CTL_OK, "the last step follows by itself");
        put(fixture, "on-none", IDLE);
        expect(fixture, "procedure status kafka/c", CTL_OK, "No procedure of c is under way");
}

static void each_verb_is_refused_while_nothing_is_under_way(void **state) {
        CtlFixture *fixture = cluster(*state, IDLE);

        refused(fixture, "procedure pause kafka c", "under way; 'millctl pause' pauses");
        refused(fixture, "procedure resume kafka c", "under way; 'millctl resume' ends");
        refused(fixture, "procedure finish kafka c", "only a migration, an adoption and a");
        refused(fixture, "procedure undo kafka c", "has ended cannot be undone");
        refused(fixture, "procedure undo kafka d", "there is no Kafka d");
        refused(fixture, "procedure undo kafkatopic c", "name its cluster");
        expect(fixture, "procedure", CTL_USAGE, "pause, resume, finish or undo");
        expect(fixture, "procedure stop kafka c", CTL_USAGE, "pause, resume, finish or undo");
        expect(fixture, "procedure undo kafka c d", CTL_USAGE, "one cluster");
}

static void a_finish_is_refused_unless_the_work_waits_for_it(void **state) {
        CtlFixture *fixture = cluster(*state, MOVES("Moving", ""));

        refused(fixture, "procedure finish kafka c", "no finish is needed for the move");
        put(fixture, "on-none", MIGRATION("CopyingMetadata", "needsFinish: true"));
        refused(fixture, "procedure finish kafka c", "CopyingMetadata, and cannot finish yet");
        put(fixture, "on-none", ADOPTION("Moving", "needsFinish: true"));
        refused(fixture, "procedure finish kafka c --dry-run", "cannot finish yet");
        put(fixture, "on-none", ADOPTION("Returning", "isUndoing: true"));
        refused(fixture, "procedure finish kafka c", "during the undo of the adoption");
        put(fixture, "on-none", LISTS(ENTRY("Join", "the relocation", "Waiting", "noWayBack: no")));
        refused(fixture, "procedure finish kafka c --no-wait", "run 'millctl relocate start'");
}

static void an_undo_is_refused_with_the_reason_of_each_procedure(void **state) {
        CtlFixture *fixture =
                cluster(*state, LISTS(UPGRADE "," ENTRY("Migration", "the migration", "Finalizing",
                                                        "noWayBack: too late")));

        refused(fixture, "procedure undo kafka c",
                "the upgrade cannot be undone: set the version back\n"
                "the migration cannot be undone: too late");
}

static void a_dry_run_names_the_work_and_writes_nothing(void **state) {
        CtlFixture *fixture = migrated(*state, "");

        expect(fixture, "procedure finish kafka c --dry-run", CTL_OK,
               "the migration would finish, which cannot be undone");
        expect(fixture, "procedure undo kafka c --dry-run", CTL_OK,
               "the migration would be undone");
        expect(fixture, "procedure pause kafka c --dry-run", CTL_OK, "Nothing was changed");
        assert_false(resource_has(fixture, "millrace.io/procedure"));
}

static void moves_are_paused_and_resumed_to_their_end(void **state) {
        CtlFixture *fixture = cluster(*state, MOVES("Moving", ""));

        put(fixture, "on-pause",
            MOVES("Moving",
                  "isPaused: true") "status: {procedure: {kind: Moves, locked: true}}" NEXT
                    MOVES("Planning", "isPaused: true") STATE("ZooKeeper"));
        expect(fixture, "procedure pause kafka c", CTL_OK, "'millctl procedure resume kafka c'");
        assert_says(fixture->errors, "in Moving");
        assert_true(resource_has(fixture, "millrace.io/procedure: pause"));
        expect(fixture, "resume kafka c", CTL_OK, "stay paused until 'millctl procedure resume");
        put(fixture, "on-none", MOVES("Throttling", "") NEXT IDLE);
        expect(fixture, "procedure resume kafka c", CTL_OK, "No procedure of c is under way");
        assert_says(fixture->errors, "in Throttling");
        assert_false(resource_has(fixture, "millrace.io/procedure"));
}

static void an_undo_of_moves_stays_and_does_not_wait_for_an_upgrade(void **state) {
        CtlFixture *fixture =
                cluster(*state, LISTS(UPGRADE "," ENTRY("Moves", "the move", "Moving", "")));

        expect(fixture, "procedure undo kafka c --dry-run", CTL_OK, "already moved would stay");
        put(fixture, "on-undo", MOVES("Cancelling", "isUndoing: true"));
        expect(fixture, "procedure undo kafka c --timeout 0s", CTL_TIMEOUT, "in Cancelling");
        expect(fixture, "procedure pause kafka c", CTL_FAILED, "would withdraw the undo");
        put(fixture, "on-undo",
            MOVES("Cancelling", "isUndoing: true") NEXT MOVES("Cleaning", "") NEXT LISTS(UPGRADE));
        expect(fixture, "procedure undo kafka c --timeout 1m", CTL_OK, "already moved stay");
        assert_true(resource_has(fixture, "millrace.io/procedure: undo"));
        put(fixture, "on-undo", IDLE);
        put(fixture, "on-none", IDLE NEXT MOVES("Moving", ""));
        expect(fixture, "procedure resume kafka c --timeout 0s", CTL_TIMEOUT, "in Moving");
}

static void a_daemon_that_has_just_started_does_not_end_the_wait(void **state) {
        CtlFixture *fixture = cluster(*state, MOVES("Moving", ""));

        put(fixture, "on-undo", "status: {procedure: {kind: Moves, phase: Moving}}");
        expect(fixture, "procedure undo kafka c --timeout 0s", CTL_TIMEOUT, "timed out");
        expect(fixture, "procedure undo kafka c", CTL_FAILED, "does not describe the procedure");
        expect(fixture, "pause kafka c", CTL_OK, "'millctl procedure pause kafka c' pauses only");
}

static void a_paused_migration_resumes_until_it_waits_for_its_finish(void **state) {
        CtlFixture *fixture = cluster(*state, MIGRATION("Checking", "needsFinish: true"));

        put(fixture, "on-pause", MIGRATION("Checking", "needsFinish: true, isPaused: true"));
        expect(fixture, "procedure pause kafka c --no-wait", CTL_OK, "pause is requested");
        put(fixture, "on-none",
            MIGRATION("SwitchingBrokers", "needsFinish: true")
                    NEXT MIGRATION("AwaitingApproval", AWAITS));
        expect(fixture, "procedure resume kafka c", CTL_OK, "'millctl procedure finish kafka c'");
        assert_says(fixture->errors, "in SwitchingBrokers");
}

static void assert_is_clean(const char *resource) {
        assert_says(resource, "kind: Kafka\n");
        assert_null(strstr(resource, "zookeeper"));
        assert_null(strstr(resource, "strimzi.io/kraft"));
        assert_null(strstr(resource, "millrace.io/procedure"));
        assert_null(strstr(resource, "replicas"));
}

static void a_finished_migration_leaves_and_prints_a_clean_resource(void **state) {
        CtlFixture *fixture = migrated(*state, "");

        put(fixture, "on-finish", MIGRATION("Finalizing", "noWayBack: late") NEXT STATE("KRaft"));
        expect(fixture, "procedure finish kafka c", CTL_OK, "The cluster runs on KRaft");
        assert_true(mr_starts_with(fixture->out, "---\n"));
        assert_is_clean(fixture->out);
        expect(fixture, "get kafka c -o yaml", CTL_OK, "KRaft");
        assert_is_clean(fixture->out);
}

static void a_second_finish_cleans_up_after_one_that_did_not_wait(void **state) {
        CtlFixture *fixture = migrated(*state, "");

        put(fixture, "on-finish", STATE("KRaft"));
        expect(fixture, "procedure finish kafka c --no-wait", CTL_OK, "finish is requested");
        put(fixture, "on-pause", STATE("KRaft"));
        expect(fixture, "annotate kafka c millrace.io/procedure=pause", CTL_OK, "annotated");
        expect(fixture, "procedure finish kafka c --dry-run", CTL_OK, "Nothing was changed");
        assert_is_clean(fixture->out);
        assert_true(resource_has(fixture, "zookeeper"));
        expect(fixture, "migrate kafka c", CTL_FAILED, "'millctl procedure finish kafka c'");
        expect(fixture, "procedure finish kafka c", CTL_OK, "The cluster runs on KRaft");
        assert_false(resource_has(fixture, "zookeeper"));
}

static void the_finish_of_a_migration_from_a_file_only_prints_the_resource(void **state) {
        CtlFixture *fixture = migrated(*state, "source: 'file:/c.yaml'");

        put(fixture, "on-finish", STATE("KRaft") "source: 'file:/c.yaml'");
        expect(fixture, "procedure finish kafka c", CTL_OK, "cannot change their file");
        assert_is_clean(fixture->out);
        assert_true(resource_has(fixture, "zookeeper"));
}

static void an_undone_migration_neither_begins_again_nor_holds_moves(void **state) {
        CtlFixture *fixture = migrated(*state, "");

        put(fixture, "on-undo",
            MIGRATION("RevertingBrokers", "isUndoing: true") NEXT STATE("ZooKeeper"));
        expect(fixture, "procedure undo kafka c", CTL_OK, "The cluster uses ZooKeeper");
        assert_true(resource_has(fixture, "strimzi.io/kraft: disabled"));
        assert_false(resource_has(fixture, "millrace.io/procedure"));
}

static void migrate_removes_an_undo_but_no_pause(void **state) {
        CtlFixture *fixture = migrated(*state, "");

        expect(fixture, "procedure pause kafka c --no-wait", CTL_OK, "requested");
        expect(fixture, "migrate kafka c --timeout 0s", CTL_FAILED, "procedures are paused");
        assert_true(resource_has(fixture, "millrace.io/procedure: pause"));
        expect(fixture, "annotate kafka c millrace.io/procedure=undo", CTL_OK, "annotated");
        expect(fixture, "migrate kafka c --timeout 0s", CTL_TIMEOUT, "timed out");
        assert_false(resource_has(fixture, "millrace.io/procedure"));
}

static void an_adoption_is_paused_undone_and_finished(void **state) {
        CtlFixture *fixture = cluster(*state, ADOPTION("Moving", "needsFinish: true"));

        put(fixture, "on-pause", ADOPTION("Moving", "needsFinish: true, isPaused: true"));
        expect(fixture, "procedure pause kafka c", CTL_OK, "Nothing further starts");
        put(fixture, "on-undo", ADOPTION("Returning", "isUndoing: true") NEXT IDLE);
        expect(fixture, "procedure undo kafka c", CTL_OK, "'millctl adopt start c' tries again");
        expect(fixture, "adopt start c --no-wait", CTL_OK, "start is requested");
        assert_false(resource_has(fixture, "millrace.io/procedure"));
        /* An ignored spec.zookeeper does not make it a migration. */
        put(fixture, "on-none", ADOPTION("Adopted", AWAITS) STATE("KRaft"));
        put(fixture, "on-finish", ADOPTION("Finishing", "noWayBack: late") NEXT IDLE);
        expect(fixture, "procedure finish kafka c", CTL_OK, "c is an ordinary cluster");
        assert_says(fixture->errors, "in Finishing");
}

/* The fixture makes an approved token the phase. */
static void resume_approves_the_retry_of_a_failed_adoption(void **state) {
        CtlFixture *fixture = cluster(
                *state,
                ADOPTION(
                        "Failed",
                        "needsFinish: true") "status: {procedure: {kind: Adoption, phase: Failed}, "
                                             "approvals: [{reason: Other, token: Finishing}, "
                                             "{reason: RetryAdoption, token: Moving}]}" NEXT IDLE);

        expect(fixture, "procedure resume kafka c --no-wait --timeout 1m", CTL_OK, "is requested");
        assert_true(resource_has(fixture, "phase: Moving"));
}

static void on_kubernetes_it_names_the_command_of_kubectl_and_then_follows(void **state) {
        CtlFixture *fixture =
                cluster(*state, MOVES("Moving", "") "source: platform\nkind: Kafka\nname: c");

        expect(fixture, "describe kafka c", CTL_OK,
               "'kubectl annotate --field-manager=millctl --overwrite -n default Kafka c "
               "millrace.io/procedure=undo'");
        refused(fixture, "procedure pause kafka c",
                "\n  kubectl annotate --field-manager=millctl --overwrite -n default kafkas c "
                "millrace.io/procedure=pause\n");
        put(fixture, "on-pause", MOVES("Planning", "isPaused: true") "source: platform");
        expect(fixture, "annotate kafka c millrace.io/procedure=pause", CTL_OK, "annotated");
        expect(fixture, "procedure pause kafka c", CTL_OK, "Nothing further starts");
        expect(fixture, "procedure resume kafka c", CTL_FAILED, "c millrace.io/procedure-\n");
}

#define TEST(f) cmocka_unit_test_setup_teardown(f, ctl_fixture_begin, ctl_fixture_end)

int main(void) {
        const struct CMUnitTest tests[] = {
                TEST(describe_shows_the_phases_the_way_back_and_what_waits),
                TEST(each_verb_is_refused_while_nothing_is_under_way),
                TEST(a_finish_is_refused_unless_the_work_waits_for_it),
                TEST(an_undo_is_refused_with_the_reason_of_each_procedure),
                TEST(a_dry_run_names_the_work_and_writes_nothing),
                TEST(moves_are_paused_and_resumed_to_their_end),
                TEST(an_undo_of_moves_stays_and_does_not_wait_for_an_upgrade),
                TEST(a_daemon_that_has_just_started_does_not_end_the_wait),
                TEST(a_paused_migration_resumes_until_it_waits_for_its_finish),
                TEST(a_finished_migration_leaves_and_prints_a_clean_resource),
                TEST(a_second_finish_cleans_up_after_one_that_did_not_wait),
                TEST(the_finish_of_a_migration_from_a_file_only_prints_the_resource),
                TEST(an_undone_migration_neither_begins_again_nor_holds_moves),
                TEST(migrate_removes_an_undo_but_no_pause),
                TEST(an_adoption_is_paused_undone_and_finished),
                TEST(resume_approves_the_retry_of_a_failed_adoption),
                TEST(on_kubernetes_it_names_the_command_of_kubectl_and_then_follows),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
