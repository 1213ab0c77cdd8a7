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

static char *advice_of_commands(const char *text, const MrTree *taken) {
        for (size_t i = 0; i < MR_ELEMENTS(commands); i++)
                for (const char *at = text; (at = strstr(at, commands[i].command));) {
                        at += strlen(commands[i].command);
                        _cleanup_free_ char *subject = subject_of(text, at),
                                            *step = mr_strf(
                                                    "%s%s%s", commands[i].step,
                                                    mr_ends_with(commands[i].step, "/") ? "" : " ",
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

/* --- the whole */

char *advice_next(const char *text, const char *warnings, const MrTree *taken, size_t n_edits) {
        _cleanup_free_ char *all = mr_strf("%s%s", text, warnings);
        char *step = advice_of_settings(text, taken);

        step = step ?: advice_of_way_back(text, WAY_BACK, taken, n_edits);
        step = step ?: advice_of_commands(all, taken);
        step = step ?: advice_of_way_back(text, FIELD, taken, n_edits);
        return step ?: advice_of_pool(text, taken);
}

bool advice_is_beyond_model(const char *text) {
        return strstr(text, "millctl recover-quorum") || strstr(text, "systemctl status");
}
