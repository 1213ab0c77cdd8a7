#pragma once

/* spec.inherited: what a cluster that was adopted on hosts keeps of its former installation. */

#include "field.h"
#include "plugins/common/nodes/inherited-ensemble.h"

typedef struct InheritedOptions {
        MrPairs config;
        MrStrings secret_config, files;
} InheritedOptions;

typedef struct InheritedNode {
        int64_t id;
        const char *host, *service, *address;
        MrStrings log_dirs;
        const char *metadata_dir;
        InheritedOptions options;
} InheritedNode;

typedef struct Inherited {
        const char *cluster_id, *version, *quorum, *traffic;
        MrPairs listeners;
        InheritedOptions options;
        MrList nodes; /* of InheritedNode */
        InheritedEnsemble *zookeeper;
} Inherited;

#define INHERITED_EACH(entry, inherited)                                                           \
        for (const InheritedNode *entry = (inherited)->nodes.items;                                \
             entry < (const InheritedNode *) (inherited)->nodes.items + (inherited)->nodes.n;      \
             entry++)

/* Any other entry only gives options to a node that millrace has made. */
static inline bool inherited_is_adopted(const InheritedNode *entry) {
        return entry && (entry->service || entry->address);
}

extern const MrField inherited_fields[];
int inherited_rule(const void *object, MrError *err);

const InheritedNode *inherited_entry(const Inherited *inherited, int64_t id); /* may be NULL */
/* The existing directory that the volume of this id stands for, or NULL. `entry` may be NULL. */
const char *inherited_path(const InheritedNode *entry, int64_t id);
