/* Plays the steps of a slip. Those that edit documents are here. */

#include <string.h>

#include "sim/world/machines.h"
#include "slips.h"

/* --- documents */

static char *key_of(const MrTree *document) {
        return mr_strf("%s/%s", mr_tree_get_string(document, "kind"),
                       mr_tree_get_string(mr_tree_get(document, "metadata"), "name"));
}

/* Takes one key from the path: `name`, or `["a.name"]`. */
static char *next_key(const char **path) {
        const bool is_quoted = mr_starts_with(*path, "[\"");
        const char *key = *path + (is_quoted ? 2 : 0);
        const size_t n = strcspn(key, is_quoted ? "\"" : ".[");

        *path = key + n + (is_quoted ? 2 : 0);
        return mr_strndup(key, n);
}

void slip_put(MrTree *document, const char *path, MrTree *take_value) {
        _cleanup_free_ char *key = next_key(&path);

        if (!*path && take_value)
                mr_tree_set(document, key, take_value);
        else if (!*path)
                mr_tree_remove(document, key);
        else if (*path == '[' && path[1] != '"') {
                MrTree *item =
                        mr_tree_at(mr_tree_need_list(document, key), (size_t) atoi(path + 1));
                slip_put(item ?: tree_add(document, key), strchr(path, ']') + 2, take_value);
        } else
                slip_put(mr_tree_need_map(document, key), path + (*path == '.'), take_value);
}

bool slip_is_admitted(const Registry *registry, const MrTree *document, MrError *err) {
        _cleanup_(document_freep) Document *read = NULL;

        return document_read(registry, mr_tree_copy(document), NULL, &read, err) >= 0 &&
               document_admit(registry, read, err) >= 0;
}

static void note_user(Sim *sim, bool is_writing) {
        if (sim->kafka)
                sim->kafka->is_user_writing = is_writing;
}

/* A resource that is still being deleted keeps its name, so the user tries again for a while. */
static void edit_spec(Sim *sim, const MrTree *document) {
        _cleanup_resource_ StoreResource stored = {};

        if (store_get(sim->store, mr_tree_get_string(document, "kind"), "default",
                      mr_tree_get_string(mr_tree_get(document, "metadata"), "name"), &stored,
                      NULL) < 0)
                return;
        mr_tree_set(stored.tree, "spec", mr_tree_copy(mr_tree_get(document, "spec")));
        (void) store_update(sim->store, stored.tree, NULL, NULL);
}

void slip_apply(Slip *slip, const MrTree *document) {
        _cleanup_free_ char *key = key_of(document);
        _cleanup_error_ MrError err = {};
        Sim *sim = slip->sim;

        if (!slip_is_admitted(sim->registry, document, &err))
                return sim_note(sim, "%s is refused: %s", key, err.message);
        for (int i = 0; i < 10; i++) {
                _cleanup_resource_ StoreResource stored = {};
                if (store_get(sim->store, mr_tree_get_string(document, "kind"), "default",
                              strchr(key, '/') + 1, &stored, NULL) < 0 ||
                    !stored.is_deleting)
                        break;
                sim_run(sim, 5 * SIM_SEC);
        }
        note_user(sim, true);
        int r = store_apply(sim->store, document, NULL, &err);
        if (r < 0 && strstr(err.message, "'millctl edit'"))
                edit_spec(sim, document);
        note_user(sim, false);
        if (r < 0)
                return sim_note(sim, "%s is refused: %s", key, err.message);
        mr_tree_set(slip->documents, key, mr_tree_copy(document));
}

static MrTree *copy_of(Slip *slip, const char *key) {
        const MrTree *document =
                mr_tree_get(slip->documents, key) ?: mr_tree_get(slip->original, key);

        if (!document)
                sim_violated(slip->sim, "the slip names %s, which does not exist", key);
        return document ? mr_tree_copy(document) : mr_tree_new_map();
}

/* PATH=JSON, or PATH alone to remove the field. */
static void edit(MrTree *document, char *edits) {
        for (char *value; (value = strsep(&edits, " "));) {
                const char *path = strsep(&value, "=");
                slip_put(document, path, mr_json_parse(value));
        }
}

static void apply_edited(Slip *slip, const MrTree *document) {
        slip->edits = slip->edits ?: mr_tree_new_list();
        mr_tree_append(slip->edits, mr_tree_copy(document));
        slip_apply(slip, document);
}

