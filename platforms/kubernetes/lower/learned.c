/* Finds the values in a node's files that are known only after scheduling: labels and addresses of
 * the machine, and container variables.
 *
 * The downward API gives the machine's name and internal address, and from Kubernetes 1.35 its zone
 * and region. Anything else needs cluster-wide read access to Nodes. An init container fetches it,
 * and only that container gets a token. */

#include <ctype.h>
#include <string.h>

#include "internal/node-parts.h"
#include "lower.h"

#define POD_LABELS "metadata.labels["

static bool is_pod_label(const Learned *learned) {
        return learned->field && mr_starts_with(learned->field, POD_LABELS);
}

bool place_is_told(const Lowering *lowering, const char *node, const Learned *learned) {
        const MrNodeFact *fact = mr_facts_node(lowering->facts, node);

        return fact && is_pod_label(learned) &&
               mr_tree_get(mr_tree_get(fact->object, "labels"), learned->label);
}

/* A pod from before an upgrade of Kubernetes never gets the label, and the version does not prove
 * that the next one will. So a node goes on asking until one of its pods has the label. A pod that
 * has failed without an answer has nothing to lose. */
static bool still_asks(const Lowering *lowering, const char *node, const Learned *learned) {
        const MrNodeFact *fact = mr_facts_node(lowering->facts, node);
        const MrTree *seen = lower_seen_set(lowering, node);
        const char *argument =
                mr_arena_strf(lowering->arena, "%s=label:%s", learned->variable, learned->label);

        if (place_is_told(lowering, node, learned) ||
            (fact && fact->state == MR_NODE_FAILED && !fact->learned))
                return false;
        return mr_tree_has_string(mr_tree_get(seen, "set_place"), argument) ||
               mr_tree_has_string(mr_tree_get(seen, "pod_place"), argument);
}

/* Before 1.35 the variable is still declared, and the fetched value overrides it. So the main
 * container does not change when Kubernetes is upgraded. */
static Learned with_api_fallback(const Lowering *lowering, const char *node, Learned learned) {
        if (is_pod_label(&learned) &&
            (lowering->kube.tells_labels.no || still_asks(lowering, node, &learned)))
                learned.asked = mr_arena_strf(lowering->arena, "label:%s", learned.label);
        return learned;
}

Learned place_label(const Lowering *lowering, const char *key) {
        static const Learned downward[] = {
                {"MILLRACE_ZONE", POD_LABELS "'" MR_ZONE_LABEL "']", NULL, MR_ZONE_LABEL},
                {"MILLRACE_REGION", POD_LABELS "'topology.kubernetes.io/region']", NULL,
                 "topology.kubernetes.io/region"},
                {"MILLRACE_MACHINE", "spec.nodeName", NULL, MR_HOSTNAME_LABEL},
        };

        for (size_t i = 0; i < MR_ELEMENTS(downward); i++)
                if (mr_streq(downward[i].label, key))
                        return downward[i];
        char *variable = mr_arena_strf(lowering->arena, "MILLRACE_LABEL_%s", key);
        for (char *c = variable; *c; c++)
                *c = isalnum((unsigned char) *c) ? (char) toupper((unsigned char) *c) : '_';
        return (Learned){.variable = variable,
                         .asked = mr_arena_strf(lowering->arena, "label:%s", key),
                         .label = mr_arena_strdup(lowering->arena, key)};
}

Learned place_address(const char *type) {
        static const struct {
                const char *type;
                Learned learned;
        } types[] = {
                {"InternalIP", {"MILLRACE_INTERNAL_IP", "status.hostIP", NULL, NULL}},
                {"InternalDNS", {"MILLRACE_INTERNAL_DNS", NULL, "address:InternalDNS", NULL}},
                {"ExternalIP", {"MILLRACE_EXTERNAL_IP", NULL, "address:ExternalIP", NULL}},
                {"ExternalDNS", {"MILLRACE_EXTERNAL_DNS", NULL, "address:ExternalDNS", NULL}},
                {"Hostname", {"MILLRACE_HOSTNAME", NULL, "address:Hostname", NULL}},
        };

        for (size_t i = 0; i < MR_ELEMENTS(types); i++)
                if (mr_streq(types[i].type, type))
                        return types[i].learned;
        return (Learned){.variable = "MILLRACE_ADDRESS", .asked = "address:"};
}

