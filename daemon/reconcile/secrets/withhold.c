/* Every field of every kind reaches a platform as a part. So this file needs no list of fields. */

#include "withhold.h"

#include <string.h>

#include "artifacts.h"
#include "environment.h"
#include "internal/node-parts.h"
#include "model/ca-key-rule.h"
#include "model/facts.h"
#include "secret-notes.h"
#include "str.h"

#define REFERENCE "@{secret:"
/* An optional Secret that does not exist gives an empty volume, and sets no variable. */
#define NO_SECRET "millrace-withheld"

typedef struct Guard {
        MrParts *parts;
        const MrFacts *facts;
        MrArena *arena;
        const char **awaited; /* gets a missing Secret that a node waits for; may be NULL */
} Guard;

/* --- references in texts */

static void guard_text(const Guard *guard, const char **text) {
        for (const char *at = *text; at && (at = strstr(at, REFERENCE)); at++) {
                const char *name = at + strlen(REFERENCE), *slash = name + strcspn(name, "/}"),
                           *end = strchr(slash, '}');
                /* After another "@" it is the escaped text of a user. */
                if (*slash != '/' || !end || (at > *text && at[-1] == '@'))
                        continue;
                _cleanup_free_ char *secret = mr_strndup(name, (size_t) (slash - name)),
                                    *key = mr_strndup(slash + 1, (size_t) (end - slash - 1));
                if (!mr_is_ca_key(guard->facts, secret, key))
                        continue;
                mr_parts_warn_of_ca_key(guard->parts, secret);
                int kept = (int) (slash - *text);
                *text = mr_arena_strf(guard->arena, "%.*s/%s%s", kept, *text,
                                      facts_show_key(guard->facts, secret, key) ? WITHHELD_KEY
                                                                                : WITHHELD_OTHER,
                                      end);
                at = *text + kept;
        }
}

static void guard_strings(const Guard *guard, const MrStrings *texts) {
        for (size_t i = 0; i < texts->n; i++)
                guard_text(guard, &texts->items[i]);
}

static void guard_pairs(const Guard *guard, const MrPairs *pairs) {
        for (size_t i = 0; i < pairs->n; i++)
                guard_text(guard, &pairs->items[i].value);
}

/* --- templates of pods and containers, whose references the platform resolves later */

static bool yields_key(const Guard *guard, const MrTree *source, const char *secret,
                       const char *member) {
        const MrTree *items = mr_streq(member, "secret") ? mr_tree_get(source, "items") : NULL;

        if (mr_streq(member, "secretKeyRef"))
                return mr_is_ca_key(guard->facts, secret, mr_tree_get_string(source, "key"));
        for (size_t i = 0; i < mr_tree_size(items); i++)
                if (mr_is_ca_key(guard->facts, secret,
                                 mr_tree_get_string(mr_tree_at(items, i), "key")))
                        return true;
        return mr_tree_size(items) == 0 && facts_may_have_ca_key(guard->facts, secret);
}

/* The process may need a certificate of the same Secret. Returns false if nothing is left. */
static bool keep_other_items(const Guard *guard, MrTree *source, const char *secret) {
        MrTree *items = mr_tree_need_list(source, "items");
        MrStrings keys = mr_tree_size(items) > 0
                                 ? (MrStrings){}
                                 : mr_facts_secret_keys(guard->facts, secret, guard->arena);

        for (size_t i = 0; i < keys.n; i++) {
                MrTree *item = mr_tree_append(items, mr_tree_new_map());
                mr_tree_set_string(item, "key", keys.items[i]);
                mr_tree_set_string(item, "path", keys.items[i]);
        }
        for (size_t i = mr_tree_size(items); i-- > 0;)
                if (mr_is_ca_key(guard->facts, secret,
                                 mr_tree_get_string(mr_tree_at(items, i), "key")))
                        mr_tree_remove_at(items, i);
        if (mr_tree_size(items) > 0)
                return true;
        mr_tree_remove(source, "items");
        return false;
}

/* It may come back with only a certificate, so a node must not restart without it. */
static bool is_awaited(const Guard *guard, const MrTree *source, const char *secret) {
        return guard->awaited && mr_environment(guard->facts)->stores_secrets &&
               mr_is_object_name(secret) && !mr_tree_get_bool(source, "optional", false) &&
               mr_facts_secret_keys(guard->facts, secret, guard->arena).n == 0;
}

static void guard_source(const Guard *guard, MrTree *parent, const char *member,
                         const char *field) {
        MrTree *source = mr_tree_get(parent, member);
        const char *secret = mr_tree_get_string(source, field);

        if (!secret || !yields_key(guard, source, secret, member))
                return;
        if (is_awaited(guard, source, secret))
                *guard->awaited = mr_arena_strdup(guard->arena, secret);
        else
                mr_parts_warn_of_ca_key(guard->parts, secret);
        if (mr_streq(member, "nodePublishSecretRef")) {
                mr_tree_remove(parent, member);
        } else if (!mr_streq(member, "secret") || !keep_other_items(guard, source, secret)) {
                mr_tree_set_string(source, field, NO_SECRET);
                mr_tree_set_bool(source, "optional", true);
        }
}

