/* The passwords of users, after Kafka's ScramControlManager and ScramDelta. The cluster has what
 * its log says, and a node may have lost the older ones.
 *
 * Going back destroys nothing: no deleted user returns, and no password replaces a newer one. */

#include "applications.h"
#include "crypto/scram.h"
#include "kafka/wire/errors.h"
#include "private.h"

#define SHA_512 2
#define UNSUPPORTED_MECHANISM 33
#define DUPLICATE_RESOURCE 92

/* NAME → {credential, serial, password, former: {PASSWORD: null}}. A deleted user has no
 * credential. Kafka gets only a salted hash, so `password` is known only once it has matched. */
static MrTree *record_of(SimCluster *cluster, const char *name) {
        cluster->users = cluster->users ?: mr_tree_new_map();
        return mr_tree_need_map(cluster->users, name);
}

static bool has_credential(const MrTree *user, int64_t lost_before) {
        return mr_tree_get(user, "credential") && mr_tree_get_int(user, "serial", 0) > lost_before;
}

static bool is_hash_of(const MrTree *credential, const char *password) {
        const char *text = mr_tree_get_string(credential, "salt");
        _cleanup_buf_ MrBuf salt = {}, hash = {};
        uint8_t salted[SCRAM_SIZE_MAX];

        if (mr_is_empty(password) || mr_unbase64(text, strlen(text), &salt) < 0 ||
            scram_salted_password(SCRAM_SHA_512, password, salt.data, salt.size,
                                  (int) mr_tree_get_int(credential, "iterations", 0), salted,
                                  NULL) < 0)
                return false;
        mr_base64(salted, sizeof(salted), &hash);
        return mr_streq(mr_buf_text(&hash), mr_tree_get_string(credential, "salted_password"));
}

bool users_accept(const SimProcess *process, const char *name, const char *password) {
        MrTree *user = mr_tree_get(process->cluster->users, name);

        if (!password || !has_credential(user, process->passwords_lost_before))
                return false;
        if (!mr_tree_get(user, "password") && is_hash_of(mr_tree_get(user, "credential"), password))
                mr_tree_set_string(user, "password", password);
        return mr_streq(mr_tree_get_string(user, "password"), password);
}

/* --- losses */

void sim_kafka_lose_passwords(Sim *sim, const char *node, bool is_in_snapshot) {
        const SimProcess *process = process_find(sim->kafka, node);

        if (process && !process->uses_zookeeper)
                process->home->next_loss =
                        is_in_snapshot ? SIM_LOST_IN_SNAPSHOT : SIM_LOST_IN_BROKER;
}

void users_load(SimKafka *kafka, SimProcess *process) {
        SimDisk *home = process->home;

        process->passwords_lost_before = home->passwords_lost_before;
        if (home->next_loss == SIM_LOST_NOWHERE)
                return;
        model_fault(kafka, "%s loses its passwords", process->name);
        process->passwords_lost_before = ++kafka->n_serials;
        if (home->next_loss == SIM_LOST_IN_SNAPSHOT)
                home->passwords_lost_before = process->passwords_lost_before;
        home->next_loss = SIM_LOST_NOWHERE;
}

/* --- reading. A broker answers by itself. */

static void describe(const SimRequest *r, const char *name) {
        MrTree *result = tree_add_named(r->response, "results", "user", name);
        const MrTree *user = mr_tree_get(r->cluster->users, name);

        if (!has_credential(user, r->process->passwords_lost_before))
                return (void) mr_tree_set_int(result, "error_code", KAFKA_RESOURCE_NOT_FOUND);
        MrTree *info = tree_add(result, "credential_infos");
        mr_tree_set_int(info, "mechanism", SHA_512);
        tree_carry(info, "iterations", mr_tree_get(user, "credential"), "iterations");
}

void users_describe(const SimRequest *r) {
        MR_TREE_EACH_IN (user, r->body, "users")
                describe(r, mr_tree_get_string(user, "name"));
        MR_TREE_EACH (user, r->cluster->users)
                if (tree_count(r->body, "users") == 0 &&
                    has_credential(user, r->process->passwords_lost_before))
                        describe(r, mr_tree_key(r->cluster->users, user_at));
}

/* --- writing. The active controller answers. */

