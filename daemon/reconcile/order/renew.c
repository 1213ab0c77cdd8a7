#include "renew.h"

#include "gates.h"
#include "internal/certificates.h"
#include "internal/observed.h"
#include "naming.h"
#include "reconcile/entities.h"
#include "reconcile/references.h"
#include "str.h"

/* Nothing here asks for an approval, so the parts do not change. */
Loading renew_loading(const PlanInput *input, Plan *plan) {
        const union {
                const MrParts *given;
                MrParts *taken;
        } parts = {input->parts};

        return (Loading){.parts = parts.taken,
                         .facts = input->facts,
                         .wanted = input->wanted,
                         .observed = input->found,
                         .arena = plan_arena(plan)};
}

/* --- files */

bool renew_has_file(const MrManifest *object, const MrFile *file) {
        return mr_streq(object->node, file->node) &&
               (mr_streq(mr_below(object->name, file->node), file->name) ||
                mr_tree_get(mr_tree_get(object->body, "digests"), file->name));
}

typedef bool (*FileFilter)(const Loading *loading, const MrFile *file);

/* The values of the chosen files in an object that holds several. The caller frees the map. */
static MrTree *values_in(const Loading *loading, const Change *change, FileFilter is_chosen) {
        MrTree *values = mr_tree_new_map();
        const char *text;

        PART_EACH (part, loading->parts, MR_PART_FILE)
                if (renew_has_file(change->found, &part->file) && is_chosen(loading, &part->file) &&
                    reference_text(part->file.content, loading->wanted, loading->facts,
                                   loading->arena, &text, NULL) == 0)
                        mr_tree_set_string(values, part->file.name, text);
        return values;
}

/* The platform keeps the other values of an object that is pending. */
static const MrManifest *join_values(Order *order, const Change *change, FileFilter is_chosen) {
        const Loading loading = renew_loading(order->input, order->plan);
        const MrPlatformOps *platform = order->input->platform;
        _cleanup_(mr_tree_freep) MrTree *values = values_in(&loading, change, is_chosen),
                                        *body = NULL;
        _cleanup_(mr_buf_wipe) MrBuf payload = {};
        MrManifest part = *change->wanted;

        if (mr_tree_size(values) == 0 || !platform || !platform->join)
                return NULL;
        mr_json_write(values, 0, &payload);
        part.payload = mr_arena_strdup(loading.arena, mr_buf_text(&payload));
        part.pending = "its other files";
        part.expires = true;
        body = platform->join(&part, change->found);
        return body && !mr_tree_equal(body, change->found->body)
                       ? plan_manifest(order->plan, &part, TAKE(body))
                       : NULL;
}

/* The object with only the chosen files changed, or NULL if that changes nothing. */
static const MrManifest *with_files(Order *order, const Change *change, FileFilter is_chosen) {
        const Loading loading = renew_loading(order->input, order->plan);

        if (!change->node || change->verb != MR_VERB_UPDATE ||
            change->wanted->carrier != MR_CARRIER_PLATFORM)
                return NULL;
        if (!change->wanted->is_file)
                return change->wanted->is_secret ? join_values(order, change, is_chosen) : NULL;
        PART_EACH (part, loading.parts, MR_PART_FILE)
                if (!change->pending && renew_has_file(change->wanted, &part->file) &&
                    is_chosen(&loading, &part->file))
                        return plan_manifest(order->plan, change->wanted,
                                             mr_tree_copy(change->wanted->body));
        return NULL;
}

/* Takes the change's waiting step out of the plan, if `object` does all of it. Returns false if
 * that step is ready. */
static bool replace_step(Plan *plan, const Change *change, const MrManifest *object) {
        for (size_t i = 0; i < plan_size(plan); i++) {
                if (plan_at(plan, i)->manifest != change->wanted)
                        continue;
                if (!plan_at(plan, i)->waits)
                        return false;
                if (mr_tree_equal(object->body, change->wanted->body))
                        plan_remove(plan, i);
                break;
        }
        return true;
}

static void add_step(Order *order, const Change *change, const MrManifest *object, const Wait *turn,
                     bool is_in_roll) {
        Change part = *change;

        part.wanted = object;
        part.pending = NULL;
        part.is_limit = false;
        if (!object->is_file)
                part.reason = "a certificate in it has changed";
        if (replace_step(order->plan, change, object))
                order_add_change(order, &part, turn, is_in_roll);
}

