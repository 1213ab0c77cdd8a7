#include "rack.h"

#include "environment.h"
#include "str.h"

static const MrEnum rack_types[] = {
        {"topology-label", RACK_LABEL, "A label of the machine where the node runs."},
        {"environment-variable", RACK_ENVIRONMENT, "A variable in the environment of the node."},
        {},
};

const MrField rack_fields[] = {
        MR_ENUM("type", Rack, type, rack_types, .fallback = "topology-label",
                .doc = "The source of the rack. On a host, both types read a label of the host."),
        MR_STRING("topologyKey", Rack, topology_key,
                  .doc = "The label that holds the rack or zone. Labels of a host are in its "
                         "hostd.yaml."),
        MR_STRING("envVarName", Rack, variable,
                  .doc = "With type environment-variable: the name of the variable."),
        {},
};

const MrCheck rack_checks[] = {
        {"(has(self.type) && self.type != 'topology-label') || "
         "(has(self.topologyKey) && self.topologyKey != '')",
         "topologyKey is missing; name the label that holds the rack or zone"},
        {"!has(self.type) || self.type != 'environment-variable' || "
         "(has(self.envVarName) && self.envVarName != '')",
         "envVarName is missing; name the variable that holds the rack"},
        {},
};

int rack_rule(const void *object, MrError *err) {
        const Rack *rack = object;
        bool is_label = rack->type != RACK_ENVIRONMENT;
        const char *field = is_label ? "topologyKey" : "envVarName";
        const char *value = is_label ? rack->topology_key : rack->variable;

        if (mr_is_empty(value))
                return mr_fail(err, MR_INVALID, field, "is missing; %s",
                               is_label ? "name the label that holds the rack or zone"
                                        : "name the variable that holds the rack");
        if (!mr_matches(value, "[A-Za-z0-9_][A-Za-z0-9._/-]*"))
                return mr_fail(
                        err, MR_INVALID, field,
                        "\"%s\" cannot be a name; use letters, digits, '.', '-', '_' and '/'",
                        value);
        return 0;
}

static const char *label_of(const Rack *rack) {
        return rack->type == RACK_ENVIRONMENT ? rack->variable : rack->topology_key;
}

/* Assumes that the label exists if host labels are unknown, as in an offline plan or where nodes
 * may run on any machine. */
static bool is_labelled(const Rack *rack, const MrFacts *facts) {
        const MrTree *labels = mr_environment(facts)->host.labels;

        return !labels || !mr_is_empty(mr_tree_get_string(labels, label_of(rack)));
}

const char *rack_reference(MrArena *arena, const Rack *rack, const MrFacts *facts) {
        if (!rack || !is_labelled(rack, facts))
                return NULL;
        return mr_arena_strf(arena, "@{%s:%s}",
                             rack->type == RACK_ENVIRONMENT ? "variable" : "label", label_of(rack));
}

void rack_warn(MrParts *parts, const Rack *rack, const MrFacts *facts, const char *where) {
        if (rack && !is_labelled(rack, facts))
                mr_parts_warn(parts, "RackUnknown",
                              "%s has no effect: the host has no label %s; add it to labels in "
                              "/etc/millrace/hostd.yaml",
                              where, label_of(rack));
}
