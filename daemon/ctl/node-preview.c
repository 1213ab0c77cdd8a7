#include "ctl/node-preview.h"

#include <string.h>

#include "ctl/ctl-api.h"
#include "ctl/nodes.h"
#include "ctl/only-copies.h"
#include "ctl/verbs/adopt/adopt.h"
#include "kafka/trees.h"
#include "sdk/owner.h"
#include "sdk/quantity.h"

static void print_claim(Ctl *ctl, const MrTree *claim, const char *host) {
        int64_t used = mr_tree_get_int(claim, "used", -1);

        fprintf(ctl->out, "  claim %s%s%s", mr_tree_get_string(claim, "claim"), host ? " on " : "",
                host ?: "");
        if (used >= 0)
                fprintf(ctl->out, ", %s used", MR_FORMAT_SIZE((uint64_t) used, MR_SIZE_PROSE));
        fputc('\n', ctl->out);
}

static void print_partitions(Ctl *ctl, const MrTree *described, const MrTree *node,
                             const char *without_risk) {
        _cleanup_(mr_tree_freep) MrTree *ids = mr_tree_new_map();
        _cleanup_error_ MrError err = MR_ERROR_INIT;
        _cleanup_table_ Table table = {};

        only_copies_add_id(ids, node);
        if (mr_tree_size(ids) == 0)
                return;
        (void) fflush(ctl->out);
        if (only_copies_find(ctl, described, ids, &table, &err) < 0)
                fprintf(ctl->out,
                        "It may have the only copy of some partitions; Kafka cannot be asked: %s\n",
                        err.message);
        else if (table.n_cells == 0)
                fputs(without_risk, ctl->out);
        else {
                fputs("No other broker has all messages of these partitions:\n", ctl->out);
                table_print(&table, ctl->out);
        }
}

int node_preview(Ctl *ctl, const char *name, const char *fate, MrError *err) {
        _cleanup_(mr_tree_freep) MrTree *described = NULL;

        int r = nodes_find_cluster(ctl, name, &described, err);
        if (r < 0 || !described)
                return r < 0 ? r : 0;
        const MrTree *node = mr_tree_element(mr_tree_get(described, "nodes"), "name", name);
        fprintf(ctl->out, "%s %s\n", name, fate);
        MR_TREE_EACH_IN (claim, node, "storage")
                print_claim(ctl, claim, mr_tree_get_string(node, "host"));
        print_partitions(ctl, described, node,
                         "Every partition has a copy in sync on another broker.\n");
        return 1;
}

bool node_preview_is_adopted(Ctl *ctl, const char *name) {
        _cleanup_(mr_tree_freep) MrTree *described = NULL, *kafka = NULL, *ids = mr_tree_new_map();

        if (nodes_find_cluster(ctl, name, &described, NULL) < 0 || !described ||
            adopt_get(ctl, "Kafka", mr_tree_get_string(described, "name"), &kafka, NULL) < 0)
                return false;
        only_copies_add_id(ids, mr_tree_element(mr_tree_get(described, "nodes"), "name", name));
        MR_TREE_EACH (entry, mr_tree_find(kafka, "spec.inherited.nodes", false))
                if (mr_tree_get(ids, NUMBER_KEY(mr_tree_get_int(entry, "id", -1))))
                        return mr_tree_get(entry, "service");
        return false;
}

/* The claim may be of an earlier cluster of that name, so Kafka cannot rule out a loss. */
static void print_partitions_of_claim(Ctl *ctl, const MrTree *claim) {
        const char *owner = mr_owner_short(mr_tree_get_string(claim, "cluster")),
                   *name = mr_tree_get_string(claim, "node");
        _cleanup_(mr_tree_freep) MrTree *cluster = mr_tree_new_map(), *node = mr_tree_new_map();

        /* Only a Kafka has the short form, "NAMESPACE/NAME". */
        const char *slash = owner ? strchr(owner, '/') : NULL;
        if (!slash || strchr(slash + 1, '/') || !name || strstr(name, "-zookeeper-"))
                return;
        mr_tree_set_string(cluster, "namespace", api_namespace(ctl));
        mr_tree_set_string(cluster, "name", slash + 1);
        mr_tree_set_string(node, "name", name);
        mr_tree_set_string(node, "role", "kafka");
        print_partitions(ctl, cluster, node, "");
}

static int print_listed(Ctl *ctl, const char *plural, const char *key, const char *what,
                        const char *name, MrError *err) {
        _cleanup_free_ char *target = api_own_target(api_namespace(ctl), plural, NULL, NULL);
        _cleanup_(mr_tree_freep) MrTree *list = NULL;
        const MrTree *last = NULL;

        int r = api_get(ctl, target, &list, err);
        MR_TREE_EACH_IN (claim, list, "items") {
                if (!mr_streq(mr_tree_get_string(claim, key), name))
                        continue;
                if (!last)
                        fprintf(ctl->out,
                                "The %s of %s would be deleted at once, which cannot be undone\n",
                                what, name);
                print_claim(ctl, claim, mr_tree_get_string(claim, "host"));
                last = claim;
        }
        print_partitions_of_claim(ctl, last);
        return r < 0 ? r : last != NULL;
}

int node_preview_removed(Ctl *ctl, const char *name, MrError *err) {
        int r = print_listed(ctl, "leftovers", "node", "retained storage", name, err);

        return r != 0 ? r : print_listed(ctl, "undeletions", "id", "set-aside data", name, err);
}
