/* Turns what a user reads into the steps of a slip. */

#include <regex.h>
#include <string.h>

#include "slips.h"

/* --- commands */

/* The harmless ones come first. */
static const struct {
        const char *command, *step;
} commands[] = {
        {"ca-grace-period of Kafka ", "end-grace"},
        {"take the name back", "old-names"},
        {"millctl start ", "start-cluster"},
        {"millctl release ", "release"},
        {"millctl undelete ", "undelete"},
        {"millctl restart ", "restart"},
        {"millctl review", "accept"},
        {"millctl procedure finish kafka ", "finish"},
        {"restart the broker", "restart"},
        {"on its pod restarts it", "restart"},
        {"run 'systemctl stop kafka@", "stop"},
        {"run 'systemctl stop zookeeper@", "stop"},
        {"-n default --replicas=0 statefulset ", "stop"},
        {"millctl approve kafka c ", "approve Kafka/c"},
        {"kafka c millrace.io/approve=", "approve Kafka/c"},
        {"-n default kafkatopic ", "approve KafkaTopic/"},
        {"millctl approve kafkatopic ", "approve KafkaTopic/"},
        {"millctl start-empty ", "renew"},
        {"millctl delete-data ", "discard"},
        {"or move them", "reassign"},
        {"annotate the StatefulSet ", "annotate"},
        {"delete the pod ", "delete-pod"},
        {"millctl withdraw ", "withdraw"},
};

/* The word after a command, or else the first node of its line. */
static char *subject_of(const char *text, const char *end) {
        const char *start = end;

        if (!strchr(" =@", end[-1])) {
                while (start > text && start[-1] != '\n')
                        start--;
                start = strstr(start, "c-") ?: end;
        }
        return mr_strndup(start, strcspn(start, " ',;:/\n"));
}

static char *advice_of_commands(const char *text, const MrTree *taken, bool declines) {
        for (size_t i = 0; i < MR_ELEMENTS(commands); i++)
                for (const char *at = text; (at = strstr(at, commands[i].command));) {
                        at += strlen(commands[i].command);
                        const char *verb =
                                declines && mr_matches(commands[i].step, "accept|approve .*")
                                        ? "decline"
                                        : commands[i].step;
                        _cleanup_free_ char *subject = subject_of(text, at),
                                            *step = mr_strf("%s%s%s", verb,
                                                            mr_ends_with(verb, "/") ? "" : " ",
                                                            subject);
                        if (!mr_tree_get(taken, step))
                                return TAKE(step);
                }
        return NULL;
}

/* --- settings */

/* \1 is the resource, \3 the field and \5 the value. */
#define SETTING                                                                                    \
        "^(Kafka[A-Za-z]+/[a-z-]+)?(.* )set (spec\\.[A-Za-z.]+)(:| back to| to) "                  \
        "([0-9a-z.-]*[0-9a-z])"
/* \1 is an adopted node, and \2 its new host. */
#define NEW_HOST "(c-[a-z]+-[0-9]+) cannot move to (h[0-9]+): .* set host: "
#define WAY_BACK "put [a-z' ]* back|apply each pool as it was"
/* \1 is a pool that the cluster never had, so going back means to delete it. */
#define NEW_POOL "c-([a-z]+)-[0-9]+ is not created: .* put the pools back"
/* A refusal names the field whose edit must be taken back. */
#define FIELD "spec\\.[a-z]"

static bool search(const char *text, const char *pattern, regmatch_t matches[6]) {
        regex_t regex;

        if (regcomp(&regex, pattern, REG_EXTENDED | REG_NEWLINE) != 0)
                abort();
        const bool is_found = regexec(&regex, text, 6, matches, 0) == 0;
        regfree(&regex);
        return is_found;
}

static char *text_of(const char *text, regmatch_t match) {
        return match.rm_so < 0
                       ? NULL
                       : mr_strndup(text + match.rm_so, (size_t) (match.rm_eo - match.rm_so));
}

static char *step_of_setting(const char *text, const regmatch_t matches[6]) {
        _cleanup_free_ char *key = text_of(text, matches[1]), *path = text_of(text, matches[3]),
                            *value = text_of(text, matches[5]);
        const char *quote = mr_matches(value, "[0-9]+|true|false") ? "" : "\"";

        return mr_strf("set %s %s=%s%s%s", key ?: "Kafka/c", path, quote, value, quote);
}

