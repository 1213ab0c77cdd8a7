/* millctl review: shows where a restored state differs from what runs, and takes the consent. */

#include <string.h>
#include <unistd.h>

#include "base/clock.h"
#include "ctl/ctl-api.h"
#include "ctl/names.h"
#include "ctl/verbs/backup/restore.h"
#include "reconcile/report/summary.h"
#include "reconcile/report/worst.h"
#include "sdk/alloc.h"
#include "sdk/str.h"

#define TARGET "/apis/millrace.io/v1/reviews"
#define WAIT_SEC 30
#define LOOK_AGAIN_USEC 500000
#define CODE_LENGTH 8

/* Why the comparison is incomplete, or NULL. */
static const char *why_incomplete(const MrTree *review) {
        const MrTree *items = mr_tree_get(review, "items");
        const char *why = mr_tree_get_string(review, "unknown");

        for (size_t i = 0; !why && i < mr_tree_size(items); i++)
                why = mr_tree_get_string(mr_tree_at(items, i), "unknown");
        return why;
}

static int await_comparison(Ctl *ctl, MrTree **ret, MrError *err) {
        int64_t limit = ctl->options.timeout_sec < 0 ? WAIT_SEC : ctl->options.timeout_sec;
        bool has_said = false;

        for (uint64_t start = now_usec();; usleep(LOOK_AGAIN_USEC)) {
                int64_t seconds = (int64_t) ((now_usec() - start) / 1000000);
                *ret = mr_tree_free(*ret);
                int r = api_get(ctl, TARGET, ret, err);
                if (r < 0 || !why_incomplete(*ret) || seconds >= limit)
                        return r;
                if (seconds >= 2 && !has_said)
                        fprintf(ctl->errors, "waiting up to %lld s: %s\n", (long long) limit,
                                why_incomplete(*ret));
                has_said = seconds >= 2;
        }
}

/* Lists the resources whose plans are complete. The code is a digest of their identities, so it
 * holds only for the specs that the user has seen. */
static MrTree *complete_plans(const MrTree *review, char ret_code[MR_DIGEST_MAX]) {
        _cleanup_(mr_tree_freep) MrTree *plans = mr_tree_new_map();
        const MrTree *items = mr_tree_get(review, "items");
        MrTree *keys = mr_tree_new_list();

        MR_TREE_EACH (item, items) {
                if (mr_tree_get(item, "unknown"))
                        continue;
                mr_tree_set_string(plans, mr_tree_get_string(item, "resource") ?: "",
                                   mr_tree_get_string(item, "identity") ?: "");
                mr_tree_append(keys, mr_tree_copy(mr_tree_get(item, "resource")));
        }
        mr_tree_digest(plans, ret_code);
        ret_code[CODE_LENGTH] = '\0';
        return keys;
}

static void print_item(Ctl *ctl, const MrTree *item) {
        _cleanup_buf_ MrBuf text = {};

        mr_buf_printf(&text, "# %s\n", mr_tree_get_string(item, "resource"));
        worst_print(item, &text);
        summary_print(mr_tree_get(item, "steps"), "", &text);
        if (mr_tree_get(item, "procedure"))
                mr_buf_printf(&text, "continue the procedure %s; see status.procedure\n",
                              mr_tree_get_string(item, "procedure"));
        if (mr_tree_get(item, "unknown"))
                mr_buf_printf(&text, "not fully compared: %s\n",
                              mr_tree_get_string(item, "unknown"));
        ctl_print(ctl, &text);
}

static bool changes_trust(const MrTree *review) {
        const MrTree *items = mr_tree_get(review, "items");

        for (size_t i = 0; i < mr_tree_size(items); i++)
                if (mr_tree_element(mr_tree_get(mr_tree_at(items, i), "losses"), "reason", "Trust"))
                        return true;
        return false;
}

static bool has_cluster(const MrTree *review) {
        const MrTree *items = mr_tree_get(review, "items");

        for (size_t i = 0; i < mr_tree_size(items); i++)
                if (mr_starts_with(mr_tree_get_string(mr_tree_at(items, i), "resource") ?: "",
                                   "Kafka/"))
                        return true;
        return false;
}

