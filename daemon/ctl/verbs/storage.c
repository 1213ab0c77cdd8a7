/* Lists the storage that no node uses, and has the verbs undelete and free-reserve. */

#include "base/clock.h"
#include "ctl/ctl-api.h"
#include "ctl/nodes.h"
#include "ctl/table.h"
#include "ctl/verbs/list.h"
#include "sdk/alloc.h"
#include "sdk/quantity.h"

static void add_row(Table *table, const MrTree *entry) {
        int64_t used = mr_tree_get_int(entry, "used", -1);
        const char *size = used < 0 ? NULL : MR_FORMAT_SIZE((uint64_t) used, MR_SIZE_COLUMN);
        const char *host = mr_tree_get_string(entry, "host"),
                   *where =
                           mr_tree_get_string(entry, "device") ?: mr_tree_get_string(entry, "path");
        _cleanup_free_ char *place =
                mr_strf("%s%s%s", host ? host : "", host ? ":" : "", where ? where : "");
        char until[TIME_TEXT_MAX];

        time_text(mr_tree_get_int(entry, "until", 0), until);
        table_add(table, mr_tree_get_string(entry, "id"));
        table_add(table, mr_tree_get_string(entry, "cluster"));
        table_add(table, mr_tree_get_string(entry, "claim"));
        table_add(table, size);
        table_add(table, until);
        table_add(table, place);
}

int list_retained(Ctl *ctl) {
        _cleanup_free_ char *target = api_own_target(api_namespace(ctl), "leftovers", NULL, NULL);
        _cleanup_(mr_tree_freep) MrTree *list = NULL;
        _cleanup_error_ MrError err = MR_ERROR_INIT;

        if (api_get(ctl, target, &list, &err) < 0)
                return ctl_fail(ctl, &err);
        if (mr_tree_size(mr_tree_get(list, "items")) > 0)
                nodes_print_kept(ctl, mr_tree_get(list, "items"), "");
        else
                fprintf(ctl->out, "No storage of removed nodes is kept in namespace %s.\n",
                        api_namespace(ctl));
        return CTL_OK;
}

int list_set_aside(Ctl *ctl) {
        static const char *const columns[] = {"ID", "CLUSTER", "CLAIM", "SIZE", "UNTIL", "WHERE"};
        _cleanup_free_ char *target = api_own_target(api_namespace(ctl), "undeletions", NULL, NULL);
        _cleanup_(mr_tree_freep) MrTree *list = NULL;
        _cleanup_error_ MrError err = MR_ERROR_INIT;
        _cleanup_table_ Table table = {};

        if (api_get(ctl, target, &list, &err) < 0)
                return ctl_fail(ctl, &err);
        const MrTree *items = mr_tree_get(list, "items");
        if (mr_tree_size(items) == 0) {
                fprintf(ctl->out, "No data is set aside in namespace %s.\n", api_namespace(ctl));
                return CTL_OK;
        }
        table_init(&table, MR_ELEMENTS(columns));
        for (size_t i = 0; i < MR_ELEMENTS(columns); i++)
                table_add(&table, columns[i]);
        for (size_t i = 0; i < mr_tree_size(items); i++)
                add_row(&table, mr_tree_at(items, i));
        table_print(&table, ctl->out);
        for (size_t i = 0; i < mr_tree_size(items); i++)
                if (mr_tree_get(mr_tree_at(items, i), "lacks_space"))
                        fprintf(ctl->errors,
                                "warning: %s goes early, because nodes need the space on its "
                                "disk\n",
                                mr_tree_get_string(mr_tree_at(items, i), "claim"));
        return CTL_OK;
}

/* Asks a host to act on the storage that the argument names, and reports the claims. */
static int request(Ctl *ctl, const char *plural, void (*report)(const MrTree *claims, FILE *out)) {
        _cleanup_free_ char *target = api_own_target(api_namespace(ctl), plural, NULL, NULL);
        _cleanup_(mr_tree_freep) MrTree *body = mr_tree_new_map();
        _cleanup_error_ MrError err = MR_ERROR_INIT;
        _cleanup_reply_ ApiReply reply = {};

        mr_tree_set_string(body, "name", ctl->options.arguments[0]);
        if (api_post_when_idle(ctl, target, body, &reply, &err) < 0)
                return ctl_fail(ctl, &err);
        if (mr_tree_get_string(reply.body, "error"))
                return ctl_fail_text(ctl, "%s", mr_tree_get_string(reply.body, "error"));
        report(mr_tree_get(reply.body, "items"), ctl->out);
        if (mr_tree_get_string(reply.body, "warning"))
                fprintf(ctl->errors, "warning: %s\n", mr_tree_get_string(reply.body, "warning"));
        return CTL_OK;
}

static void report_restored(const MrTree *claims, FILE *out) {
        for (size_t i = 0; i < mr_tree_size(claims); i++)
                fprintf(out, "%s is restored\n",
                        mr_tree_get_string(mr_tree_at(claims, i), "claim"));
        fputs(mr_tree_get(mr_tree_at(claims, 0), "with_cluster")
                      ? "Apply the cluster's resources again to start it, unless they exist.\n"
                      : "It is kept until a node uses it, or 'millctl delete-data' deletes it.\n",
              out);
}

int verb_undelete(Ctl *ctl) {
        if (ctl->options.n_arguments != 1)
                return ctl_misused(ctl, "name one cluster, node or ID of 'millctl list set-aside'");
        return request(ctl, "undeletions", report_restored);
}

static void report_freed(const MrTree *claims, FILE *out) {
        MR_TREE_EACH (claim, claims)
                fprintf(out, "%s are freed on the disk of %s\n",
                        MR_FORMAT_SIZE((uint64_t) mr_tree_get_int(claim, "reserve", 0),
                                       MR_SIZE_PROSE),
                        mr_tree_get_string(claim, "claim"));
        fputs("The node starts again by itself. Pause producers until retention has made room.\n",
              out);
}

int verb_free_reserve(Ctl *ctl) {
        if (ctl->options.n_arguments != 1)
                return ctl_misused(ctl, "name one node: millctl free-reserve my-cluster-kafka-0");
        return request(ctl, "reserve-releases", report_freed);
}
