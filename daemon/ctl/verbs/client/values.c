/* Runs the operand's own code for a KafkaAccess that exists only here, and answers its lookups from
 * the API. So both choose the same listener, CA certificates and credentials. */

#include <errno.h>
#include <string.h>

#include "ctl/ctl-api.h"
#include "ctl/verbs/client/client.h"
#include "model/facts-bound.h"
#include "sdk/str.h"

#define ACCESS_NAME "millctl-client-config"

static int get_object(Ctl *ctl, const char *kind_name, MrBoundName name, MrTree **ret,
                      MrError *err) {
        const MrKind *kind;

        int r = ctl_kind(ctl, kind_name, &kind, err);
        if (r < 0)
                return r;
        _cleanup_free_ char *target = api_target(kind, name.ns, name.name);
        return api_get(ctl, target, ret, err);
}

static MrPairs secret_values(MrArena *arena, const MrTree *secret) {
        MrPairs values = {};
        const MrTree *data = mr_tree_get(secret, "data");

        for (size_t i = 0; i < mr_tree_size(data); i++) {
                const char *key = mr_tree_key(data, i), *text = mr_tree_string(mr_tree_at(data, i));
                _cleanup_(mr_buf_wipe) MrBuf value = {};
                if (text && mr_unbase64(text, strlen(text), &value) >= 0)
                        mr_pairs_set(arena, &values, mr_arena_strdup(arena, key),
                                     mr_arena_strdup(arena, mr_buf_text(&value)));
        }
        return values;
}

/* --- a stored KafkaAccess */

static int read_access(Ctl *ctl, const MrTree *access, MrBoundName name, Client *client,
                       MrError *err) {
        const MrBoundName secret_name = {name.ns,
                                         mr_tree_find_string(access, "status.binding.name")};
        _cleanup_(mr_tree_freep) MrTree *secret = NULL;

        if (!secret_name.name)
                return mr_fail(err, MR_TRANSIENT, NULL,
                               "%s has no Secret; 'millctl describe kafkaaccess %s' says why",
                               client->title, name.name);
        int r = get_object(ctl, "Secret", secret_name, &secret, err);
        if (r >= 0)
                client->values = secret_values(client->arena, secret);
        return r;
}

/* --- one that is made here */

/* The status has the cluster of a user in another namespace. */
static MrBoundName cluster_of(MrArena *arena, const MrKind *kind, const MrTree *user,
                              const char *ns) {
        const char *both = mr_tree_find_string(user, "status." MR_TENANT_CLUSTER),
                   *slash = both ? strchr(both, '/') : NULL;

        if (slash)
                return (MrBoundName){mr_arena_strndup(arena, both, (size_t) (slash - both)),
                                     slash + 1};
        return (MrBoundName){ns, mr_tree_get_string(mr_tree_find(user, "metadata.labels", false),
                                                    kind->about_label)};
}

/* `user` may have no name. */
static MrTree *access_new(MrBoundName cluster, MrBoundName user, const char *listener) {
        MrTree *access = mr_json_parse("{\"apiVersion\": \"access.strimzi.io/v1alpha1\", "
                                       "\"kind\": \"KafkaAccess\"}"),
               *metadata = mr_tree_need_map(access, "metadata"),
               *spec = mr_tree_need_map(access, "spec"), *kafka = mr_tree_need_map(spec, "kafka");

        mr_tree_set_string(metadata, "name", ACCESS_NAME);
        mr_tree_set_string(metadata, "namespace", user.ns);
        mr_tree_set_string(kafka, "name", cluster.name);
        mr_tree_set_string(kafka, "namespace", cluster.ns);
        mr_tree_set_string(kafka, "listener", listener);
        if (user.name) {
                MrTree *reference = mr_tree_need_map(spec, "user");
                mr_tree_set_string(reference, "apiGroup", "kafka.strimzi.io");
                mr_tree_set_string(reference, "kind", "KafkaUser");
                mr_tree_set_string(reference, "name", user.name);
        }
        return access;
}

static int fill_one(Ctl *ctl, Client *client, Bound *bound, MrError *err) {
        _cleanup_error_ MrError why = MR_ERROR_INIT;
        MrTree *tree = NULL;

        bound->is_filled = bound->fact.is_known = true;
        int r = get_object(ctl, bound->kind, bound->name, &tree, &why);
        if (r == -ENOENT)
                return 0;
        if (r == -EACCES)
                return mr_fail(err, MR_DENIED, NULL,
                               "you may not read the %s %s/%s; create a KafkaAccess, and run "
                               "'millctl client-config kafkaaccess/NAME'",
                               bound->kind, bound->name.ns, bound->name.name);
        if (r < 0) {
                mr_error_move(err, &why);
                return r;
        }
        if (mr_streq(bound->kind, "Secret"))
                bound->fact.values = secret_values(client->arena, tree);
        r = document_read(ctl->registry, tree, NULL, &bound->document, err);
        if (r >= 0)
                bound->fact.resource = &bound->document->resource;
        return r;
}

/* Returns 1 if there were new lookups. */
static int fill_bound(Ctl *ctl, Client *client, const MrFacts *facts, MrError *err) {
        bool any = false;

        for (Bound *bound = facts_bound(facts); bound; bound = bound->next) {
                if (bound->is_filled || mr_streq(bound->name.name, ACCESS_NAME))
                        continue;
                any = true;
                int r = fill_one(ctl, client, bound, err);
                if (r < 0)
                        return r;
        }
        return any;
}

