/* The table of remedies. Each row is in a file of its own. */

#include "remedies.h"

#include "fills.h"
#include "sdk/java-properties.h"

/* A row sees the parts of the rows above it. */
static const Remedy *const table[] = {
        &slow_remedy,
        &reserve_remedy,
        &grow_remedy,
        &replace_host_remedy,
        &replace_machine_remedy,
        &slow_broker_remedy,
        &level_brokers_remedy,
        NULL,
};

void remedies_desire(const KafkaCluster *cluster, MrDesired *out) {
        fills_watch(cluster, out);
        storage_keep_sizes(cluster->resource, cluster->facts, "kafka", out);
        grow_prepare(cluster);
        remedies_run(table, cluster, out);
}

/* A misspelled name would leave on what the user wants off. */
int remedies_admit(const MrResource *resource, MrError *err) {
        _cleanup_(mr_tree_freep) MrTree *off = mr_properties_split(
                mr_pairs_get(&resource->annotations, MR_REMEDIES_OFF_ANNOTATION), ',');
        _cleanup_(mr_tree_freep) MrTree *known = mr_tree_new_map();
        _cleanup_buf_ MrBuf names = {};

        for (const Remedy *const *row = table; *row; row++) {
                mr_tree_set_bool(known, (*row)->name, true);
                mr_buf_printf(&names, "%s%s", row == table ? "" : ", ", (*row)->name);
        }
        for (size_t i = 0; i < mr_tree_size(off); i++) {
                const char *name = mr_tree_string(mr_tree_at(off, i));
                if (!mr_is_empty(name) && !mr_tree_get(known, name))
                        return mr_fail(err, MR_INVALID,
                                       "metadata.annotations[\"" MR_REMEDIES_OFF_ANNOTATION "\"]",
                                       "there is no remedy \"%.40s\"; list some of these, "
                                       "separated by commas: %s",
                                       name, mr_buf_text(&names));
        }
        int r = replace_machine_admit(resource, err);
        return r < 0 ? r : storage_admit_limit(resource, err);
}