/* A node learns only the hosts of its own endpoints. */
static Learned learned_host(Lowering *lowering, const char *node, const char *argument) {
        const char *endpoint = mr_below(argument, node);
        Reached reached = {};

        if (!endpoint || !lower_reach(lowering, node, endpoint, &reached))
                return (Learned){};
        return reached.learned;
}

static Learned learned_of(Lowering *lowering, const char *node, const char *what,
                          const char *argument) {
        if (mr_streq(what, "label"))
                return with_api_fallback(lowering, node, place_label(lowering, argument));
        if (mr_streq(what, "variable"))
                return (Learned){.variable = mr_arena_strdup(lowering->arena, argument)};
        return mr_streq(what, "host") ? learned_host(lowering, node, argument) : (Learned){};
}

/* Inserts in sorted order, without duplicates. */
static void add(Lowering *lowering, Place *place, const Learned *learned) {
        Learned *items = place->items;
        size_t i = 0;

        while (i < place->n && strcmp(items[i].variable, learned->variable) < 0)
                i++;
        if (i < place->n && mr_streq(items[i].variable, learned->variable))
                return;
        place->items = mr_arena_new_array(lowering->arena, Learned, place->n + 1);
        for (size_t k = 0; k < place->n; k++)
                place->items[k < i ? k : k + 1] = items[k];
        place->items[i] = *learned;
        place->n++;
}

static void add_jar(Lowering *lowering, Place *place, const char *name) {
        for (size_t i = 0; i < place->jars.n; i++)
                if (mr_streq(place->jars.items[i], name))
                        return;
        mr_strings_add(lowering->arena, &place->jars, mr_arena_strdup(lowering->arena, name));
}

/* Returns true if the launcher must expand the text. */
static bool add_text(Lowering *lowering, Place *place, const char *text) {
        bool is_found = false;

        for (const char *at = strstr(text, "@{"); at; at = strstr(at + 2, "@{")) {
                size_t n = strcspn(at, "}"), colon = strcspn(at, ":");
                /* "@@{" is a user's text. */
                if (at > text && at[-1] == '@')
                        continue;
                /* Skip the other, far more common references cheaply. */
                if (colon >= n || !strchr("lvhwj", at[2]))
                        continue;
                _cleanup_free_ char *what = mr_strndup(at + 2, colon - 2),
                                    *argument = mr_strndup(at + colon + 1, n - colon - 1);
                bool is_jar = mr_streq(what, "with") || mr_streq(what, "jar");
                Learned learned = learned_of(lowering, place->node, what, argument);
                if (is_jar)
                        add_jar(lowering, place, argument);
                if (learned.variable)
                        add(lowering, place, &learned);
                is_found |= is_jar || learned.variable;
        }
        return is_found;
}

/* JVM options may refer to agent jars. Nothing else is expanded in them. */
static void add_options(Lowering *lowering, Place *place) {
        const MrPart *part = mr_parts_find_workload(lowering->parts, place->node);

        for (size_t i = 0; part && i < part->workload.jvm_options.n; i++)
                if (strstr(part->workload.jvm_options.items[i], "@{jar:"))
                        (void) add_text(lowering, place, part->workload.jvm_options.items[i]);
}

static const Place *find_out(Lowering *lowering, const char *node) {
        Place *place = mr_arena_new_array(lowering->arena, Place, 1);

        *place = (Place){.node = node, .next = lowering->places};
        NODE_PART_EACH (part, lowering->parts, MR_PART_FILE, node)
                if (add_text(lowering, place, part->file.content))
                        mr_strings_add(lowering->arena, &place->files, part->file.name);
        add_options(lowering, place);
        lowering->places = place;
        return place;
}

const Place *place_get(Lowering *lowering, const char *node) {
        for (const Place *place = lowering->places; place; place = place->next)
                if (mr_streq(place->node, node))
                        return place;
        return find_out(lowering, node);
}
