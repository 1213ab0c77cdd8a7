/* The connectors that belong to a KafkaMirrorMaker2. Its annotations name the one that they mean.
 */

#include <string.h>

#include "connector.h"
#include "desired.h"
#include "internal/effects.h"
#include "plugins/connect/mirror.h"
#include "sdk/adoption.h"
#include "verdict.h"

#define RESTART_ANNOTATION "strimzi.io/restart-connector"
#define RESTART_TASK_ANNOTATION "strimzi.io/restart-connector-task"
#define WHICH_ANNOTATION "strimzi.io/mirrormaker-connector"

/* What follows "NAME" or "NAME:" in the value of an annotation; NULL: it names another. */
static const char *meant_for(const MrResource *resource, const char *annotation, const char *name) {
        const char *value = mr_pairs_get(&resource->annotations, annotation);

        if (!value || !mr_starts_with(value, name))
                return NULL;
        value += strlen(name);
        return *value == ':' ? value + 1 : *value ? NULL : value;
}

static void warn_of_unknown_names(const MrResource *resource, const MirrorConnectors *wanted,
                                  MrParts *parts) {
        static const MrPair requests[] = {{RESTART_ANNOTATION, RESTART_ANNOTATION},
                                          {RESTART_TASK_ANNOTATION, RESTART_TASK_ANNOTATION},
                                          {OFFSETS_ANNOTATION, WHICH_ANNOTATION}};

        for (size_t i = 0; i < MR_ELEMENTS(requests); i++) {
                bool is_lost = mr_pairs_get(&resource->annotations, requests[i].key);
                for (size_t k = 0; k < wanted->n; k++)
                        is_lost = is_lost &&
                                  !meant_for(resource, requests[i].value, wanted->items[k].name);
                if (is_lost)
                        mr_parts_warn(parts, "RequestRefused",
                                      "an annotation has no effect yet: set %s to a name of "
                                      "status.connectors",
                                      requests[i].value);
        }
}

/* The key of a ConfigMap cannot have ">". */
static const char *offsets_key(MrArena *arena, const char *name) {
        char *key = mr_arena_strf(arena, "%s.json", name);

        for (char *c = key; (c = strchr(c, '>'));)
                *c = '-';
        return key;
}

static void report(const Connector *connector) {
        const MrTree *old = mr_tree_element(
                mr_tree_find(mr_resource_status(connector->resource), "connectors", false), "name",
                connector->name);
        MrTree *status = connector_status(connector), *restarts = connector_restarts(connector);
        MrDesired *out = connector->out;

        status = status || !old ? status : mr_tree_copy(old);
        if (status)
                mr_tree_append(mr_tree_need_list(out->status, "connectors"), status);
        if (restarts)
                mr_tree_append(mr_tree_need_list(out->status, "autoRestartStatuses"), restarts);
        if (connector->waits)
                mr_waitf(out->parts,
                         (MrWait){MR_GATE_RESOURCE, .reason = connector->reason,
                                  .ends = connector->reason ? MR_ENDS_BY_USER : MR_ENDS_WITH_CAUSE},
                         "%s: %s", connector->name, connector->waits);
}

static void find_failures(MrDesired *out) {
        const MrTree *statuses = mr_tree_get(out->status, "connectors");
        MrTree *names = mr_parts_own(out->parts, mr_tree_new_map());
        MrArena *arena = mr_parts_arena(out->parts);

        for (size_t i = 0; i < mr_tree_size(statuses); i++) {
                const Connector connector = {.status = mr_tree_at(statuses, i)};
                const char *name = mr_tree_get_string(connector.status, "name");
                if (name && connector_instance(&connector, "FAILED", true))
                        mr_tree_set(names, name, NULL);
        }
        if (mr_tree_size(names) == 0)
                return;
        const char *message = mr_arena_strf(arena, "%s %s failed", mr_names_text(arena, names),
                                            mr_tree_size(names) == 1 ? "has" : "have");
        mr_parts_finding(out->parts, (MrFinding){MR_VERDICT_FAILED, message, names});
}

/* Until an adoption has finished, a connector keeps options that Strimzi's workers can run too.
 * Before Strimzi 1.1 those may name files that only its start script makes. */
static bool keeps_config(const MrFacts *facts, const char *name) {
        if (!mr_has_effect(facts, NULL, MR_EFFECT_FOREIGN_NODES))
                return false;
        const MrTree *config =
                mr_tree_get(mr_facts_entity(facts, CONNECTOR_ENTITY, name).found, "config");
        for (size_t i = 0; i < mr_tree_size(config); i++)
                if (mr_matches(mr_tree_string(mr_tree_at(config, i)) ?: "",
                               ".*(/tmp/kafka/clusters/|/tmp/strimzi-mirrormaker2-|/opt/kafka/"
                               "mm2-).*"))
                        return false;
        return true;
}

