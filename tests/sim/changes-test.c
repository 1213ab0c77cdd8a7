/* What a change of a spec means for a cluster that runs: the ordered plan of each, against the
 * recorded one in tests/golden/changes.text. A step says whether it is told to what runs (alter),
 * read again by it (reload), a limit that changes in place (live limit), or a restart (roll). */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

#include "changes-cases.h"
#include "golden/recorded.h"
#include "reconcile/report/summary.h"
#include "sdk/str.h"
#include "sim/world/sim.h"

#define RECORDED "tests/golden/changes.text"
/* The same plans as `millctl plan -f` prints them. */
#define SUMMARIES "tests/golden/summaries.text"

/* What stays as it is, and why. */
static void print_kept(Sim *sim, const char *name, MrBuf *out) {
        sim_run(sim, SIM_SEC);
        _cleanup_(mr_tree_freep) MrTree *status = sim_status(sim, "Kafka", name);
        const MrTree *conditions = mr_tree_get(status, "conditions");

        mr_buf_puts(out, "Nothing to do.\n");
        for (size_t i = 0; i < mr_tree_size(conditions); i++) {
                const char *message = mr_tree_get_string(mr_tree_at(conditions, i), "message");
                if (message && strstr(message, " stays"))
                        mr_buf_printf(out, "%s\n", message);
        }
}

static void print_change(const Change *change, MrBuf *out) {
        mr_buf_puts(out, out->size > 0 ? "\n# " : "# ");
        if (change->adds)
                mr_buf_printf(out, "+ %s", change->adds);
        else
                mr_buf_printf(out, "%s → %s", change->before, change->after);
        if (change->drained)
                mr_buf_printf(out, ", nothing is left on %s", change->drained);
        mr_buf_putc(out, '\n');
}

static void plan_change(Sim *sim, const char *name, const char *spec, const Change *change,
                        MrBuf *out) {
        _cleanup_free_ char *changed = change_spec(spec, change);

        if (change->drained) {
                sim_node(sim, change->drained)->is_drained = true;
                sim_apply(sim, spec);
                assert_true(sim_settle(sim, 60));
                sim_run(sim, 60 * SIM_SEC);
        }
        sim_apply(sim, changed);
        _cleanup_(mr_tree_freep) MrTree *record = sim_record(sim, "Kafka", name);
        print_change(change, out);
        if (mr_tree_size(mr_tree_get(record, "steps")) > 0)
                recorded_steps(mr_tree_get(record, "steps"), out);
        else
                print_kept(sim, name, out);
}

static void preview_change(Sim *sim, const char *spec, const Change *change, MrBuf *out) {
        _cleanup_free_ char *changed = change_spec(spec, change);
        _cleanup_(mr_tree_freep) MrTree *previews = sim_preview(sim, changed);
        const MrTree *steps = mr_tree_get(mr_tree_at(previews, 0), "steps");

        if (mr_tree_size(steps) > 0)
                print_change(change, out);
        summary_print(steps, "", out);
}

/* Lets a cluster come up, and asks of each change what would be done. No time passes meanwhile, so
 * each begins with the same cluster. */
static void plan_changes(const char *name, const char *spec, const Change *changes, size_t n,
                         MrBuf *out, MrBuf *summaries) {
        _cleanup_(sim_freep) Sim *sim = sim_new(5);

        fetch_all(sim);
        sim_start(sim);
        sim_apply(sim, spec);
        assert_true(sim_settle(sim, 600));
        for (size_t i = 0; i < n; i++)
                preview_change(sim, spec, &changes[i], summaries);
        for (size_t i = 0; i < n; i++)
                plan_change(sim, name, spec, &changes[i], out);
        if (sim->violation)
                fail_msg("%s", sim->violation);
}

/* Each cluster has another id. */
static void mask_ids(MrBuf *text) {
        static const char key[] = "cluster.id=";

        for (char *p = text->data; (p = strstr(p, key));)
                for (p += strlen(key); *p && !strchr(", \n", *p); p++)
                        *p = '*';
}

static void what_changes_mean(void **state _unused_) {
        _cleanup_buf_ MrBuf out = {}, summaries = {};

        plan_changes("k", WITHOUT_ZOOKEEPER(VOLUME("0")), of_kraft, MR_ELEMENTS(of_kraft), &out,
                     &summaries);
        plan_changes("k", WITHOUT_ZOOKEEPER(TWO_VOLUMES), of_jbod, MR_ELEMENTS(of_jbod), &out,
                     &summaries);
        plan_changes("z", with_zookeeper, of_zookeeper, MR_ELEMENTS(of_zookeeper), &out,
                     &summaries);
        mask_ids(&out);
        assert_int_equal(recorded_compare(RECORDED, mr_buf_text(&out)), 0);
        assert_int_equal(recorded_compare(SUMMARIES, mr_buf_text(&summaries)), 0);
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(what_changes_mean),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
