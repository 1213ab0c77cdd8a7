/* What `millctl adopt inspect` makes of each layout. Every password there begins with "hush". */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "adoption-case.h"
#include "ctl/verbs/adopt/adopt.h"
#include "recorded.h"

static void assert_is_valid(const MrBuf *text) {
        _cleanup_(ctl_done) Ctl ctl = {};
        _cleanup_error_ MrError err = {};
        const Registry *registry;

        assert_int_equal(ctl_registry(&ctl, &registry, NULL), 0);
        if (adopt_check_text(registry, text, &err) < 0)
                fail_msg("%s", mr_error_text(&err));
}

static Translation translate_case(const char *name, const char *cluster_id) {
        _cleanup_free_ char *path = mr_strf("tests/fuzz/corpus/adoption/%s.yaml", name);
        _cleanup_buf_ MrBuf input = {};

        assert_int_equal(read_file_capped(path, MR_DOCUMENT_MAX, &input, NULL), 0);
        return adoption_case_translate(input.data, input.size, cluster_id);
}

static void assert_recorded(const char *name, bool is_blocked) {
        _cleanup_free_ char *path = mr_strf("tests/golden/adoption/%s.text", name);
        _cleanup_(translation_done) Translation result = translate_case(name, NULL);
        _cleanup_buf_ MrBuf spec = {}, text = {};

        MR_TREE_EACH (document, result.documents) {
                mr_buf_puts(&spec, "---\n");
                mr_yaml_write(document, &spec);
        }
        translation_report(&result, &text);
        assert_null(strstr(mr_buf_text(&spec), "hush"));
        assert_null(strstr(mr_buf_text(&text), "hush"));
        if (!is_blocked) {
                mr_buf_printf(&text, "%s--- secrets\n", mr_buf_text(&spec));
                mr_yaml_write(result.secrets, &text);
                mr_buf_puts(&text, "--- login\n");
                mr_yaml_write(result.login, &text);
        }
        assert_int_equal(recorded_compare(path, mr_buf_text(&text)), 0);
        assert_int_equal(mr_tree_size(result.blockers) > 0, is_blocked);
        if (!is_blocked)
                assert_is_valid(&spec);
}

static void hand_written_units_give_a_valid_spec(void **state _unused_) {
        assert_recorded("by-hand", false);
}

static void the_layout_of_amq_streams_gives_a_valid_spec(void **state _unused_) {
        assert_recorded("amq-streams", false);
}

static void the_layout_of_cp_ansible_gives_a_valid_spec(void **state _unused_) {
        assert_recorded("ansible", false);
}

static void the_units_of_a_lost_control_host_give_a_valid_spec(void **state _unused_) {
        assert_recorded("lost-control-host", false);
}

static void all_obstacles_are_listed_at_once(void **state _unused_) {
        assert_recorded("blocked", true);
}

static void one_of_two_clusters_must_be_chosen(void **state _unused_) {
        _cleanup_(translation_done) Translation chosen = translate_case("two-clusters", "b");

        assert_recorded("two-clusters", true);
        assert_int_equal(mr_tree_size(chosen.blockers), 0);
        assert_int_equal(mr_tree_size(chosen.nodes), 1);
        assert_non_null(strstr(mr_tree_string(mr_tree_at(chosen.nodes, 0)), "b.service"));
}

static void each_broker_keeps_its_own_keytab(void **state _unused_) {
        assert_recorded("keytabs", false);
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(each_broker_keeps_its_own_keytab),
                cmocka_unit_test(hand_written_units_give_a_valid_spec),
                cmocka_unit_test(the_layout_of_amq_streams_gives_a_valid_spec),
                cmocka_unit_test(the_layout_of_cp_ansible_gives_a_valid_spec),
                cmocka_unit_test(the_units_of_a_lost_control_host_give_a_valid_spec),
                cmocka_unit_test(all_obstacles_are_listed_at_once),
                cmocka_unit_test(one_of_two_clusters_must_be_chosen),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
