/* No generated slip breaks an invariant. See slips/slips.h.
 *
 *      MILLRACE_SLIP='hosts-dual; …'  plays one slip, and prints its events
 *      MILLRACE_SLIPS=all             plays the whole space; a number plays about so many
 *      MILLRACE_SLIPS=core            plays the common ones
 *      MILLRACE_SLIPS=list            prints it
 *      MILLRACE_SLIPS=-               plays the lines of the standard input
 *      MILLRACE_SLIPS_ONLY=REGEX      narrows it
 *      MILLRACE_SLIPS_DOUBT=kill,page follows every step with these experiments of doubts.c
 *      MILLRACE_PROFILE=large         plays them only in that profile; or "small"
 *      MILLRACE_SIM_SEED=17           picks other slips, and other timings */

#include <regex.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "slips/slips.h"

#if defined(__SANITIZE_ADDRESS__)
#define N_SLIPS "12"
#elif defined(__has_feature)
#if __has_feature(address_sanitizer)
#define N_SLIPS "12"
#endif
#endif
#ifndef N_SLIPS
#define N_SLIPS "300"
#endif

/* A slip in the large profile costs as much as twenty others. */
#define SMALL_PER_LARGE 150

static uint64_t seed(void) {
        return strtoull(getenv("MILLRACE_SIM_SEED") ?: "1", NULL, 10);
}

static void narrow(MrTree *slips) {
        const char *pattern = getenv("MILLRACE_SLIPS_ONLY");
        regex_t regex;

        if (!pattern)
                return;
        assert_int_equal(regcomp(&regex, pattern, REG_EXTENDED | REG_NOSUB), 0);
        for (size_t i = mr_tree_size(slips); i-- > 0;)
                if (regexec(&regex, mr_tree_string(mr_tree_at(slips, i)), 0, NULL, 0) != 0)
                        mr_tree_remove_at(slips, i);
        regfree(&regex);
}

/* Takes about `n` slips, each by the hash of its text. So a new field or story adds to the sample,
 * and does not replace it. */
static void draw(const MrTree *slips, size_t n, MrTree *drawn) {
        MR_TREE_EACH (slip, slips) {
                _cleanup_free_ char *text = mr_strf("%" PRIu64 " %s", seed(), mr_tree_string(slip));
                char digest[MR_DIGEST_MAX];
                mr_digest(text, strlen(text), digest);
                digest[8] = '\0';
                if (strtoull(digest, NULL, 16) * mr_tree_size(slips) >> 32 < n)
                        mr_tree_append(drawn, mr_tree_copy(slip));
        }
}

static void add_large(const MrTree *slips, MrTree *large) {
        MR_TREE_EACH (slip, slips) {
                const char *text = mr_tree_string(slip), *steps = strchr(text, ';');
                _cleanup_free_ char *line =
                        mr_strf("%.*s; large%s", (int) (steps - text), text, steps);
                mr_tree_append(large, mr_tree_new_string(line));
        }
}

static MrTree *choose(const char *amount) {
        _cleanup_(sim_freep) Sim *sim = sim_new(seed());
        _cleanup_(mr_tree_freep) MrTree *core = mr_tree_new_list(), *rest = mr_tree_new_list();
        MrTree *slips = mr_tree_new_list();
        const size_t n = strtoull(amount, NULL, 10) ?: SIZE_MAX;

        for (const SlipCluster *cluster = slip_clusters; cluster->name; cluster++) {
                slips_generate(sim->registry, cluster, (SlipLists){core, rest});
                slips_of_stories(cluster, (SlipLists){core, rest});
        }
        narrow(core);
        narrow(rest);
        draw(core, mr_streq(amount, "core") ? n : n - n / 3, slips);
        draw(rest, mr_streq(amount, "core") ? 0 : n / 3, slips);
        print_message("%zu slips of %zu common and %zu other ones\n", mr_tree_size(slips),
                      mr_tree_size(core), mr_tree_size(rest));
        if (mr_streq(getenv("MILLRACE_PROFILE"), "large")) {
                _cleanup_(mr_tree_freep) MrTree *small = slips;
                add_large(small, slips = mr_tree_new_list());
        } else if (!getenv("MILLRACE_PROFILE")) {
                _cleanup_(mr_tree_freep) MrTree *few = mr_tree_new_list();
                draw(core, n / SMALL_PER_LARGE, few);
                add_large(few, slips);
        }
        return slips;
}

static MrTree *read_lines(void) {
        _cleanup_free_ char *line = NULL;
        MrTree *slips = mr_tree_new_list();

        for (size_t size = 0; getline(&line, &size, stdin) > 0;)
                mr_tree_append(slips, mr_tree_new_string_n(line, strcspn(line, "\n")));
        return slips;
}

static void test_no_generated_slip_breaks_an_invariant(void **state _unused_) {
        const char *one = getenv("MILLRACE_SLIP"), *amount = getenv("MILLRACE_SLIPS") ?: N_SLIPS;
        _cleanup_(mr_tree_freep) MrTree *slips = one                     ? mr_tree_new_list()
                                                 : mr_streq(amount, "-") ? read_lines()
                                                                         : choose(amount);

        if (one)
                mr_tree_append(slips, mr_tree_new_string(one));
        assert_true(mr_tree_size(slips) > 0);
        if (!mr_streq(amount, "list"))
                return assert_int_equal(slips_run(slips, (SlipOptions){seed(), one}), 0);
        MR_TREE_EACH (slip, slips)
                printf("%s\n", mr_tree_string(slip));
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(test_no_generated_slip_breaks_an_invariant),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