static void set(Slip *slip, const char *key, char *edits) {
        _cleanup_(mr_tree_freep) MrTree *document = copy_of(slip, key);

        edit(document, edits);
        apply_edited(slip, document);
}

/* The simulated hosts are h1 to h9, so their names have one length. */
static void set_host(Slip *slip, const char *node, char *host) {
        _cleanup_(mr_tree_freep) MrTree *document = copy_of(slip, "Kafka/c");
        MrTree *entry = mr_tree_at(mr_tree_find(document, "spec.inherited.nodes", false),
                                   (size_t) atoi(strrchr(node, '-') + 1));
        MrTree *config = mr_tree_get(entry, "config");

        mr_tree_set_string(entry, "host", host);
        MR_TREE_EACH (value, config) {
                _cleanup_free_ char *text = mr_strdup(mr_tree_string(value));
                for (char *at = text; (at = strstr(at, "://h")); at++)
                        at[strlen("://h")] = host[1];
                mr_tree_set_string(config, mr_tree_key(config, value_at), text);
        }
        slip_apply(slip, document);
}

static void add(Slip *slip, const char *json, char *rest _unused_) {
        _cleanup_(mr_tree_freep) MrTree *document = mr_json_parse(json);

        apply_edited(slip, document);
}

static void delete_resource(Slip *slip, const char *key, char *rest _unused_) {
        _cleanup_free_ char *kind = mr_strdup(key), *copy = mr_strdup(key);
        char *name = kind;

        (void) strsep(&name, "/");
        note_user(slip->sim, true);
        (void) store_delete(slip->sim->store, kind, "default", name, NULL);
        note_user(slip->sim, false);
        mr_tree_remove(slip->documents, copy);
}

static void ask_of_adoption(Slip *slip, const char *request) {
        _cleanup_free_ char *edits =
                mr_strf("metadata.annotations[\"millrace.io/take-over\"]=\"%s\"", request);

        set(slip, "Kafka/c", edits);
}

static void finish(Slip *slip, const char *first _unused_, char *rest _unused_) {
        ask_of_adoption(slip, "finish");
}

static void undo(Slip *slip, const char *first _unused_, char *rest _unused_) {
        ask_of_adoption(slip, "undo");
}

static void stop_cluster(Slip *slip, const char *first _unused_, char *rest _unused_) {
        set(slip, "Kafka/c", (char[]){"metadata.annotations[\"millrace.io/stop\"]=\"default/c\""});
}

static void start_cluster(Slip *slip, const char *first _unused_, char *rest _unused_) {
        set(slip, "Kafka/c", (char[]){"metadata.annotations[\"millrace.io/stop\"]"});
}

/* The user goes back to the first documents, and repairs what can be repaired. */
static void revert(Slip *slip, const char *first _unused_, char *rest _unused_) {
        Sim *sim = slip->sim;

        for (size_t i = mr_tree_size(slip->documents); i-- > 0;)
                if (!mr_tree_get(slip->original, mr_tree_key(slip->documents, i)))
                        delete_resource(slip, mr_tree_key(slip->documents, i), NULL);
        for (size_t i = mr_tree_size(slip->original); i-- > 0;)
                slip_apply(slip, mr_tree_at(slip->original, i));
        SIM_EACH (process, sim->kafka->processes) {
                sim_kafka_heal(sim, process->name);
                sim_release(sim, process->name);
        }
        for (size_t i = 0; i < sim->n_machines; i++)
                if (sim->machines[i]->is_drained)
                        sim_machine_drain(sim, sim->machines[i], false);
}

/* Going back was an edit too, and some changes cannot be taken back. */
static void put_back(Slip *slip, const char *number, char *rest _unused_) {
        _cleanup_(mr_tree_freep) MrTree *then = mr_tree_copy(slip->original);

        for (size_t i = 0; i < strtoull(number, NULL, 10) && i < mr_tree_size(slip->edits); i++) {
                _cleanup_free_ char *key = key_of(mr_tree_at(slip->edits, i));
                mr_tree_set(then, key, mr_tree_copy(mr_tree_at(slip->edits, i)));
        }
        for (size_t i = mr_tree_size(then); i-- > 0;)
                slip_apply(slip, mr_tree_at(then, i));
}

/* --- playing */

static void pass_time(Slip *slip, const char *seconds, char *rest _unused_) {
        sim_run(slip->sim, (uint64_t) (strtod(seconds, NULL) * (double) SIM_SEC));
}