static char *advice_of_host(const char *text, const MrTree *taken) {
        regmatch_t matches[6];

        if (strstr(text, "keep its entry") || !search(text, NEW_HOST, matches))
                return NULL;
        _cleanup_free_ char *node = text_of(text, matches[1]), *host = text_of(text, matches[2]),
                            *step = mr_strf("set-host %s %s", node, host);
        return mr_tree_get(taken, step) ? NULL : TAKE(step);
}

static char *advice_of_settings(const char *text, const MrTree *taken) {
        regmatch_t matches[6];

        for (const char *at = text; search(at, SETTING, matches); at += matches[0].rm_eo) {
                _cleanup_free_ char *step = step_of_setting(at, matches);
                if (!mr_tree_get(taken, step))
                        return TAKE(step);
        }
        return advice_of_host(text, taken);
}

/* The user goes back one edit further each time. Advice with a value must work by itself. */
static char *advice_of_way_back(const char *text, const char *pattern, const MrTree *taken,
                                size_t n_edits) {
        regmatch_t matches[6];

        if (search(text, SETTING "|" NEW_HOST, matches) || !search(text, pattern, matches))
                return NULL;
        for (size_t n = n_edits; n > 0; n--) {
                _cleanup_free_ char *step = mr_strf("put-back %zu", n);
                if (!mr_tree_get(taken, step))
                        return TAKE(step);
        }
        return NULL;
}

static char *advice_of_pool(const char *text, const MrTree *taken) {
        regmatch_t matches[6];

        if (!search(text, NEW_POOL, matches))
                return NULL;
        _cleanup_free_ char *pool = text_of(text, matches[1]),
                            *step = mr_strf("delete KafkaNodePool/%s", pool);
        return mr_tree_get(taken, step) ? NULL : TAKE(step);
}

/* --- faults that never end */

/* Such advice has a condition, and the user follows it only for what is really lost. A pattern may
 * have "%s" for that node or host. The harmless ones come first. */
static const struct {
        const char *fault, *pattern, *step;
} ways_out[] = {
        {"room", "if you cannot, .*lower the pods' resources", "halve-requests"},
        {"room", "cannot be raised, 'millctl stop kafka NAME'.*'millctl start", "stop-and-start"},
        {"machine", "never run it again, .* statefulset %s strimzi.io/delete-pod-and-pvc=true",
         "annotate"},
        {"hung", "give the disk up, run 'millctl host drain %s'", "drain-host"},
        {"hung", "no other host fits.* 'millctl host add'", "add-host"},
        /* The user's two drains have left no host for a node. */
        {"hung", "it is held: host h[0-9]+ is drained", "add-host"},
        {"host", "lost host [a-z ]*'millctl host replace'", "replace-host"},
        {"disk", "damaged one [a-z ]*'millctl delete-data'", "discard"},
};

static bool says_of(const char *text, const char *pattern, const char *subject) {
        const char *place = strstr(pattern, "%s");
        _cleanup_free_ char *own =
                place ? mr_strf("%.*s%s%s", (int) (place - pattern), pattern, subject, place + 2)
                      : NULL;
        regmatch_t matches[6];

        return search(text, own ?: pattern, matches);
}

/* \1 is a node that the user has sent to a host, and then had to drain that host. */
#define DRAINED_TARGET "(c-[a-z]+-[0-9]+) cannot move to h[0-9]+: h[0-9]+ is drained"

char *advice_for_good(const char *text, const MrTree *taken, const Slip *slip) {
        regmatch_t matches[6];

        if (strstr(text, "'millctl withdraw NODE' cancels the move") &&
            search(text, DRAINED_TARGET, matches))
                return mr_strf("withdraw %.*s", (int) (matches[1].rm_eo - matches[1].rm_so),
                               text + matches[1].rm_so);
        char *back = mr_tree_get(slip->lasting, "room")
                             ? advice_of_way_back(text, "if you cannot, take the change back",
                                                  taken, mr_tree_size(slip->edits))
                             : NULL;

        for (size_t i = 0; !back && i < MR_ELEMENTS(ways_out); i++)
                MR_TREE_EACH_IN (subject, slip->lasting, ways_out[i].fault) {
                        _cleanup_free_ char *step =
                                mr_strf("%s %s", ways_out[i].step, mr_tree_string(subject));
                        if (!mr_tree_get(taken, step) &&
                            says_of(text, ways_out[i].pattern, mr_tree_string(subject)))
                                return TAKE(step);
                }
        return back;
}

/* --- declining */

/* The words with which `millctl explain` sends the user to the documents. */
#define EDIT                                                                                       \
        "[Tt]ake the change back|put its pool back|Apply (the present|a) spec|raise replicas|"     \
        "Check (replicas|the storage) in the spec|[Ww]rite .* into (the resource|spec)"
