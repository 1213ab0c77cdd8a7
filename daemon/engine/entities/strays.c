/* Entities that no tenant owns. The operand decides whether each gets a resource, is removed, or
 * is named in a warning of the cluster. */

#include <ctype.h>
#include <string.h>

#include "base/pattern.h"
#include "internal/tenants.h"
#include "model/annotations.h"
#include "private.h"
#include "sdk/verdict.h"

/* Each import is a write that the loop waits for, or a request. */
#define IMPORTS_MAX 50U
#define NAMED_MAX 10U
#define TOKEN_LENGTH 8

const char *system_strays(const System *system) {
        return system ? system->strays : NULL;
}

/* Another cluster or another entity may have a resource of this name. */
static void make_name_unique(const System *system, const Entry *entry, MrTree *resource) {
        MrTree *metadata = mr_tree_get(resource, "metadata");
        const char *name = mr_tree_get_string(metadata, "name");
        char digest[MR_DIGEST_MAX];

        if (!cache_get(system->tenants->cache, mr_tree_get_string(resource, "kind"),
                       mr_tree_get_string(metadata, "namespace"), name))
                return;
        _cleanup_free_ char *seed =
                mr_strf("%s/%s", system->cluster ? system->cluster->key : "", entry->name);
        mr_digest(seed, strlen(seed), digest);
        _cleanup_free_ char *unique = mr_strf("%.200s-%.10s", name, digest);
        mr_tree_set_string(metadata, "name", unique);
}

/* The next sweep tries again. */
static void on_imported(void *userdata, int r, const MrError *err, MrResults results _unused_) {
        Tenants *tenants = userdata;

        tenants->n_importing--;
        if (r < 0 && !tenants->import_has_failed)
                log_warning(NULL, NULL, "Cannot import an entry of the cluster as a resource: %s",
                            err->message);
        tenants->import_has_failed = r < 0;
        workqueue_wake(tenants->queue);
}

/* Creates a resource where the platform keeps them, or else in the store. */
static void tenant_import(Tenants *tenants, const MrTree *resource) {
        const MrPlatformOps *ops = tenants->args->platform->platform;
        _cleanup_error_ MrError err = {};

        tenants->n_importing++;
        int r = ops->edit ? ops->edit(observer_platform(tenants->observer), MR_VERB_CREATE,
                                      resource, on_imported, tenants, &err)
                          : store_create(tenants->args->store, resource, NULL, &err);
        if (r < 0 || !ops->edit)
                on_imported(tenants, r, &err, mr_results_after(0));
}

static void import(System *system, Entry *entry, MrTree *resource) {
        const MrTree *standalone = system->tenants->args->standalone,
                     *selector = system->cluster ? NULL : mr_tree_get(standalone, "labels");
        MrTree *metadata = mr_tree_need_map(resource, "metadata"),
               *labels = mr_tree_need_map(metadata, "labels");

        mr_tree_set_string(metadata, "namespace",
                           system->cluster ? system_resource(system)->ns
                                           : standalone_namespace(standalone));
        for (size_t i = 0; i < mr_tree_size(selector); i++)
                mr_tree_set(labels, mr_tree_key(selector, i),
                            mr_tree_copy(mr_tree_at(selector, i)));
        mr_tree_set_string(labels, MR_IMPORTED_LABEL, "true");
        make_name_unique(system, entry, resource);
        entry->is_imported = true;
        tenant_import(system->tenants, resource);
}

static void add_removal(MrTree *list, const Entry *entry, MrTree *take_body) {
        MrTree *change = mr_tree_append(list, mr_tree_new_map());
        _cleanup_free_ char *subject = mr_strf("%s %s", entry->kind, entry->name);

        if (!isupper((unsigned char) subject[1]))
                subject[0] = (char) tolower((unsigned char) subject[0]);
        mr_tree_set_string(change, "kind", entry->kind);
        mr_tree_set_string(change, "name", entry->name);
        mr_tree_set(change, "found", take_body);
        mr_tree_set_string(change, "subject", subject);
        mr_tree_set_string(change, "reason", "it has no resource, and pruning is on");
}

