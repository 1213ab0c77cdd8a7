/* What `millctl relocate` asks of one daemon. */

#include <errno.h>
#include <string.h>

#include "ctl/fresh.h"
#include "ctl/verbs/relocate/relocate.h"
#include "model/api-cause.h"
#include "sdk/foreign.h"
#include "sdk/secret-notes.h"

#define FRESH_MSEC 5000
/* Half of what filter_run() reads. */
#define PAGE_BYTES (512U * 1024)

static const MrTree *stored_relocation(const Follower *kafka) {
        return mr_tree_find(kafka->tree, "status." MR_RELOCATION_KEY, false);
}

/* Returns 0 if it is not found. */
static int unless_absent(int r, const ApiReply *reply, MrError *why, MrError *err) {
        if (r >= 0 || api_reply_has_cause(reply, API_CAUSE_ABSENT))
                return r >= 0;
        mr_error_move(err, why);
        return r;
}

static int get(Ctl *ctl, const char *path, MrTree **ret, MrError *err) {
        _cleanup_error_ MrError why = MR_ERROR_INIT;
        _cleanup_reply_ ApiReply reply = {};

        int r = api_call(ctl, "GET", path, NULL, NULL, &reply, &why);
        if (r >= 0)
                *ret = TAKE(reply.body);
        return unless_absent(r, &reply, &why, err);
}

/* --- the resources of a Kafka */

static bool belongs(const Follower *kafka, const MrTree *item) {
        const MrTree *reference = mr_tree_find(item, "spec.kafka", false);
        const char *ns = mr_tree_get_string(reference, "namespace"),
                   *name = mr_tree_get_string(reference, "name")
                                   ?: text_at(item,
                                              "metadata.labels[\"" MR_FOREIGN_CLUSTER_LABEL "\"]");
        const char *recorded = text_at(item, "status.cluster"), *slash = strchr(recorded, '/');
        _cleanup_free_ char *key = mr_strf("%s/%s", api_namespace(kafka->ctl), kafka->name);

        /* A topic or user stays with its cluster, also if its own namespace has a namesake. */
        if (!reference && slash && mr_streq(slash + 1, name))
                return mr_streq(recorded, key);
        return mr_streq(name, kafka->name) &&
               mr_streq(mr_is_empty(ns) ? text_at(item, "metadata.namespace") : ns,
                        api_namespace(kafka->ctl));
}

static int list_kind(const Follower *kafka, const char *name, MrTree *all, MrError *err) {
        _cleanup_(mr_tree_freep) MrTree *list = NULL;
        const MrKind *kind;

        int r = ctl_kind(kafka->ctl, name, &kind, err);
        if (r < 0)
                return r;
        _cleanup_free_ char *target = api_target(kind, NULL, NULL);
        r = api_get(kafka->ctl, target, &list, err);
        MR_TREE_EACH_IN (item, list, "items") {
                const char *ns = text_at(item, "metadata.namespace");
                const bool is_home = mr_streq(ns, api_namespace(kafka->ctl));
                _cleanup_free_ char *key =
                        mr_strf("%s %s%s%s", name, is_home ? "" : ns, is_home ? "" : "/",
                                text_at(item, "metadata.name"));
                if (belongs(kafka, item))
                        mr_tree_set(all, key, mr_tree_copy(item));
        }
        return r;
}

static void set_digest(MrTree *password, const MrTree *secret, const char *key) {
        const char *plain = mr_tree_get_string(mr_tree_get(secret, "stringData"), key),
                   *coded = mr_tree_get_string(mr_tree_get(secret, "data"), key) ?: "";
        _cleanup_(mr_buf_wipe) MrBuf value = {};
        char digest[MR_DIGEST_MAX];

        if (plain)
                mr_buf_puts(&value, plain);
        if ((!plain && mr_unbase64(coded, strlen(coded), &value) < 0) || value.size == 0)
                return;
        mr_digest(value.data, value.size, digest);
        mr_tree_set_string(password, "digest", digest);
}

/* A hand-over carries only generated passwords. The digest goes to the other millctl, which never
 * prints it. */