/* The files of a node that is down are written for its start, unless one object holds several. */
void renew_add_reloads(Order *order) {
        for (size_t i = 0; order->input->parts && i < diff_size(order->diff); i++) {
                const Change *change = diff_at(order->diff, i);
                const MrManifest *object = with_files(order, change, renewal_reloads);
                if (object &&
                    (!object->is_file || gates_is_up(gates_state(order->input, change->node))))
                        add_step(order, change, object, NULL, false);
        }
}

/* --- the restart */

/* A platform keeps the settings of a node as a map, or as its JSON. */
static bool set_note(MrTree *tree, const MrTree *settings, const char *note) {
        for (size_t i = 0; i < mr_tree_size(tree); i++) {
                MrTree *value = mr_tree_at(tree, i);
                const char *text = mr_tree_string(value);
                _cleanup_(mr_tree_freep) MrTree *parsed =
                        text && *text == '{' ? mr_json_parse(text) : NULL;
                _cleanup_buf_ MrBuf json = {};
                if (mr_tree_type(tree) != MR_TREE_MAP ||
                    !mr_tree_equal(parsed ?: value, settings)) {
                        if (set_note(value, settings, note))
                                return true;
                        continue;
                }
                mr_tree_set_string(parsed ?: value, RENEWAL_NOTE, note);
                if (parsed) {
                        _cleanup_free_ char *key = mr_strdup(mr_tree_key(tree, i));
                        mr_json_write(parsed, 0, &json);
                        mr_tree_set_string(tree, key, mr_buf_text(&json));
                }
                return true;
        }
        return false;
}

/* The object that starts the node as it was found, with another note. NULL if this is no such
 * object. The caller frees the body. */
static MrTree *with_note(const Order *order, const Change *change, const char *note) {
        const MrTree *settings = mr_facts_node(order->input->facts, change->node)->applied;

        if (change->verb != MR_VERB_UPDATE || !change->wanted->restarts || !settings ||
            !mr_streq(change->wanted->name, change->node))
                return NULL;
        _cleanup_(mr_tree_freep) MrTree *body = mr_tree_copy(change->found->body);
        return set_note(body, settings, note) ? TAKE(body) : NULL;
}

/* Without a new note the node would restart again and again. */
static bool takes_note(const Order *order, const char *node, const char *note) {
        for (size_t i = 0; i < diff_size(order->diff); i++) {
                const Change *change = diff_at(order->diff, i);
                _cleanup_(mr_tree_freep) MrTree *body =
                        mr_streq(change->node, node) ? with_note(order, change, note) : NULL;
                if (body)
                        return true;
        }
        return false;
}

const char *renew_obstacle(const PlanInput *input, const Loading *loading, const char *node,
                           const Renewal *renewal) {
        if (naming_strands(input, node))
                return "its certificate lacks its address";
        const bool has_time =
                !renewal_has_passed(input->facts, renewal->deadline + renewal->reserve_sec / 2);
        if (has_time && renewal_lacks_name(loading, node))
                return "its new certificate lacks a name that it still advertises";
        const MrObservedNode *seen = mr_observed_node(input->facts, node);
        /* The platform may be wrong about that, and the expiry is certain. So the node goes last.
         */
        if (has_time && seen->cannot_start)
                return seen->cannot_start;
        const char *fault = seen->wrong_permissions ?: seen->silent_disk;
        return fault ?: mr_manifests_restart_obstacle(input->wanted, node);
}

static bool is_written(const Order *order, const char *node) {
        for (size_t i = 0; i < diff_size(order->diff); i++)
                if (mr_streq(diff_at(order->diff, i)->node, node) &&
                    diff_at(order->diff, i)->wanted && diff_at(order->diff, i)->wanted->restarts)
                        return false;
        return true;
}

const char *renew_reason(const Order *order, const MrNodeWanted *wanted) {
        const Loading loading = renew_loading(order->input, order->plan);
        const Renewal renewal = renewal_of(&loading, wanted->node);

        if (!renewal.is_overdue || gates_hold(order->input, wanted->node) ||
            renew_obstacle(order->input, &loading, wanted->node, &renewal) ||
            !(is_written(order, wanted->node) || takes_note(order, wanted->node, renewal.note)))
                return NULL;
        return mr_arena_strf(loading.arena,
                             renewal.drops ? "it still trusts a CA that its %s has dropped"
                                           : "its new %s cannot wait any longer",
                             renewal.file);
}

typedef struct Differences {
        const char *fingerprint;
        size_t n;
} Differences;

