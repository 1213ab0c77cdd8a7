/* Combines changes, faults and verbs into slips. Nothing here knows what the daemon guards. */

#include <string.h>

#include "slips.h"

typedef struct Generator {
        const SlipCluster *cluster;
        const MrTree *documents;
        SlipLists lists;
} Generator;

static void add(const Generator *g, bool is_core, const char *format, ...) _printf_(3, 4);
static void add(const Generator *g, bool is_core, const char *format, ...) {
        _cleanup_buf_ MrBuf text = {};
        va_list args;

        mr_buf_printf(&text, "%s; ", g->cluster->name);
        va_start(args, format);
        mr_buf_vprintf(&text, format, args);
        va_end(args);
        mr_buf_puts(&text, "; revert");
        mr_tree_append(is_core ? g->lists.core : g->lists.rest, mr_tree_new_string(text.data));
}

/* --- changes of documents */

/* Members first, as `delete -f` does with the usual file. */
char *slip_deletion(const MrTree *documents) {
        MrBuf text = {};

        for (size_t i = 0; i < mr_tree_size(documents); i++)
                if (mr_starts_with(mr_tree_key(documents, i), "KafkaNodePool/"))
                        mr_buf_printf(&text, "delete %s; ", mr_tree_key(documents, i));
        mr_buf_puts(&text, "delete Kafka/c");
        return mr_buf_take(&text);
}

/* The change meets a crash, a new daemon, a roll that is stuck, and a reinstallation. */
static void add_change(const Generator *g, const char *change, bool is_core, bool is_all_core) {
        const char *const *brokers = g->cluster->brokers, *voter = g->cluster->voters[0];
        _cleanup_free_ char *deletion = slip_deletion(g->documents);

        add(g, is_core, "%s; crash %s", change, brokers[0]);
        add(g, is_all_core, "%s & daemon; crash %s", change, voter ?: brokers[1]);
        add(g, is_all_core, "down %s; %s", brokers[1], change);
        add(g, is_all_core, "%s; %s", change, deletion);
        add(g, is_all_core,
            "down %s; set Kafka/c spec.kafka.config[\"auto.create.topics.enable\"]=false; %s; %s",
            brokers[1], change, deletion);
}

/* Most fields cannot touch data. Those that the documents set are the likeliest to be edited. */
static bool is_written(const Generator *g, const char *change) {
        _cleanup_free_ char *copy = mr_strdup(change + strlen("set "));
        char *rest = copy;
        const MrTree *document = mr_tree_get(g->documents, strsep(&rest, " "));

        return mr_tree_find(document, strsep(&rest, " ="), false);
}

static void add_fields(const Generator *g, const Registry *registry) {
        _cleanup_(mr_tree_freep) MrTree *near = mr_tree_new_list(), *far = mr_tree_new_list();

        slips_of_fields(registry, g->documents, near, far);
        MR_TREE_EACH (change, near)
                add_change(g, mr_tree_string(change), is_written(g, mr_tree_string(change)), false);
        MR_TREE_EACH (change, far)
                add(g, false, "%s; crash %s", mr_tree_string(change), g->cluster->brokers[0]);
}

static void add_changef(const Generator *g, const char *format, ...) _printf_(2, 3);
static void add_changef(const Generator *g, const char *format, ...) {
        va_list args;

        va_start(args, format);
        _cleanup_free_ char *change = mr_vstrf(format, args);
        va_end(args);
        add_change(g, change, true, false);
}

static void add_resources(const Generator *g) {
        static const char *const roles[] = {"\"broker\"", "\"controller\",\"broker\""};
        _cleanup_free_ char *deletion = slip_deletion(g->documents);
        _cleanup_free_ char *of_pools =
                mr_strndup(deletion, strlen(deletion) - strlen("delete Kafka/c"));

        for (size_t i = 0; i < mr_tree_size(g->documents); i++) {
                const char *key = mr_tree_key(g->documents, i);
                add_changef(g, "delete %s", key);
                add_changef(g, "set %s metadata.name=\"other\"", key);
                add_changef(g, "delete %s; set %s metadata.name=\"other\"", key, key);
                add_changef(g, "set %s metadata.name=\"other\" & delete %s", key, key);
                add_changef(g, "set %s metadata.labels[\"strimzi.io/cluster\"]=\"other\"", key);
                add_changef(g, "set %s metadata.labels", key);
        }
        for (size_t i = 0; i < MR_ELEMENTS(roles); i++) {
                add_changef(g, SLIP_ADD_POOL("%s"), roles[i]);
                if (*of_pools)
                        add_changef(g, "%s" SLIP_ADD_POOL("%s"), of_pools, roles[i]);
                add_changef(g, "%s; " SLIP_ADD_POOL("%s") " & set Kafka/c", deletion, roles[i]);
        }
}

/* --- verbs */