static int add_password(Ctl *ctl, MrTree *user, MrError *err) {
        const MrTree *given =
                mr_tree_find(user, "spec.authentication.password.valueFrom.secretKeyRef", false);
        const char *name = mr_tree_get_string(given, "name") ?: text_at(user, "status.secret");
        _cleanup_(mr_tree_freep) MrTree *secret = NULL;

        if (!mr_starts_with(text_at(user, "spec.authentication.type"), "scram") ||
            !mr_is_object_name(name))
                return 0;
        _cleanup_free_ char *path = mr_strf("/api/v1/namespaces/%s/secrets/%s",
                                            text_at(user, "metadata.namespace"), name);
        int r = get(ctl, path, &secret, err);
        MrTree *password = mr_tree_need_map(user, "password");
        mr_tree_set_string(password, "secret", name);
        mr_tree_set_bool(
                password, "isOwn",
                given || (*text_at(secret, "metadata.uid") &&
                          !*text_at(secret, "metadata.annotations[\"" MR_OWNER_NOTE "\"]")));
        set_digest(password, secret, mr_tree_get_string(given, "key") ?: "password");
        return r;
}

static int list(const Follower *kafka, const char *after, MrTree *answer, MrError *err) {
        static const char *const kinds[] = {"KafkaAccess", "KafkaNodePool", "KafkaRebalance",
                                            "KafkaTopic", "KafkaUser"};
        _cleanup_(mr_tree_freep) MrTree *all = mr_tree_new_map();
        MrTree *items = mr_tree_need_map(answer, "items");
        _cleanup_buf_ MrBuf page = {};
        int r = 0;

        for (size_t i = 0; r >= 0 && i < MR_ELEMENTS(kinds); i++)
                r = list_kind(kafka, kinds[i], all, err);
        size_t i = mr_tree_place(all, after) + (mr_tree_get(all, after) != NULL);
        for (; r >= 0 && i < mr_tree_size(all) && page.size < PAGE_BYTES; i++) {
                MrTree *item =
                        mr_tree_set(items, mr_tree_key(all, i), mr_tree_copy(mr_tree_at(all, i)));
                r = add_password(kafka->ctl, item, err);
                if (!mr_streq(text_at(item, "kind"), "KafkaNodePool"))
                        mr_tree_remove(item, "status");
                mr_tree_remove(mr_tree_get(item, "metadata"), "managedFields");
                mr_json_write(item, 0, &page);
        }
        mr_tree_set_bool(answer, "more", i < mr_tree_size(all));
        return r;
}

/* --- the other steps */

static int describe(Follower *kafka, bool is_fresh, MrTree *answer, MrError *err) {
        _cleanup_(fresh_done) Fresh fresh = {kafka->kind, kafka->name, "fresh"};
        _cleanup_free_ char *path = api_own_target(api_namespace(kafka->ctl), kafka->kind->plural,
                                                   kafka->name, "describe");
        _cleanup_(mr_tree_freep) MrTree *description = NULL;
        _cleanup_error_ MrError ignored = MR_ERROR_INIT;

        if (is_fresh)
                (void) !fresh_ask(kafka->ctl, &fresh, FRESH_MSEC, &ignored);
        int r = get(kafka->ctl, kafka->target, &kafka->tree, err);
        if (r > 0)
                r = get(kafka->ctl, path, &description, err);
        if (r <= 0)
                return r;
        mr_tree_set(answer, "kafka", mr_tree_copy(kafka->tree));
        mr_tree_set(answer, MR_RELOCATION_KEY, mr_tree_copy(stored_relocation(kafka)));
        tree_carry(answer, "platform", description, "platform");
        tree_carry(answer, "failure", description, "error");
        return 0;
}

static int call(Ctl *ctl, const MrTree *request, MrTree *answer, MrError *err) {
        const char *method = text_at(request, "method");
        const MrTree *body = mr_tree_get(request, "body");

        MR_TREE_EACH_IN (item, request, "paths") {
                const char *path = mr_tree_string(item) ?: "";
                _cleanup_error_ MrError why = MR_ERROR_INIT;
                _cleanup_reply_ ApiReply reply = {};
                int r = mr_streq(method, "POST")
                                ? api_post_when_idle(ctl, path, body, &reply, &why)
                                : api_call(ctl, method, path, mr_tree_get_string(request, "type"),
                                           body, &reply, &why);
                if (r < 0 && body)
                        mr_error_move(err, &why);
                else
                        r = unless_absent(r, &reply, &why, err);
                if (r < 0)
                        return r;
                if (r > 0 && mr_streq(method, "GET"))
                        mr_tree_set(answer, "body", TAKE(reply.body));
        }
        return 0;
}