static const SlipStep own_steps[] = {
        {"set", set},                /* KIND/NAME PATH=JSON…: with metadata.name it adds a copy */
        {"set-host", set_host},      /* NODE HOST: in its inherited entry and listeners */
        {"add", add},                /* JSON */
        {"delete", delete_resource}, /* KIND/NAME */
        {"finish", finish},          /* the adoption */
        {"undo", undo},
        {"stop-cluster", stop_cluster},
        {"start-cluster", start_cluster},
        {"revert", revert},
        {"put-back", put_back}, /* N: the documents as they were after so many edits */
        {"expect-applied", slip_expect_applied},
        {"wait", pass_time}, /* SECONDS: "A & wait 0.5 & B" gives B half a second after A */
        {},
};

/* The daemon must know of every fault that came before a request. */
static void run_step(Slip *slip, const SlipStep *row, bool is_request, const char *first,
                     char *rest) {
        if (is_request) {
                slip->sim->kafka->fault_usec = 0;
                slip->sim->kafka->request_usec = slip->sim->now;
        }
        row->run(slip, first, rest);
}

void slip_step(Slip *slip, char *step) {
        static const SlipStep *const tables[] = {
                own_steps,    slip_clocks, slip_faults,  slip_commands, slip_inputs,
                slip_issuers, slip_names,  slip_ports,   slip_sizes,    slip_stops,
                slip_past,    slip_doubts, slip_lasting, slip_declines};

        sim_note(slip->sim, "=== %s", step);

        const char *name = strsep(&step, " "), *first = strsep(&step, " ");
        for (size_t i = 0; i < MR_ELEMENTS(tables); i++)
                for (const SlipStep *row = tables[i]; row->name; row++)
                        if (mr_streq(row->name, name))
                                return run_step(
                                        slip, row,
                                        tables[i] != slip_faults && tables[i] != slip_sizes &&
                                                tables[i] != slip_lasting && row->run != pass_time,
                                        first, step);
        sim_violated(slip->sim, "there is no step \"%s\"", name);
}

static bool has_waits(const MrTree *plan) {
        MR_TREE_EACH_IN (step, plan, "steps")
                if (mr_tree_get(step, "waits"))
                        return true;
        return tree_count(plan, "waits") > 0 || mr_tree_get(plan, "error");
}

static bool is(const MrTree *conditions, const char *type, const char *status) {
        return mr_streq(mr_tree_get_string(mr_tree_element(conditions, "type", type), "status"),
                        status);
}

static void check_end(Sim *sim) {
        _cleanup_(mr_tree_freep) MrTree *status = sim_status(sim, "Kafka", "c"),
                                        *plan = sim_plan(sim, "Kafka", "c");
        const MrTree *conditions = mr_tree_get(status, "conditions");

        MR_TREE_EACH_IN (condition, status, "conditions")
                sim_note(sim, "%s is %s: %s", mr_tree_get_string(condition, "type"),
                         mr_tree_get_string(condition, "status"),
                         mr_tree_get_string(condition, "message") ?: "");
        MR_TREE_EACH_IN (step, plan, "steps")
                sim_note(sim, "to do: %s %s; %s", mr_tree_get_string(step, "verb") ?: "",
                         mr_tree_get_string(step, "subject") ?: "",
                         mr_tree_get_string(step, "waits") ?: "");
        if (!status || has_waits(plan) ||
            (is(conditions, "Ready", "True") && is(conditions, "NodesReady", "True") &&
             !is(conditions, "Reconciling", "True")))
                return;
        if (!is(conditions, "Ready", "False") ||
            !mr_tree_get(mr_tree_element(conditions, "type", "Ready"), "message"))
                sim_violated(sim,
                             "the cluster has not settled, and does not say what it waits for");
}

/* Steps that are joined by " & " happen at the same moment. */
void slip_play(Slip *slip, const char *steps) {
        _cleanup_free_ char *copy = mr_strdup(steps);
        Sim *sim = slip->sim;
        bool is_calm = true;

        for (char *rest = copy, *together; !sim->violation && (together = strsep(&rest, ";"));) {
                for (char *step; (step = strsep(&together, "&"));) {
                        step += strspn(step, " ");
                        if (mr_ends_with(step, " "))
                                step[strlen(step) - 1] = '\0';
                        slip_step(slip, step);
                }
                is_calm = slip_calm(sim, !rest);
                if (is_calm)
                        slip_doubt(slip);
        }
        if (!is_calm)
                sim_violated(sim, "the cluster does not come to rest");
        check_end(sim);
}