static void guard_tree(const Guard *guard, MrTree *tree) {
        guard_source(guard, tree, "secret", "secretName");
        guard_source(guard, tree, "secret", "name");
        guard_source(guard, tree, "secretKeyRef", "name");
        guard_source(guard, tree, "nodePublishSecretRef", "name");
        for (size_t i = 0; i < mr_tree_size(tree); i++)
                guard_tree(guard, mr_tree_at(tree, i));
}

static void guard_template(const Guard *guard, const MrTree **template) {
        if (!*template)
                return;
        _cleanup_(mr_tree_freep) MrTree *copy = mr_tree_copy(*template);
        guard_tree(guard, copy);
        if (!mr_tree_equal(copy, *template))
                *template = mr_parts_own(guard->parts, TAKE(copy));
}

/* --- parts */

/* A node is not changed while a file of it refers to a missing value. */
static void await_secret(const Guard *guard, const char *node, const char *secret) {
        MrFile file = {.node = node,
                       .name = "awaited",
                       .content = mr_arena_strf(guard->arena, REFERENCE "%s/any}", secret)};

        mr_parts_add(guard->parts, (MrPart){.kind = MR_PART_FILE, .file = file});
}

static void guard_workload(const Guard *guard, MrWorkload *workload) {
        const char *awaited = NULL;
        const Guard of_pod = {guard->parts, guard->facts, guard->arena, &awaited};

        guard_strings(guard, &workload->arguments);
        guard_strings(guard, &workload->jvm_options);
        guard_strings(guard, &workload->prepare_arguments);
        guard_pairs(guard, &workload->contents);
        guard_pairs(guard, &workload->settings);
        guard_template(&of_pod, &workload->pod);
        guard_template(guard, &workload->container);
        guard_template(guard, &workload->init);
        if (awaited)
                await_secret(guard, workload->node, awaited);
}

/* A builder may mount all of a registry's Secret. */
static void guard_login(const Guard *guard, const char **secret) {
        if (!*secret || !facts_may_have_ca_key(guard->facts, *secret))
                return;
        mr_parts_warn_of_ca_key(guard->parts, *secret);
        *secret = NULL;
}

static void guard_build(const Guard *guard, MrArtifacts *artifacts) {
        MrImageBuild *build = mr_arena_new_array(guard->arena, MrImageBuild, 1);

        *build = *artifacts->image;
        guard_template(guard, &build->pod);
        guard_template(guard, &build->container);
        guard_login(guard, &build->push_secret);
        guard_login(guard, &build->pull_secret);
        artifacts->image = build;
}

void withhold_ca_keys(MrParts *parts, const MrFacts *facts) {
        const Guard guard = {parts, facts, mr_parts_arena(parts)};

        for (size_t i = 0; i < mr_parts_size(parts); i++) {
                MrPart *part = mr_parts_edit(parts, i);
                if (part->kind == MR_PART_FILE)
                        guard_text(&guard, &part->file.content);
                else if (part->kind == MR_PART_SECRET)
                        guard_pairs(&guard, &part->secret.values);
                else if (part->kind == MR_PART_WORKLOAD)
                        guard_workload(&guard, &part->workload);
                else if (part->kind == MR_PART_ARTIFACTS && part->artifacts.image)
                        guard_build(&guard, &part->artifacts);
        }
}

/* A file with further content must follow the changes of that. */
bool withhold_waits_for_restart(const MrParts *parts, const MrManifest *manifest) {
        if (!manifest->is_file || !manifest->node)
                return false;
        NODE_PART_EACH (part, parts, MR_PART_FILE, manifest->node)
                if (mr_streq(part->file.name, mr_below(manifest->name, manifest->node)))
                        return mr_matches(part->file.content,
                                          "@[{]secret:[^/]+/" WITHHELD_OTHER "[}]");
        return false;
}

/* The note is stored when the key is overwritten. After that only the platform's copy may have it.
 */
bool withhold_removes_copy(const MrParts *parts, const MrFacts *facts, const MrManifest *manifest) {
        if (!manifest || !(mr_streq(manifest->kind, MR_SECRET_COPY) ||
                           (mr_streq(manifest->kind, "Secret") &&
                            !facts_annotation(facts, manifest->name, MR_COPIED_KEY_NOTE))))
                return false;
        for (size_t i = 0; i < mr_parts_size(parts); i++) {
                const MrPart *part = mr_parts_at(parts, i);
                if ((part->kind == MR_PART_SECRET || part->kind == MR_PART_RETIRED_SECRET) &&
                    mr_streq(part->secret.name, manifest->name))
                        return mr_pairs_get(&part->secret.tags.annotations, MR_COPIED_KEY_NOTE);
        }
        return false;
}
