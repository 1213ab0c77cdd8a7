/* millctl describe node: the files of a node, from its host and through the daemon. */

#include <string.h>

#include "ctl/ctl-api.h"
#include "ctl/table.h"
#include "ctl/verbs/host/hosts.h"
#include "sdk/alloc.h"
#include "sdk/str.h"

static void print_list(Ctl *ctl, const MrTree *files) {
        _cleanup_table_ Table table = {};

        table_init(&table, 3);
        table_add(&table, "FILE");
        table_add(&table, "BYTES");
        table_add(&table, "SHOWN");
        MR_TREE_EACH (file, files) {
                const char *name = mr_tree_get_string(file, "name");
                _cleanup_free_ char *size =
                        mr_strf("%lld", (long long) mr_tree_get_int(file, "size", 0));
                table_add(&table, name && mr_matches(name, "^[!-~]+$") ? name : "?");
                table_add(&table, size);
                table_add(&table, mr_tree_get_bool(file, "shown", false) ? "yes" : "no");
        }
        table_print(&table, ctl->out);
}

int node_files_print(Ctl *ctl, const char *node, const char *file, MrError *err) {
        _cleanup_(mr_tree_freep) MrTree *request = mr_tree_new_map(), *answer = NULL;
        _cleanup_free_ char *host = NULL;

        int r = host_of_node(ctl, node, &host, err);
        if (r < 0)
                return r;
        mr_tree_set_string(request, "host", host);
        mr_tree_set_string(request, "node", node);
        mr_tree_set_string(request, "file", file ? file : "");
        r = host_read(ctl, request, &answer, err);
        if (r < 0)
                return r;
        if (file)
                host_text_print(ctl, mr_tree_get_string(answer, "content"));
        else
                print_list(ctl, mr_tree_get(answer, "files"));
        return 0;
}
