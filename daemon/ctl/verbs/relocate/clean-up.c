/* Removes what a finished move has left. The same names mean the live cluster on the other side, so
 * each command first proves which side has left. */

#include "ctl/verbs/relocate/relocate.h"
#include "sdk/annotation.h"

static const char *cluster_id_of(const Daemon *daemon) {
        return text_at(daemon->state, "kafka.status.clusterId");
}

static bool is_finishing(const Relocate *r) {
        return mr_matches(phase_of(&r->target), "ChangingVoters|Cleaning") ||
               mr_streq(phase_of(&r->source), "Leaving") ||
               (mr_streq(phase_of(&r->target), "AwaitingFinish") &&
                mr_streq(text_at(r->target.state,
                                 "kafka.metadata.annotations[\"" MR_PROCEDURE_ANNOTATION "\"]"),
                         "finish"));
}

static int check_finished(const Relocate *r, MrError *err) {
        if (!mr_matches(phase_of(&r->target), "(Joined)?") || !*cluster_id_of(&r->target))
                return mr_fail(err, MR_INVALID, NULL,
                               "no move to the target has finished; check which side is the "
                               "target, and see 'millctl procedure kafka %s' there",
                               r->cluster);
        if (!mr_tree_get(r->source.state, "kafka"))
                return 0;
        if (!mr_streq(phase_of(&r->source), "Left"))
                return mr_fail(err, MR_INVALID, NULL,
                               "%s has not left the source; check which side is the source",
                               r->cluster);
        if (*cluster_id_of(&r->source) &&
            !mr_streq(cluster_id_of(&r->source), cluster_id_of(&r->target)))
                return mr_fail(err, MR_INVALID, NULL,
                               "the target runs another cluster named %s; check --target and "
                               "--target-namespace",
                               r->cluster);
        return 0;
}

static int await_finish(Relocate *r, MrError *err) {
        for (bool is_first = true;; is_first = false) {
                int result = daemon_need_kafka(r, &r->target, is_first, err);
                if (result >= 0)
                        result = daemon_describe(r, &r->source, false, err);
                if (result < 0)
                        return result;
                if (!is_finishing(r))
                        return check_finished(r, err);
                result = relocate_wait(
                        r, message_of(*phase_of(&r->target) ? &r->target : &r->source), err);
                if (result < 0)
                        return result;
        }
}

static void say(const Relocate *r, const Daemon *daemon, const char *kind, const char *name) {
        fprintf(r->ctl->out, "the %s's %s %s %s deleted\n", daemon->name, kind, name,
                ctl_is_confirmed(r->ctl) ? "is" : "would be");
}

/* Replaces `*ret` with a list of the source's retained claims that handed this cluster over. */
static int list_claims(Relocate *r, MrTree **ret, MrError *err) {
        _cleanup_free_ char *path = api_own_target(r->source.ns, "leftovers", NULL, NULL);
        _cleanup_(mr_tree_freep) MrTree *answer = NULL;

        int result = daemon_call(r, &r->source, path, NULL, &answer, err);
        mr_tree_free(*ret);
        *ret = mr_tree_new_list();
        MR_TREE_EACH (claim, mr_tree_find(answer, "body.items", false))
                if (mr_streq(text_at(claim, "handedOverCluster"), cluster_id_of(&r->target)))
                        mr_tree_append(*ret, mr_tree_copy(claim));
        return result;
}

/* --- resources */

static int delete_named(Relocate *r, const Daemon *daemon, const char *kind, MrStrings names,
                        MrError *err) {
        int result = ctl_is_confirmed(r->ctl) ? daemon_delete(r, daemon, kind, names, err) : 0;

        for (size_t i = 0; result >= 0 && i < names.n; i++)
                say(r, daemon, kind, names.items[i]);
        return result;
}

/* Only the Kafka that has left keeps a deletion from reaching the cluster. Without it, the target
 * or another operator may manage a topic or user. */
static bool may_delete(const Daemon *source, const MrTree *item) {
        return daemon_is_home_of(source, item) &&
               (mr_tree_get(source->state, "kafka") ||
                mr_streq(text_at(item, "kind"), "KafkaNodePool"));
}

static int delete_kind(Relocate *r, const char *kind, MrError *err) {
        MrStrings names = {};

        if (mr_streq(kind, "Kafka") && mr_tree_get(r->source.state, "kafka"))
                mr_strings_add(r->arena, &names, r->cluster);
        MR_TREE_EACH (item, r->source.resources)
                if (mr_streq(text_at(item, "kind"), kind) && may_delete(&r->source, item))
                        mr_strings_add(r->arena, &names, text_at(item, "metadata.name"));
        return delete_named(r, &r->source, kind, names, err);
}

/* One resource that the clean-up deletes, or NULL. */
static const MrTree *find_remaining(const Daemon *source) {
        MR_TREE_EACH (item, mr_tree_get(source->state, "kafka") ? NULL : source->resources)
                if (may_delete(source, item))
                        return item;
        return mr_tree_get(source->state, "kafka");
}

static int await_deletions(Relocate *r, MrError *err) {
        for (;;) {
                int result = daemon_describe(r, &r->source, false, err);
                if (result >= 0)
                        result = daemon_list(r, &r->source, err);
                const MrTree *left = find_remaining(&r->source);
                if (result < 0 || !left)
                        return result;
                _cleanup_free_ char *news = mr_strf(
                        "Waiting for the %s %s to go; 'millctl describe' at the source shows it.",
                        text_at(left, "kind"), text_at(left, "metadata.name"));
                result = relocate_wait(r, news, err);
                if (result < 0)
                        return result;
        }
}

