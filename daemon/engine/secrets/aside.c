#include "aside.h"

#include <stdio.h>
#include <string.h>

#include "base/clock.h"
#include "internal/tenant-leaving.h"
#include "reconcile/secrets/existing.h"
#include "sdk/owner.h"
#include "store/credentials.h"
#include "store/records.h"

/* The rest of a key is the id. The value is JSON: {owner, ns, until, claims, authorities}. */
#define PREFIX "aside/"
#define SLACK_SEC 60

void aside_id(const MrResource *resource, char ret[ASIDE_ID_MAX]) {
        const char *since = mr_tree_find_string(resource->tree, "metadata.deletionTimestamp");
        _cleanup_free_ char *text = mr_strf("%s %s", resource->uid, since ? since : "");
        char digest[MR_DIGEST_MAX];

        mr_digest(text, strlen(text), digest);
        (void) snprintf(ret, ASIDE_ID_MAX, "c%.7s", digest);
}

static const MrTree *entries(const SecretSync *secrets) {
        return observer_environment(secrets->observer)->aside;
}

/* The result is an empty map if there is no such record. */
static int record_read(const SecretSync *secrets, const char *id, MrTree **ret, MrError *err) {
        _cleanup_free_ char *key = mr_strf(PREFIX "%s", id);
        _cleanup_(mr_tree_freep) MrTree *all = NULL, *record = NULL;

        int r = store_remembered(secrets->args->store, key, &all, err);
        record = mr_json_parse(mr_tree_get_string(all, key));
        *ret = mr_tree_type(record) == MR_TREE_MAP ? TAKE(record) : mr_tree_new_map();
        return r;
}

/* A NULL record removes it. */
static int record_write(SecretSync *secrets, const char *id, const MrTree *record, MrError *err) {
        _cleanup_free_ char *key = mr_strf(PREFIX "%s", id);
        _cleanup_buf_ MrBuf text = {};

        if (record)
                mr_json_write(record, 0, &text);
        return store_remember(secrets->args->store, key, record ? mr_buf_text(&text) : NULL, err);
}

static int record_add(SecretSync *secrets, const char *id, MrPair of, const char *section,
                      MrPair item, MrError *err) {
        _cleanup_(mr_tree_freep) MrTree *record = NULL;

        int r = record_read(secrets, id, &record, err);
        if (r < 0)
                return r;
        mr_tree_set_string(record, "owner", of.key);
        mr_tree_set_string(record, "ns", of.value);
        mr_tree_set_string(mr_tree_need_map(record, section), item.key, item.value);
        return record_write(secrets, id, record, err);
}

bool aside_is_expected(const SecretSync *secrets, const char *id, const char *owner) {
        _cleanup_(mr_tree_freep) MrTree *record = NULL;
        MrClaimFact claim;

        for (size_t i = 0; observer_next_claim(secrets->observer, owner, &i, &claim);)
                if (claim.sets_aside)
                        return true;
        return record_read(secrets, id, &record, NULL) < 0 || mr_tree_size(record) > 0;
}

int aside_keep_claim(SecretSync *secrets, const char *id, const char *owner,
                     const MrManifest *claim, MrError *err) {
        _cleanup_free_ char *value = NULL;

        int r = store_record_get(secrets->args->store, MR_RECORD_CLAIM, claim->ns, claim->name,
                                 &value, err);
        return r < 0 ? r
                     : record_add(secrets, id, (MrPair){owner, claim->ns}, "claims",
                                  (MrPair){claim->name, value}, err);
}

MrTree *aside_claims(const SecretSync *secrets, const char *id) {
        _cleanup_(mr_tree_freep) MrTree *record = NULL;

        (void) record_read(secrets, id, &record, NULL);
        return mr_tree_copy(mr_tree_need_map(record, "claims"));
}

/* --- CAs */

/* The names of a CA's secrets: in use, and set aside. */
typedef struct Names {
        const char *used[3], *aside[3];
} Names;

static Names names_of(MrArena *arena, const char *id, const char *name) {
        Names names = {{name, certificate_public_secret(arena, name),
                        mr_arena_strf(arena, "%s" MR_REVOKED_SUFFIX, name)}};

        for (size_t i = 0; i < MR_ELEMENTS(names.used); i++)
                names.aside[i] = mr_arena_strf(arena, "%s.aside-%s", names.used[i], id);
        return names;
}

static bool has_authority(const SecretSync *secrets, const char *id, const char *ns,
                          const char *name) {
        _cleanup_(mr_arena_freep) MrArena *arena = mr_arena_new();
        _cleanup_buf_ MrBuf value = {};

        return store_secret_get(secrets->args->store, ns, names_of(arena, id, name).aside[1],
                                "ca.crt", &value, NULL) > 0;
}

const char *aside_id_lacking(const SecretSync *secrets, const char *owner, const char *ns,
                             const char *name) {
        MrSetAside newest = {};

        for (size_t i = 0; i < mr_tree_size(entries(secrets)); i++) {
                MrSetAside entry = mr_aside_read(mr_tree_at(entries(secrets), i));
                if (entry.with_cluster && mr_streq(entry.identity.cluster, mr_owner_short(owner)) &&
                    mr_number_or(entry.since, 0) >= mr_number_or(newest.since, 0) &&
                    !has_authority(secrets, entry.id, ns, name))
                        newest = entry;
        }
        return newest.id;
}

