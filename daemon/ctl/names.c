/* Names on the command line. */

#include "ctl/names.h"

#include <string.h>

#include "sdk/alloc.h"
#include "sdk/str.h"

/* The verbs that take the bare name of a Kafka. All members are patterns. */
static const struct Bare {
        const char *verb;
        const char *before; /* a first argument that the name follows; may be NULL */
        /* Words that may follow the name. So "rebalance kafka stop" is for a cluster named kafka.
         * May be NULL. */
        const char *after;
        bool needs_before;
} bare_verbs[] = {
        {"adopt", "start|undo|finish", .needs_before = true},
        {"rebalance", .after = "full|disks|leaders|add-brokers|remove-brokers|approve|stop"},
        {"recover-quorum|undelete"},
        {"relocate", ".*"},
        {"top", "brokers|topics|groups"},
};

void names_done(Names *names) {
        free(names->items);
        *names = (Names){};
}

static void add(Names *names, const MrKind *kind, const char *name) {
        names->items[names->n++] = (Name){kind, name};
}

int names_read(Ctl *ctl, size_t first, Names *ret, MrError *err) {
        const Options *options = &ctl->options;
        _cleanup_names_ Names names = {.items = mr_new(Name, options->n_arguments + 1)};
        const MrKind *kind = NULL;

        for (size_t i = first; i < options->n_arguments; i++) {
                const char *argument = options->arguments[i], *slash = strchr(argument, '/');
                if (!slash && kind) {
                        add(&names, kind, argument);
                        continue;
                }
                _cleanup_free_ char *word = mr_strndup(argument, strcspn(argument, "/"));
                const MrKind *found = NULL;
                int r = ctl_kind(ctl, word, &found, err);
                if (r < 0)
                        return r;
                if (slash)
                        add(&names, found, slash + 1);
                else
                        kind = found;
        }
        if (names.n == 0)
                return mr_fail(err, MR_INVALID, NULL, "name a resource: KIND NAME or KIND/NAME");
        *ret = names;
        names = (Names){};
        return 0;
}

static bool is_kafka(Ctl *ctl, const char *word) {
        const MrKind *kind = ctl_find_kind(ctl, word);

        return kind && mr_streq(kind->name, "Kafka");
}

int names_skip_kafka(Ctl *ctl, const char *word, MrError *err) {
        const size_t n = strcspn(word, "/");
        _cleanup_free_ char *kind = mr_strndup(word, n);

        if (!word[n])
                return 0;
        if (!is_kafka(ctl, kind) || !mr_is_object_name(word + n + 1))
                return mr_fail(err, MR_INVALID, NULL,
                               "\"%s\" does not name a Kafka; write NAME or kafka/NAME, and give a "
                               "namespace with -n",
                               word);
        return (int) n + 1;
}

/* `words` begin where the cluster is named. */
static int shorten(Ctl *ctl, const struct Bare *row, char **words, size_t n, MrError *err) {
        if (n > 1 && !(row->after && mr_matches(words[1], row->after)) && is_kafka(ctl, words[0])) {
                memmove(words, words + 1, (n - 1) * sizeof(*words));
                ctl->options.n_arguments--;
        }
        int r = names_skip_kafka(ctl, words[0], err);
        if (r > 0)
                words[0] += r;
        return r;
}

int names_shorten(Ctl *ctl, const char *verb, MrError *err) {
        char **words = ctl->options.arguments;
        const size_t n = ctl->options.n_arguments;

        for (const struct Bare *row = bare_verbs;
             n > 0 && row < bare_verbs + MR_ELEMENTS(bare_verbs); row++) {
                if (!mr_matches(verb, row->verb))
                        continue;
                const size_t at = row->before && mr_matches(words[0], row->before);
                return at < n && (at > 0 || !row->needs_before)
                               ? shorten(ctl, row, words + at, n - at, err)
                               : 0;
        }
        return 0;
}