#define DELETE_AGAIN "delete its resource again|Delete a user only if you had deleted it"

/* \1 is a field or an option of a topic, and \2 the value that Kafka has. */
#define PRESENT_VALUE "[( ]([a-z.]+): (not set|[0-9]+) → "

static char *step_of_present_values(const char *key, const char *loss) {
        MrBuf step = {};
        regmatch_t matches[6];

        mr_buf_printf(&step, "set %s", key);
        for (const char *at = loss; search(at, PRESENT_VALUE, matches); at += matches[0].rm_eo) {
                _cleanup_free_ char *name = text_of(at, matches[1]),
                                    *value = text_of(at, matches[2]);
                mr_buf_printf(&step, strchr(name, '.') ? " spec.config[\"%s\"]" : " spec.%s", name);
                if (!mr_streq(value, "not set"))
                        mr_buf_printf(&step, "=%s", value);
        }
        return mr_buf_take(&step);
}

/* \1 is a node whose request a review holds. */
#define HELD_REQUEST "[a-z]+ ([^ ]+) \\((its data is discarded|asked for)"

/* All that differs is the key of a node that is newer than the state. No spec brings it back. */
#define ONLY_A_NEW_KEY                                                                             \
        "needs your review, [a-z ]*: create secret c-[a-z]+-[0-9]+ \\([^)]*\\), "                  \
        "update file [^ ]*\\.pem \\([^)]*\\), update unit [^ ]* \\([^)]*\\); see "

/* The simulated user does not know the password that Kafka has. And the review of a node that is
 * down needs a decision, also after the hold that it names. */
static bool has_way(const char *loss) {
        return !strstr(loss, "spec.authentication.password") && !strstr(loss, "keeps it down");
}

static char *way_to_decline(const char *text, const MrTree *approval, size_t n_taken,
                            const Slip *slip) {
        const char *key = mr_tree_get_string(approval, "resource"),
                   *loss = mr_tree_get_string(approval, "loss");
        regmatch_t matches[6];

        if (strstr(loss, "put Kafka's values in the spec"))
                return step_of_present_values(key, loss);
        if (!mr_tree_get(slip->documents, key) && search(text, DELETE_AGAIN, matches))
                return mr_strf("delete %s", key);
        if (strstr(text, "annotate the resource with millrace.io/confirm-deletion=false"))
                return mr_strf("keep %s", key);
        if (strstr(text, "millctl withdraw NODE"))
                return mr_strf("withdraw %s", mr_tree_get_string(approval, "subject"));
        if (strstr(text, "'millctl withdraw' takes") && search(loss, HELD_REQUEST, matches))
                return mr_strf("withdraw %.*s", (int) (matches[1].rm_eo - matches[1].rm_so),
                               loss + matches[1].rm_so);
        if (strstr(text, "raise replicas again, and then accept") &&
            search(loss, ONLY_A_NEW_KEY, matches))
                return mr_strdup("accept");
        return search(text, EDIT, matches) && n_taken <= mr_tree_size(slip->edits)
                       ? mr_strf("put-back %zu", mr_tree_size(slip->edits) - n_taken)
                       : NULL;
}

char *advice_to_decline(const char *text, const MrTree *approval, const MrTree *taken,
                        const Slip *slip) {
        _cleanup_free_ char *step =
                has_way(mr_tree_get_string(approval, "loss"))
                        ? way_to_decline(text, approval, mr_tree_size(taken), slip)
                        : NULL;

        return step && !mr_tree_get(taken, step) ? TAKE(step) : NULL;
}

/* --- the whole */

char *advice_next(const char *text, const char *warnings, const MrTree *taken, const Slip *slip) {
        _cleanup_free_ char *all = mr_strf("%s%s", text, warnings);
        const size_t n_edits = mr_tree_size(slip->edits);
        char *step = advice_of_settings(text, taken);

        step = step ?: advice_of_way_back(text, WAY_BACK, taken, n_edits);
        step = step ?: advice_of_commands(all, taken, slip->declines);
        step = step ?: advice_of_way_back(text, FIELD, taken, n_edits);
        return step ?: advice_of_pool(text, taken);
}

/* A look at a unit ends no fault that lasts. */
bool advice_is_beyond_model(const char *text, const Slip *slip) {
        return strstr(text, "millctl recover-quorum") ||
               (!slip->lasting && strstr(text, "systemctl status"));
}