int aside_keep_authority(SecretSync *secrets, const char *id, const char *owner, const char *ns,
                         const char *name, MrError *err) {
        _cleanup_(mr_arena_freep) MrArena *arena = mr_arena_new();
        Names names = names_of(arena, id, name);
        _cleanup_free_ char *signs = NULL;

        int r = store_record_get(secrets->args->store, MR_RECORD_SIGNS, ns, name, &signs, err);
        if (r >= 0)
                r = record_add(secrets, id, (MrPair){owner, ns}, "authorities",
                               (MrPair){name, signs ? signs : ""}, err);
        return r < 0 ? r
                     : store_secrets_rename(secrets->args->store, ns, names.used, names.aside,
                                            MR_ELEMENTS(names.used), err);
}

int aside_bring_back(SecretSync *secrets, const char *id, MrError *err) {
        _cleanup_(mr_arena_freep) MrArena *arena = mr_arena_new();
        _cleanup_(mr_tree_freep) MrTree *record = NULL;
        MrPairs values = {};

        int r = record_read(secrets, id, &record, err);
        const MrTree *authorities = mr_tree_get(record, "authorities"),
                     *claims = mr_tree_get(record, "claims");
        const char *ns = mr_tree_get_string(record, "ns"),
                   *owner = mr_tree_get_string(record, "owner");
        for (size_t i = 0; r >= 0 && i < mr_tree_size(authorities); i++) {
                const char *name = mr_tree_key(authorities, i),
                           *signs = mr_tree_string(mr_tree_at(authorities, i));
                Names names = names_of(arena, id, name);
                r = store_secrets_rename(secrets->args->store, ns, names.aside, names.used,
                                         MR_ELEMENTS(names.used), err);
                store_record_stage(arena, &values, MR_RECORD_SIGNS, ns, name,
                                   mr_is_empty(signs) ? NULL : signs);
                mr_pairs_set(arena, &values, mr_arena_strf(arena, KEPT_AUTHORITY_KEY, owner, name),
                             KEPT_WITH_DATA);
        }
        /* With them a claim that was purged counts as lost, and its node does not start empty. */
        for (size_t i = 0; i < mr_tree_size(claims); i++)
                store_record_stage(arena, &values, MR_RECORD_CLAIM, ns, mr_tree_key(claims, i),
                                   mr_tree_string(mr_tree_at(claims, i)));
        return r < 0 ? r : store_remember_all(secrets->args->store, &values, err);
}

/* --- their end */

static void drop(SecretSync *secrets, const char *id, const MrTree *record) {
        _cleanup_(mr_arena_freep) MrArena *arena = mr_arena_new();
        const MrTree *authorities = mr_tree_get(record, "authorities");
        const char *ns = mr_tree_get_string(record, "ns");

        for (size_t i = 0; i < mr_tree_size(authorities); i++) {
                Names names = names_of(arena, id, mr_tree_key(authorities, i));
                int r = store_secret_remove(secrets->args->store, ns, names.aside[0], NULL);
                if (r < 0 ||
                    store_secret_remove(secrets->args->store, ns, names.aside[1], NULL) < 0 ||
                    store_secret_remove(secrets->args->store, ns, names.aside[2], NULL) < 0)
                        return;
                if (r > 0)
                        log_notice(NULL, NULL,
                                   "The CA %s/%s is removed, because its data is no longer set "
                                   "aside.",
                                   ns, names.aside[0]);
        }
        (void) record_write(secrets, id, NULL, NULL);
}

static void tidy_one(SecretSync *secrets, const char *id, MrTree *record, bool is_purged) {
        MrSetAside entry = mr_aside_read(mr_tree_element(entries(secrets), "id", id));
        const char *owner = mr_tree_get_string(record, "owner");
        const Tracked *tracked = owner ? cache_get_key(secrets->cache, owner) : NULL;
        int64_t until = mr_tree_get_int(record, "until", 0);

        if (entry.id && mr_number_or(entry.until, 0) - SLACK_SEC > until) {
                mr_tree_set_int(record, "until", mr_number_or(entry.until, 0));
                (void) record_write(secrets, id, record, NULL);
        }
        if (entry.id ||
            (tracked && (!tracked->document || tracked->document->resource.is_deleted)) ||
            observer_environment(secrets->observer)->is_aside_partial)
                return;
        if (is_purged || (clocks_agree(observer_clocks(secrets->observer)) &&
                          now_realtime_sec() + SLACK_SEC >= until))
                drop(secrets, id, record);
}

void aside_tidy(SecretSync *secrets, const char *purged) {
        _cleanup_(mr_tree_freep) MrTree *all = NULL;

        if (!entries(secrets))
                return;
        (void) store_remembered(secrets->args->store, PREFIX, &all, NULL);
        for (size_t i = 0; i < mr_tree_size(all); i++) {
                _cleanup_(mr_tree_freep) MrTree *record =
                        mr_json_parse(mr_tree_string(mr_tree_at(all, i)));
                const char *id = mr_tree_key(all, i) + strlen(PREFIX);
                if (mr_tree_type(record) == MR_TREE_MAP)
                        tidy_one(secrets, id, record, mr_streq(id, purged));
        }
}
