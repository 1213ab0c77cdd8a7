#include "kind-names.h"

#include <ctype.h>
#include <string.h>
#include <strings.h>

#include "schema/warn.h"
#include "spelling.h"
#include "str.h"

#define STRIMZI "strimzi.io"

#define DISTANCE_MAX 2U
#define NAME_MAX_COMPARED 95U

/* Ignores case, because wrong case is a frequent mistake. */
static size_t distance(const char *a, const char *b) {
        char low_a[NAME_MAX_COMPARED + 1] = {}, low_b[NAME_MAX_COMPARED + 1] = {};

        if (strlen(a) > NAME_MAX_COMPARED || strlen(b) > NAME_MAX_COMPARED)
                return SIZE_MAX;
        for (size_t i = 0; a[i]; i++)
                low_a[i] = (char) tolower((unsigned char) a[i]);
        for (size_t i = 0; b[i]; i++)
                low_b[i] = (char) tolower((unsigned char) b[i]);
        return name_distance(low_a, low_b);
}

bool mr_is_spelled_like(const char *name, const char *meant) {
        return distance(name, meant) <= DISTANCE_MAX;
}

const char *mr_nearer_option(const char *name, const char *best, const char *candidate) {
        const char *dot = strchr(name, '.');
        const size_t n = strlen(name), other = strlen(candidate);

        /* A plugin may put its own prefix before a known name. */
        if (n > other + DISTANCE_MAX || other > n + DISTANCE_MAX ||
            (dot && dot > name && mr_streq(dot + 1, candidate)))
                return best;
        const size_t d = distance(name, candidate);
        return d <= DISTANCE_MAX && 2 * d < n && (!best || d < distance(name, best)) ? candidate
                                                                                     : best;
}

bool mr_is_word(const char *text, const char *word) {
        return text && strcasecmp(text, word) == 0;
}

static void take_nearer(const char *candidate, const char *name, const char **best,
                        size_t *best_distance) {
        size_t d = distance(candidate, name);

        if (d >= *best_distance || d >= strlen(name))
                return;
        *best = candidate;
        *best_distance = d;
}

/* The kinds that operands skip. NULL beyond the end. */
static const char *skipped_at(const Registry *registry, size_t at) {
        for (size_t i = 0; i < registry_operands(registry); i++) {
                const char *const *names = registry_operand_at(registry, i)->skipped_kinds;
                for (; names && *names; names++)
                        if (at-- == 0)
                                return *names;
        }
        return NULL;
}

const char *kind_meant(const Registry *registry, const char *name) {
        const char *best = NULL;
        size_t best_distance = DISTANCE_MAX + 1;

        for (const MrKind *const *kind = registry_kinds(registry); kind && *kind; kind++)
                take_nearer((*kind)->name, name, &best, &best_distance);
        for (size_t i = 0; skipped_at(registry, i); i++)
                take_nearer(skipped_at(registry, i), name, &best, &best_distance);
        return best;
}

static bool is_skipped(const Registry *registry, const char *name) {
        for (size_t i = 0; skipped_at(registry, i); i++)
                if (mr_streq(skipped_at(registry, i), name))
                        return true;
        return false;
}

/* Detects typos such as "kafka.strimzi.com" and "kafka.strimizi.io". */
static bool is_near_ours(const Registry *registry, const char *group) {
        if (strcasestr(group, "strimzi"))
                return true;
        for (const MrKind *const *kind = registry_kinds(registry); kind && *kind; kind++)
                if (!(*kind)->is_data && distance((*kind)->group, group) <= DISTANCE_MAX)
                        return true;
        return false;
}

/* Groups without a dot, and those of k8s.io, are the API server's own. */
static bool is_server_group(const char *group) {
        return !strchr(group, '.') || mr_ends_with(group, ".k8s.io");
}

bool registry_is_foreign(const Registry *registry, const char *api_version, const char *name) {
        const char *slash = strchr(api_version, '/');
        _cleanup_free_ char *group =
                mr_strndup(api_version, slash ? (size_t) (slash - api_version) : 0);

        if (mr_ends_with(group, STRIMZI) && is_skipped(registry, name))
                return true;
        if (is_near_ours(registry, group))
                return false;
        /* Other operators may define a kind Kafka, but the API server's own groups do not. */
        return !is_server_group(group) ||
               (!registry_find(registry, name) && !kind_meant(registry, name));
}

bool document_is_list(const Registry *registry, const MrTree *tree) {
        const char *name = mr_tree_get_string(tree, "kind"),
                   *api_version = mr_tree_get_string(tree, "apiVersion");

        if (!name || !api_version || !mr_ends_with(name, "List"))
                return false;
        if (strcmp(name, "List") == 0)
                return strcmp(api_version, "v1") == 0;
        _cleanup_free_ char *element = mr_strndup(name, strlen(name) - strlen("List"));
        const MrKind *kind = registry_find(registry, element);
        return kind && mr_streq(kind->name, element) &&
               !registry_is_foreign(registry, api_version, element);
}