static void plan_one(const MrResource *resource, const MrFacts *facts,
                     const MirrorConnector *wanted, MrDesired *ret) {
        const char *name = wanted->name,
                   *offsets = mr_pairs_get(&resource->annotations, OFFSETS_ANNOTATION);
        Connector connector = {
                .resource = resource,
                .cluster = resource,
                .facts = facts,
                .out = ret,
                .name = name,
                .class = wanted->class,
                .where = wanted->where,
                .config = wanted->config,
                .keeps_config = wanted->keeps_config || keeps_config(facts, name),
                .spec = wanted->tree,
                .offsets_key = offsets_key(mr_parts_arena(ret->parts), name),
                .restart = {RESTART_ANNOTATION, meant_for(resource, RESTART_ANNOTATION, name)},
                .restart_task = {RESTART_TASK_ANNOTATION,
                                 meant_for(resource, RESTART_TASK_ANNOTATION, name)},
                .offsets = {OFFSETS_ANNOTATION,
                            meant_for(resource, WHICH_ANNOTATION, name) ? offsets : NULL,
                            WHICH_ANNOTATION},
        };

        MrEntityFact fact = mr_facts_entity(facts, CONNECTOR_ENTITY, name);
        if (wanted->refusal && !fact.found && !fact.unknown)
                return mr_waitf(ret->parts, (MrWait){MR_GATE_RESOURCE},
                                "%s is not created, because %s", name, wanted->refusal);
        connector_plan(&connector);
        connector_state_changes(&connector);
        report(&connector);
}

static void remove_others(const MrFacts *facts, const MirrorConnectors *wanted, MrParts *parts) {
        const MrTree *entities = mr_tree_get(mr_facts_view(facts, MR_SYSTEM_VIEW), "entities");

        for (size_t i = 0; i < mr_tree_size(entities); i++) {
                const char *name = mr_below(mr_tree_key(entities, i), CONNECTOR_ENTITY);
                for (size_t k = 0; k < wanted->n; k++)
                        name = mr_streq(name, wanted->items[k].name) ? NULL : name;
                if (!name)
                        continue;
                MrEntity entity = {.kind = CONNECTOR_ENTITY,
                                   .name = mr_arena_strdup(mr_parts_arena(parts), name),
                                   .found = mr_tree_get(mr_tree_at(entities, i), "found"),
                                   .reason = "no mirror has it; its offsets stay"};
                mr_parts_add(parts, (MrPart){.kind = MR_PART_ENTITY, .entity = entity});
        }
}

/* The core expands references in the status of a cluster, and these texts are not ours. */
static void make_literal(MrParts *parts, MrTree *tree) {
        for (size_t i = 0; i < mr_tree_size(tree); i++) {
                const char *text = mr_tree_string(mr_tree_at(tree, i));
                if (text && mr_tree_key(tree, i) && strstr(text, "@{"))
                        mr_tree_set_string(tree, mr_tree_key(tree, i),
                                           mr_parts_literal(parts, text));
                else
                        make_literal(parts, mr_tree_at(tree, i));
        }
}

/* Connectors outlive their resource in Connect's topics, so a new one goes on where they were. */
void connectors_of_mirror(const MrResource *resource, const MrFacts *facts,
                          const MirrorConnectors *wanted, MrDesired *ret) {
        MrAdoptionPhase phase = mr_adoption_phase(facts);
        bool is_moving = phase != MR_ADOPTION_NONE && phase != MR_ADOPTION_ADOPTED;

        if (resource->is_deleted || ret->probes.n == 0 || is_moving) {
                const MrTree *memory =
                        mr_tree_find(mr_resource_status(resource), CONNECTOR_MEMORY, false);
                if (memory)
                        mr_tree_set(ret->status, CONNECTOR_MEMORY, mr_tree_copy(memory));
        } else {
                for (size_t i = 0; i < wanted->n; i++)
                        plan_one(resource, facts, &wanted->items[i], ret);
                find_failures(ret);
                remove_others(facts, wanted, ret->parts);
                warn_of_unknown_names(resource, wanted, ret->parts);
        }
        make_literal(ret->parts, mr_tree_get(ret->status, "connectors"));
        make_literal(ret->parts, mr_tree_get(ret->status, CONNECTOR_MEMORY));
}