static int check_source(Relocate *r, MrError *err) {
        _cleanup_(mr_tree_freep) MrTree *claims = NULL;

        /* Pools without a Kafka may belong to a cluster that another operator runs. */
        if (!mr_tree_get(r->source.state, "kafka")) {
                int result = list_claims(r, &claims, err);
                if (result < 0 || mr_tree_size(claims) > 0)
                        return result;
                return mr_fail(err, MR_INVALID, NULL,
                               "the source has neither the Kafka %s nor its claims; check --source "
                               "and -n, or delete the remaining resources yourself",
                               r->cluster);
        }
        MR_TREE_EACH (item, r->source.resources)
                if (!daemon_is_home_of(&r->source, item) &&
                    mr_streq(text_at(item, "kind"), "KafkaAccess"))
                        return mr_fail(err, MR_INVALID, NULL,
                                       "the source's %s would lose its Secret; point it to the "
                                       "target, or delete it",
                                       mr_tree_key(r->source.resources, item_at));
        return 0;
}

static int clean_source(Relocate *r, MrError *err) {
        static const char *const kinds[] = {"KafkaAccess", "KafkaRebalance", "KafkaUser",
                                            "KafkaTopic",  "Kafka",          "KafkaNodePool"};

        int result = daemon_list(r, &r->source, err);
        MR_TREE_EACH (item, r->source.resources)
                if (!may_delete(&r->source, item))
                        fprintf(r->ctl->out,
                                "the source's %s stays; delete it yourself if no cluster manages "
                                "it\n",
                                mr_tree_key(r->source.resources, item_at));
        if (result < 0 || !find_remaining(&r->source))
                return result;
        result = check_source(r, err);
        if (result >= 0)
                result = daemon_find_kubectl(r, &r->source, find_remaining(&r->source), err);
        for (size_t i = 0; result >= 0 && i < MR_ELEMENTS(kinds); i++)
                result = delete_kind(r, kinds[i], err);
        return result < 0 || !ctl_is_confirmed(r->ctl) ? result : await_deletions(r, err);
}

static int clean_target(Relocate *r, MrError *err) {
        const char *secret = mr_arena_strf(r->arena, "%s" MR_HAND_OVER_SECRET, r->cluster);
        const MrTree *kafka = mr_tree_get(r->target.state, "kafka"),
                     *annotations = mr_tree_find(kafka, "metadata.annotations", false);
        const char *network = mr_tree_get_string(annotations, ADDRESSES_ANNOTATION);

        int result = daemon_find_kubectl(r, &r->target, kafka, err);
        if (result >= 0)
                result = delete_named(r, &r->target, "Secret", (MrStrings){&secret, 1}, err);
        /* Addresses without this annotation may be there for the next move. */
        if (result < 0 || !mr_tree_get(annotations, JOIN_ANNOTATION))
                return result;
        if (ctl_is_confirmed(r->ctl))
                result = daemon_patch_kafka(
                        r, &r->target,
                        patch_annotate(patch_annotate(NULL, JOIN_ANNOTATION, NULL),
                                       ADDRESSES_ANNOTATION, NULL),
                        err);
        if (result < 0)
                return result;
        say(r, &r->target, "annotation", JOIN_ANNOTATION);
        if (network)
                say(r, &r->target, "annotation", ADDRESSES_ANNOTATION);
        if (network && !mr_streq(network, "routable") && daemon_has_pods(&r->target))
                fputs("Without that annotation, the pods restart one at a time.\n", r->ctl->out);
        return 0;
}

int relocate_clean_up(Relocate *r, MrError *err) {
        int result = await_finish(r, err);

        if (result >= 0)
                result = clean_source(r, err);
        if (result >= 0)
                result = clean_target(r, err);
        if (result >= 0)
                fputs("The source's disks stay until 'millctl relocate delete-data'.\n",
                      r->ctl->out);
        return result;
}

/* --- disks */

static int delete_storage(Relocate *r, const char *node, MrError *err) {
        _cleanup_free_ char *path = api_own_target(r->source.ns, "discards", NULL, NULL);
        _cleanup_(mr_tree_freep) MrTree *body = mr_tree_new_map(), *answer = NULL;

        mr_tree_set_string(body, "node", node);
        mr_tree_set_string(body, "reason", "its cluster has moved to another daemon");
        return daemon_call(r, &r->source, path, body, &answer, err);
}

int relocate_delete_data(Relocate *r, MrError *err) {
        _cleanup_(mr_tree_freep) MrTree *claims = NULL;
        const char *last = NULL;

        int result = await_finish(r, err);
        if (result >= 0 && mr_tree_get(r->source.state, "kafka"))
                return mr_fail(
                        err, MR_INVALID, NULL,
                        "the source still has the Kafka %s; run 'millctl relocate clean-up' first",
                        r->cluster);
        if (result >= 0)
                result = list_claims(r, &claims, err);
        if (result >= 0 && mr_tree_size(claims) == 0)
                fprintf(r->ctl->out, "The source has no claim that %s has left.\n", r->cluster);
        MR_TREE_EACH (claim, claims) {
                /* One request deletes all claims of a node. */
                if (ctl_is_confirmed(r->ctl) && !mr_streq(last, text_at(claim, "node")))
                        result = delete_storage(r, text_at(claim, "node"), err);
                if (result < 0)
                        return result;
                last = text_at(claim, "node");
                say(r, &r->source, "claim", text_at(claim, "claim"));
        }
        return result;
}