/* NULL: there is none. The settings were checked when they were read. */
static Pattern *ignored_pattern(const System *system) {
        const char *text =
                mr_tree_get_string(system->tenants->args->standalone, "ignored_users_pattern");
        Pattern *pattern = NULL;

        return text && !system->cluster && pattern_new_whole(text, &pattern, NULL) >= 0 ? pattern
                                                                                        : NULL;
}

/* A user is also ignored if its match reaches a limit, so that it is never pruned by mistake. */
static bool matches(const void *pattern, const char *name) {
        return pattern_search(pattern, name) != 0;
}

static bool may_import(const System *system, const Entry *entry) {
        Tenants *tenants = system->tenants;

        return !entry_user(system, entry) &&
               (system->cluster ||
                !standalone_limits(tenants, standalone_namespace(tenants->args->standalone)));
}

typedef struct Strays {
        MrTree *reported, *pruned, *held; /* lists */
        MrTree *holders;                  /* see system_holders() */
        MrTree *holding;                  /* the set of those that hold one */
} Strays;

static void strays_done(Strays *strays) {
        mr_tree_free(strays->reported);
        mr_tree_free(strays->pruned);
        mr_tree_free(strays->held);
        mr_tree_free(strays->holders);
        mr_tree_free(strays->holding);
}

/* Returns whether a resource was requested. */
static bool judge(System *system, Entry *entry, const Pattern *ignored, const Strays *strays) {
        _cleanup_(mr_tree_freep) MrTree *body = entry_body(entry), *resource = mr_tree_new_map();
        MrStray stray = {.cluster = system_resource(system),
                         .standalone = system->cluster ? NULL : system->tenants->args->standalone,
                         .common_name = standalone_common_name(system),
                         .kind = entry->kind,
                         .name = entry->name,
                         .body = body,
                         .is_ignored = ignored ? matches : NULL,
                         .pattern = ignored};
        MrStrayFate fate =
                mr_tree_get(body, "error") ? MR_STRAY_IGNORE : system->ops->stray(&stray, resource);

        if (fate == MR_STRAY_IGNORE || (fate == MR_STRAY_IMPORT && !may_import(system, entry)))
                return false;
        const char *holder = entry_holder(entry, strays->holders);
        if (holder) {
                mr_tree_set(strays->holding, holder, NULL);
                add_removal(strays->held, entry, TAKE(body));
                return false;
        }
        if (fate == MR_STRAY_IMPORT)
                import(system, entry, resource);
        else
                add_removal(fate == MR_STRAY_PRUNE && system->cluster ? strays->pruned
                                                                      : strays->reported,
                            entry, TAKE(body));
        return fate == MR_STRAY_IMPORT;
}

static void name_them(const MrTree *list, size_t most, MrBuf *out) {
        for (size_t i = 0; i < mr_tree_size(list) && i < most; i++)
                mr_buf_printf(out, "%s%.200s", i > 0 ? ", " : "",
                              mr_tree_get_string(mr_tree_at(list, i), "subject"));
        if (mr_tree_size(list) > most)
                mr_buf_printf(out, " and %zu more", mr_tree_size(list) - most);
}

/* The list is sorted by kind. */
static bool are_many(const System *system, const MrTree *list) {
        for (size_t i = 0, n = 1; i < mr_tree_size(list); i++, n++) {
                const char *kind = mr_tree_get_string(mr_tree_at(list, i), "kind");
                if (mr_streq(kind, mr_tree_get_string(mr_tree_at(list, i + 1), "kind")))
                        continue;
                if (deletions_are_many(
                            (DeletionCount){n, inventory_count(&system->inventory, kind)}))
                        return true;
                n = 0;
        }
        return false;
}

/* The identity of the approval is a digest of the names, so it holds for no other list.
 * `before` is what waited until now, and may be NULL. */