static void retire_password(MrTree *user) {
        if (mr_tree_get(user, "password"))
                mr_tree_set(mr_tree_need_map(user, "former"), mr_tree_get_string(user, "password"),
                            NULL);
        mr_tree_remove(user, "password");
        mr_tree_remove(user, "credential");
}

static void check_going_back(const SimRequest *r, const char *name, const char *password) {
        const MrTree *user = record_of(r->cluster, name), *former = mr_tree_get(user, "former");

        if (!mr_tree_get(user, "password") && former && wishes_no_user(r->kafka, name))
                sim_violated(r->kafka->sim, "Going back: the deleted user %s can log in again",
                             name);
        else if (mr_tree_get(user, "password") && mr_tree_get(former, password))
                sim_violated(r->kafka->sim, "Going back: user %s has a former password again",
                             name);
}

static void upsert(const SimRequest *r, const char *name, const MrTree *credential) {
        MrTree *user = record_of(r->cluster, name);
        _cleanup_(mr_buf_wipe) MrBuf secret = {};

        (void) store_secret_get(r->kafka->sim->store, "default", name, "password", &secret, NULL);
        const char *password =
                is_hash_of(credential, mr_buf_text(&secret)) ? mr_buf_text(&secret) : NULL;

        if (password && mr_streq(password, mr_tree_get_string(user, "password")))
                sim_note(r->kafka->sim, "  user %s gets its password again", name);
        else {
                if (password)
                        check_going_back(r, name, password);
                retire_password(user);
                mr_tree_set_string(user, "password", password);
                model_changed(r->kafka, "user %s gets a password%s", name,
                              password ? "" : " that its Secret lacks");
        }
        mr_tree_set(user, "credential", mr_tree_copy(credential));
        mr_tree_set_int(user, "serial", ++r->kafka->n_serials);
}

/* Each controller replays the deletion, and ends if it lacks the password. So does each restart. */
static void delete_password(const SimRequest *r, const char *name) {
        MrTree *user = record_of(r->cluster, name);

        SIM_EACH (disk, r->kafka->disks)
                if (disk->cluster == r->cluster && disk->is_of_voter && !disk->is_gone &&
                    !has_credential(user, disk->passwords_lost_before))
                        sim_violated(r->kafka->sim,
                                     "the deletion of user %s is fatal for the controller %s, "
                                     "which has lost the password",
                                     name, disk->node);
        retire_password(user);
        model_changed(r->kafka, "user %s loses its password", name);
}

static int check_deletion(const SimRequest *r, const MrTree *deletion) {
        const char *name = mr_tree_get_string(deletion, "name");

        if (mr_tree_get_int(deletion, "mechanism", 0) != SHA_512)
                return UNSUPPORTED_MECHANISM;
        return has_credential(mr_tree_get(r->cluster->users, name),
                              r->cluster->leader->home->passwords_lost_before)
                       ? KAFKA_OK
                       : KAFKA_RESOURCE_NOT_FOUND;
}

/* A user has one result. KRaft keeps its first error, and ZooKeeper looks at mechanisms first. */
static void add_result(const SimRequest *r, const char *name, int code) {
        MrTree *result = mr_tree_element(mr_tree_get(r->response, "results"), "user", name);

        if (!result)
                result = tree_add_named(r->response, "results", "user", name);
        else if (!r->cluster->is_zookeeper || code != UNSUPPORTED_MECHANISM)
                code = (int) kafka_error_code(result) ?: DUPLICATE_RESOURCE;
        mr_tree_set_int(result, "error_code", code);
}

void users_alter(const SimRequest *r) {
        MR_TREE_EACH_IN (entry, r->body, "deletions")
                add_result(r, mr_tree_get_string(entry, "name"), check_deletion(r, entry));
        MR_TREE_EACH_IN (entry, r->body, "upsertions")
                add_result(r, mr_tree_get_string(entry, "name"), KAFKA_OK);
        MR_TREE_EACH_IN (result, r->response, "results") {
                const char *name = mr_tree_get_string(result, "user");
                const MrTree *credential =
                        mr_tree_element(mr_tree_get(r->body, "upsertions"), "name", name);
                if (kafka_error_code(result) != KAFKA_OK)
                        continue;
                if (credential)
                        upsert(r, name, credential);
                else
                        delete_password(r, name);
        }
}
