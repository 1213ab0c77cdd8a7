/* The passwords of users. Going back destroys nothing: no deleted user returns, and no password
 * replaces a newer one. The model has no ACLs. */

#include "kafka/wire/errors.h"
#include "private.h"

#define SHA_512 2
#define DUPLICATE_RESOURCE 92

/* NAME → {password, iterations, former: {PASSWORD: null}}. A deleted user has no password. */
static MrTree *record_of(SimCluster *cluster, const char *name) {
        cluster->users = cluster->users ?: mr_tree_new_map();
        return mr_tree_need_map(cluster->users, name);
}

static void describe(const SimRequest *r, const char *name) {
        MrTree *result = tree_add_named(r->response, "results", "user", name);

        if (!mr_tree_get(mr_tree_get(r->cluster->users, name), "password"))
                return (void) mr_tree_set_int(result, "error_code", KAFKA_RESOURCE_NOT_FOUND);
        MrTree *info = tree_add(result, "credential_infos");
        mr_tree_set_int(info, "mechanism", SHA_512);
        tree_carry(info, "iterations", mr_tree_get(r->cluster->users, name), "iterations");
}

void users_describe(const SimRequest *r) {
        TREE_EACH_IN (user, r->body, "users")
                describe(r, mr_tree_get_string(user, "name"));
        TREE_EACH (user, r->cluster->users)
                if (tree_count(r->body, "users") == 0 && mr_tree_get(user, "password"))
                        describe(r, mr_tree_key(r->cluster->users, user_at));
}

static void retire_password(MrTree *user) {
        if (mr_tree_get(user, "password"))
                mr_tree_set(mr_tree_need_map(user, "former"), mr_tree_get_string(user, "password"),
                            NULL);
        mr_tree_remove(user, "password");
}

/* Kafka gets only a salted hash, so the password is taken from the user's Secret. */
static void set_password(const SimRequest *r, const char *name) {
        Sim *sim = r->kafka->sim;
        MrTree *user = record_of(r->cluster, name);
        _cleanup_(mr_buf_wipe) MrBuf secret = {};

        (void) store_secret_get(sim->store, "default", name, "password", &secret, NULL);
        const char *password = mr_buf_text(&secret),
                   *present = mr_tree_get_string(user, "password");
        if (mr_streq(password, present))
                return;
        if (!present && mr_tree_get(user, "former") && wishes_no_user(r->kafka, name))
                sim_violated(sim, "Going back: the deleted user %s can log in again", name);
        else if (present && mr_tree_get(mr_tree_get(user, "former"), password))
                sim_violated(sim, "Going back: user %s has a former password again", name);
        retire_password(user);
        mr_tree_set_string(user, "password", password);
        model_changed(r->kafka, "user %s gets a password", name);
}

static size_t count_deletions(const SimRequest *r, const char *name) {
        size_t n = 0;

        TREE_EACH_IN (entry, r->body, "deletions")
                n += mr_streq(mr_tree_get_string(entry, "name"), name);
        return n;
}

void users_alter(const SimRequest *r) {
        TREE_EACH_IN (entry, r->body, "deletions") {
                const char *name = mr_tree_get_string(entry, "name");
                MrTree *result = tree_add_named(r->response, "results", "user", name),
                       *user = record_of(r->cluster, name);
                if (!mr_tree_get(user, "password"))
                        mr_tree_set_int(result, "error_code", KAFKA_RESOURCE_NOT_FOUND);
                else if (count_deletions(r, name) > 1)
                        mr_tree_set_int(result, "error_code", DUPLICATE_RESOURCE);
                if (kafka_error_code(result) != KAFKA_OK)
                        continue;
                retire_password(user);
                model_changed(r->kafka, "user %s loses its password", name);
        }
        TREE_EACH_IN (entry, r->body, "upsertions") {
                const char *name = mr_tree_get_string(entry, "name");
                tree_add_named(r->response, "results", "user", name);
                set_password(r, name);
                tree_carry(record_of(r->cluster, name), "iterations", entry, "iterations");
        }
}