static bool may_prune(System *system, const MrTree *list, const MrTree *before, MrBuf *warning) {
        _cleanup_buf_ MrBuf all = {}, some = {};
        char digest[MR_DIGEST_MAX];
        bool is_restored = review_holds_pruning(system->tenants->review, system->cluster),
             is_many = are_many(system, list);

        name_them(list, SIZE_MAX, &all);
        mr_digest(all.data, all.size, digest);
        digest[TOKEN_LENGTH] = '\0';
        if ((!is_restored && !is_many && !system->ops->confirms_pruning) ||
            mr_streq(mr_pairs_get(&system_resource(system)->annotations, ANNOTATION_CONFIRM),
                     digest) ||
            (mr_tree_get_bool(before, "approved", false) &&
             mr_streq(mr_tree_get_string(before, "identity"), digest))) {
                review_allow_pruning(system->tenants->review, system->cluster);
                return true;
        }
        const char *why =
                is_restored ? "entries without a resource may be newer than the restored state"
                : is_many   ? "many entries have no resource"
                            : "some entries have no resource";
        name_them(list, NAMED_MAX, &some);
        mr_buf_printf(warning,
                      "%s; approve, or annotate the cluster with " ANNOTATION_CONFIRM
                      "=%s, to remove them: %s",
                      why, digest, mr_buf_text(&some));
        _cleanup_free_ char *loss =
                mr_strf("%s, and would be removed: %s", why, mr_buf_text(&some));
        system->pruning = mr_tree_new_map();
        mr_tree_set_string(system->pruning, "identity", digest);
        mr_tree_set_string(system->pruning, "loss", loss);
        return false;
}

void system_ask_pruning(System *system, const MrFacts *facts, Plan *plan) {
        if (!system || !system->pruning)
                return;
        bool is_approved =
                !plan_approval_wait(plan, facts,
                                    (MrApproval){"Prune", system->cluster->name,
                                                 mr_tree_get_string(system->pruning, "identity"),
                                                 mr_tree_get_string(system->pruning, "loss")});
        mr_tree_set_bool(system->pruning, "approved", is_approved);
        if (!is_approved)
                return;
        system->has_new_strays = true;
        workqueue_wake(system->tenants->queue);
}

static void set_warning(System *system, const char *text) {
        if (mr_streq(system->strays, text))
                return;
        free(system->strays);
        system->strays = mr_strdup(text);
        if (system->cluster)
                workqueue_add(system->cluster, 0, "its unmanaged entries changed");
        else if (text)
                log_warning(NULL, NULL, "Standalone: %s", text);
}

static void name_held(const Strays *strays, MrBuf *warning) {
        _cleanup_(mr_arena_freep) MrArena *arena = mr_arena_new();

        if (mr_tree_size(strays->held) == 0)
                return;
        mr_buf_printf(warning,
                      "%suntil millrace can read and accept %s, it neither imports nor prunes "
                      "these entries, which may belong there: ",
                      warning->size > 0 ? "; " : "", mr_names_text(arena, strays->holding));
        name_them(strays->held, NAMED_MAX, warning);
}

void system_judge_strays(System *system) {
        const Tenants *tenants = system->tenants;
        _cleanup_buf_ MrBuf warning = {};
        size_t n_imports = 0;

        /* Queued tenants may not have named their entities yet. */
        if (workqueue_has_tenants(tenants->queue) ||
            tenants->n_importing + system->to_read.n + system->to_write.n > 0)
                return;
        system->has_new_strays = false;
        if (system->custody != CUSTODY_OURS || !review_may_act(tenants->review, system->cluster))
                return;
        _cleanup_(strays_done)
                Strays strays = {mr_tree_new_list(), mr_tree_new_list(), mr_tree_new_list(),
                                 system_holders(system), mr_tree_new_map()};
        if (!strays.holders)
                return;
        _cleanup_(pattern_freep) Pattern *ignored = ignored_pattern(system);
        for (size_t i = 0; i < system->inventory.n && n_imports < IMPORTS_MAX; i++) {
                Entry *entry = system->inventory.entries[i];
                if (entry->json && entry->n_owners == 0 && !entry->is_imported &&
                    !entry_is_awaited(entry))
                        n_imports += judge(system, entry, ignored, &strays);
        }
        system->has_new_strays = n_imports == IMPORTS_MAX;
        if (system->has_new_strays)
                return;
        _cleanup_(mr_tree_freep) MrTree *before = TAKE(system->pruning);
        if (mr_tree_size(strays.pruned) > 0 && may_prune(system, strays.pruned, before, &warning))
                system_submit_own(system, strays.pruned);
        if (warning.size == 0 && mr_tree_size(strays.reported) > 0) {
                mr_buf_puts(&warning, "no resource manages these entries of the cluster: ");
                name_them(strays.reported, NAMED_MAX, &warning);
        }
        name_held(&strays, &warning);
        set_warning(system, warning.data);
}