static void print_advice(Ctl *ctl, const MrTree *review) {
        char code[MR_DIGEST_MAX];
        _cleanup_(mr_tree_freep) MrTree *keys = complete_plans(review, code);

        fputs("\nTo keep what runs, apply a spec that matches it.\n", ctl->out);
        if (has_cluster(review))
                fputs("If you have added hosts since, run 'millctl host add' for them before you "
                      "accept.\n",
                      ctl->out);
        if (mr_tree_get(review, "wentBack"))
                fprintf(ctl->out,
                        "%sTo go on with a newer state, stop millraced. Then run 'millctl host "
                        "promote' on a standby,\n"
                        "or restore a newer backup.\n"
                        "If this machine is a clone of the control host, accept nothing, and shut "
                        "it down.\n",
                        changes_trust(review) ? "But no spec brings back a CA key that millrace "
                                                "made after this state.\n"
                                              : "");
        else if (changes_trust(review))
                fputs("But no spec brings back a CA key that millrace made after the backup.\n"
                      "To keep that key, put back state.db.before-restore, or restore a newer "
                      "backup.\n"
                      "See \"Undoing a restore\" in /usr/share/doc/millrace/manual/recovery.md.\n",
                      ctl->out);
        fputs("To carry out one plan: millctl review accept KIND/NAME -n NAMESPACE\n", ctl->out);
        if (mr_tree_size(keys) > 0)
                fprintf(ctl->out, "To carry out all%s: millctl review accept %s\n",
                        why_incomplete(review) ? " that are fully compared" : "", code);
}

int review_show(Ctl *ctl, MrError *err) {
        _cleanup_(mr_tree_freep) MrTree *review = NULL;

        (void) fflush(ctl->out);
        int r = await_comparison(ctl, &review, err);
        if (r < 0)
                return r;
        if (mr_tree_get(review, "unknown"))
                return mr_fail(err, MR_TRANSIENT, NULL, "%s; run 'millctl review' later",
                               why_incomplete(review));
        const MrTree *items = mr_tree_get(review, "items"),
                     *unmanaged = mr_tree_get(review, "unmanaged");
        for (size_t i = 0; i < mr_tree_size(unmanaged); i++)
                fprintf(ctl->out, "%s has nodes but no resource. They are left as they are.\n",
                        mr_tree_key(unmanaged, i));
        if (mr_tree_size(items) == 0) {
                fputs("Nothing waits for a review.\n", ctl->out);
                return 0;
        }
        if (mr_tree_get(review, "wentBack"))
                fputs("The daemon's state has gone back in time: a host has seen a newer one.\n",
                      ctl->out);
        else
                restore_print_age(ctl, "The restored state", mr_tree_get_int(review, "created", 0));
        for (size_t rank = 0; rank <= worst_rank(NULL); rank++)
                for (size_t i = 0; i < mr_tree_size(items); i++)
                        if (worst_rank(mr_tree_at(items, i)) == rank)
                                print_item(ctl, mr_tree_at(items, i));
        print_advice(ctl, review);
        return 0;
}

static int keys_of_code(Ctl *ctl, const char *given, MrTree *body, MrError *err) {
        _cleanup_(mr_tree_freep) MrTree *review = NULL;
        char code[MR_DIGEST_MAX];

        int r = api_get(ctl, TARGET, &review, err);
        if (r < 0)
                return r;
        mr_tree_set(body, "accept", complete_plans(review, code));
        if (!mr_streq(code, given))
                return mr_fail(
                        err, MR_INVALID, NULL,
                        "%s is not the code of the present plans; run 'millctl review' again",
                        given);
        return 0;
}

static int keys_of_names(Ctl *ctl, MrTree *body, MrError *err) {
        _cleanup_names_ Names names = {};

        int r = names_read(ctl, 1, &names, err);
        for (size_t i = 0; r >= 0 && i < names.n; i++) {
                _cleanup_free_ char *key = mr_resource_key(names.items[i].kind->name,
                                                           api_namespace(ctl), names.items[i].name);
                mr_tree_append(mr_tree_need_list(body, "accept"), mr_tree_new_string(key));
        }
        return r;
}

static int review_accept(Ctl *ctl, MrError *err) {
        _cleanup_(mr_tree_freep) MrTree *body = mr_tree_new_map();
        const char *word = ctl->options.arguments[1];
        _cleanup_reply_ ApiReply reply = {};

        int r = ctl->options.n_arguments == 2 && mr_matches(word, "[0-9a-f]+")
                        ? keys_of_code(ctl, word, body, err)
                        : keys_of_names(ctl, body, err);
        if (r >= 0)
                r = api_call(ctl, "POST", TARGET, "application/json", body, &reply, err);
        const MrTree *keys = mr_tree_get(body, "accept");
        for (size_t i = 0; r >= 0 && i < mr_tree_size(keys); i++)
                fprintf(ctl->out, "%s accepted\n", mr_tree_string(mr_tree_at(keys, i)));
        return r;
}

int verb_review(Ctl *ctl) {
        _cleanup_error_ MrError err = MR_ERROR_INIT;
        size_t n = ctl->options.n_arguments;

        if (n == 1 || (n > 1 && !mr_streq(ctl->options.arguments[0], "accept")))
                return ctl_misused(ctl, "usage: millctl review [accept KIND/NAME… | accept CODE]");
        int r = n == 0 ? review_show(ctl, &err) : review_accept(ctl, &err);
        return r < 0 ? ctl_fail(ctl, &err) : CTL_OK;
}