static int check(const Follower *kafka, const char *target, MrTree *answer, MrError *err) {
        _cleanup_(mr_tree_freep) MrTree *body = mr_tree_new_map();
        _cleanup_reply_ ApiReply reply = {};
        MrTree *item = mr_tree_append(mr_tree_need_list(body, "items"), mr_tree_copy(kafka->tree));

        mr_tree_remove(item, "status");
        mr_tree_remove(mr_tree_need_map(item, "metadata"), "resourceVersion");
        patch_annotate(item, MR_HAND_OVER_ANNOTATION, target);
        int r = api_preview(kafka->ctl, body, &reply, err);
        MR_TREE_EACH_IN (preview, reply.body, "items") {
                if (!mr_starts_with(mr_tree_get_string(preview, "resource") ?: "", "Kafka/"))
                        continue;
                if (mr_tree_get_string(preview, "error"))
                        return mr_fail(err, MR_INVALID, NULL, "%s",
                                       mr_tree_get_string(preview, "error"));
                mr_tree_set(answer, MR_RELOCATION_KEY,
                            mr_tree_copy(mr_tree_get(preview, MR_RELOCATION_KEY)));
                tree_carry(answer, "warnings", preview, "warnings");
                return 0;
        }
        return r;
}

static int hand_over(const Follower *kafka, MrTree *answer, MrError *err) {
        const MrTree *relocation = stored_relocation(kafka);
        const char *phase = mr_tree_get_string(relocation, "phase") ?: "Checking";
        _cleanup_free_ char *path = api_own_target(api_namespace(kafka->ctl), kafka->kind->plural,
                                                   kafka->name, "hand-over");
        MrTree *secret = NULL;

        mr_tree_set(answer, MR_RELOCATION_KEY, mr_tree_copy(relocation));
        if (!mr_streq(phase, "HandedOver"))
                return 0;
        int r = api_get(kafka->ctl, path, &secret, err);
        if (r >= 0)
                mr_tree_set(answer, "secret", secret);
        return r;
}

int relocate_step(Ctl *ctl, const MrTree *request, MrTree *answer, MrError *err) {
        const char *step = mr_tree_get_string(request, "step"),
                   *name = mr_tree_get_string(request, "name"),
                   *target = mr_tree_get_string(request, "target");
        const MrKind *kind;

        if (mr_streq(step, STEP_CONNECT)) {
                if (mr_tree_get_bool(request, "onlyNames", false))
                        relocate_resolve(mr_tree_get(request, "addresses"), answer);
                else
                        relocate_connect(mr_tree_get(request, "addresses"),
                                         mr_tree_get_bool(request, "mayRefuse", false), answer);
                return 0;
        }
        if (mr_streq(step, STEP_CALL))
                return call(ctl, request, answer, err);
        ctl->options.ns = mr_tree_get_string(request, "namespace");
        if (!name || !mr_is_object_name(name) || !mr_is_object_name(api_namespace(ctl)))
                return mr_fail(err, MR_INVALID, NULL, "the name or the namespace is not valid");
        int r = ctl_kind(ctl, "Kafka", &kind, err);
        if (r < 0)
                return r;
        _cleanup_(follower_done) Follower kafka = follower_make(ctl, kind, name, ctl->errors);
        if (mr_streq(step, STEP_LIST))
                return list(&kafka, text_at(request, "after"), answer, err);
        if (!target || !mr_matches(step ?: "", STEP_CHECK "|" STEP_HAND_OVER))
                return describe(&kafka, mr_tree_get_bool(request, "fresh", false), answer, err);
        r = follower_read(&kafka, err);
        if (r < 0)
                return r;
        return mr_streq(step, STEP_CHECK) ? check(&kafka, target, answer, err)
                                          : hand_over(&kafka, answer, err);
}
