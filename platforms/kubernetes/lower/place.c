/* Passes the values of learned.c to a node, as container variables or through an init
 * container that queries the API. The launcher expands them in copies of the files. */

#include "lower.h"

#define PLACE_FILE RUN_DIRECTORY "/place"

bool place_fills(Lowering *lowering, const char *node, const char *file) {
        const Place *place = place_get(lowering, node);

        return mr_strings_has(&place->files, file);
}

bool place_asks(Lowering *lowering, const char *node) {
        const Place *place = place_get(lowering, node);

        for (size_t i = 0; i < place->n; i++)
                if (place->items[i].asked)
                        return true;
        return false;
}

/* A missing value would go unnoticed, so the launcher fails with this message. */
static void add_need(const Learned *learned, MrBuf *out) {
        if (learned->field && !learned->label)
                return;
        mr_buf_printf(out, "needed %s ", learned->variable);
        if (learned->asked && learned->label)
                mr_buf_printf(out, "the machine has no label %s; give it one\n", learned->label);
        else if (learned->asked)
                mr_buf_puts(out, "the machine has no such address\n");
        else if (learned->label)
                mr_buf_printf(
                        out,
                        "the pod is not told the label %s of its machine, as Kubernetes does "
                        "from 1.35 on; where it does not, tell the daemon of which version it "
                        "is (" MR_VARIABLE_PREFIX "KUBERNETES_VERSION)\n",
                        learned->label);
        else
                mr_buf_puts(out, "a file refers to it; give the container such a variable in its "
                                 "template\n");
}

/* The launcher of an earlier release fails without a file that its description names. So a pod that
 * does without the place container gets no such line. The next pod finds the file by itself. */
static bool names_place_file(Lowering *lowering, const char *node) {
        const Place *place = place_get(lowering, node);
        const bool has_file = mr_tree_get(lower_seen_set(lowering, node), "pod_place");

        for (size_t i = 0; i < place->n; i++)
                if (place->items[i].asked &&
                    (has_file || !place_is_told(lowering, node, &place->items[i])))
                        return true;
        return false;
}

void place_add_lines(Lowering *lowering, const MrWorkload *workload, MrBuf *out) {
        const Place *place = place_get(lowering, workload->node);

        for (size_t i = 0; i < place->files.n; i++)
                mr_buf_printf(out, "fill %s\n", place->files.items[i]);
        for (size_t i = 0; i < place->n; i++)
                mr_buf_printf(out, "variable %s\n", place->items[i].variable);
        for (size_t i = 0; i < place->n; i++)
                add_need(&place->items[i], out);
        for (size_t i = 0; i < place->jars.n; i++)
                mr_buf_printf(out, "jar %s\n", place->jars.items[i]);
        if (place->jars.n > 0)
                mr_buf_puts(out, "jars-below " SOFTWARE_DIRECTORY "\n");
        if (names_place_file(lowering, workload->node))
                mr_buf_puts(out, "place " PLACE_FILE "\n");
}

void place_add_variables(Lowering *lowering, const MrWorkload *workload, MrTree *container) {
        const Place *place = place_get(lowering, workload->node);

        for (size_t i = 0; i < place->n; i++)
                object_set_field(container, place->items[i].variable, place->items[i].field);
}

void place_add_arguments(Lowering *lowering, const MrWorkload *workload, MrTree *command) {
        const Place *place = place_get(lowering, workload->node);

        mr_tree_append(command, mr_tree_new_string(PLACE_FILE));
        for (size_t i = 0; i < place->n; i++)
                if (place->items[i].asked)
                        mr_tree_append(command,
                                       mr_tree_new_string(mr_arena_strf(lowering->arena, "%s=%s",
                                                                        place->items[i].variable,
                                                                        place->items[i].asked)));
}

MrStrings place_labels(Lowering *lowering, const MrWorkload *workload) {
        const Place *place = place_get(lowering, workload->node);
        MrStrings labels = {};

        for (size_t i = 0; i < place->n; i++)
                if (place->items[i].label)
                        mr_strings_add(lowering->arena, &labels, place->items[i].label);
        return labels;
}

static void require_label(MrTree *term, const char *label) {
        MrTree *wanted =
                mr_tree_append(mr_tree_need_list(term, "matchExpressions"), mr_tree_new_map());

        mr_tree_set_string(wanted, "key", label);
        mr_tree_set_string(wanted, "operator", "Exists");
}

/* Schedules a node with a rack only on machines with the rack label. Selector terms are ORed, so
 * each of the user's terms gets the requirement. */
void place_require_labels(Lowering *lowering, const MrWorkload *workload, MrTree *spec) {
        MrStrings labels = place_labels(lowering, workload);

        for (size_t i = 0; i < labels.n; i++) {
                MrTree *of_nodes =
                        mr_tree_need_map(mr_tree_need_map(spec, "affinity"), "nodeAffinity");
                MrTree *terms = mr_tree_need_list(
                        mr_tree_need_map(of_nodes,
                                         "requiredDuringSchedulingIgnoredDuringExecution"),
                        "nodeSelectorTerms");
                if (mr_tree_size(terms) == 0)
                        mr_tree_append(terms, mr_tree_new_map());
                for (size_t k = 0; k < mr_tree_size(terms); k++)
                        require_label(mr_tree_at(terms, k), labels.items[i]);
        }
}