/* A new certificate changes the node's fingerprint, wherever a platform keeps that. */
static void count_difference(const char *path _unused_, const MrTree *found _unused_,
                             const MrTree *wanted, void *userdata) {
        Differences *others = userdata;

        others->n += !mr_streq(mr_tree_string(wanted), others->fingerprint);
}

static bool is_only_renewed(Order *order, const Change *change, const char *note,
                            const char *fingerprint) {
        _cleanup_(mr_tree_freep) MrTree *body = with_note(order, change, note);
        const MrManifest *object = body ? NULL : with_files(order, change, renewal_takes);
        Differences others = {fingerprint};

        if (!body && !object)
                return false;
        mr_tree_diff(body ?: object->body, change->wanted->body, count_difference, &others);
        return others.n == 0;
}

bool renew_is_all(Order *order, const MrNodeWanted *wanted) {
        const MrPart *own = mr_parts_find_workload(order->input->parts, wanted->node);
        const char *note = mr_pairs_get(&own->workload.notes, RENEWAL_NOTE);

        for (size_t i = 0; i < diff_size(order->diff); i++) {
                const Change *change = diff_at(order->diff, i);
                if (mr_streq(change->node, wanted->node) &&
                    !is_only_renewed(order, change, note, wanted->fingerprint))
                        return false;
        }
        return wanted->fingerprint && !wanted->pending;
}

void renew_add_changes(Order *order, const MrNodeWanted *wanted, const Wait *turn) {
        const Loading loading = renew_loading(order->input, order->plan);
        const char *note = renewal_of(&loading, wanted->node).note;

        for (size_t i = 0; i < diff_size(order->diff); i++) {
                const Change *change = diff_at(order->diff, i);
                if (!mr_streq(change->node, wanted->node))
                        continue;
                _cleanup_(mr_tree_freep) MrTree *body = with_note(order, change, note);
                const MrManifest *object = body ? NULL : with_files(order, change, renewal_takes);
                if (body && !mr_tree_equal(body, change->found->body)) {
                        MrManifest present = *change->wanted;
                        present.pending = NULL;
                        object = plan_manifest(order->plan, &present, TAKE(body));
                }
                if (object)
                        add_step(order, change, object, turn, true);
        }
}

/* --- a plan for certificates alone */

bool renew_has_made(const PlanInput *input, const Step *step) {
        const MrManifest *object = step->manifest;

        return step->verb == MR_VERB_UPDATE && step->node &&
               object != mr_manifests_find(input->wanted, object->kind, object->ns, object->name);
}

static bool is_for_certificates(const PlanInput *input, const Step *step) {
        const MrManifest *object = step->manifest;

        if (!object || step->verb == MR_VERB_REMOVE)
                return false;
        return object->carrier == MR_CARRIER_STORE || renew_has_made(input, step) ||
               (mr_streq(object->kind, MR_SECRET_COPY) && !step->node) ||
               mr_tree_get(object->body, ENTITY_RELOADS);
}

/* Each node lacks an input, so a restart for another reason waits already. */
/* The budgets of drains stay up to date too, or a closed one would not open again. */
void renew_hold_others(const PlanInput *input, Plan *plan) {
        const char *failure = mr_facts_renews_only(input->facts);
        const Wait *wait = plan_wait(plan, (Wait){WAIT_DEPENDENCY, "Pending", failure, failure});

        for (size_t i = 0; wait && i < plan_size(plan); i++)
                if (plan_at(plan, i)->verb != MR_VERB_RESTART && !plan_at(plan, i)->is_of_drain &&
                    !is_for_certificates(input, plan_at(plan, i)))
                        plan_hold_step(plan, i, wait);
        if (wait)
                plan_add(plan, (Step){.verb = MR_VERB_CREATE,
                                      .subject = "what is still missing",
                                      .reason = "it depends on something else",
                                      .wait = wait});
}

bool renew_has_work(const PlanInput *input, Plan *plan) {
        const Loading loading = renew_loading(input, plan);
        bool runs = false, has_work = loaded_is_any_unknown(&loading);

        for (size_t i = 0; i < mr_manifests_nodes(input->wanted); i++) {
                const char *node = mr_manifests_node_at(input->wanted, i)->node;
                runs |= gates_is_up(gates_state(input, node));
                has_work |= renewal_of(&loading, node).file != NULL;
        }
        for (size_t i = 0; i < plan_size(plan); i++)
                has_work |= plan_at(plan, i)->is_of_drain ||
                            is_for_certificates(input, plan_at(plan, i));
        return runs && has_work;
}