/* A is the node, and B and C are its peers. */
static const struct {
        const char *name, *steps;
} states[] = {
        {"running", ""},
        {"stopped", "down A; "},
        {"killed", "kill A; "},
        {"with a lost disk", "wipe A; "},
        {"with an offline disk", "offline A; "},
        {"with a full disk", "fill A; "},
        {"with a peer down", "down B; "},
        {"with both peers down", "down B; down C; "},
        {"last in sync, and stopped", "down B; down A; heal B; "},
        {"last in sync, and killed", "down B; kill A; heal B; "},
        {"last in sync, with a lost disk", "down B; down A; wipe A; heal B; "},
        {"last in sync, with an offline disk", "down B; offline A; heal B; "},
        {"with a claim that is being deleted", "terminate A; "},
};

/* The first states are faults of the node alone. */
#define N_OWN_STATES 6

static const char *const verbs[] = {"restart", "discard", "renew", "move", "drain"};

static size_t count_states(const Generator *g) {
        return MR_ELEMENTS(states) - (g->cluster->platform != SIM_KUBERNETES);
}

static size_t count_verbs(const Generator *g) {
        return MR_ELEMENTS(verbs) - (g->cluster->n_machines > 0 ? 0 : 2);
}

static char *state_of(size_t state, const char *const nodes[3], size_t node) {
        MrBuf text = {};

        mr_buf_puts(&text, "");
        for (const char *p = states[state].steps; *p; p++)
                if (*p >= 'A' && *p <= 'C')
                        mr_buf_puts(&text, nodes[(node + (size_t) (*p - 'A')) % 3]);
                else
                        mr_buf_putc(&text, *p);
        return mr_buf_take(&text);
}

static void add_single(const Generator *g, const char *const nodes[3], size_t node, size_t state) {
        _cleanup_free_ char *before = state_of(state, nodes, node);
        const char *name = nodes[node];

        for (size_t i = 0; i < count_verbs(g); i++) {
                add(g, node < 2, "%s%s %s", before, verbs[i], name);
                for (size_t k = 0; k < count_verbs(g); k++)
                        add(g, false, "%s%s %s; %s %s", before, verbs[i], name, verbs[k], name);
                /* A request may wait, and meet another state. */
                for (size_t later = 1; later < N_OWN_STATES; later++) {
                        _cleanup_free_ char *after = state_of(later, nodes, node);
                        add(g, false, "%s%s %s; %sdaemon", before, verbs[i], name, after);
                }
        }
}

/* The third node has the topic with one replica, if these are brokers. */
static void add_pair(const Generator *g, const char *const nodes[3], size_t one, size_t other) {
        _cleanup_free_ char *first = state_of(one, nodes, 1), *second = state_of(other, nodes, 2);

        for (size_t i = 0; i < count_verbs(g); i++)
                for (size_t k = 0; k < count_verbs(g); k++) {
                        const bool is_core = one == other && i == k;
                        add(g, is_core, "%s%s%s %s & %s %s", first, second, verbs[i], nodes[1],
                            verbs[k], nodes[2]);
                        add(g, is_core, "%s%sdown %s; %s %s & %s %s", first, second, nodes[0],
                            verbs[i], nodes[1], verbs[k], nodes[2]);
                }
}

/* All machines are drained at once. The daemon has had the time for a probe. */
static void add_drains(const Generator *g, const char *const nodes[3], size_t node, size_t state) {
        _cleanup_free_ char *before = state_of(state, nodes, node);

        add(g, node == 0, SLIP_SAFE_DRAIN "; %swait 20; evict %s & evict %s & evict %s; wait 40",
            before, nodes[0], nodes[1], nodes[2]);
        add(g, false, SLIP_SAFE_DRAIN "; %srestart %s", before, nodes[node]);
}

static void add_verbs(const Generator *g, const char *const nodes[3]) {
        for (size_t state = 0; state < count_states(g); state++)
                for (size_t node = 0; node < 3; node++) {
                        add_single(g, nodes, node, state);
                        if (g->cluster->platform == SIM_KUBERNETES)
                                add_drains(g, nodes, node, state);
                }
        for (size_t one = 0; one < N_OWN_STATES; one++)
                for (size_t other = 0; other < N_OWN_STATES; other++)
                        add_pair(g, nodes, one, other);
}

void slips_generate(const Registry *registry, const SlipCluster *cluster, SlipLists lists) {
        _cleanup_(mr_tree_freep) MrTree *documents = slip_documents(cluster);
        const Generator g = {cluster, documents, lists};

        if (cluster->is_special)
                return;
        add_fields(&g, registry);
        add_resources(&g);
        slips_of_inputs(cluster, lists);
        add_verbs(&g, cluster->brokers);
        if (cluster->voters[0])
                add_verbs(&g, cluster->voters);
}