/* The reverse of mr_parts_literal(). */
static const char *unescaped(MrArena *arena, const char *text) {
        char *result = mr_arena_strdup(arena, text), *to = result;

        for (; *text; text++)
                if (!mr_starts_with(text, "@@{"))
                        *to++ = *text;
        *to = '\0';
        return result;
}

static const char *listener_names(MrArena *arena, const MrTree *kafka) {
        const MrTree *all = mr_tree_find(kafka, "spec.kafka.listeners", false);
        const char *names = NULL;

        for (size_t i = 0; i < mr_tree_size(all); i++)
                names = mr_arena_strf(arena, "%s%s%s (%s)", names ?: "", names ? ", " : "",
                                      mr_tree_find_string(mr_tree_at(all, i), "name"),
                                      mr_tree_find_string(mr_tree_at(all, i), "authentication.type")
                                              ?: "no login");
        return names ?: "none";
}

static void note_listener(Client *client, const MrTree *kafka) {
        const MrTree *all = mr_tree_find(kafka, "status.listeners", false);
        const char *servers = mr_pairs_get(&client->values, "bootstrap.servers"),
                   *name = mr_tree_find_string(mr_tree_element(all, "bootstrapServers", servers),
                                               "name");

        if (client->listener || !name)
                return;
        client->listener = mr_arena_strdup(client->arena, name);
        if (mr_tree_size(all) > 1)
                mr_strings_add(client->arena, &client->notes,
                               mr_arena_strf(client->arena,
                                             "the files are for the listener %s; --listener "
                                             "chooses among %s",
                                             name, listener_names(client->arena, kafka)));
}

/* `kafka` may be NULL. */
static int take_values(Client *client, const MrParts *parts, const MrResource *kafka,
                       MrError *err) {
        const MrWait *wait = mr_waiting(parts, MR_GATE_RESOURCE, NULL);
        MrArena *arena = client->arena;
        const char *reason, *message;

        if (wait && kafka && mr_streq(wait->reason, "NoListener"))
                return mr_fail(err, MR_INVALID, NULL,
                               "no listener%s%s suits %s; choose one with its type of "
                               "authentication by --listener, or add one. The Kafka %s has: %s",
                               client->listener ? " named " : "", client->listener ?: "",
                               client->title, kafka->name, listener_names(arena, kafka->tree));
        if (wait)
                return mr_fail(err, MR_TRANSIENT, NULL,
                               "%s. 'millctl wait KIND/NAME' waits until a resource is ready",
                               wait->message);
        PART_EACH (part, parts, MR_PART_SECRET)
                for (size_t i = 0; i < part->secret.values.n; i++) {
                        const MrPair *pair = &part->secret.values.items[i];
                        mr_pairs_set(arena, &client->values, mr_arena_strdup(arena, pair->key),
                                     unescaped(arena, pair->value));
                }
        for (size_t i = 0; i < mr_parts_warnings(parts); i++) {
                mr_parts_warning_at(parts, i, &reason, &message);
                mr_strings_add(arena, &client->notes, mr_arena_strdup(arena, message));
        }
        note_listener(client, kafka ? kafka->tree : NULL);
        return 0;
}

static int desire_values(Ctl *ctl, MrBoundName cluster, MrBoundName user, Client *client,
                         MrError *err) {
        _cleanup_(document_freep) Document *access = NULL;
        _cleanup_(facts_freep) MrFacts *facts = facts_new(0, "");

        int r = document_read(ctl->registry, access_new(cluster, user, client->listener), NULL,
                              &access, err);
        while (r >= 0) {
                const MrResource *resource = &access->resource;
                _cleanup_(mr_parts_freep) MrParts *parts = mr_parts_new();
                _cleanup_(mr_tree_freep) MrTree *status = mr_tree_new_map();
                r = registry_operand_of(ctl->registry, resource->kind)
                            ->desire(resource, resource->spec, facts,
                                     &(MrDesired){.parts = parts, .status = status}, err);
                if (r >= 0)
                        r = fill_bound(ctl, client, facts, err);
                if (r == 0)
                        return take_values(client, parts,
                                           mr_facts_bound(facts, "Kafka", cluster).resource, err);
        }
        return r;
}

int client_read_values(Ctl *ctl, const MrKind *kind, const char *name, Client *client,
                       MrError *err) {
        const MrBoundName own = {api_namespace(ctl), name};
        _cleanup_(mr_tree_freep) MrTree *object = NULL;

        client->title = mr_arena_strf(client->arena, "the %s %s/%s", kind->name, own.ns, name);
        int r = get_object(ctl, kind->name, own, &object, err);
        if (r < 0)
                return r;
        if (mr_kind_is_binding(kind))
                return read_access(ctl, object, own, client, err);
        if (!kind->about_kind)
                return desire_values(ctl, own, (MrBoundName){own.ns}, client, err);
        MrBoundName cluster = cluster_of(client->arena, kind, object, own.ns);
        if (!cluster.name)
                return mr_fail(err, MR_INVALID, NULL, "%s has no cluster; give it the label %s",
                               client->title, kind->about_label);
        return desire_values(ctl, cluster, own, client, err);
}
